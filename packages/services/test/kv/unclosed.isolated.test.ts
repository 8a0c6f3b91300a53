// @module-tag slow
/** A server may open a service in each request, and drop it without a `close`. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { WorkloadCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { Files, Kv } from '../../src/index.ts';
import { runInSimulation } from '../files/in-simulation.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
const count = 1_000;

test.for<[string, (cluster: WorkloadCluster) => Promise<unknown>]>([
  ['a Kv', (cluster) => Kv.open(cluster)],
  ['a sharded Kv', (cluster) => Kv.open(cluster, { shards: 2, replicas: 1 })],
  ['a Files', (cluster) => Files.open(cluster)],
])('the cluster keeps nothing of %s that was dropped', ([, open]) =>
  runInSimulation({ nodes: 1 }, async ({ simulated }) => {
    // The first one may do the background work for all, which the others then leave to it.
    await open(simulated);
    await simulated.sleep(2_000);
    async function heapAfterOpenings(): Promise<number> {
      await Promise.all(Array.from({ length: count }, () => open(simulated)));
      await simulated.sleep(10_000);
      collectGarbage();
      return process.memoryUsage().heapUsed;
    }
    const warmBytes = await heapAfterOpenings();
    const bytes = await heapAfterOpenings();
    expect((bytes - warmBytes) / count).toBeLessThan(900);
  }),
);
