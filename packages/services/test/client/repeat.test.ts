import { type Clock, CodedError, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { type Retrying, repeat } from '../../src/client/repeat.ts';

const outage = new CodedError('ERR_NO_QUORUM', 'no leader', {});
const removed = new CodedError('ERR_NOT_FOUND', 'no such group', {});
const outages = (count: number): Error[] => Array(count).fill(outage);

/** Each step throws the next error, or succeeds for null. The step after the last one is done. */
async function run(errors: readonly (Error | null)[], options: Partial<Retrying> = {}) {
  const seen = { steps: 0, pausesMs: [] as number[], warnings: [] as string[], reportedAt: [] as number[] };
  const clock: Clock = {
    ...systemClock,
    after(delayMs, callback) {
      seen.pausesMs.push(delayMs);
      return systemClock.after(0, callback);
    },
  };
  const retrying: Retrying = {
    clock,
    signal: new AbortController().signal,
    warn: (line) => seen.warnings.push(line),
    report: () => seen.reportedAt.push(seen.steps),
    ...options,
  };
  await repeat(retrying, async () => {
    const error = errors[seen.steps++];
    if (error) throw error;
    return error === null ? undefined : 'done';
  });
  return seen;
}

test('an error without a code causes one warning with its stack, and the work continues', async () => {
  const bug = new TypeError('a bug');
  expect(await run([outage, bug, bug, null, bug])).toMatchObject({
    steps: 6,
    warnings: [expect.stringMatching(/TypeError: a bug\n.*repeat\.test\.ts/)],
  });
});

test('a short outage is not reported, and each long one is reported once', async () => {
  const errors = [...outages(3), null, ...outages(9), null, ...outages(4)];
  expect(await run(errors)).toMatchObject({ reportedAt: [8, 18], warnings: [] });
});

test('a new cause is reported at once, also in a series that has been reported', async () => {
  const full = new CodedError('ERR_DISK_FULL', 'no room', {});
  const causes: unknown[] = [];
  await run([...outages(5), full, full, null, full], { reportCause: (error) => causes.push(error) });
  expect(causes).toEqual([outage, full, full]);
});

test('the pause grows up to a limit, unless it is given', async () => {
  const { pausesMs } = await run(outages(120));
  expect([pausesMs[0], pausesMs[10], pausesMs[119]]).toEqual([500, 1_000, 5_000]);
  expect((await run(outages(2), { retryAfterMs: 7 })).pausesMs).toEqual([7, 7]);
  expect((await run(outages(2), { retryAfterMs: 0 })).pausesMs).toEqual([]);
});

test('ERR_NOT_FOUND ends the work, unless it is to be retried', async () => {
  expect((await run([removed])).steps).toBe(1);
  expect((await run([removed], { retriesNotFound: true })).steps).toBe(2);
});

test('the signal ends the work', async () => {
  const stop = new AbortController();
  expect((await run(outages(9), { signal: stop.signal, report: () => stop.abort() })).steps).toBe(4);
});
