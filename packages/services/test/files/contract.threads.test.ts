// @module-tag slow
/** The contract of the files on real threads and disks. Its tests mostly wait, so two clusters run side by side. */
import { mkdtemp, open, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { Files } from '@quorate/services';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { blocksOnDisk, pathOfBlock } from './blocks-on-disk.ts';
import { contract } from './contract.ts';
import { type FilesCluster, observed } from './files-cluster.ts';

function filesClusterOf(cluster: Cluster, directory: string): FilesCluster {
  return {
    nodes: cluster.status().members,
    clock: cluster.clock,
    faults: cluster.faults,
    lostAfterMs: 1_000,
    // All clients share this thread. One that believes the cluster stopped sends nothing more, not even a revocation.
    addClient() {
      const stopping = new AbortController();
      const kill = async () => stopping.abort(new CodedError('ERR_STOPPED', 'the client was killed', {}));
      return { ...observed(cluster, { stopped: stopping.signal }), kill };
    },
    async blocksOf(node) {
      const blocks = new Map<string, Uint8Array>();
      for (const name of await blocksOnDisk(directory, node)) {
        // It may have been removed since.
        const bytes = await readFile(pathOfBlock(directory, node, name)).catch(() => undefined);
        if (bytes !== undefined) blocks.set(name, bytes);
      }
      return blocks;
    },
    async rot(node, block) {
      const file = await open(pathOfBlock(directory, node, block), 'r+');
      await file.write('rotten', 7);
      await file.close();
    },
  };
}

describe.concurrent.for(['raft', 'multi-paxos'].map((algorithm, half) => ({ algorithm, half })))(
  '$algorithm',
  ({ algorithm, half }) => {
    let directory: string;
    let cluster: Cluster;
    beforeAll(async () => {
      directory = await mkdtemp(join(tmpdir(), 'quorate-files-'));
      cluster = await Cluster.start({ algorithm, nodes: 4, segmentBytes: 2 ** 20, storage: { directory } });
    });
    afterAll(async () => {
      await cluster?.stop();
      await rm(directory, { recursive: true });
    });
    for (const { name, run } of contract.filter((_, place) => place % 2 === half)) {
      test(name, { concurrent: false, timeout: 120_000 }, async () => {
        await using files = await Files.open(cluster, { timeoutMs: 60_000 });
        await files.rm('/', { recursive: true });
        await files.check();
        await files.close();
        await run(filesClusterOf(cluster, directory));
      });
    }
  },
);
