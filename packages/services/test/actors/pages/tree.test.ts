// @module-tag slow
/** The tree against a sorted map, and the bytes of its format. */
import { createHash } from 'node:crypto';
import { SortedMap } from '@quorate/consensus';
import { type Random, seededRandom } from '@quorate/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { beyond, u32 } from '../../../src/actors/replicated/pages/bytes.ts';
import {
  type CollectionKey,
  decodeKey,
  encodeKey,
} from '../../../src/actors/replicated/pages/collection-keys.ts';
import { packFields, unpackFields } from '../../../src/actors/replicated/pages/rows.ts';
import { Tree, type TreePages } from '../../../src/actors/replicated/pages/tree.ts';

/** Every view is in the same buffer, as with a cache of one page, so a view that is kept too long or changed shows. */
class TestPages implements TreePages {
  readonly all: Buffer[] = [];
  readonly edited = new Set<number>();
  readonly #viewed = Buffer.alloc(4_096);

  get count(): number {
    return this.all.length;
  }

  get used(): number {
    let free = 0;
    for (let next = this.view(0).readUInt32BE(32); next !== 0 && free < this.count; free++)
      next = this.view(next).readUInt32BE(0);
    expect(this.view(0).readUInt32BE(36), 'the count of the free pages').toBe(free);
    return this.count - free;
  }

  view(number: number): Buffer {
    this.#viewed.set(this.all[number] as Buffer);
    return this.#viewed;
  }

  edit(number: number): Buffer {
    this.#viewed.fill(0xee);
    this.edited.add(number);
    this.all[number] ??= Buffer.alloc(4_096);
    return this.all[number];
  }
}

function drawValue(random: Random, lengths: readonly number[]): string {
  const length = Math.max(0, (lengths[random.below(lengths.length)] as number) + random.below(21) - 10);
  return u32(random.below(2 ** 32))
    .repeat(length / 4 + 1)
    .slice(0, length);
}

const shapes = {
  'small rows': { keys: 1_500, padding: 0, lengths: [0, 30] },
  'long keys': { keys: 300, padding: 1_296, lengths: [0, 0, 730, 730, 3_300] },
  'values at the limits of cells and pages': {
    keys: 80,
    padding: 0,
    lengths: [0, 2_030, 4_084, 6_106, 8_168],
  },
};

test.each(Object.entries(shapes).flatMap((shape) => [1, 2].map((seed) => [...shape, seed] as const)))(
  'the tree equals a sorted map with %s',
  (_, { keys, padding, lengths }, seed) => {
    const random = seededRandom(seed);
    const pages = new TestPages();
    const tree = new Tree(pages);
    const model = new SortedMap<string, string>();
    const anyKey = (): string => {
      const number = random.below(keys);
      return u32(number * 65_793).slice(number % 2) + '\xff'.repeat(number % 3 === 0 ? 0 : padding);
    };
    const same = (found: unknown, wanted: unknown): void => {
      if (JSON.stringify(found) !== JSON.stringify(wanted)) expect(found).toEqual(wanted);
    };
    for (const setRate of [0.9, 0.1, 0.7, 0.5]) {
      for (let step = 0; step < 2 * keys; step++) {
        const key = anyKey();
        same([tree.has(key), tree.get(key)], [model.has(key), model.get(key)]);
        if (random.chance(setRate)) {
          const value = drawValue(random, lengths);
          same(tree.set(key, value), !model.has(key));
          model.set(key, value);
        } else same(tree.delete(key), model.delete(key));
        if (!random.chance(10 / keys)) continue;
        const to = anyKey();
        same([...tree.range(key, to)], [...model.range(key, to)]);
        same([...tree.range(key, to, true)], [...model.reverseRange(key, to)]);
      }
      same([...new Tree(pages).range('', beyond + beyond + beyond + beyond + beyond, true)].reverse(), [
        ...model,
      ]);
    }
    const { count } = pages;
    for (const [key] of tree.range('', beyond.repeat(5))) same(tree.delete(key), model.delete(key));
    expect(model.size).toBe(0);
    // The tree keeps its height, with one page on each level.
    expect(pages.used).toBeLessThan(9);
    for (let key = 0; key < keys / 8; key++) tree.set(u32(key), drawValue(random, lengths));
    expect(pages.count).toBe(count);
    // The pages end with the checksum and the stamp.
    expect(pages.all.filter((page) => page.readBigUInt64BE(4_088) !== 0n)).toEqual([]);
  },
);

test('ascending keys fill their pages, also between other keys, and deletions join them', () => {
  const pages = new TestPages();
  const tree = new Tree(pages);
  for (let number = 0; number < 1_000; number++)
    for (const prefix of 'ab') tree.set(prefix + u32(number), 'x'.repeat(91));
  expect(pages.count).toBeLessThan(56);
  for (let number = 0; number < 1_000; number++)
    for (const prefix of 'ab') if (number % 10 > 0) tree.delete(prefix + u32(number));
  expect(pages.used).toBeLessThan(20);
});

