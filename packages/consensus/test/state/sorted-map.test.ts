// @module-tag slow
/** A sorted map does what a plain map and a sort do, and its ranges and snapshots stay as they were taken. */
import { seededRandom } from '@quorate/core';
import { expect, test } from 'vitest';
import { restoreTables, snapshotTables } from '../../src/state/snapshot-tables.ts';
import { SortedMap } from '../../src/state/sorted-map.ts';

test.each([1, 2, 3])('it grows to three levels and shrinks to nothing like its twin, seed %i', (seed) => {
  const random = seededRandom(seed);
  const map = new SortedMap<number, number>();
  const twin = new Map<number, number>();
  const taken: [Iterable<[number, number]>, string][] = [];
  const wrong: number[] = [];
  for (let step = 0; step < 120_000; step++) {
    const key = random.below(12_000);
    const isGrowing = Math.floor(step / 30_000) % 2 === 0;
    if (map.get(key) !== twin.get(key)) wrong.push(step);
    if (random.chance(isGrowing ? 0.9 : 0.02)) {
      if (map.exchange(key, step) !== twin.get(key)) wrong.push(step);
      twin.set(key, step);
    } else if (map.delete(key) !== twin.delete(key)) wrong.push(step);
    if (step % 4_000 !== 0) continue;
    const sorted = [...twin].sort(([one], [other]) => one - other);
    const to = key + random.below(5_000);
    taken.push(
      [map.range(), sorted.join()],
      [map.range(key, to), sorted.filter(([at]) => at >= key && at < to).join()],
    );
    expect([map.size, map.first()]).toEqual([twin.size, sorted[0]]);
  }
  for (const key of twin.keys()) map.delete(key);
  expect([wrong, map.size, map.first(), [...map]]).toEqual([[], 0, undefined, []]);
  expect(taken.filter(([range, then]) => [...range].join() !== then).length).toBe(0);
});

test('ascending keys are appended between ranges, deletions and other writes', () => {
  const random = seededRandom(1);
  const map = new SortedMap<number, number>();
  const twin = new Map<number, number>();
  const taken: [Iterable<[number, number]>, string][] = [];
  const sorted = (): string => [...twin].sort(([one], [other]) => one - other).join();
  for (let step = 0; step < 20_000; step++) {
    const key = random.chance(0.9) ? step : step - random.below(100);
    if (key < step && random.chance(0.5)) expect(map.delete(key)).toBe(twin.delete(key));
    else {
      map.set(key, step);
      twin.set(key, step);
    }
    if (step % 1_999 === 0) taken.push([map.range(), sorted()]);
  }
  expect([map.size, [...map].join() === sorted()]).toEqual([twin.size, true]);
  expect(taken.filter(([range, then]) => [...range].join() !== then).length).toBe(0);
});

test('a snapshot is of the moment of its call, and a restore replaces everything', async () => {
  const map = new SortedMap<string, number>();
  for (let at = 0; at < 10_000; at++) map.set(`key ${at}`, at);
  const then = [...map];
  const snapshot = map.snapshot();
  for (let at = 0; at < 10_000; at += 2) map.set(`new ${at}`, 0).delete(`key ${at}`);
  await map.restore(snapshot);
  expect([...map]).toEqual(then);
});

test.each([Number.NaN, 'text', null])('%s has no place among numbers', (key) => {
  expect(() => new SortedMap().set(1, 1).set(key as number, 1)).toThrow(/option key/);
});

test('a snapshot may lack a table, but a table that it has is never dropped', async () => {
  const rows: unknown[] = [];
  await restoreTables(snapshotTables({ old: [1, 2] }), {
    old: (row) => rows.push(row),
    added: (row) => rows.push(row),
  });
  expect(rows).toEqual([1, 2]);
  await expect(restoreTables(snapshotTables({ constructor: [1] }), {})).rejects.toMatchObject({
    code: 'ERR_FOREIGN_DATA',
  });
});
