/** Single rules of a pool that owns its threads, in virtual time. */
import { calls, type PoolCall, streams, type ThreadPoolOptions } from '@quorate/core';
import { expect, test } from 'vitest';
import { errorOf } from '../../../core/test/outcomes.ts';
import { type Pool, Stage } from './stage.ts';

async function run(
  options: ThreadPoolOptions,
  script: (pool: Pool, stage: Stage) => Promise<void>,
): Promise<void> {
  const stage = new Stage(1);
  const pool = await stage.world.complete('the start', stage.open({ threadsMax: 4, ...options }));
  await stage.world.complete('the script', script(pool, stage), 3_600_000);
  await stage.world.complete('the stop', pool.stop());
  expect(stage.threads).toBe(0);
}

const work = (pool: Pool, ms: number, count = 1): Promise<number[]> =>
  Promise.all(Array.from({ length: count }, (_, id) => calls(pool).run(id, ms, 'work')));

test('the threads at most double at a time', () =>
  run({ threadsMax: 8 }, async (pool, stage) => {
    const done = work(pool, 1_000, 20);
    expect(pool.stats()).toEqual({ threads: 2, running: 1, waiting: 19 });
    await stage.world.sleep(500);
    expect(pool.stats()).toEqual({ threads: 8, running: 8, waiting: 12 });
    await done;
  }));

test('a light load that reaches every thread in turn keeps only the one that it needs', () =>
  run({ idleMs: 1_000 }, async (pool, stage) => {
    await work(pool, 200, 8);
    const threadsAfter = async (ms: number): Promise<number> => {
      for (const untilMs = stage.nowMs + ms; stage.nowMs < untilMs; ) await work(pool, 10);
      return pool.stats().threads;
    };
    expect([await threadsAfter(800), await threadsAfter(1_300)]).toEqual([4, 1]);
  }));

test('a surplus thread that still has a call serves again when the load returns', () =>
  run({ threadsMin: 0, threadsMax: 2, concurrency: 2, idleMs: 1_000 }, async (pool, stage) => {
    const long = [work(pool, 60_000), work(pool, 500), work(pool, 60_000)];
    await stage.world.sleep(5_000);
    const short = work(pool, 100, 2);
    await stage.world.sleep(10);
    expect(pool.stats()).toEqual({ threads: 2, running: 4, waiting: 0 });
    await Promise.all([...long, short]);
  }));

test('a fresh thread for each call still uses all threads', () =>
  run({ recycleAfterCalls: 1 }, async (pool, stage) => {
    const done = work(pool, 1_000, 8);
    await stage.world.sleep(500);
    expect(pool.stats()).toEqual({ threads: 4, running: 4, waiting: 4 });
    await done;
  }));

test('while no thread can start, calls fail at once with the cause, and starts are retried ever more rarely', () =>
  run({ threadsMax: 1 }, async (pool, stage) => {
    stage.factory = 'throws';
    await errorOf(calls(pool).run(0, 0, 'crash'));
    await stage.world.sleep(60_000);
    // The pauses are 0.1, 0.2, 0.4, 0.8, 1.6, 3.2 and 6.4 s, and then 10 s.
    expect(stage.process.nodeStarts).toBe(1 + 8 + 4);
    const sinceMs = stage.nowMs;
    expect(await errorOf(work(pool, 0))).toMatchObject({
      code: 'ERR_DEAD_LETTER',
      message: 'pool app/pool cannot start a thread: the factory is broken',
      cause: { code: 'ERR_ACTOR_FAILED' },
    });
    expect(stage.nowMs).toBe(sinceMs);
    expect(stage.warnings).toContain('a pool cannot start a thread: the factory is broken');
    stage.factory = 'works';
    await stage.world.sleep(10_100);
    expect(await work(pool, 0)).toEqual([0]);
  }));

test('after a thread has handled a call, the pauses between failed starts are short again', () =>
  run({ threadsMax: 1 }, async (pool, stage) => {
    const startsInOutage = async (): Promise<number> => {
      const before = stage.process.nodeStarts;
      stage.factory = 'throws';
      await errorOf(calls(pool).run(0, 0, 'crash'));
      await stage.world.sleep(5_000);
      const starts = stage.process.nodeStarts - before;
      stage.factory = 'works';
      await stage.world.sleep(10_100);
      await work(pool, 0);
      return starts;
    };
    expect([await startsInOutage(), await startsInOutage()]).toEqual([6, 6]);
  }));

