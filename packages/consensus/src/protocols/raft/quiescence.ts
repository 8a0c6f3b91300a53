/** When a Raft leader and its followers fall silent: see `leadership/quiescence.ts`. */
import { haveAllAnswered, isIdle, wakeLeader } from '../leadership/quiescence.ts';
import { majoritySize } from '../quorum/majority.ts';
import type { Progress } from './progress.ts';
import { type Leader, type RaftState, resetElectionTimer } from './state.ts';

/** Decides whether the round that is about to be sent announces that the leader falls silent. */
export function announceQuiescence(state: RaftState, leader: Leader): void {
  leader.quiescence.announcedRound = mayQuiesce(state, leader) ? leader.round : undefined;
  if (leader.quiescence.announcedRound !== undefined) leader.spare.paused();
}

/**
 * Whether everything is committed and held by every peer that is there, and nobody has wanted anything lately. After a
 * timeout, a transfer has failed, and a read that still waits is answered by the very round that announces the silence.
 */
function mayQuiesce(state: RaftState, { quiescence, progress, reads, transfer }: Leader): boolean {
  const { options, nowMs, commitIndex, log, durability } = state;
  if (options.quiesces !== true || !isIdle(quiescence, state, reads.isEmpty && transfer === undefined))
    return false;
  if (commitIndex < log.lastIndex || durability.waitingMs(nowMs) > 0) return false;
  for (const peer of progress.values()) if (!peer.isGone && !holdsAll(state, peer)) return false;
  return true;
}

/** Whether the announcement is for this follower: one that lacks entries must not take what it has for the whole log. */
export function isToldToQuiesce(state: RaftState, { quiescence, round }: Leader, peer: Progress): boolean {
  return quiescence.announcedRound === round && holdsAll(state, peer);
}

function holdsAll({ log }: RaftState, { matchIndex }: Progress): boolean {
  return matchIndex === log.lastIndex;
}

/** A round was answered: if that was the last answer to be waited for, the leader falls silent. */
export function quiesceIfAllAnswered(state: RaftState, { quiescence, progress }: Leader): void {
  if (!haveAllAnswered(quiescence, progress.values())) return;
  let present = 1;
  for (const { isGone } of progress.values()) if (!isGone) present += 1;
  // Without a majority there is nobody to lead: the leader goes on, and steps down when it finds that out.
  quiescence.isQuiesced = present >= majoritySize(state.options.members.length);
}

/** Somebody wants something of the leader. */
export function keepActive({ nowMs }: RaftState, leader: Leader): void {
  if (wakeLeader(leader.quiescence, leader.progress.values(), nowMs)) leader.heartbeatDueMs = nowMs;
}

/** The leader falls silent. A follower that has committed all that it holds waits without a timer from now on. */
export function quiesceWithLeader(state: RaftState): void {
  const { role, options, commitIndex, log } = state;
  if (options.quiesces !== true || role.name !== 'follower' || commitIndex < log.lastIndex) return;
  role.isQuiesced = true;
}

/**
 * Somebody wants something of a follower. If it was quiesced, its election timer starts now, and so does the time for
 * which it sticks to its leader: until now it had no reason to miss it.
 */
export function wakeFollower(state: RaftState): void {
  const { role } = state;
  if (role.name !== 'follower' || !role.isQuiesced) return;
  role.isQuiesced = false;
  state.leaderHeardMs = state.nowMs;
  resetElectionTimer(state);
}
