/**
 * Ballots: the numbers of proposals, totally ordered, each owned by one proposer.
 *
 * "Different proposers choose their numbers from disjoint sets of numbers, so two different proposers never
 * issue a proposal with the same number" [PaxosSimple §2.5]: a ballot carries its owner's name, and names
 * decide between equal rounds. [PaxosParliament §2.1, B1]
 */
import { invariant, type NodeId } from '@quorate/core';

/**
 * A proposal number. Ballots are ordered by round and then by proposer, so no two proposers share one. [PaxosSimple
 * §2.2]
 */
export interface Ballot {
  /** The round, counted from 1. */
  readonly round: number;
  /** The only proposer that may use this ballot. */
  readonly proposer: NodeId;
}

/** Returns whether `one` is higher than `other`. Every ballot is higher than `undefined`. */
export function isHigher(one: Ballot, other: Ballot | undefined): boolean {
  if (other === undefined) return true;
  if (one.round !== other.round) return one.round > other.round;
  return one.proposer > other.proposer;
}

export function isSameBallot(one: Ballot, other: Ballot | undefined): boolean {
  return other !== undefined && one.round === other.round && one.proposer === other.proposer;
}

/**
 * Returns the lowest ballot of `proposer` that is higher than all `known` ones. The result must exceed every ballot
 * that the proposer has used, even before a restart, or one number could be used for two values. [PaxosSimple §2.5]
 */
export function ballotAbove(known: readonly (Ballot | undefined)[], proposer: NodeId): Ballot {
  const round = 1 + Math.max(0, ...known.map((ballot) => ballot?.round ?? 0));
  invariant(Number.isSafeInteger(round), 'a round is a safe integer');
  return { round, proposer };
}
