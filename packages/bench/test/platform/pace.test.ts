import { expect, test } from 'vitest';
import { Pace } from '../../src/platform/pace.ts';

test('the time left follows the pace since the work began, and runs down between reports', () => {
  const pace = new Pace(0);
  pace.reach(0, 5_000);
  expect(pace.leftMs(5_500)).toBeUndefined();
  pace.reach(0.25, 6_000);
  pace.reach(0.25, 6_200);
  expect([6_200, 6_500].map((nowMs) => pace.leftMs(nowMs))).toEqual([2_800, 2_500]);
});

test('the first part that ends gives a pace', () => {
  const pace = new Pace(0);
  pace.reach(0.25, 1_000);
  expect(pace.leftMs(1_000)).toBe(3_000);
});

test('what was expected counts until there is a pace', () => {
  const pace = new Pace(1_000, 8_000);
  pace.reach(0, 1_000);
  expect(pace.leftMs(2_000)).toBe(7_000);
  pace.reach(0.5, 11_000);
  expect(pace.leftMs(11_000)).toBe(10_000);
});

test('the time left grows while a report is overdue', () => {
  const pace = new Pace(0);
  pace.reach(0, 0);
  pace.reach(0.25, 1_000);
  expect([2_000, 20_000].map((nowMs) => pace.leftMs(nowMs))).toEqual([2_000, 20_000]);
});
