/** A value whose messages are lost once is sent again soon, however large it is. */
import { expect, test } from 'vitest';
import { ProtocolCluster } from '../../src/protocols/conformance/cluster.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Protocol } from '../../src/protocols/protocol.ts';
import { raft } from '../../src/protocols/raft/raft.ts';

const protocols = [raft, multiPaxos] as readonly unknown[] as readonly Protocol<unknown, unknown>[];

test.each(protocols.flatMap((protocol) => [1, 16].map((mebibytes) => ({ protocol, mebibytes }))))(
  '$protocol.name, $mebibytes MiB',
  ({ protocol, mebibytes }) => {
    const options = { appendBytesMax: 1 << 20, uncommittedBytesMax: 64 << 20 };
    const cluster = new ProtocolCluster({ protocol, nodes: 3, network: { delayMs: [0.5, 1] }, options });
    cluster.elect('n1');
    cluster.run(200);
    const text = 'x'.repeat(mebibytes << 20);
    cluster.partition(['n1'], ['n2'], ['n3']);
    cluster.propose('n1', text);
    cluster.run(20);
    cluster.heal();
    expect(cluster.runUntil(() => cluster.committedTexts('n1').includes(text), 100)).toBe(true);
  },
);
