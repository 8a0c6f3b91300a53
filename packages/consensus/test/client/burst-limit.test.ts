/** See also `simulation/test/overload.mocking.test.ts`. */
import { expect, test } from 'vitest';
import { BurstLimit } from '../../src/client/burst-limit.ts';

const callsOf = (length: number, opOf: (at: number) => string) =>
  Array.from({ length }, (_, at) => ({ input: { op: opOf(at) } }));

test('a first burst of many kinds begins as small as that of one', () => {
  const limit = new BurstLimit({ nowMs: () => 0 });
  expect(
    [callsOf(1_000, String), callsOf(1_000, () => 'one')].map((calls) => limit.allowedOf(calls)),
  ).toEqual([32, 32]);
});

test('a batch ends where a run of an unknown kind begins', () => {
  const limit = new BurstLimit({ nowMs: () => 0 });
  limit.passed(callsOf(100, () => 'quick'));
  expect(limit.allowedOf(callsOf(1_000, () => 'quick'))).toBe(1_000);
  expect(limit.allowedOf(callsOf(1_000, (at) => (at < 70 ? 'quick' : 'new')))).toBe(70);
  expect(limit.allowedOf(callsOf(1_000, () => 'new'))).toBe(32);
});
