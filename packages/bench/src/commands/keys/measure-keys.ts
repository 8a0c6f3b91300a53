/** Measures expiring keys, increments and pages on one cluster of three nodes, each beside what it is compared with. */

import { setTimeout } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { invariant } from '@quorate/core';
import { Kv } from '@quorate/services';
import { median } from '../../measurement/samples.ts';
import { measureTurn } from '../../measurement/turn.ts';
import { withStarted, withTemporaryDirectory } from '../../platform/cleanup.ts';

export interface KeysOptions {
  readonly algorithm: string;
  readonly clients: number;
  readonly durationMs: number;
  readonly keys: number;
  readonly onStep: (fraction: number, note: string) => void;
}

export interface KeysFigures {
  /** Medians of calls per second, and of their ratios to `puts` within a round. */
  readonly puts: number;
  readonly ttlPuts: number;
  readonly ttlRatio: number;
  readonly increments: number;
  readonly incrementRatio: number;
  /** Medians of the time for a page, among `fewKeys` keys and among all. */
  readonly smallPageMs: number;
  readonly largePageMs: number;
  /** From the expiry of all keys until the last was removed. */
  readonly removalMs: number;
  /** Of the puts and gets during that time. */
  readonly longestWaitMs: number;
}

export const fewKeys = 1_000;
export const pageSize = 20;
const turnMs = 200;
const pages = 300;
const value = 'x'.repeat(16);
const unhurried = { timeoutMs: 60_000 };

const keyAt = (at: number): string => `key/${10 ** 8 + at}`;

export function measureKeys(options: KeysOptions): Promise<KeysFigures> {
  const { algorithm, keys, onStep } = options;
  return withTemporaryDirectory('keys', (directory) =>
    withStarted(
      Cluster.start({ algorithm, nodes: 3, storage: { directory } }),
      (cluster) => cluster.stop(),
      async (cluster) => {
        await using kv = await Kv.open(cluster, unhurried);
        onStep(0, 'puts and increments');
        const rates = await measureRates(kv, options);
        onStep(0.25, 'pages');
        await fill(kv, fewKeys, () => undefined);
        const smallPageMs = await measurePages(kv, fewKeys);
        const fillMs = await fill(kv, keys, () => undefined);
        const largePageMs = await measurePages(kv, keys);
        onStep(0.5, 'expiry');
        return { ...rates, smallPageMs, largePageMs, ...(await measureExpiry(kv, keys, 2 * fillMs + 1_000)) };
      },
    ),
  );
}

async function measureRates(kv: Kv, { clients, durationMs }: KeysOptions) {
  const names = Array.from({ length: fewKeys }, (_, at) => keyAt(at));
  const ttl = { ...unhurried, ttlMs: 3_600_000 };
  const rateOf = async (call: (key: string) => Promise<unknown>): Promise<number> =>
    (await measureTurn((index) => call(names[index % fewKeys] as string), clients, turnMs)).perSecond;
  const round = async () => ({
    puts: await rateOf((key) => kv.put(key, value, unhurried)),
    ttlPuts: await rateOf((key) => kv.put(key, value, ttl)),
    increments: await rateOf(() => kv.increment('hot', 1, unhurried)),
  });
  await kv.increment('hot', 1, unhurried);
  const rounds: Awaited<ReturnType<typeof round>>[] = [];
  const count = Math.ceil(durationMs / turnMs);
  // The first rounds warm up.
  for (let at = -Math.ceil(count / 4); at < count; at++) {
    const rates = await round();
    if (at >= 0) rounds.push(rates);
  }
  return {
    puts: median(rounds.map(({ puts }) => puts)),
    ttlPuts: median(rounds.map(({ ttlPuts }) => ttlPuts)),
    ttlRatio: median(rounds.map(({ ttlPuts, puts }) => ttlPuts / puts)),
    increments: median(rounds.map(({ increments }) => increments)),
    incrementRatio: median(rounds.map(({ increments, puts }) => increments / puts)),
  };
}

/** @returns how long it took */
async function fill(kv: Kv, keys: number, ttlMs: () => number | undefined): Promise<number> {
  const beganMs = performance.now();
  let next = 0;
  const loop = async (): Promise<void> => {
    while (next < keys)
      await kv.put(keyAt(next++), value, { ttlMs: ttlMs(), timeoutMs: unhurried.timeoutMs });
  };
  await Promise.all(Array.from({ length: 4_096 }, loop));
  return performance.now() - beganMs;
}

/** Pages begin all over the keys, and every second one is in reverse. The first half warms up. */
async function measurePages(kv: Kv, keys: number): Promise<number> {
  const timesMs: number[] = [];
  for (let page = 0; page < 2 * pages; page++) {
    const after = keyAt(pageSize + ((page * 7_919) % (keys - 2 * pageSize)));
    const beganMs = performance.now();
    let listed = 0;
    for await (const _ of kv.list('key/', { after, limit: pageSize, reverse: page % 2 === 1 })) listed += 1;
    invariant(listed === pageSize, 'a page is full');
    timesMs.push(performance.now() - beganMs);
  }
  return median(timesMs.slice(pages));
}

/** Lets all keys expire at one moment, and calls in a loop until the last is removed. */
async function measureExpiry(kv: Kv, keys: number, inMs: number) {
  const expiryMs = performance.now() + inMs;
  await fill(kv, keys, () => Math.max(1, Math.round(expiryMs - performance.now())));
  await setTimeout(Math.max(0, expiryMs - 100 - performance.now()));
  let longestWaitMs = 0;
  const timed = async (call: () => Promise<unknown>): Promise<void> => {
    const beganMs = performance.now();
    await call();
    longestWaitMs = Math.max(longestWaitMs, performance.now() - beganMs);
  };
  // A shard reports the keys that it stores, so these include expired ones. `hot` and `other` stay.
  do {
    await timed(() => kv.put('other', value, unhurried));
    await timed(() => kv.get(keyAt(keys - 1), unhurried));
  } while (((await kv.shards(unhurried))[0]?.keys ?? keys) > 2);
  return { removalMs: performance.now() - expiryMs, longestWaitMs };
}
