/** An answer, a vote or a completed write counts only for the term and the log for which it was given. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import type { LogIndex, Reign } from '../../../src/protocols/protocol.ts';
import { appendOf, LoneServer } from './lone-server.ts';

const b = 'b' as NodeId;
const heartbeat = (term: number) =>
  ({ type: 'heartbeat', term, commitIndex: 0, round: 1, quiesces: false }) as const;
const voteRequest = (term: number, transferredFrom = 0) =>
  ({ type: 'vote-request', term, lastIndex: 20, lastTerm: term - 1, transferredFrom }) as const;

function completeOldestWrite(server: LoneServer): void {
  for (const { mark } of server.unsynced.splice(0, 1)) server.step({ type: 'persisted', mark });
}

describe('a leader of term 7', () => {
  const leader = () => new LoneServer({ term: 6, terms: [2, 4], options: { leaseMs: 100 } }).lead();

  test('commits nothing on an acknowledgement from term 4', () => {
    const server = leader();
    server.receive('b', { type: 'append-accepted', term: 4, matchIndex: 3 });
    expect(server.status.commitIndex).toBe(0);
    server.acknowledge('b');
    expect(server.status.commitIndex).toBe(3);
  });

  test('confirms no read and gets no lease by a reply from term 4', () => {
    const server = leader();
    server.acknowledge('b');
    server.listen().step({ type: 'read', read: 1 });
    const round = server.heard('heartbeat')[0]?.message.round ?? 0;
    server.receive('b', { type: 'heartbeat-reply', term: 4, round });
    server.step({ type: 'read', read: 2, mayUseLease: true });
    expect(server.done('read-ready')).toEqual([]);
    server.receive('b', { type: 'heartbeat-reply', term: 7, round });
    expect(server.done('read-ready')).toMatchObject([{ read: 1, index: 3 }]);
  });

  test('is not released by a transfer from term 6', () => {
    const server = leader();
    server.receive('b', voteRequest(8, 6));
    expect(server.status).toMatchObject({ role: 'leader', reign: 7 });
  });

  test('hands over to one successor at a time', () => {
    const server = leader();
    for (const to of [b, b, 'c' as NodeId]) server.step({ type: 'transfer', to });
    expect(server.done('transfer-failed')).toMatchObject([{ to: 'c' }]);
  });
});

test('a candidate does not count its own vote when an earlier write completes', () => {
  const server = new LoneServer({ term: 4 });
  server.receive('b', appendOf({ term: 4, prev: [0, 0], terms: [4] }));
  server.receive('b', { type: 'timeout-now', term: 4 });
  completeOldestWrite(server);
  server.receive('c', { type: 'vote-reply', term: 5, granted: true });
  expect(server.status.role).toBe('candidate');
  server.sync();
  expect(server.status.role).toBe('leader');
});

test("a vote for a candidate that lost does not release the voter from the winner's lease", () => {
  const server = new LoneServer({ term: 4, votedFor: 'c' });
  server.receive('b', heartbeat(4));
  server.receive('c', voteRequest(5));
  server.sync();
  expect(server.heard('vote-reply')).toEqual([]);
});

test('a late heartbeat of a leader that has ended ends a candidacy, and gives no lease', () => {
  const server = new LoneServer({ term: 4 }).stand();
  server.step({ type: 'peer-down', peer: b });
  server.receive('b', heartbeat(5));
  server.sync();
  expect(server.heard('heartbeat-reply')).toEqual([]);
  expect(server.status).toMatchObject({ role: 'follower', leader: undefined, reign: 5 });
});

test('a truncation does not make the entries before it durable', () => {
  const server = new LoneServer({ terms: [2] });
  server.receive('b', appendOf({ term: 6, prev: [1, 2], terms: [6] }));
  server.receive('b', appendOf({ term: 6, prev: [2, 6], terms: [6, 6, 6] }));
  server.receive('c', appendOf({ term: 7, prev: [3, 6], terms: [7] }));
  for (const durableIndex of [1, 2, 3, 4]) {
    expect(server.state.durability.durableIndex).toBe(durableIndex);
    completeOldestWrite(server);
  }
});

test('a snapshot that ends at the commit index is not installed again', () => {
  const server = new LoneServer({ term: 6, terms: [4, 4, 5] });
  server.receive('b', appendOf({ term: 6, prev: [3, 5], commit: 2 }));
  const last = { index: 2 as LogIndex, reign: 4 as Reign };
  server.listen().step({ type: 'snapshot-received', from: b, reign: 6 as Reign, leads: true, last });
  expect(server.unsynced).toEqual([]);
  expect(server.heard('append-accepted')).toMatchObject([{ message: { matchIndex: 2 } }]);
});

test('a follower ignores the inputs that were meant for it as a leader', () => {
  const server = new LoneServer().lead();
  server.receive('b', heartbeat(5));
  server.listen().step({ type: 'transfer', to: b });
  server.step({ type: 'seal' });
  server.step({ type: 'announce' });
  server.step({ type: 'snapshot-sent', to: b, delivered: true });
  expect([...server.said, ...server.effects]).toEqual([]);
});
