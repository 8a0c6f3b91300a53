/**
 * The leader appends to the log, sends the entries that are on its own disk, and counts acknowledgements.
 *
 * It sends an entry only once it is durable locally. That adds a disk sync of latency compared with Raft, but no
 * follower ever has an entry that the leader could lose, so a log is never truncated.
 */
import { type Entry, type LogIndex, majorityReached, type Proposal } from 'quorate';
import { invariant, type NodeId } from 'quorate/core';
import type { Ack } from './message.ts';
import {
  commitTo,
  type Effects,
  encodeHardState,
  entriesFrom,
  type Follower,
  lastIndex,
  persist,
  type State,
} from './state.ts';

/** Each incarnation starts a new reign, and sends nothing until that reign is durable. */
export function beginReign(state: State, effects: Effects): void {
  state.role = 'candidate';
  state.reign = (state.reign + 1) as State['reign'];
  persist(
    state,
    { hardState: encodeHardState(state.reign, state.appointed), entries: [], thenSend: [] },
    effects,
  );
}

export function lead(state: State, nowMs: number, effects: Effects): void {
  const { members, self } = state.options;
  state.role = 'leader';
  state.leader = self;
  for (const member of members) {
    if (member === self) continue;
    const next = (lastIndex(state) + 1) as LogIndex;
    const follower: Follower = {
      match: 0 as LogIndex,
      next,
      ackedRound: 0,
      sentMs: nowMs,
      isWaiting: false,
      hasSnapshotUnderWay: false,
    };
    state.followers.set(member, follower);
  }
  sendRound(state, nowMs, effects);
}

export function propose(state: State, proposals: readonly Proposal[], effects: Effects): void {
  const bytes = proposals.reduce((sum, { payload }) => sum + payload.byteLength, 0);
  if (state.uncommittedBytes > 0 && state.uncommittedBytes + bytes > state.options.uncommittedBytesMax) {
    effects.push({ type: 'refused', reason: 'overloaded' });
    return;
  }
  const first = (lastIndex(state) + 1) as LogIndex;
  const entries = proposals.map((proposal, at): Entry => {
    return { index: (first + at) as LogIndex, reign: state.reign, ...proposal };
  });
  state.uncommittedBytes += bytes;
  effects.push({ type: 'accepted', first, last: (first + entries.length - 1) as LogIndex });
  persist(state, { entries, thenSend: [] }, effects);
}

/** More entries are durable locally, so they can now be sent. */
export function durable(state: State, nowMs: number, effects: Effects): void {
  advanceCommit(state, effects);
  for (const [peer, follower] of state.followers) sendNext(state, { peer, follower, nowMs }, effects);
}

export function onAck(state: State, from: NodeId, ack: Ack, nowMs: number, effects: Effects): void {
  const follower = state.followers.get(from);
  if (follower === undefined || ack.reign !== state.reign) return;
  invariant(ack.upTo <= state.durableIndex, 'no follower has what the leader has not');
  follower.ackedRound = Math.max(follower.ackedRound, ack.round);
  follower.match = Math.max(follower.match, ack.upTo) as LogIndex;
  // Ignore an answer that is not for the entries in flight. Otherwise each duplicate would trigger another message.
  if (follower.match + 1 >= follower.next || !follower.isWaiting) {
    follower.isWaiting = false;
    follower.next = (follower.match + 1) as LogIndex;
  }
  advanceCommit(state, effects);
  sendNext(state, { peer: from, follower, nowMs }, effects);
}

export function tick(state: State, nowMs: number, effects: Effects): void {
  for (const [peer, follower] of state.followers) {
    if (nowMs - follower.sentMs < state.options.heartbeatMs) continue;
    // Without an answer, assume that the message was lost. A duplicate is harmless.
    follower.isWaiting = false;
    follower.next = Math.min(follower.next, follower.match + 1) as LogIndex;
    send(state, { peer, follower, nowMs }, effects);
  }
}

/** Sends the commit index to every follower, whose answer confirms that it still hears this leader. */
export function sendRound(state: State, nowMs: number, effects: Effects): void {
  state.round += 1;
  for (const [peer, follower] of state.followers) send(state, { peer, follower, nowMs }, effects);
  serveReads(state, effects);
}

/** A read waits for a majority to answer a later round, and for entries that an earlier incarnation may have committed. */
export function read(state: State, number: number, nowMs: number, effects: Effects): void {
  state.reads.push({ read: number, round: state.round + 1 });
  sendRound(state, nowMs, effects);
}

function serveReads(state: State, effects: Effects): void {
  if (state.commitIndex < state.recoveredIndex) return;
  const answered = [state.round, ...[...state.followers.values()].map(({ ackedRound }) => ackedRound)];
  const confirmed = majorityReached(answered);
  for (const { read, round } of state.reads) {
    if (round <= confirmed) effects.push({ type: 'read-ready', read, index: state.commitIndex });
  }
  state.reads = state.reads.filter(({ round }) => round > confirmed);
}

/** An entry is committed on a majority that includes the leader, which alone can resend it after a crash. */
function advanceCommit(state: State, effects: Effects): void {
  const reached = [state.durableIndex, ...[...state.followers.values()].map(({ match }) => match)];
  const index = Math.min(state.durableIndex, majorityReached(reached)) as LogIndex;
  const before = state.commitIndex;
  commitTo(state, index, effects);
  for (let at = Math.max(before, state.recoveredIndex) + 1; at <= state.commitIndex; at++) {
    state.uncommittedBytes -= state.log[at - state.snapshot.index - 1]?.payload.byteLength ?? 0;
  }
  serveReads(state, effects);
}

interface Target {
  readonly peer: NodeId;
  readonly follower: Follower;
  readonly nowMs: number;
}

function sendNext(state: State, target: Target, effects: Effects): void {
  const { isWaiting, next } = target.follower;
  if (!isWaiting && next <= state.durableIndex) send(state, target, effects);
}

function send(state: State, { peer, follower, nowMs }: Target, effects: Effects): void {
  const { reign, commitIndex, round, options, snapshot, durableIndex } = state;
  follower.sentMs = nowMs;
  // What a follower lacks is unknown until its first answer.
  const lacksForgotten = follower.ackedRound > 0 && follower.match < snapshot.index;
  if (lacksForgotten && !follower.hasSnapshotUnderWay) {
    follower.hasSnapshotUnderWay = true;
    effects.push({ type: 'send-snapshot', to: peer });
  }
  const first = Math.max(follower.next, snapshot.index + 1) as LogIndex;
  const limits = { bytesMax: options.appendBytesMax, entriesMax: 1_024 };
  const isIdle = !lacksForgotten && !follower.isWaiting;
  const entries = isIdle ? entriesFrom(state, { from: first, to: durableIndex }, limits) : [];
  follower.isWaiting ||= entries.length > 0;
  follower.next = (first + entries.length) as LogIndex;
  const message = { type: 'append', reign, first, entries, commitIndex, round } as const;
  effects.push({ type: 'send', to: peer, message });
}
