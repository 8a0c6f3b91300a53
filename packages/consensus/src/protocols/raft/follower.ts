/**
 * The follower: it takes what the leader of its term sends, and says what it durably holds. [Raft §5.3]
 */
import { invariant, type NodeId } from '@quorate/core';
import { lostCommits } from '../leadership/lost-commits.ts';
import { isLateMessage, ownTurnMs } from '../leadership/peer-down-notices.ts';
import type { Entry, LogIndex } from '../protocol.ts';
import { followerCommitIndex } from './commit-rule.ts';
import { conflictPosition } from './conflict-position.ts';
import type { LogPosition, Term } from './log.ts';
import type { Append, Heartbeat } from './message.ts';
import { quiesceWithLeader } from './quiescence.ts';
import { becomeFollower } from './role-change.ts';
import { isNewEntry, joinsLog, replacesLog } from './snapshot-boundary.ts';
import { commitTo, type Effects, type RaftState, resetElectionTimer, writeContext } from './state.ts';

/**
 * The leader of `term` was heard, and `term` is not below our own: this server follows it, whatever its role was. It
 * does not if the thread of that leader has ended meanwhile.
 * @returns whether `leader` is followed
 */
function followLeader(state: RaftState, leader: NodeId, term: Term, effects: Effects): boolean {
  const { role } = state;
  if (isLateMessage(state.lateMessages, leader, state.nowMs)) {
    if (term > state.currentTerm) {
      becomeFollower(state, 'higher-term', { term, leader: undefined }, effects);
    } else if (role.name === 'candidate') {
      // Another server won this term, and its entries may be in our log by now. Whoever stands next needs a later
      // term.
      becomeFollower(state, 'leader-heard', { term, leader: undefined }, effects);
    }
    // The notice of its end may have come before anything was heard of its lead.
    if (state.role.name === 'follower') {
      state.electionDueMs = Math.min(state.electionDueMs, ownTurnMs(state, leader));
    }
    return false;
  }
  if (role.name === 'follower' && role.leader === leader && term === state.currentTerm) {
    role.isQuiesced = false;
  } else {
    const because = term > state.currentTerm ? 'higher-term' : 'leader-heard';
    const hadLeader = because === 'leader-heard' && role.name === 'follower' && role.leader !== undefined;
    invariant(!hadLeader, 'at most one leader per term');
    becomeFollower(state, because, { term, leader }, effects);
  }
  state.leaderHeardMs = state.nowMs;
  state.leaderHeardTerm = term;
  resetElectionTimer(state);
  return true;
}

export function onAppend(state: RaftState, from: NodeId, append: Append, effects: Effects): void {
  const { log, durability } = state;
  const prev = { index: append.prevIndex, term: append.prevTerm };
  if (append.term < state.currentTerm) {
    rejectAppend(state, from, prev, { index: prev.index, term: prev.term });
    return;
  }
  followLeader(state, from, append.term, effects);
  if (!joinsLog(log, prev)) {
    rejectAppend(state, from, prev, conflictPosition(log, prev));
    return;
  }
  takeEntries(state, append.entries);
  const end = prev.index + append.entries.length;
  const matchedIndex = Math.max(end, log.snapshot.index) as LogIndex;
  durability.sendWhenWritten(from, {
    type: 'append-accepted',
    term: state.currentTerm,
    matchIndex: matchedIndex,
  });
  const { commitIndex } = state;
  const known = { commitIndex, leaderCommitIndex: append.commitIndex, matchedIndex };
  commitTo(state, followerCommitIndex(known), effects);
}

/** Promises nothing but the term, so it need not wait for entries to be durable. */
function rejectAppend(state: RaftState, to: NodeId, prev: LogPosition, conflict: LogPosition): void {
  state.durability.sendWhenTermWritten(to, {
    type: 'append-rejected',
    term: state.currentTerm,
    prevIndex: prev.index,
    conflictIndex: conflict.index,
    conflictTerm: conflict.term,
  });
}

/**
 * Appends what is not in the log yet. Only an entry that conflicts removes others: an append that came
 * late may hold less than what has been acknowledged since. [Raft §5.3, fig. 2]
 */
function takeEntries(state: RaftState, entries: readonly Entry[]): void {
  const { log, durability, commitIndex } = state;
  const firstNewAt = entries.findIndex((entry) => isNewEntry(log, entry));
  const firstNew = entries[firstNewAt];
  if (firstNew === undefined) return;
  if (firstNew.index <= log.lastIndex) {
    if (firstNew.index <= commitIndex) {
      const finding = `the leader has another entry at ${firstNew.index} than was committed here`;
      throw lostCommits(`what is committed is never replaced, but ${finding}`, 'elsewhere');
    }
    const after = (firstNew.index - 1) as LogIndex;
    log.truncateAfter(after);
    durability.truncateAfter(after);
  }
  const added = firstNewAt === 0 ? entries : entries.slice(firstNewAt);
  log.append(added);
  durability.append(added);
  // A pre-candidate gets here only by a late message of a leader that has ended. Who refused a pre-vote because these
  // entries were missing may grant it now.
  if (state.role.name === 'pre-candidate') {
    state.role.answeredBy.clear();
    state.role.askAgainAtMs = state.nowMs;
  }
}

export function onHeartbeat(state: RaftState, from: NodeId, heartbeat: Heartbeat, effects: Effects): void {
  if (heartbeat.term < state.currentTerm) {
    state.durability.sendWhenTermWritten(from, {
      type: 'heartbeat-reply',
      term: state.currentTerm,
      round: 0,
    });
    return;
  }
  const isFollowed = followLeader(state, from, heartbeat.term, effects);
  const { commitIndex, round, term, quiesces } = heartbeat;
  // The leader never tells us to commit more than we have acknowledged. If our log ends before that, it has lost
  // acknowledged entries, and this server must stop.
  invariant(commitIndex <= state.log.lastIndex, 'what was acknowledged is in the log');
  commitTo(state, commitIndex, effects);
  // A late message is not answered: the answer would count towards a lease, and this server does not stick to that
  // leader.
  if (!isFollowed) return;
  if (quiesces) quiesceWithLeader(state);
  state.durability.sendWhenTermWritten(from, { type: 'heartbeat-reply', term, round });
}

export interface ReceivedSnapshot {
  readonly from: NodeId;
  readonly term: Term;
  readonly last: LogPosition;
}

/** The receiver's rules for a snapshot from the leader. [Raft §7, fig. 13] */
export function onSnapshotReceived(state: RaftState, received: ReceivedSnapshot, effects: Effects): void {
  const { from, term, last } = received;
  if (term < state.currentTerm) return;
  followLeader(state, from, term, effects);
  const { log, durability, commitIndex } = state;
  if (last.index <= commitIndex) {
    // Everything in the snapshot is committed here already, and committed entries are in every later log.
    durability.sendWhenWritten(from, { type: 'append-accepted', term, matchIndex: commitIndex });
    return;
  }
  const discardsLog = replacesLog(log, last);
  const before = writeContext(state);
  if (discardsLog) log.resetTo(last);
  else log.compactTo(last.index);
  state.commitIndex = last.index;
  durability.install(
    last,
    {
      discardsLog,
      thenSend: [{ to: from, message: { type: 'append-accepted', term, matchIndex: last.index } }],
      context: { before, after: writeContext(state) },
    },
    effects,
  );
}
