/** Word that a leader's node is silent may come late: whoever heard the leader since is still counted on by its lease. */
import { expect, test } from 'vitest';
import { ProtocolCluster } from '../../src/protocols/conformance/cluster.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Protocol } from '../../src/protocols/protocol.ts';
import { raft } from '../../src/protocols/raft/raft.ts';

const protocols = [raft, multiPaxos] as unknown as readonly Protocol<unknown, unknown>[];
const leaseMs = 100;

test.each(protocols)('no lease read misses what another leader has committed since, in $name', (protocol) => {
  const cluster = new ProtocolCluster({ protocol, nodes: 3, options: { leaseMs, quiesces: true } });
  const rests = (id: string): boolean => cluster.status(id).rests === true;
  cluster.elect('n1');
  cluster.propose('n1', 'x');
  cluster.run(100);
  // n3 hears its leader no more, which knows; so it rests with n2 alone.
  cluster.cut('n1', 'n3');
  cluster.node('n3').ticking = false;
  cluster.run(200);
  cluster.input('n1', { type: 'peer-silent', peer: 'n3' as never });
  expect(cluster.runUntil(() => rests('n1') && rests('n2'))).toBe(true);
  cluster.input('n2', { type: 'peer-silent', peer: 'n1' as never });
  cluster.cut('n1', 'n2');
  for (let ms = 0; ms < leaseMs; ms++) {
    cluster.run(1);
    const isReplaced = cluster.status('n2').role === 'leader';
    if (isReplaced && !cluster.committedTexts('n2').includes('y')) cluster.propose('n2', 'y');
    if (!cluster.committedTexts('n2').includes('y')) continue;
    expect(cluster.readOutcome(cluster.read('n1', { mayUseLease: true })), `after ${ms} ms`).toBe('waiting');
  }
});
