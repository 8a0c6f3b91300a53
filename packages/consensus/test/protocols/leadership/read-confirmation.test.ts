/** Reads that a round confirms: each by one that was sent after it was asked, and answered in the order of asking. */
import { expect, test } from 'vitest';
import { ReadConfirmation } from '../../../src/protocols/leadership/read-confirmation.ts';
import type { LogIndex } from '../../../src/protocols/protocol.ts';

const at = (index: number): LogIndex => index as LogIndex;

test('a round confirms what was asked before it was sent, and nothing that was asked after', () => {
  const reads = new ReadConfirmation();
  reads.ask(1);
  reads.ask(2);
  reads.coverBy(7, at(4));
  reads.ask(3);
  expect(reads).toMatchObject({ needsRound: true, awaitsAnswers: true });
  expect(reads.confirm(6, at(9))).toEqual([]);
  expect(reads.confirm(7, at(9))).toEqual([
    { read: 1, index: 4 },
    { read: 2, index: 4 },
  ]);
  expect(reads.confirm(99, at(9))).toEqual([]);
  reads.coverBy(8, at(9));
  expect(reads.confirm(8, at(9))).toEqual([{ read: 3, index: 9 }]);
  expect(reads.isEmpty).toBe(true);
});

test('a read that has to see more than is committed waits for that, and those behind it too', () => {
  const reads = new ReadConfirmation();
  reads.ask(1, at(5));
  reads.ask(2, at(3));
  reads.coverBy(1, at(4));
  expect(reads.confirm(1, at(4))).toEqual([]);
  expect(reads.unanswered()).toEqual([1, 2]);
  expect(reads.confirm(1, at(5))).toEqual([
    { read: 1, index: 5 },
    { read: 2, index: 3 },
  ]);
});

test('a read whose index is known still waits for the first round after it', () => {
  const reads = new ReadConfirmation();
  reads.ask(1, at(3));
  expect(reads.confirm(6, at(4))).toEqual([]);
  reads.coverBy(7, at(4));
  reads.coverBy(8, at(4));
  expect(reads.confirm(7, at(4))).toEqual([{ read: 1, index: 3 }]);
});
