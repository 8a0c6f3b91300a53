// @module-tag slow
/** Collections as handlers see them, on a log whose entries the test applies. */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '@quorate/cluster';
import type { Exchange } from '@quorate/consensus/handlers/handler-pool';
import { type HandlerServer, handlerServerKey } from '@quorate/consensus/handlers/handler-thread';
import { builtInKey } from '@quorate/consensus/state/machine-extensions';
import { type Random, seededRandom } from '@quorate/core';
import { expect, expectTypeOf, test, vi } from 'vitest';
import { decoded, type InspectedActor, runAgain, timersBehind } from '../../src/actors/message.ts';
import { decodeEffects } from '../../src/actors/replicated/effects.ts';
import { type Collection, collection, DurableActors, defineDurableActor } from '../../src/index.ts';
import { call, Log } from './log.ts';
import { asOf } from './releases.ts';
import { keysOf, runLater, type Shelf, script, shelf } from './shelf.ts';

type Run = (actor: Shelf) => unknown;

const on = (run: Run, id = 'a') => call(id, 'run', script(run));
const resultsOf = (outcomes: unknown[]) =>
  outcomes.map((one) => (one instanceof Uint8Array ? decoded(one) : one));
const runOn = (log: Log, ...runs: Run[]) => resultsOf(log.run(...runs.map((run) => on(run))));
const failure = (text: string) => ({ message: expect.stringContaining(text) });
const keys: Run = ({ collections }) => keysOf(collections.items.range());
const fill =
  (count: number, from = 0): Run =>
  ({ collections }) => {
    for (let key = from; key < from + count; key++) collections.items.set(key, key);
  };

/** Serves the requests of a log as a thread would. @returns the questions that handlers have asked */
function recordQuestions(log: Log): string[] {
  const server = Reflect.get(shelf, handlerServerKey)() as HandlerServer;
  const questions: string[] = [];
  const run = (exchange: Exchange): void => {
    const ask = (question: unknown): unknown => {
      questions.push((question as string[])[2] as string);
      return exchange.answer(question);
    };
    exchange.received(server.serve(exchange.request, { nowMs: () => 0, mark() {}, ask, send() {} }), true);
  };
  Object.assign(log, { threads: { run } });
  return questions;
}

/** Makes random changes to the collection and to a model in the state. @returns whether all reads have agreed */
function changeAtRandom(
  { state, collections: { items }, remove }: Shelf,
  random: Random,
  meanwhile: () => void,
): boolean {
  const model = new Map(state['model'] as [number, number][] | undefined);
  const sorted = (from: number, to: number) =>
    [...model].filter(([key]) => key >= from && key < to).sort(([one], [other]) => one - other);
  const checks: [found: () => unknown, expected: unknown][] = [];
  const check = (found: unknown, expected: unknown) => checks.push([() => found, expected]);
  for (let left = random.below(8); left > 0; left--) {
    const [key, draw] = [random.below(60), random.below(40)];
    if (draw < 14)
      for (let at = key; at <= key + draw; at++) {
        items.set(at, draw);
        model.set(at, draw);
      }
    else if (draw < 22) check(items.delete(key), model.delete(key));
    else if (draw < 26) check([items.get(key), items.has(key + 1)], [model.get(key), model.has(key + 1)]);
    else if (draw < 30) check(items.size, model.size);
    else if (draw < 38) {
      // It is read only after the later changes.
      const range = draw % 2 ? items.range(key - 40, key) : items.reverseRange(key - 40, key);
      checks.push([() => [...range], draw % 2 ? sorted(key - 40, key) : sorted(key - 40, key).reverse()]);
    } else if (draw === 38) for (const one of [items, model]) one.clear();
    else remove();
    meanwhile();
  }
  state['model'] = [...model];
  const agrees = checks.every(([found, expected]) => isDeepStrictEqual(found(), expected));
  if (agrees && random.chance(0.1)) throw new Error('changed its mind');
  return agrees;
}

