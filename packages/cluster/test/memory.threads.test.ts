// @module-tag slow
// @module-tag rotating
/** With default options and a small state, the memory of a node does not grow with the commands that it has applied. */
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { algorithms, machineUrl, temporaryDirectory } from './running-cluster.ts';

const mebibyte = 2 ** 20;
const patient = { timeoutMs: 30_000 };

test.each(algorithms)('%s: a node keeps less than half of 60 MiB of commands', async (algorithm) => {
  // The commits of a single node take turns with its snapshots on one disk thread, so they cannot run far ahead.
  const cluster = await Cluster.start({
    algorithm,
    nodes: 1,
    stateMachine: machineUrl('weighed'),
    storage: { directory: temporaryDirectory() },
  });
  try {
    const command = new Uint8Array(mebibyte / 4);
    await cluster.propose(command, patient);
    const before = Number(await cluster.query(null, patient));
    for (let sent = 0; sent < 240; sent++) await cluster.propose(command, patient);
    const after = Number(await cluster.query(null, patient));
    expect((after - before) / mebibyte).toBeLessThan(30);
  } finally {
    await cluster.stop();
  }
});
