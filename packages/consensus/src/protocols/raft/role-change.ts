/** The four changes of role: each changes the state, and sends no message. [Raft §5.1, §5.2] */
import { invariant, type NodeId } from '@quorate/core';
import { noteDiskStalled } from '../leadership/election-back-off.ts';
import { newLease } from '../leadership/leader-lease.ts';
import { newQuiescence } from '../leadership/quiescence.ts';
import { ReadConfirmation } from '../leadership/read-confirmation.ts';
import { SpareFollowers } from '../leadership/spare-followers.ts';
import type { LogIndex } from '../protocol.ts';
import { majoritySize } from '../quorum/majority.ts';
import type { Term } from './log.ts';
import { newProgress, type Progress } from './progress.ts';
import { checkTransition, type RoleEvent } from './role-table.ts';
import {
  askAgainAtMs,
  type Campaigner,
  type Effects,
  type Leader,
  type RaftState,
  resetElectionTimer,
} from './state.ts';

type ReasonToFollow = Extract<
  RoleEvent,
  'higher-term' | 'leader-heard' | 'leader-down' | 'quorum-lost' | 'disk-stalled'
>;

/** Follows `leader`, or nobody yet. In a new term this server has not voted. */
export function becomeFollower(
  state: RaftState,
  because: ReasonToFollow,
  to: { readonly term: Term; readonly leader: NodeId | undefined },
  effects: Effects,
): void {
  checkTransition(state.role.name, because, 'follower');
  invariant(to.term >= state.currentTerm, 'terms never decrease');
  if (to.term > state.currentTerm) {
    state.currentTerm = to.term;
    state.votedFor = undefined;
    state.durability.changeHardState();
  }
  // While quiesced it had no election timer.
  if (state.role.name === 'follower' && state.role.isQuiesced) resetElectionTimer(state);
  if (state.role.name === 'leader') {
    for (const read of state.role.reads.unanswered()) effects.push({ type: 'read-refused', read });
    resetElectionTimer(state);
    // A server without peers has nobody to leave elections to.
    if (because === 'disk-stalled' && state.peers.length > 0) {
      noteDiskStalled(state.electionBackOff, state.nowMs, state.options.electionTimeoutMs[1]);
    }
  }
  state.role = { name: 'follower', leader: to.leader, isQuiesced: false };
}

/**
 * Only the first attempt insists on going before a rival with an equal log, and only for a heartbeat: perhaps the rival
 * can win where this server cannot.
 */
export function becomePreCandidate(state: RaftState): Campaigner {
  checkTransition(state.role.name, 'election-due', 'pre-candidate');
  const isFirstTry = state.role.name === 'follower';
  resetElectionTimer(state);
  const campaigner = campaignAs(state, 'pre-candidate', [state.options.self], 0 as Term);
  if (isFirstTry) campaigner.insistsUntilMs = state.nowMs + state.options.heartbeatMs;
  return campaigner;
}

/**
 * Stands in a new term. The own vote counts when it is durable, like any other.
 * @param transferredFrom the term whose leader asked for it; 0 for none
 */
export function becomeCandidate(state: RaftState, transferredFrom: Term): Campaigner {
  checkTransition(state.role.name, transferredFrom > 0 ? 'leader-transferred' : 'pre-votes-won', 'candidate');
  state.currentTerm = (state.currentTerm + 1) as Term;
  state.votedFor = state.options.self;
  state.durability.changeHardState();
  resetElectionTimer(state);
  return campaignAs(state, 'candidate', [], transferredFrom);
}

export function becomeLeader(state: RaftState, because: 'votes-won' | 'designated'): Leader {
  checkTransition(state.role.name, because, 'leader');
  const lastIndex: LogIndex = state.log.lastIndex;
  const { appendsInFlightMax } = state.options;
  const progress = new Map<NodeId, Progress>();
  for (const peer of state.peers) progress.set(peer, newProgress(lastIndex, appendsInFlightMax, state.nowMs));
  const leader: Leader = {
    name: 'leader',
    progress,
    spare: new SpareFollowers(state.options, majoritySize(state.options.members.length)),
    reads: new ReadConfirmation(),
    lease: newLease(state.options.leaseMs),
    transfer: undefined,
    quiescence: newQuiescence(state.nowMs),
    round: 0,
    heartbeatDueMs: state.nowMs,
    uncommittedBytes: state.log.bytesAfter(state.commitIndex),
  };
  state.role = leader;
  return leader;
}

function campaignAs(
  state: RaftState,
  name: Campaigner['name'],
  grantedBy: readonly NodeId[],
  transferredFrom: Term,
): Campaigner {
  const campaigner: Campaigner = {
    name,
    grantedBy: new Set(grantedBy),
    answeredBy: new Set(),
    transferredFrom,
    askAgainAtMs: askAgainAtMs(state, name),
    insistsUntilMs: state.nowMs,
  };
  state.role = campaigner;
  return campaigner;
}
