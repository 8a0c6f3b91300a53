import { provideEnvironment } from '@quorate/cluster/groups/environment';
import { type Clock, CodedError, systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import { TunedWork } from '../../src/client/tuned-work.ts';

test('background work that throws is reported and restarted', async () => {
  const clock: Clock = { ...systemClock, after: (_, run) => systemClock.after(0, run) };
  const stop = new AbortController();
  const cluster = { clock, stopped: stop.signal };
  const warnings: string[] = [];
  provideEnvironment(cluster, { warn: (line) => void warnings.push(line) });
  let runs = 0;
  await new TunedWork({}).run(cluster, stop.signal, async () => {
    if (++runs === 3) stop.abort();
    throw runs === 1 ? new Error('unexpected') : new CodedError('ERR_DISK_FULL', 'no room', {});
  });
  expect(runs).toBe(3);
  expect(warnings).toEqual([
    expect.stringContaining('is retried: Error: unexpected'),
    'restarting the background repair after an error: no room',
  ]);
});
