/** Converts the lifetimes that other libraries ask for into options of `put`. */

import { ttlMsMax } from '../format/limits.ts';
import type { PutOptions } from '../kv/kv.ts';

/** A fraction is rounded up, a lifetime that is over becomes the shortest one, and one of over ten years has no end. */
export function expiringIn(ttlMs: number | undefined): PutOptions {
  return ttlMs === undefined || ttlMs > ttlMsMax ? {} : { ttlMs: Math.max(1, Math.ceil(ttlMs)) };
}
