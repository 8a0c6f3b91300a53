/**
 * The learner: a replica without a vote. It fetches committed entries from the members of its epoch, writes them to
 * disk and applies them, under any protocol.
 *
 * It implements the same interface as the protocols, so a replica runs it like one of them. It holds committed entries
 * only, so it never truncates its log, and a crash cannot make it break a promise.
 * [PaxosSimple §2.3], [RaftThesis §4.2.1]
 */
import { assertNever, invariant, type NodeId, type Random, seededRandom } from '@quorate/core';
import type {
  Effect,
  Entry,
  Input,
  LogIndex,
  Protocol,
  ProtocolOptions,
  ProtocolStatus,
  RecoveredState,
  Reign,
} from '../protocol.ts';
import { decodeMessage, encodeMessage, type LearnerMessage, type Page } from './message.ts';

/** How many pages may wait for the disk before the learner stops asking for more. */
const unsyncedPagesMax = 8;

export interface LearnerState {
  readonly options: ProtocolOptions;
  readonly diskId: string;
  /** See `Ask`. */
  readonly firstVersion: number | undefined;
  readonly random: Random;
  /** The last index that it has learned and reported as committed. */
  learnedUpTo: LogIndex;
  snapshotIndex: LogIndex;
  /** The reign of the newest entry learned. */
  reign: Reign;
  /** The member that it asks, until that one stops answering. */
  catchUpSource: NodeId;
  /** When to ask next. */
  askAtMs: number;
  unansweredAsks: number;
  lastWrite: number;
  durableWrite: number;
  /** Whether it has stopped asking because the disk is behind. */
  isHeldUp: boolean;
  /** The recovered entries, which are committed; reported in the first step. */
  recovered: readonly Entry[];
}

type Effects = Effect<LearnerMessage>[];

/** The learner for a node with this disk id. */
export function learnerOn(diskId: string, firstVersion?: number): Protocol<LearnerState, LearnerMessage> {
  return {
    name: 'learner',
    start: (options, recovered, nowMs) => start({ diskId, firstVersion }, options, recovered, nowMs),
    step,
    status,
    // A learner has made no promise that it would have to remember.
    foundingHardState: () => new Uint8Array(0),
    committedFrom: () => undefined,
    encodeMessage,
    decodeMessage,
    inspect: (state) => ({
      ...status(state),
      entriesAbove: () => [],
      promisedReign: 0 as Reign,
      votedFor: undefined,
    }),
  };
}

function start(
  { diskId, firstVersion }: Pick<LearnerState, 'diskId' | 'firstVersion'>,
  options: ProtocolOptions,
  recovered: RecoveredState,
  nowMs: number,
): LearnerState {
  const random = seededRandom(options.seed);
  const catchUpSources = catchUpSourcesIn(options);
  const catchUpSource = catchUpSources[random.below(catchUpSources.length)];
  invariant(catchUpSource !== undefined, 'an epoch has members to learn from');
  return {
    options,
    diskId,
    firstVersion,
    random,
    learnedUpTo: recovered.snapshot.index,
    snapshotIndex: recovered.snapshot.index,
    reign: recovered.entries.at(-1)?.reign ?? recovered.snapshot.reign,
    catchUpSource,
    askAtMs: nowMs,
    unansweredAsks: 0,
    lastWrite: 0,
    durableWrite: 0,
    isHeldUp: false,
    recovered: recovered.entries,
  };
}

function step(state: LearnerState, input: Input<LearnerMessage>, nowMs: number, effects: Effects): void {
  if (state.recovered.length > 0) {
    const { recovered } = state;
    state.recovered = [];
    commit(state, recovered, effects);
  }
  switch (input.type) {
    case 'tick':
      if (nowMs >= state.askAtMs) ask(state, nowMs, effects);
      return;
    case 'receive':
      if (input.message.type === 'page' && state.options.members.includes(input.from))
        onPage(state, input.message, nowMs, effects);
      return;
    case 'persisted':
      state.durableWrite = input.mark;
      if (state.isHeldUp) ask(state, nowMs, effects);
      return;
    case 'propose':
      effects.push({ type: 'refused', reason: 'not-leader' });
      return;
    case 'read':
      effects.push({ type: 'read-refused', read: input.read });
      return;
    case 'snapshot-received':
      onSnapshotReceived(state, input.last, nowMs, effects);
      return;
    case 'compacted':
      state.snapshotIndex = input.index;
      return;
    case 'peer-down':
    case 'peer-silent':
      if (input.peer === state.catchUpSource) changeCatchUpSource(state, nowMs);
      return;
    case 'transfer':
    case 'seal':
    case 'announce':
    case 'snapshot-sent':
      return;
    default:
      assertNever(input, 'input');
  }
}

