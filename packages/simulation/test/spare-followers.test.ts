// @module-tag slow
/** Only an `eventual` read notices that a follower is spare. The heartbeat is long, so that waiting for it would show. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { isSpareInstance } from '../src/cluster/spare-instance.ts';
import { World } from '../src/world/world.ts';

const url = new URL('simulated:counter');
const writes = 10;

interface Scene {
  readonly world: World;
  readonly cluster: Cluster;
  /** The last follower. */
  readonly node: string;
  /** How many commands all replicas have applied. */
  applied(): number;
}

describe.each(['raft', 'multi-paxos'])('%s', (algorithm) => {
  async function afterWrites(check: (scene: Scene) => Promise<void>, options: Partial<ClusterOptions> = {}) {
    let applied = 0;
    const counter = defineStateMachine({ version: 1 }, () => {
      let count = 0;
      const isRehearsing = isSpareInstance();
      return {
        apply(command) {
          if (isRehearsing) return ++count;
          if (Array.isArray(command)) world.spend(command[0]);
          applied += 1;
          return ++count;
        },
        query: () => count,
        snapshot: () => count,
        restore(saved: number) {
          count = saved;
        },
      };
    });
    const world = new World({ seed: 1 });
    const process = world
      .machine('host', { writeMs: [0, 0], datasyncMs: [20, 20], slowRate: 0 })
      .spawn({ modules: { [url.href]: counter } });
    const play = async (): Promise<void> => {
      const cluster = await process.start({
        algorithm,
        nodes: 3,
        stateMachine: url,
        storage: { directory: '/data' },
        heartbeatMs: 5_000,
        electionTimeoutMs: [15_000, 30_000],
        ...options,
      });
      for (let done = 0; done < writes; done++) await cluster.propose(null, { timeoutMs: 60_000 });
      const { members, leader } = cluster.status();
      const node = members.findLast((member) => member !== leader) as string;
      await check({ world, cluster, node, applied: () => applied });
    };
    await world.complete('the test', play(), 200_000).finally(() => world.end());
  }

  test.each([true, false])('spareFollowers: %s decides whether the third copy is late', (spareFollowers) =>
    afterWrites(
      async ({ cluster, node }) => {
        const count = Number(await cluster.query(null, { consistency: 'eventual', node }));
        expect(count < writes / 2).toBe(spareFollowers);
      },
      { spareFollowers },
    ),
  );

  test.each([
    { consistency: 'session' },
    { consistency: 'session', wait: true },
    { consistency: 'linearizable' },
  ] as const)('a read with %o does not wait for the heartbeat', (options) =>
    afterWrites(async ({ cluster, node }) => {
      expect(await cluster.query(null, { ...options, node, timeoutMs: 100 })).toBe(writes);
    }),
  );

  test('a burst of slow commands keeps a read on the spare follower waiting only for their own time', () =>
    afterWrites(async ({ cluster, node }) => {
      const { leader } = cluster.status();
      for (let done = 0; done < 14; done++) await cluster.propose([50, 'x'.repeat(17_000)]);
      expect(await cluster.query(null, { consistency: 'eventual', node })).toBeLessThan(writes);
      expect(await cluster.query(null, { node, timeoutMs: 14 * 50 + 150 })).toBe(writes + 14);
      expect(cluster.status().leader).toBe(leader);
    }));

  test('the health reports no lag', () =>
    afterWrites(
      async ({ cluster }) => {
        for (let done = 0; done < writes; done++) await cluster.group(1).propose(null, { timeoutMs: 60_000 });
        expect(await cluster.health({ timeoutMs: 500 })).toMatchObject({ status: 'ok' });
      },
      { groups: 2 },
    ));

  test('a stop waits until the spare follower has applied everything', () =>
    afterWrites(async ({ cluster, node, applied }) => {
      cluster.faults.disk(node, { delayMs: 200 });
      await cluster.stop();
      expect(applied()).toBe(3 * writes);
    }));

  test('a stop waits for a spare follower whose snapshot holds all of its own log', () =>
    afterWrites(
      async ({ world, cluster, node, applied }) => {
        await cluster.propose('x'.repeat(300_000));
        await cluster.query(null, { node });
        await world.sleep(1_000);
        await cluster.faults.link({ from: String(cluster.status().leader), to: node, delayMs: [400, 400] });
        const before = applied();
        await cluster.propose(null);
        await cluster.stop();
        // Each replica applies the command a second time in the trial of its last snapshot.
        expect(applied() - before).toBe(3 * 2);
      },
      { snapshotEveryBytes: 4_096 },
    ));
});
