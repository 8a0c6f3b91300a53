/**
 * The state of one member. It is always an acceptor and a learner, and a proposer when there is need for one.
 *
 * Only `promised` and the values in `log` must outlive the process. They are durable before anybody is told of them.
 */
import { CodedError, invariant, type NodeId, type Random, seededRandom } from '@quorate/core';
import { type ElectionBackOff, newElectionBackOff } from '../leadership/election-back-off.ts';
import { type BuiltInOptions, type LeaderLease, leaderHeardAtStartMs } from '../leadership/leader-lease.ts';
import type { LeadershipTransfer } from '../leadership/leadership-transfer.ts';
import type { LateMessages } from '../leadership/peer-down-notices.ts';
import type { PendingGrant } from '../leadership/pending-grant.ts';
import type { Quiescence } from '../leadership/quiescence.ts';
import type { ReadConfirmation } from '../leadership/read-confirmation.ts';
import type { SpareFollowers } from '../leadership/spare-followers.ts';
import type { Entry, ProtocolOptions, RecoveredState } from '../protocol.ts';
import type { AcceptorSet } from './acceptor-set.ts';
import { acceptorCountMax, type Ballot, laterSlot, noBallot, noSlot, type Slot } from './ballot.ts';
import type { AcceptanceTally } from './chosen-rule.ts';
import { backOffFactor, type FailedBallots, noteBallotPassed, type Present } from './failed-ballots.ts';
import { decodeHardState } from './hard-state.ts';
import { Outbox } from './outbox.ts';
import type { PeerProgress } from './peer-progress.ts';
import { type PhaseQuorums, phaseQuorums } from './phase-quorums.ts';
import { SlotLog } from './slot-log.ts';
import type { ReportedValues } from './value-adoption.ts';

/** Proposes nothing: follows a leader, or waits until it is time to stand. */
export interface Idle {
  readonly phase: 'idle';
}

/** Asks whether it would find a phase-1 quorum, without raising a ballot. */
export interface PreVoting {
  readonly phase: 'pre-voting';
  readonly preVote: number;
  granted: AcceptorSet;
  resendAtMs: number;
}

/** In phase 1 of `ballot`. */
export interface Preparing {
  readonly phase: 'preparing';
  readonly ballot: Ballot;
  readonly fromSlot: Slot;
  /** The ballot whose leader transferred its lead to this proposer; `noBallot` if none did. */
  readonly transferredFrom: Ballot;
  /** The write that makes the proposer's own promise durable. */
  readonly promiseMark: number;
  /** Acceptors whose promise is complete, this one's own included once it is durable. */
  promisedBy: AcceptorSet;
  /** Where the next page of an incomplete promise begins. */
  readonly nextPages: Map<NodeId, Slot>;
  readonly reported: ReportedValues;
  resendAtMs: number;
}

export interface Transfer extends LeadershipTransfer {
  /** The successor was sent a round of heartbeats that says that everything up to here is chosen. */
  announcedUpTo: Slot;
}

/** Phase 1 of `ballot` is done: proposes values in phase 2, slot after slot. */
export interface Leading {
  readonly phase: 'leading';
  readonly ballot: Ballot;
  /** The last slot that phase 1 found open; a read waits until all up to it are chosen. */
  readonly recoveredUpTo: Slot;
  /** The last slot proposed under this ballot. */
  lastProposed: Slot;
  readonly tally: AcceptanceTally;
  /** What this node has accepted from itself and not yet made durable, in the order of the marks. */
  readonly ownWrites: { readonly mark: number; readonly first: Slot; readonly last: Slot }[];
  readonly peers: ReadonlyMap<NodeId, PeerProgress>;
  readonly spare: SpareFollowers;
  /** Payload bytes proposed and not chosen yet. */
  uncommittedBytes: number;
  round: number;
  heartbeatAtMs: number;
  readonly reads: ReadConfirmation;
  readonly lease: LeaderLease;
  transfer: Transfer | undefined;
  readonly quiescence: Quiescence;
}

export type Proposer = Idle | PreVoting | Preparing | Leading;

export const idle: Idle = { phase: 'idle' };

