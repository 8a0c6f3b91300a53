import { expect, test } from 'vitest';
import { LagWatch, type TimedRoles } from '../src/monitoring/replica-lag.ts';

function answer(index: number, atMs: number, leading: TimedRoles['leading'] = []): TimedRoles {
  const roles = { voting: [0], learning: [], failed: [], failure: null, syncingForMs: 0, leading };
  return { ...roles, progress: [[0, index, index]], askedAtMs: atMs, answeredAtMs: atMs };
}

/** The leader is at 750 and the follower at 400, which then answers every 300 ms. */
function lagAfter(indexes: readonly number[]): number | undefined {
  const watch = new LagWatch(
    new Map([
      ['a', answer(750, 0, [[0, 2, 1, [1]]])],
      ['b', answer(400, 0)],
    ]),
  );
  for (const [at, index] of indexes.entries()) watch.update('b', answer(index, 300 * (at + 1)));
  return watch.lag(900, 100).get('b')?.get(0);
}

test('a follower that advances steadily, and will soon have caught up, does not lag', () => {
  expect(lagAfter([470, 540, 600])).toBeUndefined();
});

test('a follower that installs an outdated snapshot during the check still lags', () => {
  expect(lagAfter([400, 600, 600])).toBe(150);
});
