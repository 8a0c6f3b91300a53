/** An answer that is far too large for a message is not encoded to find that out. */
import { decodeValue } from '@quorate/core';
import { expect, test } from 'vitest';
import { answerSome } from '../../src/replica/outcomes.ts';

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
