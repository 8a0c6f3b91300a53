/** The number that a wall time gives to data that has to count above everything issued before. No group counts as fast. */

/** Both must never change: a later release must not arrive at a lower number. They reach 2^53 in the year 2167. */
const zeroAtMs = Date.UTC(2025, 0, 1);
const perMs = 2_000;

export function countAt(wallMs: number): number {
  return Math.floor(wallMs - zeroAtMs) * perMs;
}
