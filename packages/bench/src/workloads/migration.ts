/** The workload `migration`: the load of `kv` on a filled store, while a node joins and takes its share of the shards. */

import { type Load, unhurried, type WorkloadKind, type WorkloadSettings } from './kind.ts';
import { type KvStore, keyName, kvLoad } from './kv.ts';
import { Rebalancing } from './migration/rebalancing.ts';
import { openStore } from './store.ts';
import { afterFinalReads, callForEach, numbersBelow } from './whole-store.ts';

export const migrationKind: WorkloadKind = {
  name: 'migration',
  property: 'linearizable',
  hasHistory: true,
  nodes: 4,
  layout: { shards: 64, replicas: 3, preload: 100_000 },
  async open(cluster, settings) {
    const { kv, group } = await openStore(cluster, settings, keyName(0));
    return { group, load: await preloadedLoad(kv, settings), migration: new Rebalancing(cluster, kv) };
  },
};

/** The load never writes the preloaded keys again, so it cannot hide the loss of one. */
export async function preloadedLoad(store: KvStore, settings: WorkloadSettings): Promise<Load> {
  const { preload = 0, payloadBytes } = settings;
  const forEachPreloaded = (call: (key: string, value: string) => Promise<unknown>): Promise<void> =>
    callForEach(numbersBelow(preload), (at) =>
      call(`preloaded${at}`, String(at).padStart(payloadBytes, '0')),
    );
  await forEachPreloaded((key, value) => store.put(key, value, unhurried));
  const load = await kvLoad(store, settings);
  return {
    ...load,
    async conclude() {
      const evidence = await load.conclude();
      if (evidence?.audit === undefined) return evidence;
      const audit = { ...evidence.audit, acknowledged: evidence.audit.acknowledged + preload };
      return afterFinalReads(evidence, async () => {
        await forEachPreloaded(async (key, value) => {
          if ((await store.get(key, unhurried))?.value !== value) audit.lost += 1;
        });
        return audit;
      });
    },
  };
}
