import { expect, test } from 'vitest';
import { AgreedTime } from '../../src/actors/rows/agreed-time.ts';

function timeline(
  ...steps: (readonly [ms: number, committedTimes: number[], isAgreed?: boolean])[]
): number[] {
  const host = { rows: { committedTimes: [0] }, stamp: () => ({ ms: 0, isAgreed: true }) };
  const time = new AgreedTime(host);
  return steps.map(([ms, committedTimes, isAgreed = true]) => {
    Object.assign(host, { rows: { committedTimes }, stamp: () => ({ ms, isAgreed }) });
    return time.now().nowMs;
  });
}

test('the time is not before that of a commit, and does not follow a clock without a majority', () => {
  expect(timeline([10_000, [12_000]], [11_000, []], [99_000, [], false], [13_000, []])).toEqual([
    12_000, 12_000, 12_000, 13_000,
  ]);
});

test('after the clocks were set back, earlier commits make no timer early', () => {
  expect(timeline([90_000, [90_000]], [10_000, [90_000]], [88_000, [90_000]])).toEqual([
    90_000, 10_000, 88_000,
  ]);
});
