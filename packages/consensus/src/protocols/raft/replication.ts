/** The leader's side of replication: sends each follower what it lacks, and learns from the answers. [Raft §5.3] */
import { assertNever, type NodeId } from '@quorate/core';
import { notePiece, pieceBytes } from '../leadership/flow-control.ts';
import { lostCommits } from '../leadership/lost-commits.ts';
import type { LogIndex } from '../protocol.ts';
import { nextToProbe } from './conflict-position.ts';
import { appendLimits, hasRoom } from './flow-control.ts';
import type { AppendAccepted, AppendRejected } from './message.ts';
import {
  becomeProbe,
  becomeReplicate,
  becomeSnapshot,
  becomeStalled,
  noteMatch,
  noteSent,
  type Progress,
  resumeReplicate,
} from './progress.ts';
import type { Effects, Leader, RaftState } from './state.ts';

/** Sends what the peer lacks, as far as its window allows. */
export function replicateTo(state: RaftState, peer: NodeId, progress: Progress, effects: Effects): void {
  const { log, options, role } = state;
  if (role.name === 'leader' && role.spare.holdsBack(peer)) return;
  while (
    hasRoom(progress, pieceBytesFor(state, progress), options) &&
    lacksSomething(progress, log.lastIndex)
  ) {
    sendAppend(state, peer, progress, effects);
  }
}

/** Sends the spare followers what was held back, if this server leads. */
export function releaseSpare(state: RaftState, effects: Effects): void {
  const { role } = state;
  if (role.name !== 'leader' || !role.spare.release()) return;
  for (const [peer, progress] of role.progress) replicateTo(state, peer, progress, effects);
}

/** See `SpareFollowers.proposed`. */
export function keepsUp({ commitIndex, durability, log }: RaftState, { progress, spare }: Leader): boolean {
  for (const [peer, { state, isGone, matchIndex, nextIndex }] of progress) {
    if (state !== 'replicate' || isGone) return false;
    if (nextIndex <= log.lastIndex && !spare.holdsBack(peer)) return false;
    if (matchIndex < commitIndex && !spare.has(peer)) return false;
  }
  return durability.durableIndex >= commitIndex;
}

/** Defined for a follower that is catching up: what it needs next is committed, so a majority holds it already. */
function pieceBytesFor(state: RaftState, { nextIndex, rate }: Progress): number | undefined {
  if (nextIndex > state.commitIndex) return undefined;
  const { heartbeatMs, appendBytesMax } = state.options;
  const bytes = pieceBytes(rate, state.nowMs, heartbeatMs);
  // Small pieces protect the latency of writes. If no write can commit, they would only prolong the outage.
  return commitsAwaitCatchUp(state) ? Math.max(bytes, appendBytesMax) : bytes;
}

/** Whether the followers that are reachable and up to date are too few for a majority with the leader. */
function commitsAwaitCatchUp({ role, commitIndex, nowMs, options }: RaftState): boolean {
  if (role.name !== 'leader') return false;
  let upToDate = 1;
  for (const { isGone, heardMs, matchIndex } of role.progress.values()) {
    const isReachable = !isGone && nowMs - heardMs <= options.electionTimeoutMs[0];
    if (isReachable && matchIndex >= commitIndex) upToDate += 1;
  }
  return 2 * upToDate <= options.members.length;
}

function lacksSomething(progress: Progress, lastIndex: LogIndex): boolean {
  if (progress.nextIndex <= lastIndex) return true;
  // An empty append asks where the logs meet, after a snapshot that reached to the end of the log.
  return progress.state === 'probe' && progress.matchIndex < lastIndex;
}

function sendAppend(state: RaftState, peer: NodeId, progress: Progress, effects: Effects): void {
  const { log, options } = state;
  const prevIndex = (progress.nextIndex - 1) as LogIndex;
  const prevTerm = log.termAt(prevIndex);
  if (prevTerm === undefined) {
    becomeSnapshot(progress);
    sendSnapshot(state, peer, progress, effects);
    return;
  }
  const bytesMax = pieceBytesFor(state, progress);
  const limits = appendLimits(bytesMax, options);
  const entries = log.batch(progress.nextIndex, limits);
  if (progress.inFlight.count === 0) progress.retryAtMs = state.nowMs + askAfterMs(state);
  let bytes = 0;
  for (const { payload } of entries) bytes += payload.byteLength;
  if (bytesMax !== undefined) {
    // Large entries can leave half of a piece empty. It counts as full, or the pieces would never grow to fit one more.
    const isFull = entries.length < limits.entriesMax && prevIndex + entries.length < log.lastIndex;
    const counted = isFull ? Math.max(bytes, limits.bytesMax) : bytes;
    notePiece(progress.rate, counted, state.nowMs, options.heartbeatMs);
    // A probe does not count, because it is repeated to a follower that never answers.
    if (progress.state === 'replicate' && prevIndex + entries.length < state.commitIndex)
      state.backlogSentAtMs = state.nowMs;
  }
  noteSent(progress, (prevIndex + entries.length) as LogIndex, bytes);
  const { currentTerm: term, commitIndex } = state;
  effects.push({
    type: 'send',
    to: peer,
    message: { type: 'append', term, prevIndex, prevTerm, commitIndex, entries },
  });
}

/**
 * Asks for an answer without sending any entry again. What was sent may not be lost but wait for a slow disk, and
 * each copy would make that disk slower still.
 */
function askWhereItStands(state: RaftState, peer: NodeId, prevIndex: LogIndex, effects: Effects): boolean {
  const { log, currentTerm: term, commitIndex } = state;
  const prevTerm = log.termAt(prevIndex);
  if (prevTerm === undefined) return false;
  effects.push({
    type: 'send',
    to: peer,
    message: { type: 'append', term, prevIndex, prevTerm, commitIndex, entries: [] },
  });
  return true;
}

