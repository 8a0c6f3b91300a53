/** One `Kv` for all requests, and another after each reload. */
import type { Cluster } from 'quorate';
import { Kv } from 'quorate/services';
import { quorate } from './quorate.ts';

const opened = new WeakMap<Cluster, Kv>();

export async function openKv(): Promise<Kv> {
  const { cluster } = await quorate.open();
  const kv = opened.get(cluster) ?? (await Kv.open(cluster));
  opened.set(cluster, kv);
  return kv;
}
