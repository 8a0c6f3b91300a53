/**
 * The state of one Raft server, and what does not depend on its role. [Raft fig. 2]
 */
import { assertNever, invariant, type NodeId, type Random, seededRandom } from '@quorate/core';
import { type ElectionBackOff, newElectionBackOff } from '../leadership/election-back-off.ts';
import { type BuiltInOptions, type LeaderLease, leaderHeardAtStartMs } from '../leadership/leader-lease.ts';
import type { LeadershipTransfer } from '../leadership/leadership-transfer.ts';
import type { LateMessages } from '../leadership/peer-down-notices.ts';
import type { Quiescence } from '../leadership/quiescence.ts';
import type { ReadConfirmation } from '../leadership/read-confirmation.ts';
import type { SpareFollowers } from '../leadership/spare-followers.ts';
import type {
  Effect,
  Entry,
  Founding,
  LogIndex,
  PageLimits,
  ProtocolInspection,
  ProtocolOptions,
  ProtocolStatus,
  RecoveredState,
  Role,
} from '../protocol.ts';
import { Durability, type WriteContext } from './durability.ts';
import { decodeHardState, encodeHardState } from './hard-state.ts';
import { RaftLog, type Term } from './log.ts';
import type { RaftMessage } from './message.ts';
import type { Progress } from './progress.ts';

export interface Follower {
  readonly name: 'follower';
  /** The leader of the current term, once it was heard. */
  readonly leader: NodeId | undefined;
  /** The leader has fallen silent, and said so: no election timer runs. */
  isQuiesced: boolean;
}

/** Asks for votes, or for pre-votes. They are kept as a set, so that a duplicate does not count twice. */
export interface Campaigner {
  readonly name: 'pre-candidate' | 'candidate';
  readonly grantedBy: Set<NodeId>;
  /** Whoever answered, yes or no; the others are asked again. */
  readonly answeredBy: Set<NodeId>;
  /** The term whose leader asked this server to stand; 0 when it stands by itself. */
  readonly transferredFrom: Term;
  askAgainAtMs: number;
  /** Until then a pre-candidate claims precedence over its rivals; see {@link hasPrecedence}. */
  insistsUntilMs: number;
}

export interface Leader {
  readonly name: 'leader';
  /** One per peer, in the order of the members. */
  readonly progress: ReadonlyMap<NodeId, Progress>;
  readonly spare: SpareFollowers;
  readonly reads: ReadConfirmation;
  readonly lease: LeaderLease;
  transfer: LeadershipTransfer | undefined;
  readonly quiescence: Quiescence;
  /** The newest heartbeat round that was sent. */
  round: number;
  heartbeatDueMs: number;
  /** Payload bytes of the entries above commitIndex. */
  uncommittedBytes: number;
}

export interface RaftState {
  readonly options: ProtocolOptions;
  /** The members without this server, sorted. */
  readonly peers: readonly NodeId[];
  readonly random: Random;
  readonly log: RaftLog;
  readonly durability: Durability;
  /** Latest term this server has seen. Never decreases. */
  currentTerm: Term;
  /** Who got this server's vote in currentTerm. Set at most once a term. */
  votedFor: NodeId | undefined;
  /** Highest index known to be committed, and emitted as such. Never decreases. */
  commitIndex: LogIndex;
  role: Follower | Campaigner | Leader;
  /** Unless this server leads: when it stands for election. */
  electionDueMs: number;
  /** When a leader was last heard, or this server started; -Infinity when it need not stick to that leader any more. */
  leaderHeardMs: number;
  /** The term of that leader; after a start, the newest that it can have been. */
  leaderHeardTerm: Term;
  /** After an unbound start, the peers may still be opening until then, and miss what is sent to them. */
  readonly peersOpenByMs: number;
  readonly lateMessages: LateMessages;
  readonly electionBackOff: ElectionBackOff;
  nowMs: number;
  /** @internal See `ProtocolStatus`. */
  backlogSentAtMs?: number | undefined;
  /** This server is the designated leader of an epoch that has just begun: it leads from its first step on. */
  isDesignated: boolean;
  /** What the last `role` effect said. */
  told: Pick<ProtocolStatus, 'role' | 'leader' | 'reign'>;
}

/** Pushed to by every handler, in the order in which things shall happen. */
export type Effects = Effect<RaftMessage>[];

