/** `simulateActors`: time is virtual, runs repeat, modules can be replaced, and faults have their effect. */
import { type ActorSystem, defineActor } from '@quorate/core';
import { expect, test } from 'vitest';
import {
  type ActorSimulation,
  type ActorSimulationOptions,
  SimulationFailure,
  simulateActors,
} from '../../src/index.ts';

const doublerUrl = new URL('./doubler.mjs', import.meta.url);

const minutes = defineActor<null, number>(({ timers }) => {
  let count = 0;
  timers.every(60_000, () => void count++);
  return { receive: () => count };
});

const list = defineActor<number | 'read', number[]>(() => {
  const numbers: number[] = [];
  return {
    receive(message) {
      if (message !== 'read') numbers.push(message);
      return numbers;
    },
  };
});

const relay = defineActor<number, unknown>((context) => ({
  receive: (number) => context.actor('b/list').ask(number),
}));

const modules = { 'test:minutes': minutes, 'test:list': list, 'test:relay': relay };

async function run<Value>(
  workload: (system: ActorSystem, simulation: ActorSimulation) => Promise<Value>,
  options: Partial<ActorSimulationOptions> = {},
): Promise<Value> {
  return (await simulateActors({ seed: 1, nodes: ['a', 'b'], modules, ...options }, workload)).value;
}

test.each(['a', 'app'])('the timers of an actor on node %s run in virtual time', (node) =>
  run(async (system, { sleep }) => {
    const ref = await system.spawn(`${node}/minutes`, 'test:minutes');
    await sleep(600_001);
    expect(await ref.ask(null)).toBe(10);
  }),
);

test.each(['a', 'app'])('node %s imports a module, unless `modules` replaces it', async (node) => {
  const askFor21 = async (system: ActorSystem) => (await system.spawn(`${node}/x`, doublerUrl)).ask(21);
  expect(await run(askFor21)).toBe(42);
  expect(await run(askFor21, { modules: { [doublerUrl.href]: list } })).toEqual([21]);
});

test('an actor gets its argument unchanged, even with the name that a cluster uses for its own', () => {
  const echo = defineActor(({ argument }) => ({ receive: () => argument }));
  return run(
    async (system) => expect(await (await system.spawn('a/node', 'test:echo')).ask(null)).toBeUndefined(),
    { modules: { 'test:echo': echo } },
  );
});

test('a seed repeats the faults of a link, and another seed gives others', async () => {
  const arrivals = (seed: number) =>
    simulateActors({ seed, nodes: ['a'], modules }, async (system, { sleep, random }) => {
      const ref = await system.spawn<number | 'read', number[]>('a/list', 'test:list');
      await system.setLink({ from: 'app', to: 'a', dropRate: 0.3, reorderRate: 0.3, delayMs: [1, 20] });
      for (let number = 0; number < 50; number++) {
        ref.tell(number);
        await sleep(random.below(5));
      }
      await sleep(100);
      await system.heal();
      return ref.ask('read');
    });
  const first = await arrivals(1);
  expect(first.value.length).toBeGreaterThan(20);
  expect(first.value.length).toBeLessThan(50);
  expect(first.value).not.toEqual([...first.value].sort((a, b) => a - b));
  expect(await arrivals(1)).toEqual(first);
  expect((await arrivals(2)).value).not.toEqual(first.value);
});

test('a partition between two nodes lasts until it is healed', () =>
  run(async (system) => {
    await system.spawn('b/list', 'test:list');
    const ref = await system.spawn('a/relay', 'test:relay');
    await system.partition([['a'], ['b']]);
    await expect(ref.ask(1, { timeoutMs: 1_000 })).rejects.toMatchObject({ code: 'ERR_ASK_TIMEOUT' });
    await system.heal();
    expect(await ref.ask(2)).toEqual([2]);
  }));

test('a node that was killed or has crashed restarts with fresh actors', () =>
  run(async (system, { sleep, crash }) => {
    const reasons: string[] = [];
    system.on('node-down', ({ reason }) => reasons.push(reason));
    const ref = await system.spawn('a/list', 'test:list');
    await ref.ask(1);
    await system.kill('a');
    await system.restart('a');
    expect(await ref.ask(2)).toEqual([2]);
    crash('a');
    await sleep(10);
    expect(() => crash('a')).toThrow(expect.objectContaining({ code: 'ERR_OPTION_INVALID' }));
    await system.restart('a');
    expect(await ref.ask(3)).toEqual([3]);
    expect(reasons).toEqual(['killed', 'error']);
  }));

test('the system is stopped after the workload', async () => {
  let stops = 0;
  const closing = defineActor(() => ({ receive() {}, stopped: () => void stops++ }));
  await run((system) => system.spawn('a/x', 'test:closing'), { modules: { 'test:closing': closing } });
  expect(stops).toBe(1);
});

test('a workload that throws or hangs fails with its seed', async () => {
  const cause = new Error('wrong answer');
  const failure = await run(() => Promise.reject(cause), { seed: 7 }).catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(SimulationFailure);
  expect(failure).toMatchObject({
    cause,
    message: expect.stringMatching(/^seed 7, at \d+ ms: wrong answer/),
  });

  await expect(run(() => new Promise(() => {}))).rejects.toThrow(/seed 1.*the workload did not complete/);
  const endless = async (_: ActorSystem, { sleep }: ActorSimulation) => {
    for (;;) await sleep(100);
  };
  await expect(run(endless, { virtualMsMax: 1_000 })).rejects.toThrow(/within 1000 ms of virtual time/);
});

test.each<object>([
  { seed: undefined },
  { seed: -1 },
  { nodes: [] },
  { local: {} },
  { virtualMsMax: 0 },
  { limits: { turnMs: -1 } },
  { limits: { turns: 1 } },
  { restart: { max: 1, withinMs: 1, beyond: 'stop' } },
  { modules: { './list.js': list } },
  { modules: { 'test:list': () => ({}) } },
])('rejects the options %o', async (options) => {
  await expect(run(async () => {}, options)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
});

test('an ask of an actor that awaits real I/O fails with the remedy', async () => {
  const waiting = defineActor(() => ({ receive: () => new Promise(() => {}) }));
  const ask = async (system: ActorSystem) => (await system.spawn('a/x', doublerUrl)).ask(21);
  await expect(run(ask, { modules: { [doublerUrl.href]: waiting } })).rejects.toThrow(
    /no answer within .* replace it with `modules`/,
  );
});

test('a listener for a misspelled event is rejected', async () => {
  const listen = async (system: ActorSystem) => void system.on('nodeDown' as 'node-down', () => {});
  await expect(run(listen)).rejects.toThrow(/"nodeDown" is not allowed; allowed: .*node-down/);
});
