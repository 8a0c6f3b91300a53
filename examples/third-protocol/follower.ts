/** The follower makes its log match the leader's, and reports how far it does. */
import type { Entry, LogIndex, Outgoing } from 'quorate';
import { compact, lastIndex, type Position, reignAt } from './log.js';
import type { Append, Message } from './message.js';
import { commitTo, type Effects, ownerOf, persist, resetElectionTimer, type State } from './state.js';

export function onAppend(state: State, append: Append, effects: Effects): void {
  hearLeader(state);
  if (hasEntry(state, append.previous)) {
    const missing = append.entries.filter((entry) => !hasEntry(state, entry));
    store(state, missing, effects);
    state.matchIndex = Math.max(state.matchIndex, append.previous.index + append.entries.length) as LogIndex;
  }
  // The acknowledgement promises that the entries are on disk, so it waits for every earlier write.
  const ack = ackOf(state, append.round);
  persist(state, { thenSend: [ack] }, effects);
  commitTo(state, Math.min(append.commitIndex, state.matchIndex), effects);
}

export function onSnapshot(state: State, snapshot: Position, effects: Effects): void {
  hearLeader(state);
  if (snapshot.index <= state.commitIndex) return;
  // If the log agrees with the snapshot, the entries after it may have been acknowledged and must be kept.
  const discardsLog = !hasEntry(state, snapshot);
  if (discardsLog) state.entries = [];
  compact(state, snapshot);
  state.commitIndex = snapshot.index;
  state.matchIndex = Math.max(state.matchIndex, snapshot.index) as LogIndex;
  state.lastMark += 1;
  effects.push({ type: 'install', mark: state.lastMark, snapshot, discardsLog, thenSend: [ackOf(state, 0)] });
}

function hearLeader(state: State): void {
  state.leader = ownerOf(state, state.reign);
  resetElectionTimer(state);
}

/** Whether this node has the entry that the leader has at this position, in its log or in its snapshot. */
function hasEntry(state: State, { index, reign }: Position): boolean {
  return index <= state.matchIndex || reignAt(state, index) === reign;
}

/** Appends entries, and first removes those of an earlier leader that are in their place. */
function store(state: State, entries: readonly Entry[], effects: Effects): void {
  if (entries[0] === undefined) return;
  const kept = (entries[0].index - 1) as LogIndex;
  persist(state, kept < lastIndex(state) ? { truncateAfter: kept, entries } : { entries }, effects);
  state.entries.length = kept - state.snapshot.index;
  state.entries.push(...entries);
}

function ackOf(state: State, round: number): Outgoing<Message> {
  const { reign, matchIndex } = state;
  return { to: ownerOf(state, reign), message: { type: 'ack', reign, matchIndex, round } };
}
