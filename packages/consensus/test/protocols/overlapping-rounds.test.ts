/** How long reads wait for their confirmation, and how many rounds that takes. The cluster checks what they may see. */
import { describe, expect, test } from 'vitest';
import { ProtocolCluster } from '../../src/protocols/conformance/cluster.ts';
import { multiPaxos } from '../../src/protocols/multi-paxos/multi-paxos.ts';
import type { Protocol } from '../../src/protocols/protocol.ts';
import { raft } from '../../src/protocols/raft/raft.ts';

type AnyProtocol = Protocol<unknown, unknown>;

/** n1 leads, and ticks every 100 ms. */
function clusterAt(protocol: AnyProtocol, roundTripMs: number) {
  const cluster = new ProtocolCluster({
    protocol,
    nodes: 3,
    appointed: 'n1',
    network: { delayMs: [roundTripMs / 2, roundTripMs / 2] },
    options: { heartbeatMs: 500, electionTimeoutMs: [2_000, 4_000] },
  });
  cluster.run(1_200);
  const askedAtMs = new Map<number, number>();
  const seen = { waitsMs: [] as number[], rounds: 0 };
  cluster.onEffect = (_, effect) => {
    if (effect.type === 'read-ready') seen.waitsMs.push(cluster.nowMs - Number(askedAtMs.get(effect.read)));
    if (effect.type === 'send' && effect.to === 'n2') seen.rounds += 1;
  };
  const readEvery = (gapMs: number, count: number): void => {
    for (let at = 0; at < count; at++) {
      askedAtMs.set(cluster.read('n1'), cluster.nowMs);
      cluster.run(gapMs);
    }
  };
  return { cluster, seen, readEvery };
}

describe.each([raft, multiPaxos] as AnyProtocol[])('$name', (protocol) => {
  test.each([20, 80, 400])(
    'at a round trip of %i ms, a read waits for little more than one',
    (roundTripMs) => {
      const { cluster, seen, readEvery } = clusterAt(protocol, roundTripMs);
      readEvery(roundTripMs / 100, 300);
      cluster.run(2 * roundTripMs);
      expect(seen.waitsMs).toHaveLength(300);
      expect(Math.min(...seen.waitsMs)).toBeGreaterThan(0.999 * roundTripMs);
      expect(Math.max(...seen.waitsMs)).toBeLessThan(1.15 * roundTripMs);
      expect(seen.rounds).toBeLessThan(3 * 40);
    },
  );

  test('at a round trip of 1 ms, rounds do not overlap', () => {
    const { seen, readEvery } = clusterAt(protocol, 1);
    readEvery(1 / 8, 160);
    expect(seen.rounds).toBe(21);
  });

  test('a read that closely follows another gets its round at the next tick', () => {
    const { cluster, seen, readEvery } = clusterAt(protocol, 400);
    readEvery(1, 2);
    cluster.input('n1', { type: 'tick' });
    cluster.run(400);
    expect(seen.waitsMs).toEqual([400, 401]);
  });

  test('the answer to a later round confirms the reads of a round that was lost', () => {
    const { cluster, seen, readEvery } = clusterAt(protocol, 80);
    cluster.hold = () => true;
    readEvery(10, 1);
    cluster.hold = () => false;
    readEvery(80, 1);
    expect(seen.waitsMs).toEqual([90, 80]);
  });
});

test.each([
  { nodes: 1, options: {} },
  { nodes: 3, options: { acceptQuorum: 1 } },
])('a Multi-Paxos leader of $nodes that is a quorum by itself answers each read at once', (settings) => {
  const cluster = new ProtocolCluster({ protocol: multiPaxos, appointed: 'n1', ...settings });
  cluster.run(100);
  cluster.partition();
  for (const text of ['one', 'two']) {
    cluster.propose('n1', text);
    cluster.run(0);
    const reads = [cluster.read('n1'), cluster.read('n1')];
    const { lastIndex } = cluster.status('n1');
    expect(reads.map((read) => cluster.readOutcome(read))).toEqual([lastIndex, lastIndex]);
  }
});