export function start(options: BuiltInOptions, recovered: RecoveredState, nowMs: number): RaftState {
  const { members, self } = options;
  invariant(members.includes(self), 'a server is one of the members');
  const snapshot = { index: recovered.snapshot.index, term: recovered.snapshot.reign };
  const log = new RaftLog(snapshot, recovered.entries);
  const { currentTerm, votedFor } =
    recovered.hardState === undefined
      ? { currentTerm: 0 as Term, votedFor: undefined }
      : decodeHardState(recovered.hardState);
  invariant(currentTerm >= log.last.term, 'the hard state is as new as the log');
  const state: RaftState = {
    options,
    peers: members.filter((member) => member !== self),
    random: seededRandom(options.seed),
    log,
    durability: new Durability({ lastIndex: log.lastIndex, term: currentTerm }),
    currentTerm,
    votedFor,
    commitIndex: recovered.appliedIndex ?? snapshot.index,
    role: { name: 'follower', leader: undefined, isQuiesced: false },
    // Alone there is nobody to wait for.
    electionDueMs: members.length === 1 ? nowMs : nowMs + (options.firstTurnMs ?? 0),
    leaderHeardMs: leaderHeardAtStartMs(options, nowMs),
    leaderHeardTerm: currentTerm,
    peersOpenByMs: options.isUnbound === true ? nowMs + options.electionTimeoutMs[1] : nowMs,
    lateMessages: new Map(),
    electionBackOff: newElectionBackOff(backOffDoublingsMax),
    nowMs,
    backlogSentAtMs: undefined,
    isDesignated: options.isAppointed ?? false,
    told: { role: 'follower', leader: undefined, reign: currentTerm },
  };
  if (state.peers.length > 0 && options.firstTurnMs === undefined) resetElectionTimer(state);
  return state;
}

/** How often a server doubles the time for which it leaves elections to others, while its disk stalls again and again. */
const backOffDoublingsMax = 6;

export const initialTerm = 1 as Term;

/**
 * The initial state of a member: it has voted for the designated leader in the first term, so that no election is
 * needed. Whoever joins in a later term has not voted in that one.
 */
export function foundingHardState({ appointed, reign }: Founding): Uint8Array {
  if (reign > initialTerm) return encodeHardState({ currentTerm: reign, votedFor: undefined });
  return encodeHardState({ currentTerm: initialTerm, votedFor: appointed });
}

/** Draws a new election timeout from now on. [Raft §5.2] */
export function resetElectionTimer(state: RaftState): void {
  const [min, max] = state.options.electionTimeoutMs;
  state.electionDueMs = state.nowMs + min + state.random.next() * (max - min);
}

/** When a campaigner repeats the requests that it sends now. While the peers open, pre-votes go out at every tick. */
export function askAgainAtMs({ nowMs, peersOpenByMs, options }: RaftState, name: Campaigner['name']): number {
  return name === 'pre-candidate' && nowMs < peersOpenByMs ? nowMs : nowMs + options.heartbeatMs;
}

/** Commits up to `index` and says so; nothing happens when that is no news. */
export function commitTo(state: RaftState, index: LogIndex, effects: Effects): void {
  if (index <= state.commitIndex) return;
  const entries = state.log.between({ from: (state.commitIndex + 1) as LogIndex, to: index });
  state.commitIndex = index;
  effects.push({ type: 'committed', entries });
  if (state.role.name === 'leader') {
    for (const { payload } of entries) state.role.uncommittedBytes -= payload.byteLength;
  }
}

export function writeContext(state: RaftState): WriteContext {
  const { currentTerm, votedFor, log, nowMs } = state;
  return { hardState: { currentTerm, votedFor }, lastIndex: log.lastIndex, nowMs };
}

export function status(state: RaftState): ProtocolStatus {
  return {
    role: neutralRole(state.role),
    leader: knownLeader(state),
    reign: state.currentTerm,
    commitIndex: state.commitIndex,
    lastIndex: state.log.lastIndex,
    snapshotIndex: state.log.snapshot.index,
    rests: isQuiesced(state),
    backlogSentAtMs: state.backlogSentAtMs,
  };
}

function isQuiesced({ role }: RaftState): boolean {
  if (role.name === 'leader') return role.quiescence.isQuiesced;
  return role.name === 'follower' && role.isQuiesced;
}

export function committedFrom(
  { log, commitIndex }: RaftState,
  from: LogIndex,
  limits: PageLimits,
): readonly Entry[] | undefined {
  if (from <= log.snapshot.index) return undefined;
  if (from > commitIndex) return [];
  return log.batch(from, limits).filter(({ index }) => index <= commitIndex);
}

export function inspect(state: RaftState): ProtocolInspection {
  const { log, currentTerm, votedFor } = state;
  const { role, leader, reign, commitIndex, lastIndex, snapshotIndex } = status(state);
  return {
    role,
    leader,
    reign,
    commitIndex,
    lastIndex,
    snapshotIndex,
    entriesAbove(index) {
      const from = (Math.max(index, log.snapshot.index) + 1) as LogIndex;
      return from > log.lastIndex ? [] : log.between({ from, to: log.lastIndex });
    },
    promisedReign: currentTerm,
    votedFor,
  };
}

export function knownLeader({ role, options }: RaftState): NodeId | undefined {
  switch (role.name) {
    case 'leader':
      return options.self;
    case 'follower':
      return role.leader;
    case 'pre-candidate':
    case 'candidate':
      return undefined;
    default:
      return assertNever(role, 'role');
  }
}

export function neutralRole({ name }: RaftState['role']): Role {
  return name === 'pre-candidate' ? 'candidate' : name;
}
