// @module-tag slow
/** The promises on real threads. The tests mostly wait, so three clusters share them. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { AvailableKv } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { patient, promises } from './promises.ts';

const algorithms = ['raft', 'multi-paxos', 'raft'];

for (const [share, algorithm] of algorithms.entries())
  describe.concurrent(`cluster ${share + 1}, ${algorithm}`, () => {
    let directory: string;
    let cluster: Cluster;
    const warnings: string[] = [];
    beforeAll(async () => {
      directory = await mkdtemp(join(tmpdir(), 'quorate-available-'));
      cluster = await Cluster.start({ algorithm, nodes: 3, storage: { directory } });
      cluster.on('warning', ({ message }) => warnings.push(message));
    });
    afterAll(async () => {
      await cluster?.stop();
      await rm(directory, { recursive: true });
    });
    for (const [name, run] of Object.entries(promises).filter((_, at) => at % algorithms.length === share))
      test(name, { concurrent: false }, async () => {
        await using available = await AvailableKv.open(cluster, patient);
        await available.sync(patient);
        await run({ cluster, available }).finally(() => cluster.faults.heal());
        expect(warnings.filter((warning) => warning.includes('available'))).toEqual([]);
      });
  });