/** A page of a report that has left, or will when it is durable. */
export interface ReportUnderWay {
  readonly ballot: Ballot;
  readonly fromSlot: Slot;
  readonly bytes: number;
  readonly sentAtMs: number;
  /** How often it was sent again. */
  readonly copies: number;
}

export interface MultiPaxosState {
  readonly options: ProtocolOptions;
  /** The place of this node among the members. */
  readonly ordinal: number;
  readonly ordinals: ReadonlyMap<NodeId, number>;
  readonly peers: readonly NodeId[];
  readonly quorums: PhaseQuorums;
  readonly random: Random;
  readonly outbox: Outbox;
  /** The time of the step in progress, or of the last one. */
  nowMs: number;
  /** @internal See `ProtocolStatus`. */
  backlogSentAtMs?: number | undefined;

  // The acceptor.

  /**
   * The highest ballot promised. Invariants: it never decreases; it is at least the ballot of every value in `log`;
   * and it is at least the ballot at which any slot that is known to be chosen was first chosen (`learner.ts` says
   * why).
   */
  promised: Ballot;
  /** Invariant: the ballot of a slot's value never decreases, except to the ballot it was chosen at. */
  readonly log: SlotLog;

  // The learner.

  /** Every slot up to here is known to be chosen, held here or in the snapshot. */
  chosenUpTo: Slot;
  /** What the hard state said about `chosenUpTo` at the start; told to the state machine in the first step. */
  readonly recoveredChosenUpTo: Slot;
  /** The watermark last heard from the leader of `promised`. */
  leaderWatermark: Slot;
  /** When a learner that is behind the watermark asks for what it lacks. */
  catchUpAtMs: number;
  /** How many heartbeats it waits for a page before it asks again. More than one on a slow link. */
  catchUpHeartbeats: number;
  /** The write of the last page of it: the next one is not asked for before that is durable. */
  catchUpMark: number;
  /** Peers that are being sent a snapshot, and when they may be offered the next one. */
  readonly snapshotOffers: Map<NodeId, number>;

  // Who leads.

  leader: NodeId | undefined;
  /** When a leader was last heard, or this node started; -Infinity when it need not stick to that leader any more. */
  leaderHeardMs: number;
  readonly lateMessages: LateMessages;
  /** The leader that this node follows has fallen silent, and said so: no election timer runs. */
  isQuiesced: boolean;
  /** A command that ends the epoch was proposed here: this node holds no lease any more, also as a later leader. */
  isSealed: boolean;
  /** When this node stands, or gives up the attempt that is under way. */
  standAtMs: number;
  /** The last page of a phase-1 report that it sent. */
  report: ReportUnderWay | undefined;
  /** A promise that is being written, to itself or another proposer: nobody stands meanwhile. */
  pendingPromise: PendingGrant | undefined;
  readonly electionBackOff: ElectionBackOff;
  readonly failedBallots: FailedBallots;
  /** The highest ballot heard of, promised or not. */
  highestBallotSeen: Ballot;
  preVoteCount: number;
  proposer: Proposer;
  /** This node is the designated leader of an epoch that has just begun: it leads from its first step on. */
  isDesignated: boolean;
}