/**
 * Tells a peer at once how far the log is committed, also beyond what it has acknowledged: this message arrives
 * after the appends that are under way to it. Heartbeats may overtake those, and so tell less.
 */
export function tellCommit(state: RaftState, peer: NodeId, progress: Progress, effects: Effects): void {
  const isTold = progress.matchIndex >= state.commitIndex;
  if (progress.state !== 'replicate' || isTold) return;
  askWhereItStands(state, peer, (progress.nextIndex - 1) as LogIndex, effects);
}

function sendSnapshot(state: RaftState, peer: NodeId, progress: Progress, effects: Effects): void {
  if (progress.isSnapshotUnderWay) return;
  progress.isSnapshotUnderWay = true;
  progress.snapshotIndex = state.log.snapshot.index;
  effects.push({ type: 'send-snapshot', to: peer });
}

/** @returns whether the peer holds more than was known */
export function onAppendAccepted(
  state: RaftState,
  from: { readonly peer: NodeId; readonly progress: Progress },
  { matchIndex }: AppendAccepted,
  effects: Effects,
): boolean {
  const { peer, progress } = from;
  if (matchIndex > state.log.lastIndex) {
    const finding = `${peer} holds entry ${matchIndex}, and this log ends at ${state.log.lastIndex}`;
    throw lostCommits(`nobody matches more than the leader has, but ${finding}`, 'here');
  }
  const isNews = noteMatch(progress, matchIndex);
  progress.retryAtMs = state.nowMs + askAfterMs(state);
  const isWhereItStands = matchIndex === progress.matchIndex;
  switch (progress.state) {
    case 'probe':
      if (isWhereItStands) becomeReplicate(progress);
      break;
    case 'stalled':
      // A higher matchIndex answers an append that was under way, so that one was only late. The answer to our
      // question brings no higher one: it came after everything that was sent before, and what is unanswered by now
      // is lost.
      if (isNews) resumeReplicate(progress);
      else if (isWhereItStands) becomeReplicate(progress);
      break;
    case 'snapshot':
      if (matchIndex >= state.log.snapshot.index) becomeReplicate(progress);
      break;
    case 'replicate':
      break;
    default:
      assertNever(progress.state, 'state of progress');
  }
  replicateTo(state, peer, progress, effects);
  return isNews;
}

export function onAppendRejected(
  state: RaftState,
  from: { readonly peer: NodeId; readonly progress: Progress },
  rejected: AppendRejected,
  effects: Effects,
): void {
  const { peer, progress } = from;
  const { prevIndex } = rejected;
  // What has matched once stays so, thus an answer about it is old.
  if (prevIndex <= progress.matchIndex) return;
  if (progress.state === 'replicate' || progress.state === 'stalled') {
    // An append before this one was lost, or came late.
    becomeProbe(progress, (progress.matchIndex + 1) as LogIndex);
  } else if (progress.state === 'probe' && prevIndex === progress.nextIndex - 1) {
    const conflict = { index: rejected.conflictIndex, term: rejected.conflictTerm };
    const next = nextToProbe(state.log, prevIndex, conflict);
    becomeProbe(progress, Math.max(next, progress.matchIndex + 1) as LogIndex);
  }
  replicateTo(state, peer, progress, effects);
}

/** The transfer of a snapshot has ended, one way or the other. */
export function onSnapshotSent(
  state: RaftState,
  to: { readonly peer: NodeId; readonly progress: Progress },
  delivered: boolean,
  effects: Effects,
): void {
  const { peer, progress } = to;
  if (!progress.isSnapshotUnderWay) return;
  progress.isSnapshotUnderWay = false;
  if (progress.state !== 'snapshot') return;
  if (delivered) {
    // The log may have been compacted meanwhile: then the peer is probed from where the log begins now.
    const { index: beginsAfter } = state.log.snapshot;
    const stands = Math.max(progress.snapshotIndex, progress.matchIndex, beginsAfter);
    becomeProbe(progress, (stands + 1) as LogIndex);
    // The snapshot may reach further, so the probe carries no entries.
    noteSent(progress, stands as LogIndex, 0);
    progress.retryAtMs = state.nowMs + askAfterMs(state);
    askWhereItStands(state, peer, stands as LogIndex, effects);
  } else {
    progress.retryAtMs = state.nowMs + 2 * state.options.heartbeatMs;
  }
}

/** Asks about what was not answered in time, or sends again where there is nothing to ask about. */
export function retryOverdue(state: RaftState, peer: NodeId, progress: Progress, effects: Effects): void {
  if (state.nowMs < progress.retryAtMs) return;
  if (progress.state === 'snapshot') {
    sendSnapshot(state, peer, progress, effects);
    return;
  }
  if (progress.inFlight.count === 0) {
    replicateTo(state, peer, progress, effects);
    return;
  }
  progress.retryAtMs = state.nowMs + askAfterMs(state);
  if (progress.state === 'replicate') becomeStalled(progress);
  const prevIndex = progress.state === 'probe' ? progress.nextIndex - 1 : progress.matchIndex;
  if (askWhereItStands(state, peer, prevIndex as LogIndex, effects)) return;
  // The leader has forgotten the entry that it would ask about: a snapshot holds it.
  becomeProbe(progress, (progress.matchIndex + 1) as LogIndex);
  replicateTo(state, peer, progress, effects);
}

/** A question costs little, so it is asked after a single heartbeat. */
function askAfterMs(state: RaftState): number {
  return state.options.heartbeatMs;
}
