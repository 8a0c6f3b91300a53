/**
 * The replica of one group: it builds the parts that the folder consists of, and hands each message to one of them.
 *
 * A command goes from here to `proposals.ts`, `epoch-run.ts` (protocol and log), `apply-queue.ts`, `replicated-state.ts` and
 * `clients.ts`, which answers. The public methods further down are for events that concern several parts at once: another
 * leader, the end of an epoch, a received snapshot.
 */
import {
  type ActorRef,
  assertNever,
  type Clock,
  CodedError,
  type ErrorCode,
  errorToData,
  type NodeId,
  type Random,
} from '@quorate/core';
import type { SnapshotStore, WriteAheadLog } from '@quorate/storage';
import { type Epoch, mayBeReadOn, type NextEpoch } from '../format/epoch.ts';
import type {
  EpochChange,
  MemberStatus,
  ReplicaMessage,
  ReplicaStatus,
  SnapshotOffer,
} from '../format/message.ts';
import { decodeReplicaMessage, encodeReplicaMessage, noQueries } from '../format/message-codec.ts';
import { encodeStop } from '../format/payload.ts';
import type { ReplicaTuning } from '../format/tuning.ts';
import type { ProtocolStatus, Role } from '../protocol.ts';
import { noMachineMessage } from '../state/no-machine.ts';
import type { ReplicatedState } from '../state/replicated-state.ts';
import { ApplyQueue, mayListen } from './apply-queue.ts';
import {
  type Asker,
  answer,
  answerAsStopped,
  HandledRequests,
  refuse,
  reject,
  StatusWatchers,
  WaitingClients,
} from './clients.ts';
import type { EpochRun, InstallEffect } from './epoch-run.ts';
import type { Epochs, EpochsReplica } from './epochs.ts';
import { LeadTransfer } from './lead-transfer.ts';
import { LeaseClock } from './lease-clock.ts';
import { LogTime, Proposals } from './proposals.ts';
import { Reads } from './reads.ts';
import { Reconfiguration } from './reconfiguration.ts';
import { SnapshotExchange } from './snapshot-exchange.ts';
import { SnapshotKeeper } from './snapshots/snapshot-keeper.ts';
import { restoreSnapshot, type SnapshotPlace } from './snapshots/state-file.ts';
import { type Saving, StateChecks } from './state-checks.ts';
import { type Doubt, StateRepair } from './state-repair.ts';
import { Upgrade } from './upgrade.ts';
import { VersionGate } from './version-gate.ts';
import { WaitingReads } from './waiting-reads.ts';

/** What only some replicas are given. */
export interface ReplicaExtras {
  /** Called when entries or a snapshot were applied. */
  readonly onApplied?: (() => void) | undefined;
  /** Whether the group lives on some of the nodes. */
  readonly isPlaced?: boolean | undefined;
  /** For a named group, what is known of clients outlasts the replica. */
  readonly handled?: HandledRequests | undefined;
  readonly watchers?: StatusWatchers | undefined;
  /** For group 0: which members take part; undefined if this node does not, and so cannot tell. */
  readonly memberStatuses?: (() => readonly MemberStatus[] | undefined) | undefined;
}

export interface ReplicaParts extends ReplicaExtras {
  readonly node: NodeId;
  readonly group: number;
  readonly clock: Clock;
  /** Differs after each start of the node. */
  readonly random: Random;
  readonly log: WriteAheadLog;
  readonly snapshots: SnapshotStore;
  readonly state: ReplicatedState;
  /** The snapshot from which the state was restored. */
  readonly restoredFrom: SnapshotPlace | undefined;
  /** The last entry that is in the state. */
  readonly standsAt: SnapshotPlace | undefined;
  /** Payload bytes in the state that the snapshot does not hold. Default 0. */
  readonly replayedBytes?: number;
  readonly saving?: Saving | undefined;
  /** These two as the options of `openNode`. */
  readonly levelMax?: number | undefined;
  readonly nodeVersion?: string | undefined;
  /** Set if the state may not be used as it is. */
  readonly doubt?: Doubt | undefined;
  readonly tuning: ReplicaTuning;
  readonly mailboxDepth: () => number;
  /** The replica of this group on another node. */
  readonly peer: (node: NodeId) => ActorRef;
  /** Tells the operator of a problem that is not fatal. */
  readonly warn: (message: string, error?: unknown) => void;
  /** Called once when the replica stops for good; nothing is acknowledged after it. */
  readonly failed: (error: unknown) => void;
  /** Makes the epochs of this replica from what was recovered. */
  readonly epochs: (replica: EpochsReplica) => Epochs;
  /** Resolves when this node could run the algorithm of the change; rejects with the reason why not. */
  readonly tryAlgorithm: (change: EpochChange) => Promise<unknown>;
}