test.for([1, 2, 3])(
  'collections agree with a map while entries are in flight, lost or overtaken: seed %i',
  (seed) => {
    const random = seededRandom(seed);
    const log = new Log([shelf, shelf]);
    const inFlight: ReturnType<Log['prepare']>[] = [];
    const outcomes: unknown[] = [];
    const applyOne = (): void => {
      const entry = inFlight.shift();
      if (entry !== undefined && random.chance(0.97)) outcomes.push(...log.apply(entry));
    };
    const change = script((actor) => changeAtRandom(actor, random, () => random.chance(0.03) && applyOne()));
    for (let count = 0; count < 400; count++) {
      const calls = Array.from({ length: 1 + random.below(3) }, () =>
        call(random.chance(0.7) ? 'a' : 'b', 'run', change),
      );
      inFlight.push(log.prepare(Number(random.chance(0.08)), ...calls));
      while (random.chance(0.45)) applyOne();
    }
    expect(outcomes).not.toContain(false);
    expect(outcomes.filter((one) => one === true).length).toBeGreaterThan(150);
    expect(log.warnings).toEqual([]);
  },
);

test('the rows of an actor that exists only while a handler runs do not reach it', () => {
  const log = new Log([shelf, shelf]);
  const elsewhere = (run: Run) => log.apply(log.prepare(1, on(run)));
  const creation = log.prepare(
    0,
    on(() => undefined),
  );
  const reading = log.prepare(
    0,
    on((actor) => {
      elsewhere(fill(3));
      const found = keys(actor);
      elsewhere(({ remove }) => remove());
      return found;
    }),
  );
  expect([log.apply(creation), resultsOf(log.apply(reading))]).toEqual([[null], [[]]]);
});

test('a handler sees no rows that another proposer has written since, and other actors proceed', () => {
  const log = new Log([shelf, shelf]);
  runOn(log, fill(1));
  const seen: unknown[] = [];
  const overtaken = on((actor) => {
    log.apply(log.prepare(1, on(fill(2))));
    seen.push(keys(actor));
  });
  expect(
    log.run(
      overtaken,
      on(() => 7, 'b'),
    ),
  ).toEqual([runAgain, 7]);
  expect(seen).toEqual([]);
});

test('a read that fails gives no result and changes nothing, even if the handler catches the error', () => {
  const log = new Log([shelf]);
  runOn(log, fill(1));
  vi.spyOn(log.machines[0]?.[builtInKey].state() ?? expect.unreachable(), 'rowsOf').mockImplementationOnce(
    () => {
      throw new Error('page 7 is damaged');
    },
  );
  const careless: Run = ({ collections: { items } }) => {
    items.set(5, 5);
    try {
      return items.get(0);
    } catch {
      return 'nothing';
    }
  };
  expect(runOn(log, careless, keys)).toEqual([runAgain, runAgain]);
  expect([runOn(log, keys), log.warnings]).toEqual([[[0]], [expect.stringContaining('page 7 is damaged')]]);
});

test('set asks nothing, a range is read in blocks, and the size is asked for once in an entry', async () => {
  const log = new Log([shelf]);
  runOn(log, fill(300));
  const questions = recordQuestions(log);
  const asked = async (...runs: Run[]) => {
    const results = log.apply(await log.prepare(0, ...runs.map((run) => on(run))));
    return [results.at(-1), ...questions.splice(0)];
  };
  const size: Run = ({ collections }) => collections.items.size;
  expect(await asked(fill(100, 250))).toEqual([null]);
  expect(await asked(fill(2, 349), size, size)).toEqual([351, 'sizeWith']);
  const drain: Run = ({ collections: { items } }) => {
    for (const [key] of items.range()) items.delete(key);
  };
  expect(await asked(drain, size)).toEqual([0, 'page', 'page', 'page', 'page', 'sizeWith']);
});

