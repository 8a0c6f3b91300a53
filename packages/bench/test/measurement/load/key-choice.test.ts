import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { registerOperations } from '../../../src/measurement/load/register-workload.ts';

test.each([
  [undefined, [1 / 4, 1 / 4, 1 / 4, 1 / 4]],
  [1, [12 / 25, 6 / 25, 4 / 25, 3 / 25]],
  [2, [144 / 205, 36 / 205, 16 / 205, 9 / 205]],
])('with the exponent %s, the keys have the shares of a Zipfian distribution', (zipf, shares) => {
  const operations = registerOperations({
    keys: 4,
    zipf,
    reads: 0,
    compareAndSets: 0,
    random: seededRandom(1),
  });
  const drawn = Array.from({ length: 50_000 }, () => operations.next().key);
  for (const [key, share] of shares.entries())
    expect(drawn.filter((one) => one === key).length / drawn.length).toBeCloseTo(share, 2);
});
