/** Where an adapter gets its `Kv`. */
import type { Kv } from '../kv/kv.ts';

/** Asks a function each time, because a reload in development replaces the cluster under an adapter that stays. */
export async function withKv<Result>(
  source: Kv | (() => Kv | Promise<Kv>),
  use: (kv: Kv) => Result | Promise<Result>,
): Promise<Result> {
  return use(typeof source === 'function' ? await source() : source);
}
