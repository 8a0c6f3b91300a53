/** `streams`, in virtual time. */
import { type CodedError, calls, defineActor, methods, streams } from '@quorate/core';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { outcomeOf } from '../../../core/test/outcomes.ts';
import { inWorkshop, places, workerAt } from './workshop.ts';

const upTo = (length: number): number[] => Array.from({ length }, (_, item) => item);

/** The items, and then the code of the error, if any. */
async function all(items: AsyncIterable<unknown>): Promise<unknown[]> {
  const read: unknown[] = [];
  try {
    for await (const item of items) read.push(item);
  } catch (error) {
    read.push((error as CodedError).code);
  }
  return read;
}

describe.each(places)('a stream of %s', (place) => {
  test('begins with the first read, stays 16 items ahead, and waits for its reader without a deadline', () =>
    inWorkshop(async (system, scene) => {
      const items = streams(await workerAt(system, place), { timeoutMs: 100 }).count(50);
      expectTypeOf(items).toEqualTypeOf<AsyncGenerator<number, void, undefined>>();
      await scene.sleep(1_000);
      expect(scene.yielded).toBe(0);
      await items.next();
      await scene.sleep(1_000);
      expect(scene.yielded).toBeOneOf([16, 17]);
      expect(await all(items)).toEqual(upTo(50).slice(1));
    }));

  test('has a deadline for each item, and delivers its items before an error', () =>
    inWorkshop(async (system, { sleep, steps }) => {
      const { count } = streams(await workerAt(system, place), { timeoutMs: 100 });
      expect(await all(count(5, { everyMs: 90 }))).toEqual(upTo(5));
      expect(await all(count(5, { everyMs: 110 }))).toEqual(['ERR_ASK_TIMEOUT']);
      await sleep(20);
      expect(steps).toEqual(['closed', 'closed']);
      expect(await all(count(20, { end: 'throw' }))).toEqual([...upTo(20), 'ERR_ACTOR_FAILED']);
    }));

  test('is closed when its reader leaves or aborts, also during a read', () =>
    inWorkshop(async (system, { sleep, steps, errors }) => {
      const worker = await workerAt(system, place);
      for await (const _ of streams(worker).count(100)) break;

      const aborting = new AbortController();
      const aborted = streams(worker, { signal: aborting.signal }).count(100);
      await aborted.next();
      await sleep(10);
      aborting.abort();
      expect(await all(aborted)).toEqual(['ERR_OUTCOME_UNKNOWN']);

      const slow = streams(worker).count(100, { everyMs: 1_000 });
      const reading = slow.next();
      await sleep(10);
      await slow.return();
      expect(await reading).toEqual({ done: true });
      await sleep(1_000);
      expect([steps, errors, system.local.inspect().asksPending]).toEqual([Array(3).fill('closed'), [], 0]);
    }));

  test.each(['actor', 'node'])('is closed when the %s of its reader ends', (what) =>
    inWorkshop(async (system, { sleep, steps, crash }) => {
      const { address } = await workerAt(system, place);
      const reader = await workerAt(system, 'b/reader');
      await calls(reader).peek(address);
      await sleep(10_000);
      expect(steps).toEqual([]);
      if (what === 'node') crash('b');
      else await system.stopActor(reader);
      await sleep(5);
      expect(steps).toEqual(['closed']);
    }),
  );

  test('takes any iterable, and nothing else', () =>
    inWorkshop(async (system, { errors }) => {
      const { list, echo } = streams(await workerAt(system, place));
      expect(await all(list(1, undefined, new Float32Array([2])))).toEqual([
        1,
        undefined,
        new Float32Array([2]),
      ]);
      // @ts-expect-error the method does not return an iterable
      expect([await all(echo(5)), errors]).toEqual([['ERR_VALUE_INVALID'], []]);
    }));
});

test('what cannot be sent ends only its call, and the error names it', () =>
  inWorkshop(async (system, { steps, errors }) => {
    const worker = await workerAt(system, 'pool');
    const { count, list } = streams(worker);
    expect(await all(count(2, { end: 'function' }))).toEqual([0, 1, 'ERR_VALUE_INVALID']);
    await expect(count(0, { end: 'function' }).next()).rejects.toThrow('item.run: a function');
    await expect(list(1, Symbol()).next()).rejects.toThrow('argument 2 of list(): a symbol');
    await expect(calls(worker).count(1)).rejects.toThrow(
      'reply: a generator cannot be encoded; use streams()',
    );
    expect([steps, errors]).toEqual([['closed', 'closed'], []]);
  }));

test('within a node, items pass by reference, `accepts` sees the call, and `calls` iterates nothing', () =>
  inWorkshop(async (system) => {
    const item = new URL('file:///row');
    const iterator = [item].values();
    const seen: unknown[] = [];
    const accepts = (call: unknown) => seen[seen.push(call) - 1] as never;
    const definition = defineActor(() => ({ receive: methods({ rows: () => iterator }) }));
    const actor = system.local.spawn('rows', { ...definition, options: { accepts } } as typeof definition);
    expect(await calls(actor).rows()).toBe(iterator);
    expect((await all(streams(actor).rows()))[0]).toBe(item);
    expect(seen).toEqual([['rows'], ['rows']]);
  }));

test('the items that have arrived precede the error of a crash', () =>
  inWorkshop(async (system, scene) => {
    const items = streams(await workerAt(system, 'pool')).count(100);
    await items.next();
    await scene.sleep(10);
    scene.crash('a');
    await scene.sleep(10);
    expect(await all(items)).toEqual([...upTo(scene.yielded).slice(1), 'ERR_STOPPED']);
  }));

test('an actor that is stopping finishes its stream, although a successor has its name', () =>
  inWorkshop(async (system, { sleep }) => {
    const worker = await workerAt(system, 'a/worker');
    const items = streams(worker).count(50);
    await items.next();
    const stopping = system.stopActor(worker);
    await sleep(10);
    const successor = outcomeOf(workerAt(system, 'a/worker'));
    await sleep(10);
    expect(await all(items)).toEqual(upTo(50).slice(1));
    await Promise.all([stopping, successor]);
  }));

test.each([1, 2, 3])('a faulty link neither reorders, repeats nor skips items (seed %i)', (seed) =>
  inWorkshop(
    async (system) => {
      const { count } = streams(await workerAt(system, 'pool'));
      await system.setLink({ from: 'app', to: 'a', duplicateRate: 1, reorderRate: 0.5 });
      await system.setLink({ from: 'a', to: 'app', duplicateRate: 0.5, reorderRate: 0.5 });
      expect(await all(count(60, { end: 'throw' }))).toEqual([...upTo(60), 'ERR_ACTOR_FAILED']);
      await system.setLink({ from: 'a', to: 'app', dropRate: 0.2 });
      const read = await all(count(200));
      expect(read).toEqual([...upTo(read.length - 1), 'ERR_ASK_TIMEOUT']);
    },
    { seed },
  ),
);
