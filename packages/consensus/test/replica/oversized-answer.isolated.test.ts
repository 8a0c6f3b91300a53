/** An answer or a result that is far too large for a message is not encoded to find that out. */
import { decodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import { answerSome, applyAll } from '../../src/format/outcomes.ts';

test('an answer that holds one buffer many times is only counted', () => {
  const parts = Array(200).fill(new Uint8Array(2 ** 20));
  const before = process.memoryUsage().arrayBuffers;
  let grownBytes = 0;
  // An encoder reads this field while its buffer holds all the parts.
  const probe = {
    get field() {
      grownBytes = Math.max(grownBytes, process.memoryUsage().arrayBuffers - before);
      return 0;
    },
  };
  expect(decodeValue(answerSome(['query'], () => [...parts, probe]))).toEqual([1, null]);
  expect(grownBytes).toBeLessThan(50 * 2 ** 20);
});

test('a result of apply that holds one buffer many times is only counted', () => {
  const before = process.memoryUsage().arrayBuffers;
  let grownBytes = 0;
  const probe = {
    get field() {
      grownBytes = Math.max(grownBytes, process.memoryUsage().arrayBuffers - before);
      return 0;
    },
  };
  const large = [...Array(200).fill(new Uint8Array(2 ** 20)), probe];
  const { compared, parts } = applyAll([1, large, 2], (result) => result);
  expect(decodeValue(compared)).toEqual([3, null]);
  expect(parts?.map(({ results }) => decodeValue(results))).toEqual([
    [[1], null],
    [1, null],
    [[2], null],
  ]);
  expect(grownBytes).toBeLessThan(50 * 2 ** 20);
});

test('an oversized result that cannot be encoded is a failure, as in the logs of earlier releases', () => {
  const { compared } = applyAll([[new Uint8Array(33 * 2 ** 20), 1, new Map()]], (result) => result, 2);
  expect(decodeValue(compared)).toEqual([[null], [[0, null]]]);
});
