// @module-tag slow
// @module-tag rotating
/** Transactions of one client that want the same keys. Times are virtual. */
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { Kv, serviceStateMachines, type Transaction } from '../../src/index.ts';
import { codeOf, onCalmCluster } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';

const tuning = { snapshotEveryBytes: 2 ** 28, segmentBytes: 2 ** 24 };
const options = { seed: 1, faults: false, stateMachines: serviceStateMachines, tuning };

async function increment(t: Transaction, keys: readonly string[] = ['hot']): Promise<void> {
  for (const key of keys) t.put(key, ((await t.get<number>(key))?.value ?? 0) + 1);
}

test.each([
  { layout: {}, keys: ['a'], clients: 1 },
  { layout: {}, keys: ['a'], clients: 2 },
  { layout: { shards: 3 }, keys: ['a', 'b', 'c'], clients: 1 },
])('64 callers reach half the rate of one, with %j', async ({ layout, keys, clients }) => {
  await simulateCluster(options, async (cluster) => {
    const stores: Kv[] = [];
    for (const at of range(clients)) stores.push(await Kv.open(cluster.addClient(`client-${at}`), layout));
    let runs = 0;
    const msPerUpdate = async (callers: number, each: number): Promise<number> => {
      const beganMs = cluster.clock.nowMs();
      const loops = range(callers).map(async (caller) => {
        const ordered = caller % 2 === 0 ? keys : keys.toReversed();
        for (const _ of range(each))
          await stores[caller % clients]?.transact((t) => {
            runs += 1;
            return increment(t, ordered);
          });
      });
      await Promise.all(loops);
      return (cluster.clock.nowMs() - beganMs) / callers / each;
    };
    await stores[0]?.count('');
    const aloneMs = await msPerUpdate(1, 20);
    expect(await msPerUpdate(64, 2)).toBeLessThan(2 * aloneMs);
    // Wasted runs take no virtual time, so they are counted.
    expect(runs).toBeLessThan((1 + clients) * 148);
    for (const key of keys) expect((await stores[0]?.get(key))?.value).toBe(148);
  });
});

test.each([{}, { shards: 3 }])(
  'callers take turns although each opens its own Kv, with %j',
  async (layout) => {
    await simulateCluster(options, async (cluster) => {
      const kv = await Kv.open(cluster, layout);
      let runs = 0;
      const requests = range(32).map(async () => {
        await using own = await Kv.open(cluster);
        await own.transact((t) => {
          runs += 1;
          return increment(t);
        });
      });
      await Promise.all(requests);
      expect(runs).toBeLessThan(2 * 32);
      expect((await kv.get('hot'))?.value).toBe(32);
    });
  },
);

test(
  'transactions commit in their order, and none runs more than twice, although some give up',
  onCalmCluster(async ({ kv }) => {
    const ending = new AbortController();
    const [runs, committed]: [number[], number[]] = [[], []];
    const calls = range(6).map(async (caller) => {
      const run = (t: Transaction): Promise<void> => {
        runs.push(caller);
        return increment(t);
      };
      await kv.transact(run, caller === 3 ? { signal: ending.signal } : {});
      committed.push(caller);
      ending.abort();
    });
    expect((await Promise.all(calls.map(codeOf)))[3]).toBe('ERR_ABORTED');
    expect(committed).toEqual([0, 1, 2, 4, 5]);
    expect(runs.slice(6)).toEqual([1, 2, 4, 5]);
  }),
);

test.each([
  { timeoutMs: 60_000, withinMs: 1_100 },
  { timeoutMs: 400, withinMs: 400 },
])(
  'behind a function that hangs, a call with $timeoutMs ms commits in $withinMs',
  ({ timeoutMs, withinMs }) =>
    onCalmCluster(async ({ cluster, kv }) => {
      let runs = 0;
      const beganMs = cluster.clock.nowMs();
      const first = kv.transact(increment);
      const hanging = codeOf(
        kv.transact((t) => (++runs === 1 ? increment(t) : new Promise(() => undefined))),
      );
      await Promise.all([first, kv.transact(increment, { timeoutMs })]);
      expect(cluster.clock.nowMs() - beganMs).toBeLessThan(withinMs);
      expect(await hanging).toBe('ERR_ASK_TIMEOUT');
      expect((await kv.get('hot'))?.value).toBe(2);
    })(),
);

test(
  'a transaction whose read was overwritten by its own client runs again without a log entry',
  onCalmCluster(async ({ cluster, kv }) => {
    let endedMs: number | undefined;
    await kv.transact(async (t) => {
      if (endedMs !== undefined) expect(cluster.clock.nowMs()).toBe(endedMs);
      await increment(t);
      if (endedMs !== undefined) return;
      await kv.transact(increment);
      endedMs = cluster.clock.nowMs();
    });
    expect((await kv.get('hot'))?.value).toBe(2);
  }),
);