test('a factory that breaks after a throw does not keep calls waiting', () =>
  run({ threadsMax: 1, resume: false }, async (pool, stage) => {
    stage.factory = 'throws';
    const errors = await Promise.all([calls(pool).run(0, 0, 'throw'), work(pool, 0)].map(errorOf));
    expect(errors.map(({ code }) => code)).toEqual(['ERR_ACTOR_FAILED', 'ERR_DEAD_LETTER']);
    expect(stage.nowMs).toBeLessThan(500);
  }));

test('an actor that keeps ending before its first call does not start threads without a pause', () =>
  run({ threadsMax: 1 }, async (pool, stage) => {
    stage.factory = 'quits soon';
    await calls(pool).run(0, 0, 'quit');
    await stage.world.sleep(5_000);
    expect(stage.process.nodeStarts).toBeLessThan(10);
    expect(await errorOf(work(pool, 0))).toMatchObject({ code: 'ERR_DEAD_LETTER' });
  }));

test('a renewal with a bad argument fails no call, and the former argument applies again', () =>
  run({ argument: 'good' }, async (pool, stage) => {
    const [error] = await Promise.all([errorOf(pool.renew({ argument: 'bad' })), work(pool, 100, 10)]);
    expect(error).toMatchObject({ code: 'ERR_ACTOR_FAILED', message: 'the factory is broken' });
    await pool.renew();
    expect(new Set(stage.lives.map(({ argument }) => argument))).toEqual(new Set(['good']));
  }));

test('a renewal that fails returns to the last argument that has served, not to the first', () =>
  run({ argument: 'first' }, async (pool, stage) => {
    await pool.renew({ argument: 'second' });
    await errorOf(pool.renew({ argument: 'bad' }));
    await work(pool, 0);
    expect(stage.runs.map(({ life }) => life.argument)).toEqual(['second']);
  }));

test('a renewal and a stop each get rid of a thread whose factory never ends', () =>
  run({ threadsMax: 1 }, async (pool, stage) => {
    stage.factory = 'hangs';
    const first = pool.renew();
    await stage.world.sleep(1_000);
    stage.factory = 'works';
    await Promise.all([first, pool.renew(), work(pool, 0)]);
    stage.factory = 'hangs';
    const last = errorOf(pool.renew());
    await stage.world.sleep(1_000);
    await pool.stop();
    expect(await last).toMatchObject({ code: 'ERR_STOPPED' });
  }));

test('runMsMax limits a stream until its first item', () =>
  run({ runMsMax: 100 }, async (pool) => {
    const items: number[] = [];
    for await (const item of streams(pool).count([50, 6_000])) items.push(item);
    expect(items).toEqual([50, 6_000]);
    expect(await errorOf(streams(pool).count([200]).next())).toMatchObject({
      code: 'ERR_ASK_TIMEOUT',
      details: { runMsMax: 100 },
    });
  }));

test('onCall gets the wait, the run and the code of each call, and of a tell', async () => {
  const seen: PoolCall[] = [];
  await run({ threadsMax: 1, runMsMax: 300, onCall: (call) => seen.push(call) }, async (pool) => {
    const { run } = calls(pool);
    const asked = Promise.allSettled([run(0, 100, 'work'), run(1, 200, 'throw'), run(2, 0, 'loop')]);
    pool.tell(['run', 3, 50, 'work']);
    await asked;
  });
  const about = (ms: number) => expect.closeTo(ms, -1);
  expect(seen).toEqual([
    { node: 'thread1', waitMs: about(0), runMs: about(100), code: undefined },
    { node: 'thread1', waitMs: about(100), runMs: about(200), code: 'ERR_ACTOR_FAILED' },
    { node: 'thread1', waitMs: about(300), runMs: about(300), code: 'ERR_ASK_TIMEOUT' },
    { node: 'thread1', waitMs: undefined, runMs: about(50), code: undefined },
  ]);
});

test('a full queue names its option', () =>
  run({ threadsMax: 1, mailbox: { capacity: 2 } }, async (pool) => {
    expect(await errorOf(work(pool, 10, 4))).toMatchObject({
      code: 'ERR_OVERLOADED',
      message: expect.stringContaining('mailbox.capacity'),
    });
  }));

test('a pool that was disposed of says so, and takes no stream or renewal', () =>
  run({}, async (pool) => {
    await pool[Symbol.asyncDispose]();
    const errors = await Promise.all(
      [work(pool, 0), pool.renew(), streams(pool).count([]).next()].map(errorOf),
    );
    expect(errors.map(({ code }) => code)).toEqual(['ERR_STOPPED', 'ERR_STOPPED', 'ERR_STOPPED']);
    expect(errors[0]?.message).toContain('"await using"');
  }));
