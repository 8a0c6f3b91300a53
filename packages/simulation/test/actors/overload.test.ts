/** Pools that get more than they can do, in virtual time. */
import {
  type ActorContext,
  type ActorRef,
  type ActorSystem,
  type CodedError,
  calls,
  defineActor,
  type MethodCall,
  methods,
  type PoolOptions,
  silentLog,
  streams,
} from '@quorate/core';
import { expect, test } from 'vitest';
import { simulateActors } from '../../src/index.ts';

type Methods = { [Name in 'work' | 'obey']: (id: number, ms: number) => Promise<void> } & {
  items(id: number, ms: number): AsyncGenerator<number>;
};

interface Scene {
  readonly system: ActorSystem;
  readonly pool: ActorRef<MethodCall<Methods>>;
  readonly sleep: (ms: number) => Promise<void>;
  /** Resolves with `answered`, or with the code of the error. */
  readonly ask: (ms: number, timeoutMs?: number) => Promise<string>;
  /** The ids of the messages that a handler has begun. */
  readonly begun: Set<number>;
  readonly warnings: readonly string[];
}

interface Load {
  readonly pool?: PoolOptions;
  readonly from?: 'app' | 'c';
  readonly method?: keyof Methods;
  /** How long a message takes. */
  readonly ms: number;
  /** The calls as a multiple of what the pool can do. */
  readonly factor: number;
}

const outcomeOf = (ask: Promise<unknown>): Promise<string> =>
  ask.then(
    () => 'answered',
    (error: CodedError) => error.code,
  );
const count = (outcomes: readonly string[], wanted: string): number =>
  outcomes.filter((outcome) => outcome === wanted).length;

/** The contexts of the actors that only send, by their nodes. */
const senders = new Map<string, ActorContext>();
const sender = defineActor((context) => {
  senders.set(context.node, context);
  return { receive() {} };
});

async function run(options: PoolOptions, workload: (scene: Scene) => Promise<void>): Promise<void> {
  const begun = new Set<number>();
  const worker = defineActor((context) => {
    const work = (id: number, ms: number, signal?: AbortSignal): Promise<void> =>
      new Promise((resolve, reject) => {
        begun.add(id);
        context.timers.after(ms, resolve);
        signal?.addEventListener('abort', () => reject(signal.reason));
      });
    return {
      receive: methods<Methods>({
        work,
        obey: (id, ms) => work(id, ms, context.abortSignal()),
        async *items(id, ms) {
          await work(id, ms);
          yield id;
        },
      }),
    };
  });
  const modules = { 'test:worker': worker, 'test:sender': sender };
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (line: string) => void warnings.push(line) };
  await simulateActors({ seed: 1, nodes: ['a', 'b', 'c'], log, modules }, async (system, { sleep }) => {
    const pool: Scene['pool'] = await system.pool('pool', 'test:worker', { nodes: ['a'], ...options });
    const ask: Scene['ask'] = (ms, timeoutMs = 5_000) => outcomeOf(pool.ask(['work', -1, ms], { timeoutMs }));
    await workload({ system, pool, sleep, ask, begun, warnings });
  });
}

test.each<[string, Load]>([
  ['one member', { ms: 500, factor: 1.2 }],
  ['several members', { ms: 1_000, factor: 1.2, pool: { nodes: ['a', 'b', 'c'] } }],
  ['concurrency', { ms: 1_000, factor: 2, pool: { nodes: ['a', 'b'], concurrency: 2 } }],
  ['five times the load', { ms: 1_000, factor: 5 }],
  ['messages that take most of their timeout', { ms: 3_500, factor: 3, pool: { concurrency: 4 } }],
  ['handlers that obey their signal', { ms: 1_000, factor: 3, method: 'obey' }],
  ['streams', { ms: 1_000, factor: 2, method: 'items' }],
  ['an actor on another node', { ms: 1_000, factor: 3, from: 'c' }],
])(
  'an overloaded pool answers what it can, with %s',
  (_, { pool: options = {}, from = 'app', method = 'work', ms, factor }) =>
    run(options, async ({ system, sleep, begun }) => {
      await system.spawn(`${from}/sender`, 'test:sender');
      const pool = senders.get(from)?.actor('app/pool') as Scene['pool'];
      const send = async (id: number): Promise<void> => {
        if (method !== 'items') await calls(pool)[method](id, ms);
        else for await (const item of streams(pool).items(id, ms)) expect(item).toBe(id);
      };
      const room = (30_000 / ms) * (options.nodes?.length ?? 1) * (options.concurrency ?? 1);
      const sent = Math.round(room * factor);
      const asks = [];
      for (let id = 0; id < 2 * sent; id++) {
        asks.push(outcomeOf(send(id)));
        await sleep(30_000 / sent);
      }
      const outcomes = await Promise.all(asks);
      // The queue has become too long within the first half.
      const late = outcomes.slice(sent);
      expect(count(late, 'answered')).toBeGreaterThan(0.9 * room);
      expect(count(late, 'answered') + count(late, 'ERR_OVERLOADED')).toBeGreaterThan(0.9 * sent);
      expect([...begun].filter((id) => outcomes[id] === 'ERR_OVERLOADED')).toEqual([]);
    }),
);

