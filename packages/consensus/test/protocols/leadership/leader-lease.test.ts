/**
 * The leader lease. The tables show its rules one by one; below them both protocols are put into the situations that
 * the argument in `leader-lease.ts` names, and no read by lease may miss what another leader has committed.
 */
import type { NodeId } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { ProtocolCluster } from '../../../src/protocols/conformance/cluster.ts';
import {
  type BuiltInOptions,
  endLease,
  holdsLease,
  leaderHeardAtStartMs,
  newLease,
  noteRoundSent,
  renewLease,
  sticksToLeader,
} from '../../../src/protocols/leadership/leader-lease.ts';
import { multiPaxos } from '../../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Protocol } from '../../../src/protocols/protocol.ts';
import { raft } from '../../../src/protocols/raft/raft.ts';

const leaseMs = 100;

describe('a lease', () => {
  test('counts from the sending of the newest round that a quorum has answered', () => {
    const lease = newLease(leaseMs);
    expect(holdsLease(lease, 0)).toBe(false);
    for (const round of [1, 2, 3]) noteRoundSent(lease, round, round * 10);
    renewLease(lease, 2);
    expect([20, 119, 120].map((nowMs) => holdsLease(lease, nowMs))).toEqual([true, true, false]);
    renewLease(lease, 1);
    expect(holdsLease(lease, 119)).toBe(true);
    renewLease(lease, 3);
    expect([129, 130].map((nowMs) => holdsLease(lease, nowMs))).toEqual([true, false]);
  });

  test('does not come back once it has ended, whatever is answered later', () => {
    const lease = newLease(leaseMs);
    noteRoundSent(lease, 1, 0);
    endLease(lease);
    noteRoundSent(lease, 2, 10);
    renewLease(lease, 2);
    expect(holdsLease(lease, 10)).toBe(false);
  });

  test.each([
    ['without a length', newLease(undefined)],
    ['after the end of the epoch was proposed', newLease(leaseMs, true)],
  ])('is never held %s', (_, lease) => {
    noteRoundSent(lease, 1, 0);
    renewLease(lease, 1);
    expect(holdsLease(lease, 0)).toBe(false);
    expect(lease.openRounds).toEqual([]);
  });
});

test.each([
  { leaderHeardMs: 900, sticks: true },
  { leaderHeardMs: 851, sticks: true },
  { leaderHeardMs: 850, sticks: false },
  { leaderHeardMs: Number.NEGATIVE_INFINITY, sticks: false },
])('a follower that heard its leader at $leaderHeardMs sticks to it at 1000: $sticks', (given) => {
  const { leaderHeardMs, sticks } = given;
  expect(sticksToLeader({ leaderHeardMs, nowMs: 1_000, electionTimeoutMinMs: 150 })).toBe(sticks);
});

const protocols = [raft, multiPaxos] as unknown as readonly Protocol<unknown, unknown>[];

describe.each(protocols)('the argument, in $name', (protocol) => {
  /** n1 leads, and has just had its newest round answered. */
  function leaderWithLease(): ProtocolCluster<unknown, unknown> {
    const cluster = new ProtocolCluster({ protocol, nodes: 3, seed: 7, options: { leaseMs } });
    cluster.elect('n1');
    cluster.propose('n1', 'old');
    cluster.input('n1', { type: 'announce' });
    cluster.run(1);
    return cluster;
  }

  const answersAlone = (cluster: ProtocolCluster<unknown, unknown>): boolean =>
    typeof cluster.readOutcome(cluster.read('n1', { mayUseLease: true })) === 'number';

  test('step 1: a leader that no quorum answers has no lease after its time, though it still leads', () => {
    const cluster = leaderWithLease();
    cluster.partition(['n1'], ['n2', 'n3']);
    expect(answersAlone(cluster)).toBe(true);
    cluster.run(leaseMs);
    expect(cluster.status('n1').role).toBe('leader');
    expect(answersAlone(cluster)).toBe(false);
  });

  test('steps 2 and 3: the lease is over before the others elect anybody', () => {
    for (let seed = 1; seed <= 40; seed++) {
      const cluster = new ProtocolCluster({ protocol, nodes: 3, seed, options: { leaseMs } });
      cluster.elect('n1');
      cluster.run(100 + seed);
      cluster.partition(['n1'], ['n2', 'n3']);
      let heldUntilMs = 0;
      const isPassedBy = (): boolean => {
        if (cluster.status('n1').role === 'leader' && answersAlone(cluster)) heldUntilMs = cluster.nowMs;
        return ['n2', 'n3'].some((id) => cluster.status(id).role === 'leader');
      };
      expect(cluster.runUntil(isPassedBy, 2_000)).toBe(true);
      expect(heldUntilMs).toBeLessThan(cluster.nowMs);
    }
  });

  test('a restarted follower sticks to a leader that it has forgotten', () => {
    const cluster = leaderWithLease();
    cluster.partition(['n1'], ['n2', 'n3']);
    for (const id of ['n2', 'n3']) {
      cluster.crash(id);
      cluster.restart(id);
    }
    cluster.run(leaseMs);
    expect(['n2', 'n3'].map((id) => cluster.status(id).role)).toEqual(['follower', 'follower']);
  });

  test('a transfer ends the lease before anybody is released, and a failed one does not bring it back', () => {
    const cluster = leaderWithLease();
    expect(answersAlone(cluster)).toBe(true);
    // What releases the followers is lost.
    cluster.hold = ({ message }) => ['timeout-now', 'transfer'].includes((message as { type: string }).type);
    cluster.input('n1', { type: 'transfer', to: 'n2' as NodeId });
    cluster.run(1);
    expect(cluster.held).toHaveLength(1);
    expect(answersAlone(cluster)).toBe(false);
    cluster.run(400);
    expect(cluster.status('n1').role).toBe('leader');
    expect(answersAlone(cluster)).toBe(false);
  });

  test('the lease ends with the epoch', () => {
    const cluster = leaderWithLease();
    cluster.input('n1', { type: 'seal' });
    expect(answersAlone(cluster)).toBe(false);
  });

  test('word that the thread of the leader has ended releases its followers at once', () => {
    const cluster = leaderWithLease();
    cluster.crash('n1');
    for (const id of ['n2', 'n3']) cluster.input(id, { type: 'peer-down', peer: 'n1' as NodeId });
    expect(cluster.runUntil(() => cluster.leader() !== undefined, leaseMs)).toBe(true);
  });
});

test.each([
  { options: {}, sticks: true },
  { options: { isUnbound: true }, sticks: false },
])('a member that has just started with $options sticks to a leader: $sticks', ({ options, sticks }) => {
  const leaderHeardMs = leaderHeardAtStartMs(options as BuiltInOptions, 1_000);
  expect(sticksToLeader({ leaderHeardMs, nowMs: 1_000, electionTimeoutMinMs: 150 })).toBe(sticks);
});
