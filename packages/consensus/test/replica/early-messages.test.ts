/** Messages of the next epoch are kept in their order, and bounded in number and bytes. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { EarlyMessages } from '../../src/replica/epochs.ts';

const from = 'b' as NodeId;
const message = (number: number, bytes = 0) => ({
  from,
  epoch: 2,
  wire: [number, [[new Uint8Array(bytes)]]],
});
const numbers = (early: EarlyMessages) => early.take().map(({ wire }) => (wire as number[])[0]);

test('they come out in the order of their coming, once', () => {
  const early = new EarlyMessages();
  for (const number of [1, 2, 3]) early.add(message(number));
  expect(numbers(early)).toEqual([1, 2, 3]);
  expect(numbers(early)).toEqual([]);
});

test('copies of a large value are let go, and what is small after them still finds room', () => {
  const early = new EarlyMessages();
  for (const number of [1, 2, 3, 4, 5]) early.add(message(number, 1_500_000));
  early.add(message(6, 10));
  expect(numbers(early)).toEqual([1, 2, 6]);
});

test('one that is larger than the room for all is taken alone', () => {
  const early = new EarlyMessages();
  early.add(message(1, 9_000_000));
  early.add(message(2));
  expect(numbers(early)).toEqual([1]);
});

test('there are never more than some thousand', () => {
  const early = new EarlyMessages();
  for (let number = 0; number < 10_000; number++) early.add(message(number));
  expect(numbers(early)).toHaveLength(4_096);
});
