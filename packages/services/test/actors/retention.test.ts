// @module-tag slow
/** Deleting old entries: `prune`, and timers that try too much at once. */
import { builtInKey } from '@quorate/consensus/state/machine-extensions';
import { expect, test, vi } from 'vitest';
import { collection, defineDurableActor } from '../../src/index.ts';
import { call, Log } from './log.ts';
import { runLater, type Shelf, script, shelf } from './shelf.ts';

type Run = (actor: Shelf) => unknown;

const on = (run: Run) => call('a', 'run', script(run));
const size = on(({ collections }) => collections.items.size);
const prune = (options: unknown) => on(({ collections }) => collections.items.prune(options as never));
const failure = (text: string) => ({ message: expect.stringContaining(text) });
const problemOf = (log: Log) => log.machines[0]?.[builtInKey].problem?.();
const fill =
  (count: number, value = '', name: 'items' | 'others' = 'items'): Run =>
  ({ collections }) => {
    for (let key = 0; key < count; key++) collections[name].set(key, value);
  };

function filled(count: number, value?: string): Log {
  const log = new Log([shelf]);
  log.run(on(fill(count, value)));
  return log;
}

test.for([{ keep: 100 }, { before: 2_000 }])(
  'prune(%o) deletes 1,000 entries a call, and says whether more remain',
  (options) => {
    const log = filled(2_100);
    expect([1, 2, 3].flatMap(() => log.run(prune(options), size))).toEqual([
      true,
      1_100,
      false,
      100,
      false,
      100,
    ]);
    expect(log.run(on(({ collections }) => collections.items.range().next().value[0]))).toEqual([2_000]);
  },
);

test('prune reads a bounded amount of large values', () => {
  expect(filled(7, 'x'.repeat(1e6)).run(prune({ keep: 0 }), size)).toEqual([true, 2]);
});

test('prune stops at the limit of its turn, where a loop over it fails instead of hanging', () => {
  const log = filled(10);
  const nearLimit = (run: Run) => log.run(on((actor) => fill(9_997, '', 'others')(actor) ?? run(actor)));
  expect(nearLimit(({ collections }) => collections.items.prune({ keep: 0 }))).toEqual([true]);
  expect(
    nearLimit(({ collections }) => {
      while (collections.items.prune({ keep: 0 }));
    }),
  ).toMatchObject([failure('changed too much')]);
  expect(log.run(size)).toEqual([7]);
});

test.for([
  undefined,
  1,
  {},
  { before: undefined },
  { before: null },
  { keep: -1 },
  { keep: 0.5 },
  { keep: 1, before: 1 },
  { keep: 1, limit: 1 },
])('prune(%o) is rejected', (options) => {
  expect(filled(3).run(prune(options), size)).toMatchObject([{ code: 'ERR_OPTION_INVALID' }, 3]);
});

test('an actor answers between the runs of a timer that prunes', () => {
  const room = defineDurableActor({
    state: {},
    collections: { lines: collection<number, string>() },
    timers: {
      expire({ collections: { lines }, nowMs, setTimer }) {
        const hasMore = lines.prune({ before: nowMs - 86_400_000 });
        setTimer('expire', hasMore ? nowMs : nowMs + 60_000);
      },
    },
    methods: {
      fill({ collections, nowMs, setTimer }) {
        for (let key = 0; key < 2_500; key++) collections.lines.set(key, '');
        setTimer('expire', nowMs);
      },
      count: ({ collections }) => collections.lines.size,
    },
  });
  const log = new Log([room]);
  log.stamp.ms = 1e9;
  log.run(call('a', 'fill'));
  for (const left of [1_500, 500, 0]) {
    log.stamp.ms += 1;
    expect(log.run(call('a', 'count'), call('a', 'count'))).toEqual([left, left]);
  }
});

test('a timer that has hit a limit waits for its retry, and the health names it until it succeeds', () => {
  const log = filled(1);
  const timer = vi.fn(fill(10_001));
  log.run(on((actor) => runLater(actor, 0, timer)));
  expect([...log.run(size, size), ...log.run(size), timer.mock.calls.length]).toEqual([1, 1, 1, 1]);
  expect(problemOf(log)).toContain('exceeds a limit (the timer "later" of the actor "a": one handler has');
  timer.mockImplementation(fill(2));
  log.stamp.ms += 60_000;
  log.run();
  expect([problemOf(log), ...log.run(size)]).toEqual([undefined, 2]);
});

test('a timer that is set again after a limit runs before the next call, and before each after another error', () => {
  const log = filled(1);
  const timer = vi.fn(() => {
    throw new Error('not yet');
  });
  log.run(on((actor) => runLater(actor, 0, fill(10_001))));
  log.run(
    on((actor) => runLater(actor, 0, timer)),
    size,
    size,
  );
  log.run(size);
  expect([timer.mock.calls.length, problemOf(log)]).toEqual([3, undefined]);
});
