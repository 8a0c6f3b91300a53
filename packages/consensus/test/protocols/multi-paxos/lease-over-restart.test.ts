/**
 * A lease, a restart, and a leadership transfer by a leader that has been replaced. Of four members three choose and
 * two elect, so two phase-1 quorums need not share a member: only what acceptors have promised stands between two leaders.
 */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { ProtocolCluster } from '../../../src/protocols/conformance/cluster.ts';
import { multiPaxos } from '../../../src/protocols/multi-paxos/multi-paxos.ts';

/** @returns how far it came; throws when a read misses what was chosen before it */
function play(seed: number): 'not so far' | 'n4 leads' | 'n4 leads nobody' {
  const cluster = new ProtocolCluster({ protocol: multiPaxos, nodes: 4, seed, options: { leaseMs: 100 } });
  cluster.elect('n1');
  cluster.propose('n1', 'old');
  cluster.run(100);
  // n1 is cut off, and leads on until it misses the others; n2 is the first to miss it.
  cluster.partition(['n1'], ['n2', 'n3', 'n4']);
  for (const name of ['n3', 'n4']) cluster.node(name).ticking = false;
  // What n4 hears in the next milliseconds is not durable yet.
  cluster.holdDisk('n4');
  const isElected = () => cluster.status('n2').role === 'leader';
  if (!cluster.runUntil(isElected, 280)) return 'not so far';
  cluster.run(1);
  if (!isElected() || cluster.status('n1').role !== 'leader') return 'not so far';
  // n4 loses power and is back soon. It has forgotten the ballot of n2.
  cluster.crash('n4');
  cluster.partition(['n2', 'n3']);
  cluster.run(30);
  cluster.restart('n4');
  cluster.node('n4').ticking = false;
  // n1 is heard again, by n4 first, and is ordered to hand over to it.
  cluster.partition(['n1', 'n4'], ['n2', 'n3']);
  cluster.input('n1', { type: 'announce' });
  cluster.run(1);
  cluster.input('n1', { type: 'transfer', to: 'n4' as NodeId });
  cluster.run(2);
  if (cluster.status('n4').role !== 'leader') return 'n4 leads nobody';
  cluster.partition(['n1', 'n3', 'n4'], ['n2']);
  cluster.propose('n4', 'new');
  cluster.run(2);
  cluster.read('n2', { mayUseLease: true });
  return 'n4 leads';
}

test('an acceptor that forgets a promise has given no lease on it: no read misses what is chosen by then', () => {
  const outcomes = Array.from({ length: 60 }, (_, seed) => play(seed + 1));
  expect(outcomes.filter((outcome) => outcome !== 'not so far').length).toBeGreaterThan(30);
});
