/** Readings of different ages must not add up to a majority that never existed. */
import { expect, test } from 'vitest';
import { ClockComparison } from '../../src/replica/wall-time/clock-comparison.ts';

const dayMs = 86_400_000;
const trueMs = 100 * dayMs;
const peers = ['b', 'c'];

/** Five seconds ago, the clock of b was a day ahead. */
function afterWrongClock() {
  const own = { nowMs: -5_000, aheadMs: 0 };
  const clock = { nowMs: () => own.nowMs, wallMs: () => trueMs + own.nowMs + own.aheadMs };
  const comparison = new ClockComparison(clock, () => undefined);
  comparison.answered('b', own.nowMs, clock.wallMs() + dayMs);
  comparison.answered('c', own.nowMs, clock.wallMs());
  own.nowMs = 0;
  return { comparison, own };
}

test.each(['answer', 'announcement'])('a jump seen in an %s needs a new answer from b', (seenIn) => {
  const { comparison } = afterWrongClock();
  if (seenIn === 'announcement') comparison.announced('c', trueMs + dayMs);
  comparison.answered('c', 0, trueMs + dayMs);
  expect(comparison.read(peers)).toMatchObject({ verdict: 'pending', reachedMs: trueMs });
  comparison.answered('b', 0, trueMs + dayMs);
  expect(comparison.read(peers)).toEqual({ verdict: 'agreed', ms: trueMs + dayMs });
});

test('a slow answer does not restore the old reading', () => {
  const { comparison } = afterWrongClock();
  comparison.answered('c', 0, trueMs + dayMs);
  comparison.answered('b', -4_000, trueMs);
  expect(comparison.read(peers)).toMatchObject({ verdict: 'pending', reachedMs: trueMs });
});

test('the old reading does not confirm a jump of the own clock', () => {
  const { comparison, own } = afterWrongClock();
  own.aheadMs = dayMs;
  expect(comparison.read(peers)).toMatchObject({ verdict: 'pending', reachedMs: trueMs });
});

test.each([false, true])(
  'answers from before all clocks were set are discarded; asked again: %s',
  (asksAgain) => {
    const own = { nowMs: 0, aheadMs: 0 };
    const clock = { nowMs: () => own.nowMs, wallMs: () => trueMs + own.nowMs + own.aheadMs };
    const comparison = new ClockComparison(clock, () => undefined);
    for (const peer of peers) comparison.takeTurn(peer, 0);
    Object.assign(own, { nowMs: 2, aheadMs: dayMs });
    if (asksAgain) for (const peer of peers) comparison.takeTurn(peer, 0);
    for (const peer of peers) comparison.answered(peer, 0, trueMs);
    expect(comparison.read(peers).verdict).toBe('pending');
    comparison.answered('b', 2, clock.wallMs());
    expect(comparison.read(peers)).toEqual({ verdict: 'agreed', ms: clock.wallMs() });
  },
);