test.for(['range', 'reverseRange'] as const)(
  'taking the first entry of a new %s reads each row once',
  async (range) => {
    const log = new Log([shelf]);
    runOn(log, fill(700));
    const questions = recordQuestions(log);
    const take = (count: number) =>
      on(({ collections: { items } }) => {
        for (let left = count; left > 0; left--) items.delete(items[range]().next().value[0]);
      });
    log.apply(await log.prepare(0, take(320), ...Array(320).fill(take(1))));
    expect(questions).toEqual(Array(640 / 16).fill('page'));
    expect(log.ask<InspectedActor>('inspect', 'a').collections).toEqual([{ name: 'items', size: 60 }]);
  },
);

test('keys sort by kind and then by value, and values are copies', () => {
  const log = new Log([shelf]);
  const sorted = [-Infinity, -1.5, 0, 2, 10, '', '10', '2', 'a\0', '😀', [], [1], [1, 'a'], [2], ['a', 1]];
  const [before] = runOn(log, ({ collections: { items } }) => {
    for (const key of sorted.toReversed()) items.set(key, null);
    const value = { tags: ['old'], at: new Date(1) };
    items.set(-0, value);
    value.tags.push('after set');
    (items.get(0) as typeof value).tags.push('after get');
    return [keysOf(items.range()), items.get(0), items.get(2), keysOf(items.range([1], [2]))];
  });
  expect(before).toEqual([sorted, { tags: ['old'], at: new Date(1) }, null, [[1], [1, 'a']]]);
  expect(runOn(log, keys)).toEqual([sorted]);
});

test.for<[string, (items: Collection<never, unknown>, actor: Shelf) => unknown]>([
  ['a number, a well-formed string', (items) => items.set(Number.NaN as never, 1)],
  ['a number, a well-formed string', (items) => items.get('\ud800' as never)],
  ['a number, a well-formed string', (items) => items.has([[1]] as never)],
  ['a number, a well-formed string', (items) => items.delete(undefined as never)],
  ['a number, a well-formed string', (items) => items.range(null as never)],
  ['at most 1200 bytes', (items) => items.set('é'.repeat(601) as never, 1)],
  ['a key of the collection "items" is too long', (items) => items.get(['é'.repeat(601)] as never)],
  [
    'the value of a collection cannot be stored: it is undefined',
    (items) => items.set(1 as never, undefined),
  ],
  ['at most 1048576 bytes', (items) => items.set(1 as never, 'x'.repeat(2 ** 20))],
  [
    'no collection "itmes"; allowed: items, others',
    (_, { collections }) => Reflect.get(collections, 'itmes'),
  ],
  ['the result of the actor cannot be stored', (items) => items],
  ['the result of the actor cannot be stored', (items) => items.range()],
  ['the state of the actor cannot be stored', (items, { state }) => void Object.assign(state, { items })],
  [
    'continue in a timer, or use prune() or clear(); allowed: at most 10000 entries',
    (_, actor) => fill(10_001)(actor),
  ],
])('a mistake fails its call, and changes nothing: %s', ([message, mistake]) => {
  const log = new Log([shelf]);
  const run: Run = (actor) => {
    fill(1)(actor);
    return mistake(actor.collections.items as never, actor);
  };
  expect([...runOn(log, run), ...runOn(log, keys)]).toMatchObject([failure(message), []]);
});

test('a collection or a range that is kept beyond its handler throws', () => {
  const log = new Log([shelf]);
  let kept: [Collection, Iterator<unknown>] | undefined;
  runOn(log, fill(2), ({ collections: { items } }) => {
    kept = [items, items.range()];
  });
  const late = failure('used the collection "items" after its handler had returned');
  expect(
    runOn(
      log,
      () => kept?.[0].set(7, 7),
      () => kept?.[1].next(),
      keys,
    ),
  ).toMatchObject([late, late, [0, 1]]);
});

