/** The outcomes of an operator's orders determine which members and algorithm the cluster may have. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { type OrderEnd, OrderedForm } from '../../src/seeds/ordered-form.ts';

const abc = ['a', 'b', 'c'] as readonly string[] as readonly NodeId[];
const ab = abc.slice(0, 2);

test.each<{ end: OrderEnd; may: boolean; mayStay: boolean }>([
  { end: 'done', may: true, mayStay: false },
  { end: 'refused', may: false, mayStay: true },
  { end: 'unknown', may: true, mayStay: true },
])('after an order that ended as $end: changed $may, as it was $mayStay', ({ end, may, mayStay }) => {
  const told = new OrderedForm({ algorithm: 'raft', members: abc });
  told.ended({ members: ab }, end);
  expect(told.violation({ algorithm: 'raft', members: ab }) === undefined).toBe(may);
  expect(told.violation({ algorithm: 'raft', members: abc }) === undefined).toBe(mayStay);
  expect(told.violation({ algorithm: 'multi-paxos', members: abc })).toContain('was told raft');
});

test('both of two members are needed as long as an order for them may take effect', () => {
  const told = new OrderedForm({ algorithm: 'raft', members: abc });
  told.ended({ members: ab }, 'unknown');
  expect(abc.filter((node) => told.mayNeed(node))).toEqual(ab);
  told.ended({ members: abc }, 'done');
  expect(abc.filter((node) => told.mayNeed(node))).toEqual([]);
});