test('reads and the deletion of an absent key change no page, and a new value of the same length one', () => {
  const pages = new TestPages();
  const tree = new Tree(pages);
  for (let number = 0; number < 100; number++) tree.set(u32(number), 'x'.repeat(number * 100));
  pages.edited.clear();
  expect([...new Tree(pages).range('', beyond)]).toHaveLength(100);
  tree.delete('absent');
  expect(pages.edited.size).toBe(0);
  tree.set(u32(5), 'y'.repeat(500));
  expect(pages.edited.size).toBe(1);
});

test('other pages and an overlong key are rejected', () => {
  const pages = new TestPages();
  expect(() => new Tree(pages).set('k'.repeat(1_301), '')).toThrow('the key fits');
  pages.edit(0).write('Quorate tree 12');
  expect(() => new Tree(pages)).toThrow(expect.objectContaining({ code: 'ERR_FOREIGN_DATA' }));
});

test('the pages have fixed bytes', () => {
  const pages = new TestPages();
  const tree = new Tree(pages);
  tree.set('b', 'one');
  tree.set('a', 'x'.repeat(4_086));
  const hex = (page: number, from: number, to: number) => pages.view(page).toString('hex', from, to);
  expect(pages.view(0).toString('latin1', 0, 15)).toBe('Quorate tree 1\0');
  expect(hex(1, 0, 12)).toBe('01000200e10f1b00e10ff00f');
  expect(hex(1, 4_065, 4_088)).toBe('01000a806100000ff60000000278780100030062' + '6f6e65');
  expect(hex(2, 0, 6)).toBe('000000007878');
  for (let number = 0; number < 500; number++) tree.set(u32(number * 7_919_993), 'v'.repeat(number * 20));
  for (let number = 0; number < 500; number += 3) tree.delete(u32(number * 7_919_993));
  expect(createHash('sha256').update(Buffer.concat(pages.all)).digest('hex')).toBe(
    'ff3cfd239c598e17d91c5ac3d3b5af8306300d5ac1ab1058e8b4723f219ade98',
  );
});

test('the keys of collections have fixed bytes, and sort as their values do', () => {
  expect(Buffer.from(encodeKey([1, -1, 'é\0\x01\uffff']), 'latin1').toString('hex')).toBe(
    '0503bff000000000000003400fffffffffffff04c3a901010102f6bfbf00',
  );
  expect(encodeKey(-0)).toBe(encodeKey(0));
  expect(encodeKey('x'.repeat(1_198))).toHaveLength(1_200);
  for (const key of [Number.NaN, '\ud800', 'x'.repeat(1_199), [[1]], null, new Array(1)])
    expect(() => encodeKey(key as never)).toThrow(expect.objectContaining({ code: 'ERR_OPTION_INVALID' }));
  const rank = (key: unknown): number => ['number', 'string', 'object'].indexOf(typeof key);
  function compare(one: CollectionKey, other: CollectionKey): number {
    if (typeof one !== 'object' || typeof other !== 'object')
      return Math.sign(rank(one) - rank(other)) || Number(one > other) - Number(one < other);
    const orders = one.slice(0, other.length).map((part, at) => compare(part, other[at] as string));
    return orders.find((order) => order !== 0) ?? Math.sign(one.length - other.length);
  }
  const unit = fc.constantFrom('\0', '\x01', '\x02', 'a', 'é', '\ud7ff', '\ue000', '\uffff', '😀');
  const part = fc.oneof(
    fc.double({ noNaN: true }).map((number) => number + 0),
    fc.string({ unit, maxLength: 3 }),
  );
  const key = fc.oneof(part, fc.array(part, { maxLength: 3 }));
  fc.assert(
    fc.property(key, key, (one, other) => {
      expect(decodeKey(encodeKey(one))).toEqual(one);
      expect(compare(encodeKey(one), encodeKey(other))).toBe(compare(one, other));
    }),
    { numRuns: 500 },
  );
});

test('the fields of a message have fixed bytes, and keep their values', () => {
  expect(packFields(['é', -1.5, true, false, null, Buffer.of(255)])).toBe(
    's\x02\xc3\xa9d\x04-1.5t\0f\0n\0b\x01\xff',
  );
  const fields = [
    '',
    '\ufeff😀',
    'x'.repeat(254),
    Buffer.alloc(255, 255),
    -0,
    Number.NaN,
    2 ** 60,
    true,
    false,
    null,
  ];
  expect(unpackFields(packFields(fields))).toEqual(fields);
});
