/**
 * The leader appends proposals to its log, copies them to the followers, and commits what a majority has on disk.
 *
 * It keeps one batch in flight for each follower, and sends an entry only after its own disk has synced it.
 */
import { type Entry, type LogIndex, majorityReached, type Proposal, type Reign } from 'quorate';
import type { NodeId } from 'quorate/core';
import { entriesFrom, lastIndex, reignAt } from './log.js';
import { type Ack, type Append, entriesMax } from './message.js';
import {
  becomeFollower,
  commitTo,
  type Effects,
  type Follower,
  type Leadership,
  persist,
  type State,
} from './state.js';

export function lead(state: State, effects: Effects): void {
  const { members, self } = state.options;
  const leadership: Leadership = {
    firstIndex: (lastIndex(state) + 1) as LogIndex,
    followers: new Map(members.filter((id) => id !== self).map((id) => [id, newFollower(id, state.nowMs)])),
    // The claim was written after all of these entries, and it is durable.
    durableIndex: lastIndex(state),
    unsynced: [],
    uncommittedBytes: 0,
    round: 0,
    reads: [],
    transfer: undefined,
  };
  state.leader = self;
  state.candidacy = undefined;
  state.leadership = leadership;
  // Entries of earlier reigns can be committed only together with an entry of this reign.
  append(state, leadership, [{ timeMs: 0, payload: new Uint8Array() }], effects);
  sendRound(state, leadership, effects);
}

function newFollower(id: NodeId, nowMs: number): Follower {
  return {
    id,
    matchIndex: undefined,
    sentIndex: 0,
    sentMs: nowMs,
    heardMs: nowMs,
    ackedRound: 0,
    isReceivingSnapshot: false,
  };
}

export function propose(
  state: State,
  leadership: Leadership,
  proposals: readonly Proposal[],
  effects: Effects,
): void {
  const { uncommittedBytes, transfer } = leadership;
  const bytes = payloadBytes(proposals);
  if (transfer) {
    effects.push({ type: 'refused', reason: 'handing-over' });
  } else if (uncommittedBytes > 0 && uncommittedBytes + bytes > state.options.uncommittedBytesMax) {
    effects.push({ type: 'refused', reason: 'overloaded' });
  } else {
    const first = (lastIndex(state) + 1) as LogIndex;
    effects.push({ type: 'accepted', first, last: (first + proposals.length - 1) as LogIndex });
    leadership.uncommittedBytes += bytes;
    append(state, leadership, proposals, effects);
  }
}

function append(
  state: State,
  leadership: Leadership,
  proposals: readonly Proposal[],
  effects: Effects,
): void {
  const first = lastIndex(state) + 1;
  const entries = proposals.map(({ timeMs, payload }, at): Entry => {
    return { index: (first + at) as LogIndex, reign: state.reign, timeMs, payload };
  });
  state.entries.push(...entries);
  leadership.unsynced.push({ mark: persist(state, { entries }, effects), lastIndex: lastIndex(state) });
}

function payloadBytes(proposals: readonly Proposal[]): number {
  return proposals.reduce((sum, { payload }) => sum + payload.byteLength, 0);
}

/** A read waits until a majority has answered a later round, which proves that no other node led in between. */
export function read(state: State, leadership: Leadership, number: number, effects: Effects): void {
  sendRound(state, leadership, effects);
  leadership.reads.push({ read: number, round: leadership.round });
}

export function onDurable(leadership: Leadership, mark: number): void {
  while (leadership.unsynced[0] !== undefined && leadership.unsynced[0].mark <= mark) {
    leadership.durableIndex = leadership.unsynced[0].lastIndex;
    leadership.unsynced.shift();
  }
}

export function onAck(state: State, leadership: Leadership, from: NodeId, ack: Ack, effects: Effects): void {
  const follower = leadership.followers.get(from);
  if (!follower) return;
  follower.heardMs = state.nowMs;
  follower.ackedRound = Math.max(follower.ackedRound, ack.round);
  follower.matchIndex = Math.max(follower.matchIndex ?? 0, ack.matchIndex) as LogIndex;
  if (follower.matchIndex < state.snapshot.index && !follower.isReceivingSnapshot) {
    follower.isReceivingSnapshot = true;
    effects.push({ type: 'send-snapshot', to: from });
  }
}