export class Replica implements EpochsReplica {
  readonly #parts: ReplicaParts;
  readonly #epochs: Epochs;
  readonly #handled: HandledRequests;
  readonly #clients = new WaitingClients();
  readonly #watchers: StatusWatchers;
  readonly #logTime: LogTime;
  readonly #leaseClock: LeaseClock;
  readonly #waitingReads: WaitingReads;
  readonly #checks: StateChecks;
  readonly #keeper: SnapshotKeeper;
  readonly #transfer: LeadTransfer;
  readonly #upgrade: Upgrade;
  readonly proposals: Proposals;
  readonly applyQueue: ApplyQueue;
  readonly reads: Reads;
  readonly reconfiguration: Reconfiguration;
  readonly exchange: SnapshotExchange;
  readonly repair: StateRepair;
  #leads = false;
  #failure: { readonly code: ErrorCode; readonly message: string } | undefined;
  #isStopped = false;

  constructor(parts: ReplicaParts) {
    this.#parts = parts;
    this.#handled = parts.handled ?? new HandledRequests();
    this.#watchers = parts.watchers ?? new StatusWatchers(() => this.status());
    const { node, group, clock, random, state, log, snapshots, tuning, warn } = parts;
    const { electionTimeoutMs } = tuning;
    const send = (to: NodeId, message: ReplicaMessage): void => this.send(to, message);
    this.#transfer = new LeadTransfer(node);
    this.#logTime = new LogTime(clock, state.timeMs);
    this.#epochs = parts.epochs(this);
    const epochs = this.#epochs;
    const { saving, standsAt, replayedBytes = 0 } = parts;
    const reportEveryMs = 2 * electionTimeoutMs[1];
    this.#checks = new StateChecks({
      node,
      group,
      clock,
      log,
      state,
      epochs,
      saving,
      nodeVersion: parts.nodeVersion,
      reportEveryMs,
      warn,
      replica: this,
    });
    const revokeMarks = (): void => this.#checks.revokeMarks();
    const saveState = (): void => this.#keeper.want();
    const repair = new StateRepair({ ...parts, epochs, revokeMarks, saveState, replica: this });
    this.repair = repair;
    this.#keeper = new SnapshotKeeper({
      group,
      state,
      snapshots,
      log,
      countsFrom: parts.restoredFrom,
      standsAt,
      saving: {
        get allowsSnapshots() {
          return !repair.isInDoubt && saving?.allowsSnapshots !== false;
        },
      },
      everyBytes: tuning.snapshotEveryBytes,
      clock,
      pauseMs: 4 * electionTimeoutMs[1],
      // After twice this time the other nodes would take this one for dead.
      standstillMsMax: electionTimeoutMs[0] / 2,
      waitMsMax: 100 * electionTimeoutMs[1],
      replica: this,
      warn,
    });
    if (standsAt !== undefined) this.#keeper.applied(standsAt, replayedBytes);
    this.applyQueue = new ApplyQueue({
      clock,
      state,
      isSuspended: repair.isInDoubt,
      divergence: this.#checks.divergence,
      keeper: this.#keeper,
      clients: this.#clients,
      replica: this,
    });
    this.exchange = new SnapshotExchange({
      group,
      clock,
      snapshots,
      keeper: this.#keeper,
      epochs,
      repair,
      firstTransfer: random.below(2 ** 32) * 2 ** 20,
      chunkBytes: tuning.snapshotChunkBytes,
      retryAfterMs: 4 * tuning.heartbeatMs,
      replica: this,
      warn,
    });
    this.#leaseClock = new LeaseClock({ clock, state, epochs, applyQueue: this.applyQueue, replica: this });
    this.#waitingReads = new WaitingReads({ clock, state, applyQueue: this.applyQueue });
    state.listenToTopics(this.#waitingReads);
    const upgrade = new Upgrade({ ...parts, epochs, applyQueue: this.applyQueue, replica: this });
    const gate = new VersionGate({ node, state, upgrade });
    this.#upgrade = upgrade;
    this.reads = new Reads({
      gate,
      waitingReads: this.#waitingReads,
      isElsewhere: () => this.#isElsewhere,
      firstRead: 1 + random.below(2 ** 32) * 2 ** 20,
      node,
      group,
      clock,
      state,
      epochs,
      applyQueue: this.applyQueue,
      send,
      retryAfterMs: 4 * electionTimeoutMs[1],
    });
    this.reconfiguration = new Reconfiguration({
      node,
      epochs,
      state,
      clock,
      learnerSilentMs: electionTimeoutMs[1],
      tryAlgorithm: parts.tryAlgorithm,
      invite: parts.isPlaced
        ? (to) => send(to, { type: 'invite', group, epoch: epochs.run.epoch.number })
        : undefined,
      replica: this,
    });
    this.proposals = new Proposals({
      node,
      state,
      clients: this.#clients,
      logTime: this.#logTime,
      leaseClock: this.#leaseClock,
      epochs,
      applyQueue: this.applyQueue,
      reconfiguration: this.reconfiguration,
      upgrade,
      gate,
      waitingBytesMax: tuning.uncommittedBytesMax,
    });
    this.#followRestored();
  }

  /** The epochs that are served: the present one, after the one before if that is still needed. */
  get runs(): readonly EpochRun[] {
    return this.#epochs.runs;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** Whether the replica has nothing to do until a message comes, so that it needs no ticks. */
  get isIdle(): boolean {
    const isAwaited = this.exchange.isSending || this.reconfiguration.isWaiting || !this.reads.isIdle;
    if (this.#isStopped || this.repair.isInDoubt) return this.#isStopped;
    return !isAwaited && this.#epochs.isIdle && this.#upgrade.isIdle;
  }

  /** Whether the replica has a vote and knows no leader. */
  get isLeaderless(): boolean {
    const { votingRole } = this.#epochs.run;
    return this.#takesPart && votingRole === 'voter' && this.#status().leader === undefined;
  }

  get #takesPart(): boolean {
    return !this.#isStopped && this.repair.leftOutFor === undefined;
  }

  get #isElsewhere(): boolean {
    const { isPlaced, state, node } = this.#parts;
    return isPlaced === true && !mayBeReadOn(node, state.epoch);
  }

  /** The present epoch. */
  get run(): EpochRun {
    return this.#epochs.run;
  }

  /** See `level.ts`. */
  get level(): number {
    return Math.max(this.#epochs.level, this.#parts.state.epoch.level);
  }

  /** Payload bytes that are committed and not in the state yet. */
  get unappliedBytes(): number {
    return this.applyQueue.waitingBytes;
  }

  /** Handles a message from a peer's replica or from a client. What cannot be decoded is reported and dropped. */
  receive(wire: unknown, from: ActorRef, fromNode: NodeId): void {
    try {
      const message = decodeReplicaMessage(wire);
      // A second copy is dropped without an answer, even by a stopped replica: a refusal would be wrong if the first copy
      // takes effect.
      if ('request' in message && !this.#handled.isFirst(from.address, message.request)) return;
      if (this.#takesPart || this.#helpsRepair(message)) this.#dispatch(message, from, fromNode);
      else answerAsStopped(message, from, this.#watchers);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#parts.warn(`a message from ${from.address} was refused`, error);
    }
  }

  /** A replica that is left out takes only snapshots, and news of later epochs, whose members it has to ask for one. */
  #helpsRepair(message: ReplicaMessage): boolean {
    if (this.#isStopped) return false;
    const isOfLaterEpoch = 'epoch' in message && message.epoch > this.#epochs.run.epoch.number;
    return isOfLaterEpoch || message.type === 'snapshot-offer' || message.type === 'snapshot-chunk';
  }

  /** Time has passed. The protocol, which may stand for election then, is told only if `mayElect`. */
  tick(mayElect: boolean): void {
    if (this.#isStopped) return;
    this.#epochs.tick(mayElect && (this.repair.mayElect || this.#leads));
    this.repair.tick();
    this.exchange.tick();
    this.reconfiguration.tick();
    if (!this.repair.isInDoubt) this.#upgrade.tick();
    this.reads.tick();
    this.#waitingReads.tick();
    this.#checks.tick(this.isIdle);
  }

  /** `peer` is a member of a later epoch, and can be asked for a snapshot. */
  epochPassed(peer: NodeId, epoch: number): void {
    this.#epochs.epochPassed(peer, epoch);
  }

  /** The thread of `peer` has ended. */
  peerDown(peer: NodeId): void {
    if (this.#takesPart) this.#epochs.peerDown(peer);
  }

  /** The node of `peer` has been silent for an election timeout, or the replica there has stopped for good. */
  peerSilent(peer: NodeId): void {
    if (this.#takesPart) this.#epochs.peerSilent(peer);
  }

  status(): ReplicaStatus {
    const { node, state } = this.#parts;
    const { role, reign, commitIndex } = this.#status();
    const { number, algorithm, acceptQuorum, members } = this.#epochs.run.epoch;
    const { leftOutFor } = this.repair;
    const failure = this.#failure ?? (leftOutFor && { code: leftOutFor.code, message: leftOutFor.message });
    return {
      node,
      role: failure === undefined ? role : 'failed',
      leader: failure === undefined ? this.#epochs.run.knownLeader : undefined,
      epoch: number,
      algorithm,
      acceptQuorum,
      members,
      reign,
      commitIndex,
      appliedIndex: state.appliedIndex,
      position: state.position,
      mailboxDepth: this.#parts.mailboxDepth(),
      snapshotBytes: this.exchange.receivedBytes,
      failure,
    };
  }

  /** Sends the status to the clients that watch it, if it has changed. */
  publish(): void {
    this.#watchers.publish();
  }

  /** Stops for good because of `error`: nothing is applied or acknowledged any more. */
  fail(error: unknown): void {
    if (this.#isStopped) return;
    const { code, message } = errorToData(error);
    this.#failure = { code: code as ErrorCode, message };
    this.#halt();
    this.#sendClientsOn();
    this.publish();
    this.#parts.failed(error);
  }

  /** Stops the replica; what is durable stays. */
  async stop(): Promise<void> {
    this.#halt(true);
    await this.exchange.stop();
  }

  /** Prepares an orderly stop. @returns false if it should be called again in a moment */
  settle(): boolean {
    try {
      return this.#isStopped || this.#checks.settle(this.#keeper.unsaved);
    } catch (error) {
      this.fail(error);
      return true;
    }
  }

  /** Takes a snapshot after `stop`, unless the state is in doubt. */
  async saveAfterStop(): Promise<void> {
    if (this.#checks.isSound) await this.#keeper.takeLast();
  }

  /** Stops the replica while its node goes on. Resolves when it will write nothing more, so that its data can be dropped. */
  async close(): Promise<void> {
    this.#halt();
    this.#sendClientsOn();
    await Promise.allSettled([this.exchange.stop(), this.#keeper.written]);
    // What waits for earlier writes may append further records, or begin to send a snapshot.
    await new Promise<void>((resolve) => this.#parts.log.append([], resolve));
    this.exchange.stopSending();
  }

  #sendClientsOn(): void {
    this.proposals.orphan();
    this.proposals.release();
    this.reads.refuseAll();
    this.#waitingReads.refuseAll();
  }

  #halt(isOrderly = false): void {
    this.#checks.stop(isOrderly);
    this.#isStopped = true;
    this.#upgrade.stop();
    this.#epochs.stop();
    this.reconfiguration.ended();
    this.exchange.stopSending();
    this.#keeper.stop();
    this.#leaseClock.stop();
    this.applyQueue.stop();
  }

  // --- messages ---------------------------------------------------------------------------------

  #dispatch(message: ReplicaMessage, from: ActorRef, fromNode: NodeId): void {
    const { group } = this.#parts;
    if ('group' in message && message.group !== group) return;
    switch (message.type) {
      case 'protocol':
        if (!this.#mayListen) return;
        return this.#epochs.receive(fromNode, message.epoch, message.wire);
      case 'learning':
        if (!this.#mayListen) return;
        return this.#epochs.receiveLearning(fromNode, message.epoch, message.wire);
      case 'epoch-passed':
      case 'invite':
        return this.#epochs.epochPassed(fromNode, message.epoch);
      case 'left-behind':
        return this.#epochs.leftBehind(fromNode, message.epoch);
      case 'ask-state':
        return this.repair.asked(fromNode, message);
      case 'read-index':
        return this.reads.readForPeer(fromNode, message);
      case 'read-index-reply':
        return this.reads.peerHasRead(message);
      case 'state-hash':
        return this.#compare(fromNode, message);
      case 'ask-versions':
        return this.send(fromNode, { type: 'versions', group, ...this.#upgrade.supported });
      case 'versions':
        return this.#upgrade.heard(fromNode, message);
      case 'snapshot-offer':
        return this.exchange.offered(fromNode, message);
      case 'snapshot-chunk':
        return this.exchange.chunk(fromNode, message);
      case 'snapshot-progress':
        return this.exchange.progress(fromNode, message);
      case 'propose':
        return this.proposals.receive(
          { client: from, request: message.request },
          message.payload,
          message.version,
        );
      case 'read':
        return this.#read({ client: from, request: message.request }, message);
      case 'cancel-read':
        return this.#waitingReads.cancel({ client: from, request: message.read });
      case 'transfer':
        return this.#transferTo({ client: from, request: message.request }, message.to);
      case 'reconfigure':
        return this.#reconfigure({ client: from, request: message.request }, message);
      case 'list-groups':
        return this.#listGroups({ client: from, request: message.request });
      case 'list-members':
        return this.#listMembers({ client: from, request: message.request });
      case 'placed':
        return this.proposals.proposePlaced(message.placed);
      case 'watch-status':
        return this.#watchers.watch(from);
      default:
        return assertNever(message, 'replica message');
    }
  }

  /** While the state is in doubt nothing is applied, and only the protocol can end that. */
  get #mayListen(): boolean {
    return this.repair.isInDoubt || mayListen(this.unappliedBytes, this.#parts.tuning.uncommittedBytesMax);
  }

  #read(asker: Asker, message: ReplicaMessage & { type: 'read' }): void {
    // A read without queries only confirms the leader, which needs no state machine.
    if (this.#parts.state.hasMachine || Buffer.compare(message.queries, noQueries) === 0)
      this.reads.read(asker, message);
    else reject(asker, 'ERR_MODULE_INVALID', noMachineMessage);
  }

  #listGroups(asker: Asker): void {
    if (!this.#takesOrders(asker)) return;
    this.whenCertain(asker, () => {
      answer(asker, {
        type: 'groups',
        request: asker.request,
        groups: [...this.#parts.state.catalog.entries()],
      });
    });
  }

  #listMembers(asker: Asker): void {
    if (!this.#takesOrders(asker)) return;
    const { node, memberStatuses } = this.#parts;
    const members = memberStatuses?.();
    if (members === undefined) refuse(asker, 'ERR_NOT_LEADER', `${node} reaches no majority`, undefined);
    else answer(asker, { type: 'members', request: asker.request, members });
  }

  #reconfigure(asker: Asker, { change, withinMs }: ReplicaMessage & { type: 'reconfigure' }): void {
    if (this.#takesOrders(asker))
      this.reconfiguration.begin(asker, this.#upgrade.carriedOver(change), withinMs);
  }

  #transferTo(asker: Asker, to: NodeId): void {
    if (this.#takesOrders(asker)) this.#transfer.begin(asker, to, this.#epochs.run);
  }

  /** Whether this replica leads and so may carry out an operator's request; if not, the client is told who does. */
  #takesOrders(asker: Asker): boolean {
    const { run, isMoving } = this.#epochs;
    if (!isMoving && this.#status().role === 'leader') return true;
    refuse(asker, 'ERR_NOT_LEADER', `${this.#parts.node} does not lead`, run.knownLeader);
    return false;
  }

  // --- what the protocol has decided --------------------------------------------------------------

  roleChanged(role: Role, leader: NodeId | undefined): void {
    const leads = role === 'leader';
    if (this.#leads && !leads) {
      this.reconfiguration.deposed('ERR_NOT_LEADER', leader);
      this.proposals.orphan();
      this.#waitingReads.refuseAll();
      // Only transfers that it began as the leader: a Paxos acceptor that never led goes on sending to a candidate.
      this.exchange.stopSending();
    }
    if (!leads && !this.#epochs.isMoving) this.reads.refuseAll();
    this.#leads = leads;
    this.#leaseClock.review();
    if (leader !== undefined) {
      this.#transfer.ended(leader);
      this.proposals.release();
      this.#checks.reportAgain();
    }
    this.publish();
  }

  transferFailed(to: NodeId): void {
    this.#transfer.failed(to);
    this.proposals.release();
  }

  // --- epochs -----------------------------------------------------------------------------------

  whenCertain(asker: Asker, judge: () => void): void {
    this.reads.judgeWhenCertain(asker, () => {
      if (this.#takesOrders(asker)) judge();
    });
  }

  proposeStop(asker: Asker, next: NextEpoch): void {
    const { random } = this.#parts;
    this.#epochs.run.input({ type: 'seal' });
    const nonce = `${random.next()} ${random.next()}`;
    this.proposals.proposeStop(asker, nonce, encodeStop(next, nonce));
  }

  /** The STOP of the present epoch is in the state. */
  sealed(next: Epoch): void {
    const { run } = this.#epochs;
    this.#upgrade.sealed(next);
    this.reads.seal(next);
    this.#epochs.sealedBy(next);
    this.reconfiguration.ended();
    this.#transfer.ended(undefined);
    // Entries after the STOP will never be applied: their clients have to propose them anew.
    this.proposals.orphan();
    // The others can follow only when they know that the STOP is committed.
    run.input({ type: 'announce' });
  }

  /** The next epoch has begun on this replica. */
  entered(run: EpochRun): void {
    this.#leads = run.status().role === 'leader';
    this.#leaseClock.review();
    this.reads.entered();
    this.proposals.release();
    this.publish();
    this.#keeper.takeIfDue();
  }

  restore(snapshot: SnapshotPlace): Promise<void> {
    const { group, snapshots, state } = this.#parts;
    this.repair.replaced();
    return restoreSnapshot(snapshots, { group, ...snapshot }, state);
  }

  /** Entries were applied, and the state may be read. */
  readable(): void {
    this.#epochs.reached(this.#parts.state.epoch.level);
    this.#parts.onApplied?.();
    this.#checks.applied();
    this.#logTime.reached(this.#parts.state.timeMs);
    this.#leaseClock.review();
    this.reads.serve();
    if (this.#isElsewhere) this.#waitingReads.refuseAll();
    else this.#waitingReads.serve();
    this.#keeper.takeIfDue();
  }

  /**
   * A snapshot that was taken at a STOP, received or found at the start, holds the next epoch, so the present one has ended.
   * Entries after the STOP may wait to be applied already, and must not be.
   */
  #followRestored(): void {
    const { epoch } = this.#parts.state;
    if (epoch.number !== this.#epochs.run.epoch.number + 1 || this.#epochs.isMoving) return;
    this.applyQueue.dropWaiting();
    this.sealed(epoch);
  }

  // --- snapshots --------------------------------------------------------------------------------

  compacted({ epoch, index }: SnapshotPlace): void {
    this.#epochs.runOf(epoch)?.input({ type: 'compacted', index });
    this.#epochs.forgetPreviousEpochs(epoch);
  }

  /** Enters a later epoch with a snapshot that replaces the state. */
  skipTo({ epoch, last, reign }: SnapshotOffer): void {
    if (this.#isStopped) return;
    const place = { epoch, ...last };
    this.#epochs.leave();
    this.reads.skipped();
    this.reconfiguration.ended();
    this.#transfer.ended(undefined);
    this.proposals.orphan();
    this.#keeper.countsFrom(place);
    this.applyQueue.install(place, () => {
      this.#epochs.arriveAt(this.#parts.state.epoch, {
        epoch,
        ...last,
        knownReign: reign > last.reign ? reign : last.reign,
      });
    });
  }

  /** The protocol has accepted a received snapshot of its epoch. */
  install(run: EpochRun, effect: InstallEffect): void {
    const { group, log } = this.#parts;
    const epoch = run.epoch.number;
    const { index, reign } = effect.snapshot;
    const place = { epoch, index, reign };
    this.#keeper.countsFrom(place);
    const replaces = effect.discardsLog ? 'log' : 'prefix';
    const record = { type: 'snapshot', group, epoch, index, reign, replaces } as const;
    log.append([record], () => {
      run.durable(effect);
      this.#keeper.prune(place);
    });
    this.applyQueue.install(place, () => this.#followRestored());
  }

  /** The protocol has no use for a snapshot of entries that it has committed, but a state that is in doubt has. */
  repairWith({ epoch, last }: SnapshotOffer): void {
    if (this.#isStopped) return;
    const { group, log } = this.#parts;
    const place = { epoch, ...last };
    this.#keeper.countsFrom(place);
    log.append([{ type: 'snapshot', group, ...place, replaces: 'prefix' }], () => this.#keeper.prune(place));
    this.compacted(place);
    this.applyQueue.installCommitted(place, () => this.#followRestored());
  }

  // --- other replicas ---------------------------------------------------------------------------

  /** Another replica has reported its state hash. */
  #compare(from: NodeId, report: ReplicaMessage & { type: 'state-hash' }): void {
    try {
      this.#checks.heard(from, report);
      this.repair.heardOfSoundState(from);
    } catch (error) {
      // The error says that this replica's state is wrong, and not the message.
      this.fail(error);
    }
  }

  send(to: NodeId, message: ReplicaMessage): void {
    this.#parts.peer(to).tell(encodeReplicaMessage(message));
  }

  #status(): ProtocolStatus {
    return this.#epochs.run.status();
  }
}
