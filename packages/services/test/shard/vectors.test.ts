/** The answers are those of the reference implementations. Apps place data by them, so none may ever change. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { HashRing, jumpHash, rendezvousHash } from '../../src/index.ts';
import { pointCount, positionOfKey, positionsOfNode } from '../../src/shard/ketama.ts';

// From jump_test.go of github.com/dgryski/go-jump (MIT), which has them from the paper's C++ and from Guava.
describe('jump hash', () => {
  test.each([
    [0n, [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]],
    [1n, [0, 0, 0, 0, 0, 0, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 17, 17]],
    [0xdeadbeefn, [0, 1, 2, 3, 3, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 16, 16, 16]],
    [0x0ddc0ffeebadf00dn, [0, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 15, 15, 15, 15]],
  ])('key %s with more and more buckets', (key, buckets) => {
    expect(buckets.map((_, at) => jumpHash(key, at + 1))).toEqual(buckets);
  });

  test('any key has the bucket that arithmetic in 64 bits gives', () => {
    const asInThePaper = (key: bigint, buckets: number): number => {
      let [state, bucket] = [key, 0];
      for (let next = 0; next < buckets; ) {
        bucket = next;
        state = BigInt.asUintN(64, state * 2_862_933_555_777_941_757n + 1n);
        next = Math.floor((bucket + 1) * (2 ** 31 / (Number(state >> 33n) + 1)));
      }
      return bucket;
    };
    fc.assert(
      fc.property(fc.bigInt(0n, 2n ** 64n - 1n), fc.integer({ min: 1, max: 2 ** 31 - 1 }), (key, buckets) => {
        expect(jumpHash(key, buckets)).toBe(asInThePaper(key, buckets));
      }),
      { seed: 1, numRuns: 5_000 },
    );
  });

  test('the first keys with 100 buckets', () => {
    const buckets = [0, 55, 62, 8, 45, 59, 86, 97, 82, 59, 73, 37, 17, 56, 86, 21, 90, 37, 38, 83];
    expect(buckets.map((_, key) => jumpHash(BigInt(key), 100))).toEqual(buckets);
  });

  test.each([
    [10863919174838991n, 11, 6],
    [2016238256797177309n, 11, 3],
    [1673758223894951030n, 11, 5],
    [2n, 100001, 80343],
    [2201n, 100001, 22152],
    [2202n, 100001, 15018],
  ])('key %s with %d buckets', (key, buckets, bucket) => {
    expect(jumpHash(key, buckets)).toBe(bucket);
  });
});

// Computed with Python's hashlib.
test.each([
  ['a', 0xca978112ca1bbdcan, 'g'],
  ['user/42', 0xff9367307eb03373n, 'c'],
  ['größe', 0xd353a2671b67afffn, 'f'],
  ['鍵🔑', 0x72146c53f3d0d1e2n, 'h'],
])('the string %s', (key, firstBytes, node) => {
  expect(jumpHash(key, 2 ** 31 - 1)).toBe(jumpHash(firstBytes, 2 ** 31 - 1));
  expect(rendezvousHash(key, [...'abcdefgh'])).toBe(node);
});

// From python_ketama/tests.py of github.com/RJ/ketama.
test('ketama with two weighted servers', () => {
  const weights = { '127.0.0.1:11211': 600, '127.0.0.1:11212': 400 };
  expect(positionOfKey('test')).toBe(3_446_378_249);
  expect(pointCount(160, 600 / 500) + pointCount(160, 400 / 500)).toBe(320);
  expect(positionsOfNode('127.0.0.1:11211', 192)).toContain(3_454_255_383);
  expect(new HashRing(Object.keys(weights), { weights }).nodeOf('test')).toBe('127.0.0.1:11211');
});

test('of two points at one position, that of the smaller name comes first', () => {
  const [one, other] = ['n11593', 'n38145'] as const;
  expect(positionsOfNode(one, 1)).toEqual(positionsOfNode(other, 1));
  expect(new HashRing([one, other], { points: 1 }).nodeOf('key')).toBe(one);
  expect(new HashRing([other, one], { points: 1 }).nodeOf('key')).toBe(one);
});
