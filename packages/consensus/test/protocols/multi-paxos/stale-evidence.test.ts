/** A promise, an acceptance or a completed write counts only for the ballot and the slots for which it was given. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { decodeHardState } from '../../../src/protocols/multi-paxos/hard-state.ts';
import { Outbox } from '../../../src/protocols/multi-paxos/outbox.ts';
import { accept, accepted, ballot, entry, heartbeat, Member, prepare, promise, slot } from './member.ts';

const [ofA, ofC] = [ballot(4, 0), ballot(7, 2)];
const snapshotUpTo = (index: number) =>
  ({
    type: 'snapshot-received',
    from: 'a' as NodeId,
    reign: ofA,
    leads: true,
    last: { index: slot(index), reign: ofA },
  }) as const;

describe('an acceptor whose snapshot ends at slot 2', () => {
  function compacted(): Member {
    const member = new Member();
    member.receive('a', accept(ofA, [entry(1, ofA, 'x'), entry(2, ofA, 'y'), entry(3, ofA, 'z')], 2));
    member.sync();
    member.step({ type: 'compacted', index: slot(2) });
    member.nowMs += 150;
    return member;
  }

  test('promises nothing to a proposer that would take that slot for free', () => {
    const member = compacted();
    expect(member.receive('c', prepare(ofC, 2))).toContainEqual({ type: 'send-snapshot', to: 'c' });
    member.sync();
    expect(member.take('promise')).toEqual([]);
    member.receive('c', prepare(ofC, 3));
    member.sync();
    expect(member.take('promise')).toMatchObject([{ accepted: [{ index: 3 }] }]);
  });

  test('sends it once to a learner that lacks that slot', () => {
    const member = compacted();
    const ask = () => member.receive('c', { type: 'catch-up-request', fromSlot: slot(2) });
    expect([ask(), ask()]).toEqual([[{ type: 'send-snapshot', to: 'c' }], []]);
  });

  test('ignores the notice of an older snapshot', () => {
    const member = compacted();
    member.step({ type: 'compacted', index: slot(1) });
    expect(member.status.snapshotIndex).toBe(2);
  });
});

test('a received snapshot is passed on only when it is durable', () => {
  const member = new Member();
  member.step(snapshotUpTo(5));
  const ask = () => member.receive('c', { type: 'catch-up-request', fromSlot: slot(2) });
  expect(ask()).toEqual([]);
  member.sync();
  expect(ask()).toEqual([{ type: 'send-snapshot', to: 'c' }]);
});

test('a leader teaches neither a value that is not chosen, nor one that it is still sending', () => {
  const member = new Member('b', ['a', 'b', 'c', 'd', 'e']);
  const own = member.leads();
  member.propose('x', 'y');
  member.sync();
  const last = member.status.lastIndex;
  member.receive('a', accepted(own, 1, last - 1));
  member.receive('c', accepted(own, 1, last));
  for (const learner of ['c', 'e']) member.receive(learner, { type: 'catch-up-request', fromSlot: slot(1) });
  expect(member.chosen.at(-1)).toBe('x');
  expect(member.take('catch-up').map(({ to, entries }) => [to, entries.at(-1)?.index])).toEqual([
    ['c', last - 1],
  ]);
});

test("a repeated prepare of the leader does not release an acceptor from that leader's lease", () => {
  const member = new Member();
  member.receive('a', accept(ofA, [entry(1, ofA, 'x')]));
  member.receive('a', prepare(ofA));
  member.receive('c', prepare(ofC));
  member.sync();
  expect(member.take('promise')).toMatchObject([{ to: 'a' }]);
});

test('a promise reports a value that is larger than a page', () => {
  const member = new Member();
  member.receive('a', accept(ofA, [entry(1, ofA, 'x'.repeat(10_001))]));
  member.receive('a', prepare(ballot(5, 0)));
  member.sync();
  expect(member.take('promise')).toMatchObject([{ accepted: [{ index: 1 }] }]);
});

test('a proposer does not use its ballot when only an earlier write has completed', () => {
  const member = new Member();
  member.receive('a', accept(ofA, [entry(1, ofA, 'x')]));
  member.receive('a', { type: 'transfer', ballot: ofA });
  member.store.syncNext();
  member.step({ type: 'persisted', mark: 1 });
  for (const peer of ['a', 'c']) member.receive(peer, promise(member.status.reign));
  expect(member.status.role).toBe('candidate');
  member.sync();
  expect(member.status.role).toBe('leader');
});

describe('a leader', () => {
  test.each(['accepted', 'heartbeat-reply'] as const)(
    'counts no %s for a slot that it has not proposed yet',
    (type) => {
      const member = new Member();
      const own = member.leads();
      member.receive(
        'a',
        type === 'accepted' ? accepted(own, 1) : { type, ballot: own, round: 1, chosenUpTo: slot(1) },
      );
      member.propose('x');
      member.sync();
      expect(member.chosen).toEqual([]);
      member.receive('a', accepted(own, 1));
      expect(member.chosen).toEqual(['x']);
    },
  );

  test('learns only from its own phase 2, and not from a late page or snapshot', () => {
    const member = new Member();
    const entries = [entry(1, ofA, 'x')];
    const own = member.leads({ a: entries }, ofC);
    member.receive('a', { type: 'catch-up', entries });
    member.step(snapshotUpTo(1));
    expect(member.status.commitIndex).toBe(0);
    member.sync();
    member.receive('c', accepted(own, 1));
    expect(member.chosen).toEqual(['x']);
  });

  test.each([false, true])('has a lease unless the epoch was sealed before its election: %s', (isSealed) => {
    const member = new Member('b', ['a', 'b', 'c'], { leaseMs: 100 });
    if (isSealed) member.step({ type: 'seal' });
    const own = member.leads();
    member.receive('a', { type: 'heartbeat-reply', ballot: own, round: 1, chosenUpTo: slot(0) });
    const effects = member.step({ type: 'read', read: 9, mayUseLease: true });
    expect(effects.some(({ type }) => type === 'read-ready')).toBe(!isSealed);
  });
});

test('a learner takes chosen values from members only, and each once', () => {
  const member = new Member();
  const [x, y] = [entry(1, ofA, 'x'), entry(2, ofA, 'y')];
  for (const from of ['stranger', 'b'])
    member.receive(from, { type: 'catch-up', entries: [entry(1, ofA, 'foreign')] });
  for (const entries of [[x], [x, y]]) member.receive('a', { type: 'catch-up', entries });
  expect(member.chosen).toEqual(['x', 'y']);
});

test('an acceptor stops rather than acknowledge another value of equal length in a chosen slot', () => {
  const member = new Member();
  member.receive('a', accept(ofA, [entry(1, ofA, 'x')], 1));
  expect(() => member.receive('c', accept(ofC, [{ ...entry(1, ofC, 'y'), timeMs: 2 }]))).toThrow(
    'slot 1 is chosen',
  );
});

test('the watermark on the disk covers only values that are durable', () => {
  const outbox = new Outbox(slot(0));
  const watermarkWritten = (chosenUpTo: number) => {
    outbox.changeHardState();
    outbox.flush({ promised: ofA, chosenUpTo: slot(chosenUpTo), nowMs: 0 });
    const write = outbox.effects.at(-1);
    return write?.type === 'persist' && write.hardState && decodeHardState(write.hardState).chosenUpTo;
  };
  const written = [watermarkWritten(10), watermarkWritten(20)];
  for (const mark of [1, 2, 3]) {
    outbox.noteDurable(mark, 0);
    written.push(watermarkWritten(20 + 10 * mark));
  }
  expect(written).toEqual([0, 0, 10, 10, 30]);
});

test("a notice of silence does not let an acceptor stand during its leader's lease", () => {
  const member = new Member();
  member.receive('a', heartbeat(ofA, 0, 1, true));
  member.sync();
  member.step({ type: 'peer-silent', peer: 'a' as NodeId });
  member.pass(140);
  expect(member.take('pre-vote')).toEqual([]);
  member.pass(170);
  expect(member.take('pre-vote')).not.toEqual([]);
});
