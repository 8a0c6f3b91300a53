/** The forms of the first release still work. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { InvariantMemory, ProtocolCluster, SafetyChecks } from '../../../src/protocols/conformance/index.ts';
import { raft } from '../../../src/protocols/raft/raft.ts';

test('InvariantMemory takes and has `appointed`', () => {
  const appointed = 'a' as NodeId;
  const memory = new InvariantMemory({ algorithm: 'raft', members: [appointed], appointed });
  expect([memory.appointed, memory.designatedLeader]).toEqual(['a', 'a']);
});

function checkedByQuorum(commitQuorum: number) {
  const safety = new SafetyChecks(commitQuorum);
  const cluster = Object.assign(new ProtocolCluster({ protocol: raft, nodes: 3, seed: 1 }), { safety });
  for (const [id, { store }] of cluster.nodes)
    safety.started(id, raft.inspect(cluster.stateOf(id)), store.recover());
  cluster.run(2_000);
  return safety;
}

test('SafetyChecks takes a quorum, and `started` a name and what was recovered', () => {
  const safety = checkedByQuorum(2);
  expect(safety.leaderOfReign.size).toBe(1);
  expect(safety.chosen).toHaveLength(1);
  expect(() => checkedByQuorum(4)).toThrow(/chosen is held|a quorum durably holds/);
});