/** @throws CodedError `ERR_LOG_CORRUPT` if what was recovered cannot have been written by this protocol */
export function startState(
  options: BuiltInOptions,
  recovered: RecoveredState,
  nowMs: number,
): MultiPaxosState {
  const { members, self } = options;
  const ordinal = members.indexOf(self);
  invariant(ordinal >= 0, `${self} is one of the members`);
  invariant(members.length <= acceptorCountMax, `at most ${acceptorCountMax} members`);
  const random = seededRandom(options.seed);
  const { promised, chosenUpTo, log } = recoverAcceptor(recovered);
  return {
    options,
    ordinal,
    ordinals: new Map(members.map((member, at) => [member, at])),
    peers: members.filter((member) => member !== self),
    quorums: phaseQuorums(members.length, options.acceptQuorum),
    random,
    outbox: new Outbox(chosenUpTo),
    nowMs,
    backlogSentAtMs: undefined,
    promised,
    log,
    chosenUpTo: recovered.appliedIndex ?? recovered.snapshot.index,
    recoveredChosenUpTo: chosenUpTo,
    leaderWatermark: noSlot,
    catchUpAtMs: nowMs,
    catchUpHeartbeats: 1,
    catchUpMark: 0,
    snapshotOffers: new Map(),
    leader: undefined,
    leaderHeardMs: leaderHeardAtStartMs(options, nowMs),
    lateMessages: new Map(),
    isQuiesced: false,
    isSealed: false,
    report: undefined,
    pendingPromise: undefined,
    electionBackOff: newElectionBackOff(backOffDoublingsMax),
    // Alone there is no leader to wait for.
    standAtMs:
      members.length === 1 ? nowMs : nowMs + (options.firstTurnMs ?? drawElectionTimeoutMs(options, random)),
    failedBallots: { count: 0, chosenUpTo: noSlot, lastAtMs: nowMs },
    highestBallotSeen: promised,
    preVoteCount: random.below(2 ** 31),
    proposer: idle,
    isDesignated: options.isAppointed ?? false,
  };
}

/** However often the disk stalls, the wait is the same: twice the longest silence. */
const backOffDoublingsMax = 1;

export function drawElectionTimeoutMs(options: ProtocolOptions, random: Random): number {
  const [min, max] = options.electionTimeoutMs;
  return min + random.next() * (max - min);
}

/** The longest time that a leader, its acceptors and its disk may be silent; longer while nothing is chosen. */
export function silenceMsMax(state: MultiPaxosState): number {
  return state.options.electionTimeoutMs[1] * backOffFactorOf(state);
}

/** By how much all waits are longer than usual: see `failed-ballots.ts`. */
export function backOffFactorOf(state: MultiPaxosState): number {
  return backOffFactor(state.failedBallots, progressSinceBallot(state));
}

/** Another ballot is promised. */
export function countBallot(state: MultiPaxosState): void {
  noteBallotPassed(state.failedBallots, progressSinceBallot(state));
}

function progressSinceBallot({ chosenUpTo, nowMs, options }: MultiPaxosState): Present {
  return { chosenUpTo, nowMs, electionTimeoutMaxMs: options.electionTimeoutMs[1] };
}

/** Puts a value that was accepted or learned into its slot, to be durable with this step's write. */
export function writeEntry(state: MultiPaxosState, entry: Entry): void {
  state.log.put(entry);
  state.outbox.write(entry);
}

/** The ordinal of a member; undefined for a stranger. */
export function ordinalOf(state: MultiPaxosState, node: NodeId): number | undefined {
  return state.ordinals.get(node);
}

function recoverAcceptor(recovered: RecoveredState): {
  readonly promised: Ballot;
  readonly chosenUpTo: Slot;
  readonly log: SlotLog;
} {
  const hardState =
    recovered.hardState === undefined
      ? { promised: noBallot, chosenUpTo: noSlot }
      : decodeHardState(recovered.hardState);
  const log = new SlotLog();
  log.forget(recovered.snapshot.index);
  let heldWithoutGap = recovered.snapshot.index;
  for (const entry of recovered.entries) {
    // A promise is durable before what was accepted under it: a value above it means that the log lost one.
    if (entry.reign > hardState.promised) {
      throw corrupt(`slot ${entry.index} was accepted at ${entry.reign}, above the promise`, hardState);
    }
    log.put(entry);
    if (entry.index === heldWithoutGap + 1) heldWithoutGap = entry.index;
  }
  if (hardState.chosenUpTo > heldWithoutGap) {
    throw corrupt(`slot ${heldWithoutGap + 1} was chosen and durable, and is missing`, hardState);
  }
  const chosenUpTo = laterSlot(hardState.chosenUpTo, recovered.appliedIndex ?? recovered.snapshot.index);
  return { promised: hardState.promised, chosenUpTo, log };
}

function corrupt(
  message: string,
  details: { readonly promised: Ballot; readonly chosenUpTo: Slot },
): CodedError {
  return new CodedError('ERR_LOG_CORRUPT', message, { ...details });
}
