/** A map that is walked as of a moment while it is written, against a plain map that is copied. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { SnapshotGuard, withGuard } from '../../src/state/snapshot-guard.ts';
import { SnapshotMap } from '../../src/state/snapshot-map.ts';
import { restoreTables, snapshotTables } from '../../src/state/snapshot-tables.ts';

async function restored(chunks: AsyncIterable<Uint8Array>): Promise<[string, unknown][]> {
  const map = new SnapshotMap<string, unknown>();
  map.set('from before', 1);
  await map.restore(chunks);
  return [...map];
}

async function* again(chunks: readonly Uint8Array[], cutTo = Number.POSITIVE_INFINITY) {
  yield Buffer.concat(chunks).subarray(0, cutTo);
}

type Step =
  | { readonly do: 'set'; readonly key: string; readonly value: number }
  | { readonly do: 'delete'; readonly key: string }
  | { readonly do: 'clear' | 'begin' | 'draw' };

const key = fc.integer({ min: 0, max: 300 }).map(String);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 20, arbitrary: fc.record({ do: fc.constant('set' as const), key, value: fc.nat() }) },
  { weight: 12, arbitrary: fc.record({ do: fc.constant('delete' as const), key }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constantFrom('begin' as const, 'draw' as const) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('clear' as const) }) },
);

test('each snapshot has what a copy had, in the same order, whatever is written while it is drawn', async () => {
  let overlapping = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 50, maxLength: 600 }), async (steps) => {
      const map = new SnapshotMap<string, unknown>();
      const plain = new Map<string, unknown>();
      for (let at = 0; at < 200; at++) {
        map.set(`${at}`, at);
        plain.set(`${at}`, at);
      }
      const drawn: {
        iterator: AsyncIterator<Uint8Array>;
        chunks: Uint8Array[];
        copy: [string, unknown][];
      }[] = [];
      for (const one of steps) {
        if (one.do === 'set') {
          map.set(one.key, one.value);
          plain.set(one.key, one.value);
        } else if (one.do === 'delete') {
          expect(map.delete(one.key)).toBe(plain.delete(one.key));
        } else if (one.do === 'clear') {
          map.clear();
          plain.clear();
        } else if (one.do === 'begin') {
          drawn.push({ iterator: map.snapshot()[Symbol.asyncIterator](), chunks: [], copy: [...plain] });
          if (drawn.length > 1) overlapping += 1;
        } else {
          for (const { iterator, chunks } of drawn) {
            const next = await iterator.next();
            if (next.done !== true) chunks.push(next.value);
          }
        }
        expect(map.size).toBe(plain.size);
      }
      expect([...map]).toEqual([...plain]);
      for (const { iterator, chunks, copy } of drawn) {
        for (let next = await iterator.next(); next.done !== true; next = await iterator.next())
          chunks.push(next.value);
        expect(await restored(again(chunks))).toEqual(copy);
      }
    }),
    { numRuns: 60 },
  );
  expect(overlapping).toBeGreaterThan(50);
});

test('values of any size are drawn a little at a time', async () => {
  const map = new SnapshotMap<number, Uint8Array>();
  for (let at = 0; at < 3_000; at++) map.set(at, new Uint8Array(at % 500 === 0 ? 300_000 : 10));
  const sizes: number[] = [];
  for await (const chunk of map.snapshot()) sizes.push(chunk.byteLength);
  expect(Math.max(...sizes)).toBeLessThan(700_000);
  expect(sizes.length).toBeLessThan(600);
});

describe('what is no snapshot', () => {
  test('is refused, and so is one that is cut short', async () => {
    const map = new SnapshotMap<string, number>();
    for (let at = 0; at < 100; at++) map.set(`${at}`, at);
    const chunks: Uint8Array[] = [];
    for await (const chunk of map.snapshot()) chunks.push(chunk);
    const refused = { code: 'ERR_FRAME_INVALID' };
    for (const cutTo of [0, 5, 9, 40, 200])
      await expect(restored(again(chunks, cutTo))).rejects.toMatchObject(refused);
    await expect(map.restore([['a', 1]])).rejects.toMatchObject(refused);
    expect(await restored(again(chunks))).toHaveLength(100);
  });
});

test.for([0, 1, 5_000])(
  'a restored snapshot of %i entries makes no further work for its guard',
  async (size) => {
    const [guard, map] = [new SnapshotGuard(), new SnapshotMap<string, object>()];
    for (let at = 0; at <= size; at++) map.set(`${at}`, { at });
    map.delete(`${size}`);
    const ofMap = withGuard(guard, () => map.snapshot());
    expect(guard.isWatching).toBe(true);
    expect(await restored(ofMap)).toHaveLength(size);
    expect(guard.isWatching).toBe(false);
    const ofTables = withGuard(guard, () => snapshotTables({ rows: [...map] }));
    expect(guard.isWatching).toBe(true);
    await restoreTables(ofTables, { rows: () => undefined });
    expect(guard.isWatching).toBe(false);
  },
);