test('tells and patient asks all run, while hasty asks between them are refused', () =>
  run({}, async ({ pool, sleep, ask, begun }) => {
    const [hasty, patient]: [Promise<string>[], Promise<string>[]] = [[], []];
    for (let id = 0; id < 60; id++) {
      pool.tell(['work', id, 300]);
      patient.push(ask(300, 60_000));
      hasty.push(ask(300, 2_000), ask(300, 2_000));
      await sleep(1_000);
    }
    expect(count(await Promise.all(patient), 'answered')).toBe(60);
    expect(begun.size).toBe(61);
    // The time that the others leave is enough for 80.
    expect(count(await Promise.all(hasty), 'answered')).toBeGreaterThan(70);
  }));

/** The quick messages have less time left than the slow one before them took, and yet enough. */
async function expectBatchToFit({ ask }: Scene): Promise<void> {
  const outcomes = await Promise.all([ask(3_000), ...Array.from({ length: 10 }, () => ask(10))]);
  expect(count(outcomes, 'answered')).toBe(11);
}

test('a batch that fits its deadlines is not refused', () => run({}, expectBatchToFit));

test.each([
  ['is aborted in the queue', { signal: true }],
  ['expires without having waited', { signal: false }],
])('an ask that %s is no sign of overload', (_, { signal }) =>
  run({}, async (scene) => {
    const aborting = new AbortController();
    const blocker = signal ? scene.ask(200) : scene.ask(200, 100);
    const aborted = outcomeOf(scene.pool.ask(['work', 0, 0], { signal: aborting.signal }));
    const batch = expectBatchToFit(scene);
    aborting.abort();
    await Promise.all([blocker, aborted, batch]);
  }),
);

test('an ask that is late only because it has waited begins the overload', () =>
  run({}, async ({ pool, ask }) => {
    const before = [ask(2_600), ask(2_600)];
    const refused = pool.ask(['work', 0, 2_000], { timeoutMs: 5_400 }).catch((error: unknown) => error);
    const last = ask(10, 6_000);
    expect(await Promise.all([...before, last])).toEqual(['answered', 'ERR_ASK_TIMEOUT', 'answered']);
    expect(await refused).toMatchObject({
      code: 'ERR_OVERLOADED',
      message: expect.stringContaining('the pool is overloaded, and after 5200 ms in its queue'),
      details: { address: 'app/pool', timeoutMs: 5_400 },
    });
  }));

test.each([
  ['runs', 5_000, 'answered'],
  ['expires', 200, 'ERR_OVERLOADED'],
])('an overload ends when the last ask of the queue %s', (_, timeoutMs, outcome) =>
  run({}, async (scene) => {
    const { ask } = scene;
    const [, expired, last] = [ask(500), ask(10, 100), ask(10, timeoutMs)];
    expect(await Promise.all([expired, last])).toEqual(['ERR_OVERLOADED', outcome]);
    await expectBatchToFit(scene);
  }),
);

test('an ask that misses a short timeout costs the asks with more time no answer', () =>
  run({}, async ({ ask }) => {
    const batch = [ask(2_000), ask(10, 100), ask(1_500), ...Array.from({ length: 10 }, () => ask(100))];
    expect(count(await Promise.all(batch), 'answered')).toBe(12);
  }));

