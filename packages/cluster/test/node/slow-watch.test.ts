/** What a catch-up changes in the judgment of a member, and in its hand-over. */
import type { NodeId } from '@quorate/core';
import { expect, test } from 'vitest';
import { SlowWatch } from '../../src/node/slowness/slow-watch.ts';
import type { GroupStatus } from '../../src/node/slowness/succession.ts';

type Span = readonly [fromSecond: number, untilSecond: number];

interface Story {
  /** When the messages of `a` are late. */
  readonly late: Span;
  /** These happen in group 0 on `busy`, which is `a` by default. */
  readonly chunks?: Span;
  readonly backlog?: Span;
  readonly sending?: Span;
  readonly busy?: string;
}

const members = ['a', 'b', 'c'] as NodeId[];
const roundMs = 200;

/** `a` leads two groups at first. @returns the seconds in which it was called slow, and its transfers */
function tell({ late, chunks, backlog, sending, busy = 'a' }: Story) {
  let nowMs = 0;
  const isIn = (span?: Span) => span !== undefined && nowMs >= 1_000 * span[0] && nowMs < 1_000 * span[1];
  const lastMsOf = (span?: Span) =>
    span === undefined || nowMs < 1_000 * span[0]
      ? Number.NEGATIVE_INFINITY
      : Math.min(nowMs, 1_000 * span[1]);
  const traffic = () => ({
    exchange: { isSending: isIn(sending), chunkAtMs: lastMsOf(chunks) },
    run: { backlogSentAtMs: lastMsOf(backlog) },
  });
  const leaders = ['a', 'a'];
  const transfers: string[] = [];
  const watchOn = (node: NodeId) =>
    new SlowWatch({
      node,
      seed: 1,
      tuning: { heartbeatMs: 100, electionTimeoutMs: [500, 1_000], handsOverWhenSlow: true },
      members: () => members,
      groups: () => [0, 1],
      statusOf: (group) =>
        ({
          role: leaders[group] === node ? 'leader' : 'follower',
          epoch: 1,
          reign: 1,
          members,
          appliedIndex: 9,
        }) as unknown as GroupStatus,
      catchUpOf: (group) => (node === busy && group === 0 ? traffic() : undefined),
      transfer: (group, to) => {
        leaders[group] = to;
        transfers.push(`${group} to ${to} at ${Math.floor(nowMs / 1_000)}`);
      },
      mayLead: () => true,
      warn: () => undefined,
    });
  const watches = new Map(members.map((node) => [node, watchOn(node)]));
  const slowSeconds: number[] = [];
  for (; nowMs < 60_000; nowMs += roundMs) {
    const probes = [...watches].flatMap(([node, watch]) => {
      watch.review(new Set(members), nowMs);
      if (watch.problem !== undefined) slowSeconds.push(Math.floor(nowMs / 1_000));
      const peers = members.filter((peer) => peer !== node);
      return peers.map((peer) => ({ node, peer, probe: watch.probeFor(peer, nowMs) }));
    });
    for (const { node, peer, probe } of probes)
      if (probe) watches.get(peer)?.receive(node, probe, nowMs + (node === 'a' && isIn(late) ? 90 : 1));
  }
  return { slow: slowSeconds.length === 0 ? [] : [slowSeconds[0], slowSeconds.at(-1)], transfers };
}

test.each<[string, Story]>([
  ['chunks', { late: [10, 30], chunks: [10, 30] }],
  ['a backlog', { late: [10, 30], backlog: [10, 30] }],
  ['saving a snapshot, and then its chunks', { late: [10, 30], chunks: [12, 30] }],
])('a delay that comes with %s makes nobody slow, and moves no group', (_, story) => {
  expect(tell(story)).toEqual({ slow: [], transfers: [] });
});

test('a delay that outlasts the catch-up counts', () => {
  expect(tell({ late: [10, 60], chunks: [10, 30] })).toEqual({
    slow: [35, 59],
    transfers: ['0 to b at 35', '1 to c at 35'],
  });
});

test('a backlog that follows the delay does not keep a slow leader', () => {
  expect(tell({ late: [10, 60], backlog: [12, 60] }).transfers).toEqual(['0 to b at 13', '1 to c at 13']);
});

test('a transfer without chunks keeps only its own group, until it ends', () => {
  expect(tell({ late: [10, 60], sending: [5, 30] })).toEqual({
    slow: [13, 59],
    transfers: ['1 to b at 13', '0 to b at 42'],
  });
});

test('a member that was slow before a snapshot stays so until it recovers', () => {
  expect(tell({ late: [10, 30], chunks: [20, 60] }).slow).toEqual([13, 31]);
});

test.each(['chunks', 'backlog'])('a member that is busy with %s accepts no group', (kind) => {
  const { transfers } = tell({ late: [10, 60], busy: 'b', [kind]: [5, 60] });
  expect(transfers).toEqual(['0 to c at 13', '1 to c at 13']);
});
