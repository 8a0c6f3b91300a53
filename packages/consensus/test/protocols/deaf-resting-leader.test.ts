/** Scenario 13 in a group that rests: a leader that is heard by all and hears nobody, while nobody asks for anything. */
import { expect, test } from 'vitest';
import { ProtocolCluster } from '../../src/protocols/conformance/cluster.ts';
import { FailureDetector } from '../../src/protocols/conformance/failure-detector.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Protocol } from '../../src/protocols/protocol.ts';
import { raft } from '../../src/protocols/raft/raft.ts';

test.each([
  { name: 'raft', protocol: raft as Protocol<unknown, unknown> },
  { name: 'multi-paxos', protocol: multiPaxos as unknown as Protocol<unknown, unknown> },
])(
  '$name: whoever asks for something wakes those who rest with it, and they elect another',
  ({ protocol }) => {
    const cluster = new ProtocolCluster<unknown, unknown>({
      protocol,
      nodes: 3,
      network: { delayMs: [0.5, 1] },
      options: { quiesces: true, leaseMs: 100 },
    });
    // As on a node: whoever has not been heard for an election timeout is told of as silent.
    const watch = new FailureDetector(cluster);
    const run = (ms: number): void => {
      for (const endMs = cluster.nowMs + ms; cluster.nowMs < endMs; ) {
        cluster.run(5);
        watch.look();
      }
    };
    cluster.elect('n1');
    cluster.propose('n1', 'x');
    run(2_000);
    expect(cluster.status('n1')).toMatchObject({ role: 'leader', rests: true });
    cluster.cutOneWay('n2', 'n1');
    cluster.cutOneWay('n3', 'n1');
    run(2_000);
    const isServed = (): boolean => ['n2', 'n3'].every((name) => cluster.committedTexts(name).length > 1);
    let asked = 0;
    for (; asked < 30 && !isServed(); asked++) {
      for (const name of cluster.members) cluster.propose(name, `${name} ${asked}`);
      run(100);
    }
    expect(asked).toBeLessThan(20);
  },
);
