/** When a member counts as slow, who may take over from it, and how long it waits. See docs/internals/cluster.md. */

import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import type { NodeId } from '@quorate/core';
import { factor, limitMsOf, marginMs } from '../../format/fast-members.ts';

/** The round trips from one member to the others, in milliseconds. */
export type TripRow = ReadonlyMap<NodeId, number>;
/** The rows of the members that have reported lately. */
export type TripRows = ReadonlyMap<NodeId, TripRow>;

/** The quorum round trips of a member and of the fastest one. */
export interface Disadvantage {
  readonly ownMs: number;
  readonly best: NodeId;
  readonly bestMs: number;
  /** The members that are not much slower than the fastest, which is one of them. */
  readonly successors: readonly NodeId[];
}

const patienceTimeouts = 3;
const backOffFactor = 4;
/** Short election timeouts hasten the first hand-over, but must not allow more of them. */
const backOffMsMin = 3_000;
/** For how long a hand-over lengthens the wait for the next one. */
export const backOffWindowMs = 600_000;

/** The time in which `node` reaches a majority. It is infinite if too few of its round trips are known. */
export function majorityMs(
  node: NodeId,
  members: readonly NodeId[],
  roundTripMs: (peer: NodeId) => number | undefined,
): number {
  const times = members.flatMap((peer) => (peer === node ? 0 : (roundTripMs(peer) ?? [])));
  return (
    times.sort((one, other) => one - other)[majoritySize(members.length) - 1] ?? Number.POSITIVE_INFINITY
  );
}

/** A pair counts with the worse of its two measurements, because a throttled process can miss its own pauses. */
export function quorumRoundTripMs(node: NodeId, members: readonly NodeId[], rows: TripRows): number {
  return majorityMs(node, members, (peer) => {
    const thereMs = rows.get(node)?.get(peer);
    const backMs = rows.get(peer)?.get(node);
    return thereMs === undefined || backMs === undefined ? undefined : Math.max(thereMs, backMs);
  });
}

/** Undefined unless all members have measured each other, and `node` is much slower than the fastest. */
export function disadvantageOf(
  node: NodeId,
  members: readonly NodeId[],
  rows: TripRows,
): Disadvantage | undefined {
  const ownMs = quorumRoundTripMs(node, members, rows);
  if (ownMs <= marginMs || !members.includes(node)) return undefined;
  const hasReported = (one: NodeId) => members.every((peer) => peer === one || rows.get(one)?.has(peer));
  if (!members.every(hasReported)) return undefined;
  const times = members.map((member) => ({ member, ms: quorumRoundTripMs(member, members, rows) }));
  const best = times.reduce((one, other) => (other.ms < one.ms ? other : one));
  const limitMs = limitMsOf(best.ms);
  if (ownMs <= limitMs) return undefined;
  const successors = times.filter(({ ms }) => ms <= limitMs).map(({ member }) => member);
  return { ownMs, best: best.member, bestMs: best.ms, successors };
}

/**
 * A disadvantage counts only if it is new, because a member may be distant on purpose.
 * @param earlierMs its usual quorum round trip, or its lowest since an operator made it the leader
 */
export function hasSlowedDown({ ownMs }: Disadvantage, earlierMs: number): boolean {
  return ownMs > factor * earlierMs;
}

/**
 * For how long a leader has to be slow before it hands over. If leading is what makes a member slow, the next leader is
 * slow too, so each recent hand-over in the cluster lengthens the wait.
 */
export function patienceMs(cluster: {
  readonly electionTimeoutMs: number;
  readonly handOvers: number;
}): number {
  const firstMs = patienceTimeouts * cluster.electionTimeoutMs;
  if (cluster.handOvers === 0) return firstMs;
  return Math.max(firstMs, backOffMsMin) * backOffFactor ** cluster.handOvers;
}