export function tick(state: State, leadership: Leadership, effects: Effects): void {
  const { nowMs, options } = state;
  const timeoutMs = options.electionTimeoutMs[1];
  // A leader that is cut off steps down, so that its clients look for the new one.
  if (nowMs - ofMajority(leadership, nowMs, ({ heardMs }) => heardMs) > 2 * timeoutMs)
    return becomeFollower(state, effects);
  if (leadership.transfer && nowMs - leadership.transfer.sinceMs > timeoutMs) {
    effects.push({ type: 'transfer-failed', to: leadership.transfer.to });
    leadership.transfer = undefined;
  }
  for (const follower of leadership.followers.values()) {
    if (nowMs - follower.sentMs < options.heartbeatMs) continue;
    // The heartbeat repeats whatever is not acknowledged yet, because it may have been lost.
    follower.sentMs = nowMs;
    send(state, leadership, follower, nextEntries(state, leadership, follower), effects);
  }
}

/** Runs at the end of every step, and does whatever the step has made possible. */
export function advance(state: State, leadership: Leadership, effects: Effects): void {
  const replicated = ofMajority(leadership, leadership.durableIndex, ({ matchIndex }) => matchIndex ?? 0);
  if (replicated >= leadership.firstIndex) {
    const committed = commitTo(state, replicated, effects);
    leadership.uncommittedBytes -= payloadBytes(committed.filter(({ reign }) => reign === state.reign));
    serveReads(state, leadership, effects);
  }
  for (const follower of leadership.followers.values()) {
    const isWaiting = (follower.matchIndex ?? 0) < follower.sentIndex;
    const entries = isWaiting ? [] : nextEntries(state, leadership, follower);
    if (entries.length > 0) send(state, leadership, follower, entries, effects);
  }
  const { transfer, followers } = leadership;
  if (transfer && !transfer.isOffered && followers.get(transfer.to)?.matchIndex === lastIndex(state)) {
    transfer.isOffered = true;
    effects.push({ type: 'send', to: transfer.to, message: { type: 'hand-over', reign: state.reign } });
  }
}

function serveReads(state: State, leadership: Leadership, effects: Effects): void {
  const confirmed = ofMajority(leadership, leadership.round, ({ ackedRound }) => ackedRound);
  for (const { read, round } of leadership.reads) {
    if (round <= confirmed) effects.push({ type: 'read-ready', read, index: state.commitIndex });
  }
  leadership.reads = leadership.reads.filter(({ round }) => round > confirmed);
}

/** Returns the highest value that a majority has reached, counting the leader's own. */
function ofMajority({ followers }: Leadership, own: number, of: (follower: Follower) => number): number {
  return majorityReached([own, ...Array.from(followers.values(), of)]);
}

/** Sends the commit index to every follower, whose answer confirms that it still follows this leader. */
export function sendRound(state: State, leadership: Leadership, effects: Effects): void {
  leadership.round += 1;
  for (const follower of leadership.followers.values()) send(state, leadership, follower, [], effects);
}

function nextEntries(state: State, leadership: Leadership, { matchIndex }: Follower): Entry[] {
  if (matchIndex === undefined || matchIndex < state.snapshot.index) return [];
  const to = leadership.durableIndex;
  const limits = { bytesMax: state.options.appendBytesMax, entriesMax };
  return entriesFrom(state, { from: matchIndex + 1, to }, limits);
}

function send(
  state: State,
  { firstIndex, round }: Leadership,
  follower: Follower,
  entries: readonly Entry[],
  effects: Effects,
): void {
  const { reign, commitIndex, snapshot } = state;
  // Until a follower has answered, the leader assumes that it has the log of the earlier reigns.
  const index = Math.max(follower.matchIndex ?? firstIndex - 1, snapshot.index) as LogIndex;
  const previous = { index, reign: reignAt(state, index) as Reign };
  if (entries.length > 0) {
    follower.sentIndex = index + entries.length;
    follower.sentMs = state.nowMs;
  }
  const message: Append = { type: 'append', reign, previous, entries, commitIndex, round };
  effects.push({ type: 'send', to: follower.id, message });
}