/** Sends messages of 100 ms. @param patienceOf after how long the caller of a message aborts it, if it does */
async function withSignals(
  { system, sleep }: Scene,
  load: {
    readonly from?: string;
    readonly calls: number;
    readonly everyMs: number;
    readonly options?: { timeoutMs?: number };
  },
  patienceOf: (id: number) => number | undefined,
): Promise<string[]> {
  const { from = 'app', calls, everyMs, options = { timeoutMs: 600_000 } } = load;
  await system.spawn(`${from}/sender`, 'test:sender');
  const pool = senders.get(from)?.actor('app/pool') as Scene['pool'];
  const asks = [];
  for (let id = 0; id < calls; id++) {
    const [aborting, patienceMs] = [new AbortController(), patienceOf(id)];
    if (patienceMs !== undefined) void sleep(patienceMs).then(() => aborting.abort());
    asks.push(outcomeOf(pool.ask(['work', id, 100], { ...options, signal: aborting.signal })));
    if (everyMs > 0) await sleep(everyMs);
  }
  return Promise.all(asks);
}

test.each([
  ['at one age', 'app', () => 1_000],
  ['at any age', 'app', (id: number) => 300 + ((id * 7_919) % 1_500)],
  ['on another node', 'c', () => 1_000],
])(
  'a pool warns once, and refuses nothing, if callers with a long timeout keep giving up by signal %s',
  (_, from, patienceOf) =>
    run({}, async (scene) => {
      const outcomes = await withSignals(scene, { from, calls: 300, everyMs: 66 }, patienceOf);
      expect(count(outcomes, 'ERR_OVERLOADED')).toBe(0);
      expect(scene.warnings).toEqual([
        expect.stringMatching(/pool app\/pool .*timeoutMs.*mailbox\.capacity/),
      ]);
    }),
);

const two = { nodes: ['a', 'b'] };
/** Half as much again as two members can do. */
const onlySignals = { calls: 600, everyMs: 33, options: {} };

test.each([
  ['at one age', () => 1_000],
  ['early or late', (id: number) => (id % 4 === 0 ? 250 : 1_500)],
])('a pool answers what it can if callers without a timeout keep giving up %s', (_, patienceOf) =>
  run(two, async (scene) => {
    const outcomes = await withSignals(scene, onlySignals, patienceOf);
    expect(count(outcomes.slice(300), 'answered')).toBeGreaterThan(170);
    expect([count(outcomes, 'ERR_OVERLOADED'), scene.warnings]).toEqual([0, []]);
  }),
);

test('it does not pass over a patient caller for long, and keeps the order again once its queue is empty', () =>
  run(two, async (scene) => {
    const { pool, sleep, begun } = scene;
    const { signal } = new AbortController();
    const patient = sleep(10_000).then(() =>
      Promise.all([
        outcomeOf(pool.ask(['work', -1, 1], { signal, timeoutMs: 1_500 })),
        outcomeOf(pool.ask(['work', -2, 1], { signal })),
      ]),
    );
    await withSignals(scene, onlySignals, () => 1_000);
    expect(await patient).toEqual(['answered', 'answered']);
    const ids = [-3, -4, -5, -6, -7, -8];
    await Promise.all(ids.map((id) => pool.ask(['work', id, -10 * id], { signal })));
    expect([...begun].slice(-3)).toEqual(ids.slice(-3));
  }));

test('a pool of one member keeps the order, and warns instead', () =>
  run({}, async (scene) => {
    await withSignals(scene, { ...onlySignals, calls: 300, everyMs: 66 }, () => 1_000);
    expect([...scene.begun]).toEqual([...scene.begun].sort((a, b) => a - b));
    expect(scene.warnings).toHaveLength(1);
  }));

test.each([
  ['now and then in a long queue', { everyMs: 0 }, (id: number) => (id % 10 === 0 ? id * 50 : undefined)],
  ['all at once', { everyMs: 0 }, () => 5_000],
  ['all at once on another node', { everyMs: 0, from: 'c' }, () => 5_000],
  ['without having waited', { everyMs: 110 }, () => 50],
])('a pool does not warn of callers that give up %s', (_, load, patienceOf) =>
  run({}, async (scene) => {
    const outcomes = await withSignals(scene, { ...load, calls: 300 }, patienceOf);
    await scene.ask(0, 600_000);
    expect(count(outcomes, 'answered')).toBeLessThan(280);
    expect([count(outcomes, 'ERR_OVERLOADED'), scene.warnings]).toEqual([0, []]);
  }),
);