/**
 * Whether the answer to its last request may be crossing a slow network. The learner then gets no ticks, on which it would
 * ask again and turn to another member.
 */
export function isAnswerInTransit(
  state: LearnerState,
  nowMs: number,
  movedAtMs: (peer: NodeId) => number,
): boolean {
  const { members, heartbeatMs } = state.options;
  // A snapshot may come from a member that it has asked earlier.
  return state.unansweredAsks > 0 && members.some((peer) => nowMs - movedAtMs(peer) < 2 * heartbeatMs);
}

function ask(state: LearnerState, nowMs: number, effects: Effects): void {
  const { heartbeatMs, members } = state.options;
  // The disk is behind, so further entries would only wait in memory.
  state.isHeldUp = state.lastWrite - state.durableWrite >= unsyncedPagesMax;
  if (state.isHeldUp) return;
  if (state.unansweredAsks >= 3 && members.length > 1) changeCatchUpSource(state, nowMs);
  state.unansweredAsks += 1;
  state.askAtMs = nowMs + heartbeatMs;
  const from = (state.learnedUpTo + 1) as LogIndex;
  effects.push({
    type: 'send',
    to: state.catchUpSource,
    message: { type: 'ask', from, diskId: state.diskId, firstVersion: state.firstVersion },
  });
}

function onPage(state: LearnerState, page: Page, nowMs: number, effects: Effects): void {
  state.unansweredAsks = 0;
  const learnedBefore = state.learnedUpTo;
  const fresh = page.entries.filter(({ index }) => index > state.learnedUpTo);
  const first = fresh[0];
  if (first !== undefined && first.index === state.learnedUpTo + 1) {
    state.lastWrite += 1;
    effects.push({ type: 'persist', mark: state.lastWrite, entries: fresh, thenSend: [] });
    commit(state, fresh, effects);
  }
  const isBehind = page.commitIndex > state.learnedUpTo;
  // Only the leader can give it a vote, so the leader has to see that it has caught up.
  if (!isBehind && page.leader !== undefined && state.options.members.includes(page.leader))
    state.catchUpSource = page.leader;
  // Ask for more at once, but only after a page with new entries: a duplicated page would cause a second request for
  // the same entries, and the duplicates would multiply.
  const mayAskAtOnce = isBehind && state.learnedUpTo > learnedBefore;
  if (!isBehind) state.askAtMs = nowMs + state.options.heartbeatMs / 5;
  if (mayAskAtOnce) ask(state, nowMs, effects);
}

function commit(state: LearnerState, entries: readonly Entry[], effects: Effects): void {
  const first = entries[0];
  const last = entries.at(-1);
  if (first === undefined || last === undefined) return;
  invariant(first.index === state.learnedUpTo + 1, 'a learner learns one entry after the other');
  state.learnedUpTo = last.index;
  state.reign = last.reign;
  effects.push({ type: 'committed', entries });
}

function onSnapshotReceived(
  state: LearnerState,
  last: { readonly index: LogIndex; readonly reign: Reign },
  nowMs: number,
  effects: Effects,
): void {
  state.askAtMs = nowMs;
  if (last.index <= state.learnedUpTo) return;
  state.learnedUpTo = last.index;
  state.snapshotIndex = last.index;
  state.reign = last.reign;
  state.lastWrite += 1;
  effects.push({ type: 'install', mark: state.lastWrite, snapshot: last, discardsLog: true, thenSend: [] });
}

/** The members without the learner itself: one that is being replaced has the name of a member. */
function catchUpSourcesIn({ self, members }: ProtocolOptions): readonly NodeId[] {
  const others = members.filter((member) => member !== self);
  return others.length === 0 ? members : others;
}

function changeCatchUpSource(state: LearnerState, nowMs: number): void {
  const others = catchUpSourcesIn(state.options).filter((member) => member !== state.catchUpSource);
  state.catchUpSource = others[state.random.below(Math.max(others.length, 1))] ?? state.catchUpSource;
  state.unansweredAsks = 0;
  state.askAtMs = nowMs;
}

function status(state: LearnerState): ProtocolStatus {
  return {
    role: 'learner',
    leader: undefined,
    reign: state.reign,
    commitIndex: state.learnedUpTo,
    lastIndex: state.learnedUpTo,
    snapshotIndex: state.snapshotIndex,
  };
}
