/** The state of a node, and the changes to it that all roles share. */
import type {
  Effect,
  Entry,
  Founding,
  LogIndex,
  ProtocolOptions,
  ProtocolStatus,
  RecoveredState,
  Reign,
} from 'quorate';
import { decodeValue, encodeValue, integer, type NodeId } from 'quorate/core';
import { type Log, lastIndex } from './log.js';
import type { Message } from './message.js';

export type Effects = Effect<Message>[];

export interface State extends Log {
  readonly options: ProtocolOptions;
  nowMs: number;
  /** The highest reign that this node has seen. It is the whole hard state. */
  reign: Reign;
  leader: NodeId | undefined;
  commitIndex: LogIndex;
  /** The log is known to match that of the current reign's leader up to this index. */
  matchIndex: LogIndex;
  /** The number of the latest write. */
  lastMark: number;
  electionDueMs: number;
  /** Whether this node is the designated leader of a new epoch, and has yet to take its first step. */
  isAppointed: boolean;
  candidacy: Candidacy | undefined;
  leadership: Leadership | undefined;
}

export interface Candidacy {
  /** The write that makes the claimed reign durable. */
  readonly mark: number;
  readonly votes: Set<NodeId>;
}

export interface Leadership {
  /** The index of the empty entry that began this reign. */
  readonly firstIndex: LogIndex;
  readonly followers: Map<NodeId, Follower>;
  /** The leader's own log is durable up to this index. */
  durableIndex: LogIndex;
  /** The writes that are not durable yet, oldest first. */
  unsynced: { readonly mark: number; readonly lastIndex: LogIndex }[];
  uncommittedBytes: number;
  /** Counts the requests for a confirmation that this node still leads. */
  round: number;
  reads: { readonly read: number; readonly round: number }[];
  transfer: { readonly to: NodeId; readonly sinceMs: number; isOffered: boolean } | undefined;
}

/** What the leader knows about one follower. */
export interface Follower {
  readonly id: NodeId;
  /** The follower has the leader's log on disk up to this index. Undefined until its first answer. */
  matchIndex: LogIndex | undefined;
  /** Entries up to this index were sent. No more follow until they are acknowledged or presumed lost. */
  sentIndex: number;
  sentMs: number;
  heardMs: number;
  ackedRound: number;
  isReceivingSnapshot: boolean;
}

export function start(options: ProtocolOptions, recovered: RecoveredState, nowMs: number): State {
  const { hardState, snapshot, entries } = recovered;
  const state: State = {
    options,
    nowMs,
    reign: integer<Reign>()(hardState === undefined ? 0 : decodeValue(hardState), 'hard state'),
    leader: undefined,
    snapshot,
    entries: [...entries],
    commitIndex: snapshot.index,
    matchIndex: snapshot.index,
    lastMark: 0,
    electionDueMs: 0,
    isAppointed: options.isAppointed === true,
    candidacy: undefined,
    leadership: undefined,
  };
  resetElectionTimer(state);
  return state;
}

export function status(state: State): ProtocolStatus {
  const { leader, reign, commitIndex, snapshot } = state;
  const role = state.leadership ? 'leader' : state.candidacy ? 'candidate' : 'follower';
  return { role, leader, reign, commitIndex, lastIndex: lastIndex(state), snapshotIndex: snapshot.index };
}

/** Reign 1 belongs to the first member, reign 2 to the second, and so on in a ring. */
export function ownerOf({ options: { members } }: State, reign: Reign): NodeId {
  return members[(reign + members.length - 1) % members.length] as NodeId;
}

/** Returns how many reigns of other members lie between the current reign and this node's next one. */
export function turnsToWait({ options: { members, self }, reign }: State): number {
  return (members.indexOf(self) + members.length - (reign % members.length)) % members.length;
}

export function foundingHardState({ members, appointed, reign }: Founding): Uint8Array {
  return encodeValue(Math.max(reign, members.indexOf(appointed) + 1));
}

/** The member whose turn is next times out first, so that members rarely compete. */
export function resetElectionTimer(state: State): void {
  state.electionDueMs = state.nowMs + state.options.electionTimeoutMs[0] * (1 + turnsToWait(state) / 2);
}

/** Ends a candidacy or a leadership. If no leader is heard in time, the turn passes to the next member. */
export function becomeFollower(state: State, effects: Effects): void {
  resetElectionTimer(state);
  for (const { read } of state.leadership?.reads ?? []) effects.push({ type: 'read-refused', read });
  state.leader = undefined;
  state.candidacy = undefined;
  state.leadership = undefined;
}

type Write = Partial<Omit<Effect<Message> & { type: 'persist' }, 'type' | 'mark'>>;

/** Requests a write and returns its mark. The messages in `thenSend` wait for it and for all earlier writes. */
export function persist(state: State, write: Write, effects: Effects): number {
  state.lastMark += 1;
  effects.push({ type: 'persist', mark: state.lastMark, entries: [], thenSend: [], ...write });
  return state.lastMark;
}

/** Returns the entries that have become committed. */
export function commitTo(state: State, index: number, effects: Effects): readonly Entry[] {
  if (index <= state.commitIndex) return [];
  const entries = state.entries.slice(state.commitIndex - state.snapshot.index, index - state.snapshot.index);
  state.commitIndex = index as LogIndex;
  effects.push({ type: 'committed', entries });
  return entries;
}
