/** Jump consistent hash [JumpHash], which spreads keys evenly without keeping any state. */
import { hash } from 'node:crypto';
import { checkName, checkWhole, invalid } from '../format/limits.ts';

/** The halves of 2,862,933,555,777,941,757, the multiplier of the paper's linear congruential generator. */
const multiplierHigh = 0x27bb2ee6;
const multiplierLow = 0x87b0b0fd;

/**
 * Maps a key to one of `buckets` numbered buckets with jump consistent hash. Use it when buckets are added
 * and removed only at the end. The result for a given key and bucket count is the same in every release, so
 * you can place data by it.
 *
 * @param key An unsigned 64-bit `bigint` or a string. A string is converted by taking the first 8 bytes of
 *   its SHA-256, big-endian.
 * @param buckets The number of buckets, from 1 to 2³¹ − 1.
 * @returns A number from 0 to `buckets - 1`.
 * @throws `ERR_OPTION_INVALID` if an argument is invalid.
 *
 * @example
 * ```ts
 * const shard = jumpHash('user/42', 64);
 * ```
 */
export function jumpHash(key: bigint | string, buckets: number): number {
  checkWhole('buckets', buckets, 1, 2 ** 31 - 1);
  if (typeof key === 'bigint' && key === BigInt.asUintN(64, key))
    return jump(Number(key >> 32n), Number(BigInt.asUintN(32, key)), buckets);
  if (typeof key !== 'string') throw invalid('key', key, 'a string, or a bigint in 0..2^64-1');
  checkName('key', key);
  return jumpHashOfText(key, buckets);
}

/** Like `jumpHash`, for arguments that have already been validated. */
export function jumpHashOfText(key: string, buckets: number): number {
  // As text, because a buffer for each digest costs more than the digest.
  const digest = hash('sha256', key, 'binary');
  return jump(wordAt(digest, 0), wordAt(digest, 4), buckets);
}

function wordAt(bytes: string, start: number): number {
  let word = 0;
  for (let at = start; at < start + 4; at++) word = 256 * word + bytes.charCodeAt(at);
  return word;
}

/** The generator's 64 bits are kept in two halves, because with bigints this costs more than SHA-256. */
function jump(seedHigh: number, seedLow: number, buckets: number): number {
  let high = seedHigh;
  let low = seedLow;
  let bucket = 0;
  for (;;) {
    // Products of 16 and 32 bits are exact in a double.
    const lower = (low & 0xffff) * multiplierLow + 1;
    const carry = Math.floor(((low >>> 16) * multiplierLow + Math.floor(lower / 2 ** 16)) / 2 ** 16);
    high = (Math.imul(high, multiplierLow) + Math.imul(low, multiplierHigh) + carry) >>> 0;
    low = (Math.imul(low, multiplierLow) + 1) >>> 0;
    const next = Math.floor((bucket + 1) * (2 ** 31 / ((high >>> 1) + 1)));
    if (next >= buckets) return bucket;
    bucket = next;
  }
}
