/** `context.abortSignal` and `interruptAfterMs`, in virtual time. */
import { calls } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { inWorkshop, patiently, places, url, type Worker, waitIn, workerAt } from './workshop.ts';

const hastily = { timeoutMs: 100 };
const foreverMs = 3_000_000;

describe.each(places)('the signal of %s', (place) => {
  test('fires at an abort or a deadline, and only an unrelated error fails the actor', () =>
    inWorkshop(async (system, { sleep, steps, errors }) => {
      const worker = await workerAt(system, place);
      const aborting = new AbortController();
      const aborted = outcomeOf(calls(worker, { signal: aborting.signal }).obey('reason'));
      await sleep(50);
      expect(steps).toEqual([]);
      aborting.abort();
      expect(await aborted).toBe('ERR_OUTCOME_UNKNOWN');
      for (const throws of ['AbortError', 'wrapped', 'bug'] as const)
        expect(await outcomeOf(calls(worker, hastily).obey(throws))).toBe('ERR_ASK_TIMEOUT');
      await sleep(1);
      expect([steps, errors]).toEqual([Array(4).fill('ERR_ABORTED'), ['a bug']]);
    }));

  test("fires when the caller's node ends, also for a message that still waits", () =>
    inWorkshop(async (system, { sleep, steps, crash }) => {
      const { address } = await workerAt(system, place);
      const caller = await workerAt(system, 'b/caller');
      for (const _ of [1, 2]) caller.tell(['relay', address, ['obey', 'reason']]);
      await sleep(50);
      crash('b');
      await sleep(5);
      expect(steps).toEqual(['ERR_ABORTED', 'ERR_ABORTED']);
    }));
});

test('messages that expire in a mailbox are still handled, with an aborted signal', () =>
  inWorkshop(async (system, { steps }) => {
    const worker: Worker = await system.spawn('a/worker', url, { turns: 'sequential' });
    worker.tell(['work', 1_000]);
    await Promise.allSettled([1, 2, 3].map(() => calls(worker, hastily).obey('reason')));
    await calls(worker).echo(1);
    expect(steps).toEqual(['work on a', ...Array(3).fill('ERR_ABORTED')]);
  }));

test('the end of a life fires the signals of its tells, whose errors are not reported', () =>
  inWorkshop(async (system, { sleep, steps, errors }) => {
    const worker = await workerAt(system, 'a/worker');
    worker.tell(['obey', 'AbortError']);
    worker.tell(['obey', 'wrapped']);
    await expect(calls(worker).late()).rejects.toThrow('before any await');
    await sleep(1);
    expect([steps, errors]).toEqual([
      ['ERR_STOPPED', 'ERR_STOPPED'],
      [expect.stringContaining('abortSignal()')],
    ]);
  }));

test("a pool's ask never runs if it is aborted at once", () =>
  inWorkshop(async (system, { sleep, steps }) => {
    const pool = await workerAt(system, 'pool');
    const aborting = new AbortController();
    const asked = outcomeOf(calls(pool, { signal: aborting.signal }).work(1));
    aborting.abort();
    expect(await asked).toBe('ERR_ABORTED');
    await sleep(10);
    expect(steps).toEqual([]);
  }));

describe('interruptAfterMs', () => {
  const options = { nodes: ['a'], interruptAfterMs: 50, concurrency: 2 };

  test('restarts the node of a handler that outlasts it, keeps the queue, and uses no budget', () =>
    inWorkshop(
      async (system) => {
        const downs: string[] = [];
        system.on('node-down', ({ reason }) => downs.push(reason));
        const pool: Worker = await system.pool('worker', url, options);
        for (const ms of [140, foreverMs, foreverMs]) {
          expect(await outcomeOf(calls(pool, hastily).work(ms))).toBe('ERR_ASK_TIMEOUT');
          // The member has a free slot, but this would be lost with its thread.
          expect(await calls(pool).work(200)).toBe('a');
        }
        expect(downs).toEqual(['killed', 'killed']);
      },
      { restart: { max: 0, withinMs: 1_000 } },
    ));

  test('does not begin the queued asks of a worker that has left', () =>
    inWorkshop(async (system, { sleep, steps, crash }) => {
      const pool: Worker = await system.pool('worker', url, { ...options, concurrency: 1 });
      const caller = await workerAt(system, 'b/caller');
      for (const _ of [1, 2, 3]) caller.tell(['relay', pool.address, ['work', foreverMs]]);
      await sleep(10);
      crash('b');
      await calls(pool).echo(1);
      expect([steps, system.runtime.incarnationOf('a' as never)]).toEqual([['work on a'], 1]);
    }));

  test('also interrupts a node whose restart is still in progress', () =>
    inWorkshop(async (system, scene) => {
      const pool: Worker = await system.pool('worker', url, options);
      const neighbor = await workerAt(system, 'a/slow');
      scene.onStart = (context) => context.self.address === 'a/slow' && waitIn(context, 2_000);
      for (const _ of [1, 2])
        expect(await outcomeOf(calls(pool, { timeoutMs: 500 }).work(foreverMs))).toBe('ERR_ASK_TIMEOUT');
      expect(await calls(pool).work(100)).toBe('a');
      expect([await calls(neighbor).echo(1), system.runtime.incarnationOf('a' as never)]).toEqual([1, 2]);
    }));

  test.each([
    [3, 'a'],
    [Infinity, 'ERR_DEAD_LETTER'],
  ])('if the restart fails %d times, a queued ask ends with %s', (failures, outcome) =>
    inWorkshop(async (system, scene) => {
      const pool: Worker = await system.pool('worker', url, options);
      let starts = 0;
      scene.onStart = (context) => {
        if (++starts <= failures) void scene.sleep(1).then(() => scene.crash('a'));
        return waitIn(context, 10);
      };
      await outcomeOf(calls(pool, hastily).work(foreverMs));
      expect(await outcomeOf(calls(pool, patiently).work(1))).toBe(outcome);
      expect(starts).toBe(Math.min(failures + 1, 10));
    }),
  );

  test('kills the node during a stop, which then need not wait', () =>
    inWorkshop(async (system) => {
      const pool: Worker = await system.pool('worker', url, options);
      await outcomeOf(calls(pool, hastily).work(foreverMs));
      const fromMs = system.local.clock.nowMs();
      await system.stop();
      expect(system.local.clock.nowMs() - fromMs).toBeLessThan(100);
    }));

  test.each([-1, Number.NaN, '5'])('rejects %s', (given) =>
    inWorkshop(async (system) => {
      await expect(system.pool('worker', url, { interruptAfterMs: given as number })).rejects.toThrow(
        'option interruptAfterMs',
      );
    }),
  );
});
