/** Word of a leader's end overtakes what it had sent: that is still taken in, and brings nobody back to life. */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { ProtocolCluster } from '../../src/protocols/conformance/cluster.ts';
import { isLateMessage } from '../../src/protocols/leadership/peer-down-notices.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Protocol } from '../../src/protocols/protocol.ts';
import { raft } from '../../src/protocols/raft/raft.ts';
import { appendOf, LoneServer } from './raft/lone-server.ts';

const protocols = [raft, multiPaxos] as unknown as readonly Protocol<unknown, unknown>[];
const shortestMs = 150;

describe.each(protocols)('the followers of a dead leader, in $name', (protocol) => {
  const slow = { delayMs: [15, 15] } as const;
  /** Three nodes, and a leader that ended with so many proposals on the way to the others. */
  function lateMail(seed: number) {
    const options = { electionTimeoutMs: [shortestMs, 2 * shortestMs] } as const;
    const cluster = new ProtocolCluster({ protocol, nodes: 3, seed, network: slow, options });
    cluster.elect('n1');
    cluster.run(seed);
    for (let count = 0; count < 3; count++) cluster.propose('n1', `last word ${count}`);
    cluster.crash('n1');
    for (const peer of ['n2', 'n3']) cluster.input(peer, { type: 'peer-down', peer: 'n1' as NodeId });
    return cluster;
  }

  test('elect one of them without waiting for a timeout', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const cluster = lateMail(seed);
      const isElected = (): boolean => ['n2', 'n3'].includes(cluster.leader() ?? '');
      expect(cluster.runUntil(isElected, shortestMs - 20), `seed ${seed}`).toBe(true);
    }
  });

  test('keep what it had sent', () => {
    const cluster = lateMail(1);
    cluster.run(25);
    for (const peer of ['n2', 'n3']) expect(cluster.status(peer).lastIndex).toBeGreaterThanOrEqual(3);
  });

  test('answer none of its heartbeats: nobody here sticks to it, and an answer would count towards a lease', () => {
    const cluster = new ProtocolCluster({ protocol, nodes: 3, seed: 1 });
    cluster.elect('n1');
    const answers: unknown[] = [];
    cluster.hold = ({ from, wire }) => {
      const { type } = protocol.decodeMessage(wire) as { readonly type: string };
      if (from === 'n2' && type === 'heartbeat-reply') answers.push(cluster.nowMs);
      return false;
    };
    cluster.run(100);
    expect(answers).not.toEqual([]);
    answers.length = 0;
    cluster.input('n2', { type: 'peer-down', peer: 'n1' as NodeId });
    cluster.run(100);
    expect(answers).toEqual([]);
  });

  test('follow it again when it speaks for longer than the dead can', () => {
    const cluster = new ProtocolCluster({ protocol, nodes: 3, seed: 1 });
    cluster.elect('n1');
    cluster.cut('n2', 'n3');
    cluster.input('n2', { type: 'peer-down', peer: 'n1' as NodeId });
    expect(cluster.runUntil(() => cluster.status('n2').leader === 'n1')).toBe(true);
    expect(cluster.leader()).toBe('n1');
  });
});

test.each([
  {
    what: 'append',
    hear: (server: LoneServer) => server.receive('b', appendOf({ term: 1, prev: [0, 0], terms: [1] })),
  },
  {
    what: 'heartbeat',
    hear: (server: LoneServer) =>
      server.receive('b', { type: 'heartbeat', term: 1, commitIndex: 0, round: 1, quiesces: false }),
  },
  {
    what: 'snapshot',
    hear: (server: LoneServer) =>
      server.step({
        type: 'snapshot-received',
        from: 'b' as never,
        leads: true,
        reign: 1 as never,
        last: { index: 1 as never, reign: 1 as never },
      }),
  },
])(
  'a Raft candidate that gets a late $what of who won its term, and has died, asks for votes of the next',
  ({ hear }) => {
    const server = new LoneServer().stand().listen();
    expect(server.status).toMatchObject({ role: 'candidate', reign: 1 });
    server.step({ type: 'peer-down', peer: 'b' as never });
    hear(server);
    server.sync();
    server.pass(20);
    expect(server.heard('vote-request')).toEqual([]);
    expect(server.heard('pre-vote-request').map(({ message }) => message.term)).toContain(2);
  },
);

test.each([
  { story: 'of one of whose end nobody told', from: 'b', nowMs: 10, isLast: false },
  { story: 'soon after word of the end', from: 'a', nowMs: 149, isLast: true },
  { story: 'later than a timeout', from: 'a', nowMs: 150, isLast: false },
])('a message $story is a last word: $isLast', ({ from, nowMs, isLast }) => {
  const lateMessages = new Map([['a' as NodeId, 150]]);
  expect(isLateMessage(lateMessages, from as NodeId, nowMs)).toBe(isLast);
});
