/**
 * The quorums of the two phases: every phase-1 quorum must share an acceptor with every phase-2 quorum, and nothing
 * else is needed. [FlexiblePaxos §2]
 *
 * Two quorums of the same phase need not share one. So fewer acceptors can choose if more are needed to elect, and
 * the other way round. Here any set that is large enough is a quorum: `acceptQuorum` acceptors choose, and as many
 * elect as are needed to meet each of these sets.
 */
import { invariant } from '@quorate/core';
import { majoritySize } from '../quorum/majority.ts';
import { type AcceptorSet, acceptorCount } from './acceptor-set.ts';

export interface PhaseQuorums {
  /** Promises that let a proposer lead. */
  readonly phase1Size: number;
  /** Acceptances that choose. This is also the smallest size of which every set meets every phase-1 quorum. */
  readonly phase2Size: number;
}

/** @param acceptQuorum how many choose, 1 to `memberCount`; a majority unless told */
export function phaseQuorums(
  memberCount: number,
  acceptQuorum: number = majoritySize(memberCount),
): PhaseQuorums {
  invariant(
    Number.isInteger(acceptQuorum) && acceptQuorum >= 1 && acceptQuorum <= memberCount,
    'some of the acceptors choose, or all',
  );
  return { phase1Size: memberCount + 1 - acceptQuorum, phase2Size: acceptQuorum };
}

/** Enough promises to propose: no value chosen under a lower ballot can be hidden from these acceptors. */
export function isPhase1Quorum(acceptors: AcceptorSet, quorums: PhaseQuorums): boolean {
  return acceptorCount(acceptors) >= quorums.phase1Size;
}

/** Enough acceptances under one ballot to choose. */
export function isPhase2Quorum(acceptors: AcceptorSet, quorums: PhaseQuorums): boolean {
  return acceptorCount(acceptors) >= quorums.phase2Size;
}

/** Enough acceptors to elect a leader that can also choose something: with fewer it is no use to stand. */
export function canElectAndChoose(acceptors: AcceptorSet, quorums: PhaseQuorums): boolean {
  return isPhase1Quorum(acceptors, quorums) && isPhase2Quorum(acceptors, quorums);
}
