/** A few calls cause few ticks, and a custom protocol still gets all that it may rely on. */
import type { Cluster } from '@quorate/cluster';
import { defineStateMachine, raft } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import type { Process } from '../src/world/process.ts';
import { World } from '../src/world/world.ts';

const stateMachine = new URL('simulated:empty');
const custom = new URL('simulated:custom');
const heartbeatMs = 50;
const tickMs = heartbeatMs / 5;

interface Scene {
  readonly world: World;
  readonly process: Process;
  readonly cluster: Cluster;
}

/** Plays `script` on three nodes that have been left alone for a while. */
async function play(algorithm: string | typeof raft, script: (scene: Scene) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  const machine = defineStateMachine({ version: 1 }, () => ({
    apply: () => null,
    query: () => null,
    snapshot: () => null,
    restore: () => undefined,
  }));
  const process = world
    .machine('host', { writeMs: [0, 0], datasyncMs: [1, 1], slowRate: 0 })
    .spawn({ modules: { [stateMachine.href]: machine, [custom.href]: algorithm } });
  const run = async (): Promise<void> => {
    const choice =
      typeof algorithm === 'string' ? { algorithm } : { algorithm: 'custom', protocols: { custom } };
    const cluster = await process.start({ ...choice, stateMachine, storage: { directory: '/data' } });
    await cluster.propose(null);
    await world.sleep(500);
    await script({ world, process, cluster });
  };
  await world.complete('the test', run()).finally(() => world.end());
}

function appliedIndexes(cluster: Cluster): number[] {
  return Object.values(cluster.status().nodes).map(({ appliedIndex }) => appliedIndex);
}

describe('a built-in protocol', () => {
  test('all nodes report a lone write with the first tick, and then sleep', () =>
    play('raft', async ({ world, process, cluster }) => {
      const [before = 0] = appliedIndexes(cluster);
      await Promise.all([cluster.propose(null), world.sleep(1.5 * tickMs)]);
      expect(appliedIndexes(cluster)).toEqual([before + 1, before + 1, before + 1]);
      let ticks = 0;
      for (const { opened } of process.nodes.values())
        if (opened !== undefined) opened.replica.tick = () => void ticks++;
      await world.sleep(heartbeatMs);
      expect(ticks).toBe(0);
    }));

  test('a follower that is still applying when its group quiesces reports afterwards', () =>
    play('raft', async ({ world, process, cluster }) => {
      const [before = 0] = appliedIndexes(cluster);
      const follower = [...process.nodes.values()].find(({ name }) => name !== cluster.status().leader);
      const queue = follower?.opened?.replica.applyQueue;
      if (follower === undefined || queue === undefined) throw new Error('there is no follower');
      const entries = queue.entries.bind(queue);
      queue.entries = (...given) => void follower.clock.after(tickMs / 2, () => entries(...given));
      await Promise.all([cluster.propose(null), world.sleep(3 * tickMs)]);
      expect(appliedIndexes(cluster)).toEqual([before + 1, before + 1, before + 1]);
    }));
});

describe('a custom protocol', () => {
  /** Raft under another name, which notes when each node gets a tick and a message. */
  function noting(quiesces: boolean) {
    const times = new Map<string, { tick: number[]; receive: number[] }>();
    const protocol: typeof raft = {
      ...raft,
      name: 'custom',
      start: (options, ...rest) => raft.start({ ...options, quiesces }, ...rest),
      step(state, input, nowMs, effects) {
        const own = times.get(state.options.self) ?? { tick: [], receive: [] };
        times.set(state.options.self, own);
        if (input.type === 'tick' || input.type === 'receive') own[input.type].push(nowMs);
        raft.step(state, input, nowMs, effects);
      },
    };
    return { protocol, times };
  }

  test('that never rests gets five ticks in every heartbeat on each node', () => {
    const { protocol, times } = noting(false);
    return play(protocol, async ({ world, cluster }) => {
      times.clear();
      await Promise.all([cluster.propose(null), world.sleep(10 * heartbeatMs)]);
      expect([...times.values()].map(({ tick }) => tick.length)).toEqual([50, 50, 50]);
    });
  });

  test('that rests gets a tick some time after its last message', () => {
    const { protocol, times } = noting(true);
    return play(protocol, async ({ world, cluster }) => {
      times.clear();
      await Promise.all([cluster.propose(null), world.sleep(heartbeatMs)]);
      expect(times.size).toBe(3);
      for (const { tick, receive } of times.values())
        expect(Math.max(...tick) - Math.max(...receive)).toBeGreaterThan(tickMs / 2);
    });
  });
});
