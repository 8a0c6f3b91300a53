/** How long a node whose disk has stalled leaves elections to the others. */
import { expect, test } from 'vitest';
import {
  mayStand,
  newElectionBackOff,
  noteDiskStalled,
} from '../../../src/protocols/leadership/election-back-off.ts';

test.each([
  { doublingsMax: 6, stalls: 1, waitMs: 600 },
  { doublingsMax: 6, stalls: 2, waitMs: 1_200 },
  { doublingsMax: 6, stalls: 6, waitMs: 19_200 },
  { doublingsMax: 6, stalls: 99, waitMs: 19_200 },
  { doublingsMax: 1, stalls: 1, waitMs: 600 },
  { doublingsMax: 1, stalls: 99, waitMs: 600 },
])('after $stalls stalls, with $doublingsMax doublings at most: $waitMs ms', (given) => {
  const backOff = newElectionBackOff(given.doublingsMax);
  expect(mayStand(backOff, 0)).toBe(true);
  for (let stall = 0; stall < given.stalls; stall++) noteDiskStalled(backOff, 0, 300);
  expect([given.waitMs - 1, given.waitMs].map((nowMs) => mayStand(backOff, nowMs))).toEqual([false, true]);
});

test('a disk that was well for longer than the longest wait counts as repaired', () => {
  const backOff = newElectionBackOff(6);
  noteDiskStalled(backOff, 0, 300);
  noteDiskStalled(backOff, 600, 300);
  expect(backOff).toMatchObject({ stalls: 2, untilMs: 1_800 });
  noteDiskStalled(backOff, 1_800 + 19_200, 300);
  expect(backOff.stalls).toBe(3);
  noteDiskStalled(backOff, backOff.untilMs + 19_201, 300);
  expect(backOff.stalls).toBe(1);
});
