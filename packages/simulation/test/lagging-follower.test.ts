// @module-tag slow
/** No client notices that a follower applies at its tick. Ticks are a second apart, so that waiting for one would show. */
import type { Cluster } from '@quorate/cluster';
import { defineStateMachine, NotYet } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { isSpareInstance } from '../src/cluster/spare-instance.ts';
import { World } from '../src/world/world.ts';

const url = new URL('simulated:counter');
const writes = 10;
const promptly = { timeoutMs: 100 };

interface Scene {
  readonly world: World;
  readonly cluster: Cluster;
  /** The follower that the quorum needs. */
  readonly node: string;
  /** How many replicas have applied the write with this number. */
  copiesOf(write: number): number;
}

describe.each(['raft', 'multi-paxos'])('%s', (algorithm) => {
  async function whileLagging(check: (scene: Scene) => Promise<void>) {
    const applied: number[] = [];
    const copiesOf = (write: number) => applied.filter((count) => count === write).length;
    const counter = defineStateMachine({ version: 1 }, () => {
      let count = 0;
      const noted = isSpareInstance() ? [] : applied;
      return {
        apply(_, { notify }) {
          noted.push(++count);
          notify('count');
          return count;
        },
        query: (atLeast) => (count < Number(atLeast) ? new NotYet('count') : count),
        snapshot: () => count,
        restore(saved: number) {
          count = saved;
        },
      };
    });
    const world = new World({ seed: 1 });
    const process = world
      .machine('host', { writeMs: [0, 0], datasyncMs: [1, 1], slowRate: 0 })
      .spawn({ modules: { [url.href]: counter } });
    const play = async (): Promise<void> => {
      const cluster = await process.start({
        algorithm,
        nodes: 3,
        stateMachine: url,
        storage: { directory: '/data' },
        heartbeatMs: 5_000,
        electionTimeoutMs: [15_000, 30_000],
      });
      for (let done = 0; done < writes; done++) await cluster.propose(null, { timeoutMs: 60_000 });
      // The follower has learnt of each commit but the last, together with the next entry.
      expect(copiesOf(writes - 1)).toBe(1);
      const { members, leader } = cluster.status();
      await check({ world, cluster, node: String(members.find((member) => member !== leader)), copiesOf });
    };
    await world.complete('the test', play(), 200_000).finally(() => world.end());
  }

  test.each([
    ['eventual', writes - 1],
    ['session', writes],
    ['lease', writes],
    ['linearizable', writes],
  ] as const)('a read at the level %s sees %i writes', (consistency, seen) =>
    whileLagging(async ({ cluster, node }) => {
      expect(await cluster.query(0, { consistency, node, ...promptly })).toBe(seen);
    }),
  );

  test('it does not lag while a query waits', () =>
    whileLagging(async ({ world, cluster, node }) => {
      const watch = cluster.query(writes + 1, { consistency: 'eventual', wait: true, node, ...promptly });
      await world.sleep(10);
      for (let done = 0; done < 3; done++) await cluster.propose(null);
      expect(await watch).toBe(writes + 1);
    }));

  test('its tick applies what it has collected, while the writes go on', () =>
    whileLagging(async ({ world, cluster, copiesOf }) => {
      for (let done = 0; done < 20; done++) await Promise.all([cluster.propose(null), world.sleep(50)]);
      expect(copiesOf(writes - 1)).toBe(2);
    }));

  test('it has every write when it is elected', () =>
    whileLagging(async ({ cluster, node }) => {
      await cluster.faults.kill(String(cluster.status().leader));
      expect(await cluster.query(0, { timeoutMs: 60_000 })).toBe(writes);
      expect(cluster.status().leader).toBe(node);
    }));

  test('a stop applies what it has collected', () =>
    whileLagging(async ({ cluster, copiesOf }) => {
      await cluster.stop();
      expect(copiesOf(writes)).toBe(3);
    }));
});
