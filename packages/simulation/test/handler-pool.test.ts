/** The pool of handler threads under conditions that a simulated process does not have. */
import { silentLog } from '@quorate/core';
import { expect, test } from 'vitest';
import { HandlerPool, handlerThreads } from '../../consensus/src/handlers/handler-pool.ts';
import {
  handlerServerKey,
  markProgress,
  newProgress,
  progressAt,
} from '../../consensus/src/handlers/handler-thread.ts';
import { World } from '../src/world/world.ts';

/** No handler of this pool ever returns. */
function start({ cores = 8, isInterruptible = true, refusals = 0, computeMs = 0, waitMs = 0 }) {
  const world = new World({ seed: 1 });
  const { clock } = world.machine('a').spawn({});
  const pool = new HandlerPool({ clock, log: silentLog }, ({ received }) => {
    if (refusals-- > 0) throw new Error('EAGAIN');
    const progress = newProgress();
    const wait = (): void => {
      Atomics.add(progress, progressAt.ownUs, 1_000 * computeMs);
      Atomics.add(progress, progressAt.waitEdges, 1);
      clock.after(waitMs, () => {
        Atomics.add(progress, progressAt.waitEdges, 1);
        clock.after(computeMs, wait);
      });
    };
    // The clock wraps around during the test.
    Atomics.store(progress, progressAt.ownUs, 2 ** 31 - 500_000);
    if (waitMs > 0) wait();
    return {
      progress,
      cores,
      isInterruptible,
      post: ([type]) =>
        type === 'run' ? markProgress(progress, 0, 0) : clock.after(1, () => received(['loaded', 0])),
      answer() {},
      terminate() {},
    };
  });
  const definition = { [handlerServerKey]: () => ({ outline: '' }) };
  pool.add('simulated:module', definition);
  const events: string[] = [];
  const run = () =>
    handlerThreads.get(definition)?.run({
      request: null,
      received() {},
      answer() {},
      slowed: () => events.push('slow'),
      failed: (_task, _handler, reason) => events.push(reason ?? 'interrupted'),
    });
  return { world, events, run };
}

test.for([
  [{ cores: 2 }, 2, 2],
  [{ cores: 1 }, 0, 2],
  [{ isInterruptible: false }, 0, 0],
] as const)(
  'with %o, %i of two handlers are interrupted within 2 s, and %i within 4 s',
  async ([options, ...counts]) => {
    const { world, events, run } = start(options);
    run();
    run();
    for (const count of counts) {
      await world.runFor(2_000);
      expect(events).toEqual(['slow', 'slow', ...Array(count).fill('interrupted')]);
    }
  },
);

test.for([
  [2, 6, 4_000],
  [45, 135, 4_000],
  [1, 40, 29_000],
  [1, 5_000, 29_000],
] as const)(
  'a handler that computes for %i ms between waits of %i ms is interrupted after %i ms',
  async ([computeMs, waitMs, ms]) => {
    const { world, events, run } = start({ computeMs, waitMs });
    run();
    await world.runFor(ms);
    expect(events).toEqual(['slow']);
    await world.runFor(2_000);
    expect(events).toEqual(['slow', 'interrupted']);
  },
);

test('a request fails while no thread can start, and a later one runs', async () => {
  const { world, events, run } = start({ refusals: 1 });
  run();
  await world.runFor(1_100);
  run();
  await world.runFor(100);
  expect(events).toEqual(['EAGAIN', 'slow']);
});

test.for([
  [true, ['start', 'preload', 'load']],
  [false, ['start', 'preload', 'terminate']],
] as const)(
  'a thread that starts ahead stays only if a module is added (%s)',
  async ([isAdded, expected]) => {
    const world = new World({ seed: 1 });
    const { clock } = world.machine('a').spawn({});
    const events: string[] = [];
    const pool = new HandlerPool({ clock, log: silentLog }, () => {
      events.push('start');
      return {
        progress: newProgress(),
        cores: 2,
        isInterruptible: true,
        post: ([type]) => events.push(type),
        answer() {},
        terminate: () => events.push('terminate'),
      };
    });
    pool.startAhead('simulated:library');
    if (isAdded) pool.add('simulated:module', { [handlerServerKey]: () => ({ outline: '' }) });
    await world.runFor(6_000);
    expect(events).toEqual(expected);
  },
);
