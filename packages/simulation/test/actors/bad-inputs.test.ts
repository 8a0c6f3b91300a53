/** What a message that cannot be sent or handled costs, and what its caller learns, in virtual time. */
import { calls, defineRejection, transfer } from '@quorate/core';
import { expect, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { inWorkshop, places, url, type Worker, waitIn, workerAt } from './workshop.ts';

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

test.each(places)('with `resume`, a throw at %s fails only its own message', (place) =>
  inWorkshop(async (system, scene) => {
    let starts = 0;
    scene.onStart = () => starts++;
    const worker: Worker = await (place === 'pool'
      ? system.pool('worker', url, { nodes: ['a'], concurrency: 2, resume: true })
      : system.spawn(place, url, { resume: true }));
    const slow = calls(worker, { timeoutMs: 60_000 }).work(20_000);
    worker.tell(['raise', 'a bad input']);
    const { raise, late, echo } = calls(worker, { timeoutMs: 100 });
    expect(await outcomeOf(raise('a bad input'))).toBe('ERR_ACTOR_FAILED');
    await expect(late()).rejects.toThrow('before any await');
    expect(await echo('next')).toBe('next');
    await slow;
    expect(starts).toBe(1);
    expect(scene.errors).toEqual([expect.stringMatching(/^a handler of actor \w+\/worker failed/)]);
  }),
);

test('with `resume`, the error of a timer still fails the actor', () =>
  inWorkshop(async (system, scene) => {
    scene.onStart = ({ timers }) => timers.after(10, () => Promise.reject(new Error('a bug')));
    await system.spawn('a/worker', url, { resume: true });
    await scene.sleep(1_000);
    expect([scene.errors, (await system.inspect('a')).actors]).toEqual([['a bug'], []]);
  }));

test('a tell that its handler rejects is a dead letter with the reason `invalid`', () =>
  inWorkshop(async (system) => {
    const letter = new Promise((resolve) => system.on('dead-letter', resolve));
    const SoldOut = defineRejection('SOLD_OUT');
    (await workerAt(system, 'app/worker')).tell(['raise', new SoldOut('No seat is left.')]);
    expect(await letter).toMatchObject({ reason: 'invalid' });
  }));

test.each(['a/worker', 'pool'])('a view beyond 4 GiB is rejected before it is sent to %s', (place) =>
  inWorkshop(async (system) => {
    const { echo } = calls(await workerAt(system, place));
    // The memory is only reserved.
    const shared = new SharedArrayBuffer(2 ** 32 + 8);
    const moved = transfer(new Float64Array(2 ** 29));
    for (const view of [new Float64Array(shared), new Float64Array(shared, 2 ** 32), moved])
      await expect(echo(view)).rejects.toMatchObject({
        code: 'ERR_VALUE_INVALID',
        message: expect.stringContaining('send its buffer'),
      });
    expect(moved.length).toBe(2 ** 29);
    const last = (await echo(new DataView(shared, 2 ** 32 - 1))) as DataView;
    expect([last.byteOffset, last.byteLength]).toEqual([2 ** 32 - 1, 9]);
  }),
);

test('an argument that another thread would not get as it is, is an invalid option', () =>
  inWorkshop(async (system) => {
    const { port1: port } = new MessageChannel();
    const view = new Float64Array(new SharedArrayBuffer(2 ** 32));
    const invalid = { code: 'ERR_OPTION_INVALID', details: { option: 'argument' } };
    for (const argument of [() => {}, { onDone() {} }, { port }, new Map([['weights', { view }]])]) {
      await expect(system.pool('worker', url, { argument })).rejects.toMatchObject(invalid);
      await expect(system.spawn('a/worker', url, { argument })).rejects.toMatchObject(invalid);
    }
    port.close();
    const cycle: unknown[] = [null];
    cycle.push(cycle);
    await system.pool('worker', url, { argument: cycle });
  }));
