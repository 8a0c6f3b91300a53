// @module-tag slow
/** Entries leave memory after the newest snapshot, which needs more bytes than the random runs write. */
import { defineStateMachine } from '@quorate/consensus';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';

const mebibyte = 2 ** 20;
const patient = { timeoutMs: 60_000 };
const tuning = {
  snapshotEveryBytes: 64 * mebibyte,
  segmentBytes: 16 * mebibyte,
  uncommittedBytesMax: 16 * mebibyte,
  snapshotChunkBytes: mebibyte / 4,
};

test.each(['raft', 'multi-paxos'])(
  '%s: a follower that lacks released entries gets the snapshot',
  async (algorithm) => {
    let earlyApplies = 0;
    const stateMachine = defineStateMachine<Uint8Array | null, null, number>({ version: 1 }, () => {
      let count = 0;
      return {
        apply() {
          if (count === 1) earlyApplies += 1;
          return ++count;
        },
        query: () => count,
        digest: () => count,
        // The padding makes the state too large for a second early snapshot.
        snapshot: () => [count, new Uint8Array(mebibyte / 2)],
        restore(saved) {
          [count] = saved as unknown as [number];
        },
      };
    });
    await simulateCluster(
      { algorithm, seed: 1, nodes: 3, faults: false, stateMachine, tuning },
      async (cluster) => {
        const writeFiveMiB = async (): Promise<void> => {
          for (let sent = 0; sent < 10; sent++) await cluster.propose(new Uint8Array(mebibyte / 2), patient);
          await cluster.sleep(1_000);
        };
        await cluster.propose(null, patient);
        const leader = await cluster.leader();
        const node = cluster.nodes.find((name) => name !== leader) as string;
        await cluster.faults.kill(node);
        await writeFiveMiB();
        // These commands complete the trial of the snapshot.
        await Promise.all(Array.from({ length: 10_000 }, () => cluster.propose(null, patient)));
        await writeFiveMiB();
        earlyApplies = 0;
        await cluster.faults.restart(node);
        expect(await cluster.query(null, { ...patient, node, consistency: 'session' })).toBe(10_021);
        expect(earlyApplies).toBe(0);
      },
    );
  },
);