test('the limits count distinct entries, and an entry that is full leaves calls to the next', () => {
  const log = Object.assign(new Log([shelf]), { bytesMax: 2 ** 20 });
  const twice: Run = (actor) => void [fill(10_000)(actor), fill(10_000)(actor)];
  expect(runOn(log, twice, fill(1))).toEqual([null, runAgain]);
  const large =
    (...at: number[]): Run =>
    ({ collections }) => {
      for (const key of at) collections.others.set(key, 'x'.repeat(600_000));
    };
  expect(runOn(log, large(1, 2), large(1, 1), large(2))).toMatchObject([
    failure('changed too much'),
    null,
    runAgain,
  ]);
});

test('timers and messages write to collections', () => {
  const log = new Log([shelf]);
  runOn(log, (actor) => {
    runLater(actor, 0, fill(1));
    actor.send('left', 'a')['run']?.(script(fill(1, 1)));
  });
  log.run();
  expect(runOn(log, keys)).toEqual([[0, 1]]);
});

test('code without a collection keeps its entries, until it removes the actor', () => {
  const without = defineDurableActor({
    state: {},
    methods: {
      touch: (actor) => void Object.assign(actor.state, { touched: true }),
      remove: ({ remove }) => remove(),
    },
  });
  const log = new Log([shelf, without]);
  const sizes = () => log.ask<InspectedActor>('inspect', 'a').collections;
  runOn(log, fill(2));
  log.apply(log.prepare(1, call('a', 'touch')));
  expect(sizes()).toEqual([{ name: 'items', size: 2 }]);
  log.apply(log.prepare(1, call('a', 'remove'), call('a', 'touch')));
  expect([sizes(), runOn(log, keys)]).toEqual([[], [[]]]);
});

test('before the upgrade, whatever uses a collection waits, even if the handler catches the error', () => {
  const log = new Log([asOf('0.3.0', shelf)]);
  const careless: Run = (actor) => {
    try {
      fill(1)(actor);
    } catch {
      // The call has to be postponed even though its handler hides the error.
    }
  };
  const postponed = { code: timersBehind, details: { awaitsUpgrade: true } };
  expect(runOn(log, careless, ({ collections }) => Object.keys(collections))).toMatchObject([
    postponed,
    ['items', 'others'],
  ]);
  const entry = log.prepare(
    0,
    on(({ remove }) => remove()),
    on((actor) => runLater(actor, 0, fill(1))),
  );
  expect(decodeEffects(entry.effects)[2]).toMatchObject([{ length: 6 }]);
  log.apply(entry);
  expect(runOn(log, () => 'overtakes the timer')).toMatchObject([postponed]);
});

test('only a set counts as adding data', () => {
  const log = new Log([shelf]);
  runOn(log, fill(2));
  const admits = vi.fn(() => true);
  runOn(Object.assign(log, { admits }), fill(1, 2), keys, ({ collections: { items } }) => [
    items.delete(0),
    items.clear(),
  ]);
  expect(admits).toHaveBeenCalledWith([true, false, false], expect.anything());
});

test('names, keys and values are typed', () => {
  const board = defineDurableActor({
    state: {},
    collections: { scores: collection<[number, string], { level: number }>() },
    timers: { reset: ({ collections }) => collections.scores.clear() },
    methods: {
      top({ collections }) {
        // @ts-expect-error the key needs a name
        collections.scores.set([1], { level: 1 });
        // @ts-expect-error there is no such collection
        collections.ranks.clear();
        return collections.scores.reverseRange([100]).next().value;
      },
    },
  });
  const read = async (cluster: Cluster) => {
    const boards = await DurableActors.open(cluster, 'board', board);
    // @ts-expect-error there is no such collection
    boards.entries('a', 'ranks');
    boards.entries('a', 'scores', { follow: true }).close();
    return boards.entries('a', 'scores', { from: [1] });
  };
  expectTypeOf(read).returns.resolves.toEqualTypeOf<AsyncIterable<[[number, string], { level: number }]>>();
});
