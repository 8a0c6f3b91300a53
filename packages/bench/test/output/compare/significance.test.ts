import { expect, test } from 'vitest';
import { holmThreshold, testRatio } from '../../../src/output/compare/significance.ts';

// Of `ttest_ind` of SciPy 1.17 on the logarithms: the greater p and the wider interval, with and without `equal_var`.
test.each([
  [[100, 104, 97], [110, 125, 118, 131], 0.01152, 1.065, 1.361],
  [[10, 11], [12, 19], 0.34986, 0.1208, 17.1615],
  [[100, 104, 97, 101], [120], 0.01166, 1.0783, 1.323],
  [[100, 130, 80], [150, 151, 149, 152, 150, 148], 0.10751, 0.81, 2.7058],
])('%j against %j gives what SciPy gives', (a, b, p, low, high) => {
  const result = testRatio(a, b);
  expect(result?.p).toBeCloseTo(p, 3);
  expect(result?.interval[0]).toBeCloseTo(low, 2);
  expect(result?.interval[1]).toBeCloseTo(high, 1);
});

test('two single values are not tested', () => {
  expect(testRatio([1], [100])).toBeUndefined();
});

test('a step in the last digit is no change, even if all repeats agree', () => {
  expect(testRatio([1_000, 1_000, 1_000], [1_001, 1_001, 1_001])?.p).toBeGreaterThan(0.05);
});

test.each([
  [[0.04], 0.04],
  [[0.04, 0.03], -1],
  [[0.04, 0.01, 0.02], 0.04],
  [[0.01, 0.03, 0.04], 0.01],
  [[], -1],
])('of %j Holm accepts up to %d', (ps, threshold) => {
  expect(holmThreshold(ps)).toBe(threshold);
});
