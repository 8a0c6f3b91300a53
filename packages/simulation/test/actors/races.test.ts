/** Races between the start and the end of actors, each of which `model.test.ts` has found. */
import {
  type ActorContext,
  type ActorDefinition,
  type ActorSystem,
  defineActor,
  silentLog,
} from '@quorate/core';
import { expect, test } from 'vitest';
import { type ActorSimulation, simulateActors } from '../../src/index.ts';

const idle = defineActor(() => ({ receive() {} }));

/** Runs `workload` with `definition` as the module `test:actor`. */
async function run(
  definition: ActorDefinition<unknown, unknown>,
  workload: (system: ActorSystem, simulation: ActorSimulation) => Promise<void>,
): Promise<void> {
  await simulateActors(
    { seed: 1, nodes: ['a'], log: silentLog, modules: { 'test:actor': definition } },
    workload,
  );
}

function pause({ clock }: ActorContext, durationMs: number): Promise<void> {
  return new Promise((resolve) => clock.after(durationMs, resolve));
}

function failing(): never {
  throw new Error('a bug');
}

test('an actor that is stopping cannot give its name to its own child', () => {
  const heir = defineActor((context) => ({
    receive() {
      context.stop();
      context.spawn('x', idle);
    },
  }));
  return run(heir, async (system) => {
    const ref = await system.spawn('a/x', 'test:actor');
    await expect(ref.ask(null)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    await system.stopActor(ref);
  });
});

test("two actors that are stopping end, although each has a child that waits for the other's name", () => {
  const closed: string[] = [];
  const swapping = defineActor((context) => ({
    async receive(name) {
      context.stop();
      await pause(context, 10);
      context.spawn(String(name), idle);
      await pause(context, 10);
    },
    stopped: () => void closed.push(context.self.address),
  }));
  return run(swapping, async (system, { sleep }) => {
    const [x, y] = [await system.spawn('a/x', 'test:actor'), await system.spawn('a/y', 'test:actor')];
    await Promise.all([x.ask('y'), y.ask('x')]);
    await sleep(10);
    expect(closed.sort()).toEqual(['a/x', 'a/y']);
  });
});

test.each(['plain', 'async'])(
  'a child whose %s factory outlasts its life is closed before its parent',
  (form) => {
    const events: string[] = [];
    const child = defineActor((context) => {
      context.spawn(defineActor(failing), { restart: { max: 0, withinMs: 1, beyond: 'escalate' } });
      const stopped = () => pause(context, 100).then(() => void events.push('child closed'));
      const behavior = { receive() {}, stopped };
      return form === 'plain' ? behavior : pause(context, 100).then(() => behavior);
    });
    const parent = defineActor((context) => {
      events.push('parent started');
      return {
        receive: () => void context.spawn(child, { restart: { max: 0, withinMs: 1, beyond: 'escalate' } }),
        stopped: () => void events.push('parent closed'),
      };
    });
    return run(parent, async (system, { sleep }) => {
      (await system.spawn('a/x', 'test:actor', { restart: { max: 1, withinMs: 1_000 } })).tell(null);
      await sleep(1_000);
      expect(events).toEqual(['parent started', 'child closed', 'parent closed', 'parent started']);
    });
  },
);

test('a factory that never settles delays the restart of its parent by at most stopTimeoutMs', () => {
  let starts = 0;
  const parent = defineActor((context) => {
    if (++starts === 1) context.spawn(defineActor<unknown>(() => new Promise<never>(() => {})));
    return { receive: failing };
  });
  return run(parent, async (system, { sleep }) => {
    (await system.spawn('a/x', 'test:actor', { restart: { max: 1, withinMs: 1_000 } })).tell(null);
    await sleep(10_000);
    expect(starts).toBe(2);
  });
});

test('a node whose actors are stopping starts no other, which would be cut off', () => {
  const slow = defineActor((context) => ({ receive() {}, stopped: () => pause(context, 100) }));
  return run(slow, async (system, { sleep }) => {
    await system.spawn('a/x', 'test:actor');
    const removal = system.removeNode('a');
    await sleep(50);
    await expect(system.spawn('a/y', 'test:actor')).rejects.toMatchObject({ code: 'ERR_STOPPED' });
    await removal;
  });
});

test.each(['a', 'app'])('a factory that throws on node %s rejects the spawn with ERR_ACTOR_FAILED', (node) =>
  run(defineActor(failing), async (system) => {
    await expect(system.spawn(`${node}/x`, 'test:actor')).rejects.toMatchObject({
      code: 'ERR_ACTOR_FAILED',
      message: expect.stringContaining('a bug'),
    });
  }),
);

test('the stop of the system lets a pool that is already stopping finish its queue', () => {
  const slow = defineActor((context) => ({ receive: (job) => pause(context, 10).then(() => job) }));
  return run(slow, async (system) => {
    const pool = await system.pool('pool', 'test:actor');
    const replies = Promise.all([1, 2, 3, 4].map((job) => pool.ask(job)));
    const [, , all] = await Promise.all([system.stopActor(pool), system.stop(), replies]);
    expect(all).toEqual([1, 2, 3, 4]);
  });
});
