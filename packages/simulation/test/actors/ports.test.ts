/** The ports of messages that nobody gets are closed. Ports are real, even in virtual time. */
import { once } from 'node:events';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { type ActorRef, type ActorSystem, defineActor, methods, silentLog, streams } from '@quorate/core';
import { expect, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { simulateActors } from '../../src/index.ts';
import { waitIn } from './workshop.ts';

const url = 'test:actor';

const definition = defineActor(
  (context) => ({
    receive: methods({
      async echo(ms: number, value?: unknown) {
        await waitIn(context, ms);
        return value;
      },
      async *items(ms: number, port: MessagePort) {
        yield 'first';
        await waitIn(context, ms);
        yield port;
      },
      greet: (port: MessagePort) => port.postMessage('hello'),
      async quit() {
        await waitIn(context, 10);
        context.stop();
      },
      fail() {
        throw new Error('a bad input');
      },
      relay: (call: unknown) => context.actor('app/pool').ask(call, { timeoutMs: 100 }),
    }),
  }),
  {
    accepts(message) {
      if (!Array.isArray(message)) throw new Error('no call');
      return message as never;
    },
  },
);

interface Scene {
  readonly system: ActorSystem;
  readonly port: MessagePort;
  /** It handles one message at a time, and has room for one more. */
  readonly actor: ActorRef;
  readonly pool: ActorRef;
  readonly sleep: (ms: number) => Promise<void>;
}

/** Resolves with the first thing that the other end of the port learns. */
async function fateOfPort(workload: (scene: Scene) => unknown): Promise<unknown> {
  const { port1, port2: port } = new MessageChannel();
  const fate = Promise.race([once(port1, 'message'), once(port1, 'close').then(() => ['closed'])]);
  const options = { seed: 1, nodes: ['a', 'b'], log: silentLog, modules: { [url]: definition } };
  await simulateActors(options, async (system, { sleep }) => {
    const actor = await system.spawn('b/actor', url, { turns: 'sequential', mailbox: { capacity: 1 } });
    const pool = await system.pool('pool', url, { nodes: ['a'] });
    await workload({ system, port, actor, pool, sleep });
    await sleep(2_000);
  });
  const [first] = await fate;
  port1.close();
  return first;
}

const hastily = { timeoutMs: 100 };

async function readFirst(ref: ActorRef, ms: number, { port, sleep }: Scene): Promise<void> {
  const { items } = streams(ref as never) as { items(...given: unknown[]): AsyncIterable<unknown> };
  for await (const _ of items(ms, port)) return await sleep(10);
}

const cases: Record<string, (scene: Scene) => unknown> = {
  'an ask that expires in the queue of a pool'({ pool, port }) {
    pool.tell(['echo', 200]);
    return outcomeOf(pool.ask(['greet', port], hastily));
  },
  'a message for a pool without members': async ({ system, pool, port }) => {
    await system.kill('a');
    pool.tell(['greet', port]);
  },
  'a message that the stop of a pool cuts off'({ system, pool, port }) {
    pool.tell(['echo', 60_000]);
    pool.tell(['greet', port]);
    return system.stop();
  },
  'a message for no actor': ({ system, port }) => system.local.ref('a/nobody').tell(port),
  'a tell for a node that is down': async ({ system, actor, port }) => {
    await system.kill('b');
    actor.tell(['greet', port]);
  },
  'a message for a full mailbox': async ({ actor, port, sleep }) => {
    for (const call of [
      ['echo', 100],
      ['echo', 100],
      ['greet', port],
    ]) {
      actor.tell(call);
      await sleep(1);
    }
  },
  'a message behind the stop of its actor': async ({ actor, port, sleep }) => {
    actor.tell(['quit']);
    await sleep(1);
    actor.tell(['greet', port]);
  },
  'a message that is not accepted': ({ actor, port }) => actor.tell({ port }),
  'a late reply': ({ actor, port }) => outcomeOf(actor.ask(['echo', 200, port], hastily)),
  'a late reply of a pool': ({ pool, port }) => outcomeOf(pool.ask(['echo', 200, port], hastily)),
  'a late reply of a pool to another node': ({ actor, port }) =>
    outcomeOf(actor.ask(['relay', ['echo', 200, port]])),
  'a reply to a node that is down': async ({ system, actor, port, sleep }) => {
    void outcomeOf(actor.ask(['relay', ['echo', 50, port]]));
    await sleep(10);
    await system.kill('b');
  },
  'an item that is not read': (scene) => readFirst(scene.actor, 0, scene),
  'an item of a pool that is not read': (scene) => readFirst(scene.pool, 0, scene),
  'an item that arrives after its reader has left': async (scene) => {
    await scene.system.setLink({ from: 'b', to: 'app', delayMs: [100, 100] });
    await readFirst(scene.actor, 50, scene);
  },
  'a stream whose reader leaves before it begins': async (scene) => {
    scene.actor.tell(['echo', 6_000]);
    await scene.sleep(1);
    await outcomeOf(readFirst(scene.actor, 0, scene));
  },
  'a message that a faulty link drops': async ({ system, actor, port }) => {
    await system.setLink({ from: 'app', to: 'b', dropRate: 1 });
    actor.tell(['greet', port]);
  },
  'a delayed message whose link ends': async ({ system, actor, port }) => {
    await system.setLink({ from: 'app', to: 'b', delayMs: [500, 500], reorderRate: 1 });
    actor.tell(['greet', port]);
    await system.kill('b');
  },
};

test.each(Object.entries(cases))('the port of %s is closed', async (_, workload) => {
  expect(await fateOfPort(workload)).toBe('closed');
});

test('a port that a member returns to its pool stays open', async () => {
  const fate = fateOfPort(async ({ system, port }) => {
    const pool = await system.pool('wide', url, { nodes: ['a'], concurrency: 3 });
    for (const call of [['echo', 100], ['fail'], ['greet', port]]) pool.tell(call);
  });
  expect(await fate).toBe('hello');
});

test('the sender keeps a port that a full pool rejects', async () => {
  const fate = fateOfPort(async ({ system, actor, port }) => {
    const pool = await system.pool('small', url, { nodes: ['a'], mailbox: { capacity: 1 } });
    for (const _ of [1, 2]) pool.tell(['echo', 100]);
    expect(await outcomeOf(pool.ask(['greet', port]))).toBe('ERR_OVERLOADED');
    await actor.ask(['greet', port]);
  });
  expect(await fate).toBe('hello');
});
