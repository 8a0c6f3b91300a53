/** A seeded program on two collections, which returns all that it has read. Real handler threads load it too. */
import { seededRandom } from '@quorate/core';

/** @typedef {import('@quorate/services').Collection<number, string>} Lines */

/** @param {number} seed @param {readonly Lines[]} collections */
export function runProgram(seed, collections) {
  const random = seededRandom(seed);
  /** @type {unknown[]} */
  const seen = [];
  /** @type {Iterator<[number, string], undefined>[]} */
  const readLater = [];
  const take = (/** @type {(typeof readLater)[number]} */ range) => {
    const [key, value] = range.next().value ?? [];
    seen.push(key, value?.trim(), value?.length);
    return key;
  };
  const bound = () => (random.chance(0.6) ? undefined : random.below(80));
  for (let steps = 1 + random.below(10); steps > 0; steps--) {
    const lines = /** @type {Lines} */ (collections[Number(random.chance(0.2))]);
    const [key, draw, from, to] = [random.below(80), random.below(100), bound(), bound()];
    const range = () => (draw % 2 ? lines.range(from, to) : lines.reverseRange(from, to));
    if (draw < 30) for (let at = 0; at <= draw; at++) lines.set(key + at, `${seed}`);
    else if (draw < 38) lines.set(key, `${seed}`.padEnd(random.below(6_000)));
    else if (draw < 46) seen.push(lines.delete(key));
    else if (draw < 52) seen.push(lines.get(key)?.trim(), lines.has(key + 1));
    else if (draw < 58) seen.push(lines.size);
    else if (draw < 76) for (let left = draw - 57; left > 0; left--) lines.delete(take(range()) ?? key);
    else if (draw < 86) readLater.push(range());
    else if (draw < 90) for (const one of readLater) take(one);
    else if (draw < 98) seen.push(lines.prune(draw % 2 ? { keep: key } : { before: key }));
    else if (draw < 99) lines.clear();
    else if (key < 16) for (let at = 1; at <= 1_200; at++) lines.set(-at, '');
  }
  for (const one of readLater) for (let left = 20; left > 0; left--) take(one);
  return JSON.stringify(seen);
}
