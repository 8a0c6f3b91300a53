/** A sorted map with arrays as its keys. */
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { Ambient, AsyncAmbient } from '../../src/ambient.ts';
import type { ArrayKey } from '../../src/state/array-key.ts';
import { SortedMap } from '../../src/state/sorted-map.ts';

const keysOf = <Key>(entries: Iterable<[Key, unknown]>): Key[] => Array.from(entries, ([key]) => key);

test('keys are ordered by element, with numbers before strings and a prefix first', () => {
  const ordered = [
    [],
    [-Infinity],
    [2],
    [2, 9],
    [2, 10],
    [2, '10'],
    [2, '9'],
    [10],
    [''],
    ['2'],
    ['2', 9],
    ['2,9'],
  ];
  for (const keys of [ordered, ordered.toReversed()]) {
    const map = new SortedMap<ArrayKey, null>();
    for (const key of keys) map.set(key, null);
    expect(keysOf(map)).toEqual(ordered);
  }
});

test('a tree of several leaves does what its twin with numbers does, also after a restore', async () => {
  const random = seededRandom(1);
  const [map, twin] = [new SortedMap<[number, number], number>(), new SortedMap<number, number>()];
  const split = (key: number): [number, number] => [Math.floor(key / 20), key % 20];
  const wrong: number[] = [];
  for (let step = 0; step < 6_000; step++) {
    const key = step < 500 ? step : random.below(1_500);
    const isSame =
      map.get(split(key)) === twin.get(key) &&
      (random.chance(step < 3_000 ? 0.9 : 0.2)
        ? map.exchange(split(key), step) === twin.exchange(key, step)
        : map.delete(split(key)) === twin.delete(key));
    if (!isSame) wrong.push(step);
  }
  await map.restore(map.snapshot());
  expect([wrong, map.size]).toEqual([[], twin.size]);
  const [from = 0] = keysOf(twin.range(200));
  expect(keysOf(map.range(split(from), [50]))).toEqual(keysOf(twin.range(from, 1_000)).map(split));
  expect(keysOf(map.reverseRange([1], split(from)))).toEqual(keysOf(twin.reverseRange(20, from)).map(split));
  expect(map.count([10], [50])).toBe(twin.count(200, 1_000));
});

test('the map keeps a frozen copy of a key, as a restore would give it', () => {
  const key: [number, string] = [-0, 'a'];
  const map = new SortedMap<typeof key, number>().set(key, 1);
  key[1] = 'b';
  expect(map.first()).toEqual([[0, 'a'], 1]);
  expect(Object.isFrozen(map.first()?.[0])).toBe(true);
});

test.each([[[Number.NaN]], [[[1]]], [[undefined]], [new Array(1)], ['1'], [1], [null]])(
  '%j has no place among arrays',
  (wrong) => {
    const map = new SortedMap<ArrayKey, number>().set([1], 1);
    const key = wrong as ArrayKey;
    for (const use of [() => map.set(key, 1), () => map.get(key), () => map.count([0], key)])
      expect(use).toThrow(/option key.*only arrays/);
  },
);

test('among strings, an array is never found, and is refused in the words that stored logs have', () => {
  const map = new SortedMap<string | ArrayKey, number>().set('a', 1);
  expect([map.get(['a']), map.has(['a']), map.delete(['a'])]).toEqual([undefined, false, false]);
  expect(() => map.set(['a'], 1)).toThrow('allowed: strings only, or only numbers other than NaN');
});

test('an empty map refuses an array in the entries that an earlier release has applied', () => {
  const moment = { position: 1, timeMs: 0 };
  const setIn = (ambient: Ambient) => ambient.run(() => new SortedMap<ArrayKey, number>().set(['a'], 1).size);
  for (const level of [4, 5, 6])
    expect(() => setIn(new Ambient('', moment, level))).toThrow('allowed: strings only, or only numbers');
  const accepting = [new Ambient('', moment, 3), new Ambient('', moment, 7), new AsyncAmbient('', moment, 6)];
  expect(accepting.map(setIn)).toEqual([1, 1, 1]);
});
