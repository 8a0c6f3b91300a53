/** Which key an operation uses. */
import type { Random } from '@quorate/core';

/**
 * Draws keys from 0 to `keys - 1`. With `zipf`, key `k` is drawn in proportion to `1 / (k + 1) ** zipf`, and otherwise
 * all are equally likely.
 */
export function keyChoice(keys: number, zipf: number | undefined, random: Random): () => number {
  if (!zipf) return () => Math.floor(random.next() * keys);
  let total = 0;
  const sums = new Float64Array(keys).map((_, key) => (total += (key + 1) ** -zipf));
  return () => {
    const drawn = random.next() * total;
    let [low, high] = [0, keys - 1];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sums[middle] as number) > drawn) high = middle;
      else low = middle + 1;
    }
    return low;
  };
}
