/** Pools, restarts of nodes and orderly stops, in virtual time. */
import { type ActorSystem, type ActorSystemOptions, defineActor, silentLog } from '@quorate/core';
import { expect, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { type ActorSimulation, simulateActors } from '../../src/index.ts';

const url = 'file:///worker.js';
const restart = { max: 2, withinMs: 60_000 };

interface Job {
  readonly id: number;
  readonly ms?: number;
  readonly does?: 'throw' | 'stop';
  /** The address of an actor that is asked afterwards. */
  readonly next?: string;
}

interface Scene extends ActorSimulation {
  /** Each start and end of a handler, as `+id` and `-id`, and each `stopped`. */
  readonly steps: string[];
  readonly lost: string[];
  readonly errors: string[];
  /** The addresses whose factories throw. */
  readonly broken: Set<string>;
}

async function run(
  options: Partial<ActorSystemOptions>,
  workload: (system: ActorSystem, scene: Scene) => Promise<void>,
): Promise<void> {
  const [steps, lost, errors]: [string[], string[], string[]] = [[], [], []];
  const broken = new Set<string>();
  const worker = defineActor<Job, string>((context) => {
    if (broken.has(context.self.address)) throw new Error('the database is down');
    return {
      async receive({ id, ms = 10, does, next }) {
        steps.push(`+${id}`);
        await new Promise<void>((resolve) => context.clock.after(ms, resolve));
        if (next !== undefined) await context.actor(next).ask({ id: id + 100 });
        if (does === 'throw') throw new Error('a bad page');
        if (does === 'stop') context.stop();
        steps.push(`-${id}`);
        return context.node;
      },
      stopped: () => void steps.push(`${context.self.address} stopped`),
    };
  });
  const log = { ...silentLog, error: (line: string) => errors.push(line) };
  await simulateActors(
    { nodes: ['a', 'b'], log, ...options, seed: 1, modules: { [url]: worker } },
    (system, simulation) => {
      system.on('dead-letter', ({ reason }) => lost.push(reason));
      return workload(system, { ...simulation, steps, lost, errors, broken });
    },
  );
}

const ids = (count: number): number[] => Array.from({ length: count }, (_, id) => id);

test('a slow message delays only its own member', () =>
  run({}, async (system) => {
    const pool = await system.pool<Job, string>('worker', url);
    const nodes = await Promise.all(ids(6).map((id) => pool.ask({ id, ms: id === 0 ? 1_000 : 10 })));
    expect([pool.address, nodes.join('')]).toEqual(['app/worker', 'abbbbb']);
  }));

test('an ask that ends in the queue never runs, and one that ends later keeps its slot', () =>
  run({}, async (system, { steps, sleep }) => {
    const pool = await system.pool<Job, string>('worker', url, { nodes: ['a'], mailbox: { capacity: 2 } });
    const running = outcomeOf(pool.ask({ id: 0, ms: 1_000 }, { timeoutMs: 100 }));
    await sleep(10);
    const controller = new AbortController();
    const asks = [{ timeoutMs: 100 }, { signal: controller.signal }, {}].map((options, at) =>
      outcomeOf(pool.ask({ id: at + 1 }, options)),
    );
    controller.abort();
    expect(await Promise.all([running, ...asks])).toEqual([
      'ERR_ASK_TIMEOUT',
      'ERR_OVERLOADED',
      'ERR_ABORTED',
      'ERR_OVERLOADED',
    ]);
    await Promise.all([pool.ask({ id: 4 }), pool.ask({ id: 5 })]);
    expect(steps).toEqual(['+0', '-0', '+4', '-4', '+5', '-5']);
  }));

test('a member restarts after any number of bad messages, and an actor on another node can use the pool', () =>
  run({}, async (system) => {
    const pool = await system.pool<Job, string>('worker', url, { nodes: ['a'] });
    for (const id of ids(50)) pool.tell({ id, does: 'throw' });
    const client = await system.spawn<Job, string>('b/client', url);
    expect(await client.ask({ id: 0, next: pool.address })).toBe('b');
  }));

test.for(['ask', 'tell'] as const)(
  'a bad %s fails only itself, and its member restarts after the others',
  (send) =>
    run({}, async (system, { steps, errors }) => {
      const pool = await system.pool<Job, string>('worker', url, { nodes: ['a'], concurrency: 3 });
      const bad = [10, 20].map((ms, id) =>
        pool[send]({ id, ms, does: 'throw' })?.catch(({ message }) => message),
      );
      const good = [2, 3].map((id) => pool.ask({ id, ms: 300 }, { timeoutMs: 700 }));
      expect(await Promise.all(good)).toEqual(['a', 'a']);
      expect(steps).toEqual(['+0', '+1', '+2', '-2', 'a/worker stopped', '+3', '-3']);
      if (send === 'ask') expect(await Promise.all(bad)).toEqual(['a bad page', 'a bad page']);
      expect(errors.filter((line) => line.includes('a handler of'))).toHaveLength(send === 'ask' ? 0 : 1);
    }),
);

test('a member that has failed keeps its timers and children for the other messages', async () => {
  const member = defineActor<string, string>((context) => {
    const child = context.spawn(defineActor<string, string>(() => ({ receive: (page) => page })));
    return {
      receive(page) {
        if (page === 'bad') throw new Error('a bad page');
        return new Promise<void>((resolve) => context.timers.after(100, resolve)).then(() => child.ask(page));
      },
    };
  });
  await simulateActors(
    { nodes: ['a'], log: silentLog, seed: 1, modules: { [url]: member } },
    async (system) => {
      const pool = await system.pool('worker', url, { concurrency: 3 });
      const outcomes = await Promise.all(['first', 'bad', 'last'].map((page) => outcomeOf(pool.ask(page))));
      expect(outcomes).toEqual(['first', 'ERR_ACTOR_FAILED', 'last']);
    },
  );
});

test.for([
  ['for at most stopTimeoutMs', {}, 'a'],
  ['only if its pool has no policy of its own', { restart }, 'ERR_ACTOR_FAILED'],
] as const)('a member that has failed waits %s', ([, options, ofQuick]) =>
  run({ stopTimeoutMs: 3_000 }, async (system, { lost }) => {
    const pool = await system.pool<Job, string>('worker', url, { nodes: ['a'], concurrency: 4, ...options });
    pool.tell({ id: 4, ms: 3_100 });
    const jobs: Job[] = [{ id: 0, does: 'throw' }, { id: 1, ms: 500 }, { id: 2, ms: 3_100 }, { id: 3 }];
    const outcomes = await Promise.all(jobs.map((job) => outcomeOf(pool.ask(job))));
    expect(outcomes).toEqual(['ERR_ACTOR_FAILED', ofQuick, 'ERR_ACTOR_FAILED', 'a']);
    expect(lost).toEqual(['interrupted']);
  }),
);

test('a timeout names the member that hangs, and a restart of its node frees the slot', () =>
  run({}, async (system, { sleep }) => {
    const pool = await system.pool<Job, string>('worker', url);
    const hang = (id: number) =>
      pool.ask({ id, ms: 3_600_000 }, { timeoutMs: 1_000 }).catch((error) => error);
    const naming = (code: string, node: string, ageMs: number) => ({
      code,
      message: expect.stringContaining(`${node}/worker has had`),
      details: { member: `${node}/worker`, node, ageMs: expect.closeTo(ageMs, -2) },
    });
    await pool.ask({ id: 0 });
    expect(await hang(1)).toMatchObject(naming('ERR_ASK_TIMEOUT', 'b', 1_000));
    expect(await hang(2)).toMatchObject(naming('ERR_ASK_TIMEOUT', 'a', 1_000));
    await sleep(60_000);
    const error = await hang(3);
    expect(error).toMatchObject(naming('ERR_OVERLOADED', 'b', 63_000));
    const { node, ageMs } = error.details as { node: string; ageMs: number };
    if (ageMs > 60_000) await system.restart(node);
    expect(await pool.ask({ id: 4 })).toBe('b');
  }));

test('when no member can return, asks fail at once, until a node is restarted', () =>
  run({ restart }, async (system, { lost, sleep }) => {
    const pool = await system.pool<Job, string>('worker', url);
    await system.kill('a');
    await system.stopActor('b/worker');
    pool.tell({ id: 0 });
    expect(await outcomeOf(pool.ask({ id: 1 }))).toBe('ERR_DEAD_LETTER');
    await sleep(5_000);
    expect([system.isUp('a'), lost]).toEqual([false, ['no-actor']]);
    await Promise.all([system.restart('a'), system.restart('b')]);
    expect(await Promise.all(ids(2).map((id) => pool.ask({ id })))).toEqual(['a', 'a']);
  }));

test('messages wait for a node that crashed, until its policy gives it up', () =>
  run({ restart }, async (system, { crash, errors }) => {
    const pool = await system.pool<Job, string>('worker', url, { nodes: ['a'] });
    const outcomes = [];
    for (const id of ids(3)) {
      const isDown = new Promise((resolve) => system.on('node-down', resolve));
      crash('a');
      await isDown;
      outcomes.push(await outcomeOf(pool.ask({ id })));
    }
    expect(outcomes).toEqual(['a', 'a', 'ERR_DEAD_LETTER']);
    expect(errors).toEqual([expect.stringContaining('node a is not restarted again')]);
  }));

test('a pool that cannot start leaves nothing behind', () =>
  run({}, async (system, { broken }) => {
    broken.add('b/worker');
    await expect(system.pool('worker', url)).rejects.toThrow('the database is down');
    for (const node of ['app', 'a', 'b']) expect((await system.inspect(node)).actors).toEqual([]);
    for (const options of [{ nodes: [] }, { nodes: ['a', 'a'] }, { nodes: ['c'] }, { concurrency: 0 }])
      await expect(system.pool('worker', url, options)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  }));

test('stopping a pool handles its queue and then removes its members', () =>
  run({}, async (system, { steps, lost }) => {
    const pool = await system.pool<Job, string>('worker', url, { concurrency: 2 });
    for (const id of ids(10)) pool.tell({ id });
    await system.stopActor(pool);
    expect(steps.slice(20).sort()).toEqual(['a/worker stopped', 'b/worker stopped']);
    await system.restart('a');
    await system.stopActor(pool);
    expect([(await system.inspect('a')).actors, lost]).toEqual([[], []]);
  }));

test('removing a node costs a pool no message', () =>
  run({}, async (system, { sleep }) => {
    const pool = await system.pool<Job, string>('worker', url);
    const asks = Promise.all(ids(20).map((id) => pool.ask({ id })));
    await sleep(25);
    await system.removeNode('a');
    expect((await asks).at(-1)).toBe('b');
  }));

test('a stop lets handlers finish that need other actors, also behind a slow link', () =>
  run({}, async (system, { steps, lost, errors }) => {
    const shop = await system.spawn<Job, string>('a/shop', url, { turns: 'sequential' });
    await system.spawn('b/mailer', url);
    await system.setLink({ from: 'app', to: 'a', delayMs: [100, 100] });
    for (const id of ids(3)) shop.tell({ id, next: 'b/mailer' });
    await system.stop();
    expect(steps.slice(0, 12).join('')).toBe('+0+100-100-0+1+101-101-1+2+102-102-2');
    expect([lost, errors]).toEqual([[], []]);
  }));

test('what a stop cannot finish in time is reported', () =>
  run({ stopTimeoutMs: 5_000 }, async (system, { steps, lost, errors }) => {
    const slow = await system.spawn<Job, string>('a/slow', url, { turns: 'interleaved' });
    const pool = await system.pool<Job, string>('worker', url, { nodes: ['b'] });
    const asked = outcomeOf(slow.ask({ id: 9, ms: 60_000 }, { timeoutMs: 90_000 }));
    for (const id of ids(5)) pool.tell({ id, ms: 1_000 });
    await system.stop();
    expect(await asked).toBe('ERR_STOPPED');
    expect(steps.filter((step) => /^\+[0-4]/.test(step))).toEqual(['+0', '+1', '+2']);
    expect(lost.sort()).toEqual(['interrupted', 'stopped', 'stopped']);
    expect(errors).toContainEqual(expect.stringContaining('a/slow was stopped with 1'));
  }));

test('a pool fixes a message at the call, and its free slots count as room', () =>
  run({}, async (system, { steps }) => {
    const pool = await system.pool<Job, string>('worker', url, { mailbox: { capacity: 1 } });
    const job = { id: 0 };
    await Promise.all(ids(3).map((id) => pool.ask(Object.assign(job, { id }))));
    expect(steps.filter((step) => step.startsWith('+')).sort()).toEqual(['+0', '+1', '+2']);
    expect(() => pool.tell({ id: Symbol() as never })).toThrow('symbol');
  }));

test('no message waits for a member that is restarting, and the member rides out an outage', () =>
  run({}, async (system, { broken, sleep, lost }) => {
    const pool = await system.pool<Job, string>('worker', url, { concurrency: 2 });
    broken.add('a/worker');
    for (const job of [{ id: 0, ms: 50 }, { id: 1 }, { id: 2, does: 'throw' } as const]) pool.tell(job);
    await sleep(100);
    expect(lost).toEqual([]);
    const nodes = () => Promise.all(ids(2).map((id) => pool.ask({ id }, { timeoutMs: 100 })));
    expect(await nodes()).toEqual(['b', 'b']);
    await sleep(30_000);
    broken.clear();
    await sleep(2_000);
    expect((await nodes()).sort()).toEqual(['a', 'b']);
  }));

test("a stop gives a pool's queue as much time as an actor's", () =>
  run({}, async (system) => {
    const pool = await system.pool<Job, string>('worker', url);
    const asks = ids(14).map((id) => outcomeOf(pool.ask({ id, ms: 1_500 }, { timeoutMs: 60_000 })));
    await system.stop();
    expect((await Promise.all(asks)).slice(9)).toEqual([
      expect.stringMatching(/^[ab]$/),
      ...ids(4).map(() => 'ERR_STOPPED'),
    ]);
  }));

test('a restart starts each actor that can, and names the others', () =>
  run({}, async (system, { broken }) => {
    for (const name of ['one', 'two', 'cache']) await system.spawn(`a/${name}`, url);
    broken.add('a/one').add('a/two');
    await expect(system.restart('a')).rejects.toMatchObject({ details: { addresses: ['a/one', 'a/two'] } });
    expect(await system.local.ref('a/cache').ask({ id: 0 })).toBe('a');
  }));

test.each(['throw', 'stop'] as const)(
  'after a %s, the messages in the mailbox of a member go to another, once',
  (does) =>
    run({}, async (system, { broken, steps }) => {
      const pool = await system.pool<Job, string>('worker', url, { concurrency: 2, turns: 'sequential' });
      broken.add('a/worker');
      pool.tell({ id: 0, does });
      const nodes = await Promise.all([1, 2, 3].map((id) => pool.ask({ id }, { timeoutMs: 100 })));
      expect(nodes).toEqual(['b', 'b', 'b']);
      expect(steps.filter((step) => step.startsWith('+')).sort()).toEqual(['+0', '+1', '+2', '+3']);
    }),
);

test('a message that was sent to a member directly waits for its restart', () =>
  run({}, async (system) => {
    const pool = await system.pool<Job, string>('worker', url, { turns: 'sequential' });
    pool.tell({ id: 0, ms: 100, does: 'throw' });
    expect(await pool.ask({ id: 1, next: 'a/worker' })).toBe('b');
  }));

test('a member that fails during its stop handles the messages that it has accepted', () =>
  run({}, async (system, { sleep }) => {
    const options = { nodes: ['a'], concurrency: 2, turns: 'sequential' } as const;
    const pool = await system.pool<Job, string>('worker', url, options);
    pool.tell({ id: 0, ms: 100, does: 'throw' });
    const second = outcomeOf(pool.ask({ id: 1 }));
    await sleep(20);
    await system.stopActor('a/worker');
    expect(await second).toBe('a');
  }));
