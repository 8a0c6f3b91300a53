/** What a message that cannot be sent or handled costs, and what its caller learns, in virtual time. */
import { calls, transfer } from '@quorate/core';
import { expect, test } from 'vitest';
import { inWorkshop, outcomeOf, url, type Worker, waitIn, workerAt } from './workshop.ts';

test.each([
  [0, 1],
  [1, 1],
  [1, 3],
])(
  'a pool loses only the %i ms of its factory to a bad input, and no buffer (concurrency %i)',
  (factoryMs, concurrency) =>
    inWorkshop(async (system, scene) => {
      scene.onStart = (context) => factoryMs > 0 && waitIn(context, factoryMs);
      const pool: Worker = await system.pool('worker', url, { nodes: ['a'], concurrency });
      const fromMs = system.local.clock.nowMs();
      const replies = Array.from({ length: 20 }, (_, at) => {
        pool.tell(['raise', 'a bad input']);
        return calls(pool).echo(transfer(new Int32Array([at])));
      });
      expect(await Promise.all(replies)).toEqual(replies.map((_, at) => new Int32Array([at])));
      expect(system.local.clock.nowMs() - fromMs).toBeLessThan(20 * (factoryMs + 1));
    }),
);

test('a member that fails by a message of its own still pauses', () =>
  inWorkshop(async (system, scene) => {
    let starts = 0;
    scene.onStart = ({ self }) => ++starts < 100 && self.tell(['raise', 'a bug']);
    await workerAt(system, 'pool');
    await scene.sleep(100);
    expect(starts).toBeLessThan(15);
  }));

test('a full pool leaves the buffer with its caller, and a dead letter shows the message', () =>
  inWorkshop(async (system) => {
    const lost: string[] = [];
    system.on('dead-letter', ({ message }) => lost.push(message));
    const pool: Worker = await system.pool('worker', url, { nodes: ['a'], mailbox: { capacity: 1 } });
    for (const _ of [1, 2]) pool.tell(['work', 10]);
    const numbers = transfer(new Int16Array([7]));
    expect(await outcomeOf(calls(pool).echo(numbers))).toBe('ERR_OVERLOADED');
    pool.tell(['echo', numbers]);
    expect([numbers[0], lost]).toEqual([7, ["[ 'echo', Int16Array(1) [ 7 ] ]"]]);
  }));

test.each(['a/worker', 'pool'])(
  'the errors of %s name an argument, and show a thrown object without its secrets',
  (place) =>
    inWorkshop(async (system, { sleep, errors }) => {
      const worker = await workerAt(system, place);
      await expect(calls(worker).echo({ onDone() {} })).rejects.toThrow(
        'argument 1 of echo(), at .onDone: a function cannot be encoded',
      );
      expect(() => worker.tell({ page: new URL(url) } as never)).toThrow('message.page: an instance of URL');
      const message = 'an object that is no Error was thrown: {"code":7,"password":"(not shown)"}';
      await expect(calls(worker).raise({ code: 7, password: 'x' })).rejects.toMatchObject({
        code: 'ERR_ACTOR_FAILED',
        message,
        details: { code: 7 },
      });
      await sleep(1);
      expect(errors).toEqual([message]);
    }),
);

test('a thrown list or map shows its contents', () =>
  inWorkshop(async (system) => {
    const { raise } = calls(await workerAt(system, 'pool'));
    await expect(raise([{ row: 1 }, { row: 2 }])).rejects.toThrow('thrown: [{"row":1},{"row":2}]');
    await expect(raise(new Map([['row', 1]]))).rejects.toThrow('thrown: [["row",1]]');
  }));
