/**
 * The actor of one named group on one node. It holds the replica while the group needs this node, and otherwise tells
 * clients where the group is. It has a timer only during a move, and ends when the data of a removed group is gone.
 */

import {
  type EpochRecord,
  epochLogRecord,
  isEstablished,
  type NextEpoch,
} from '@quorate/consensus/format/epoch';
import { builtInKindOf, newestFormats } from '@quorate/consensus/format/formats';
import type { GroupId } from '@quorate/consensus/format/group-catalog';
import type { ReplicaMessage, ReplicaStatus } from '@quorate/consensus/format/message';
import { encodeReplicaMessage } from '@quorate/consensus/format/message-codec';
import { replicaActorName } from '@quorate/consensus/format/names';
import { RejectedMessages } from '@quorate/consensus/format/rejected-messages';
import type { LogIndex, Reign } from '@quorate/consensus/protocols/protocol';
import { answerAsStopped, HandledRequests, StatusWatchers } from '@quorate/consensus/replica/clients';
import { decodeFrom } from '@quorate/consensus/replica/guests';
import {
  type OpenedReplica,
  openReplica,
  type SharedReplicaOptions,
  written,
} from '@quorate/consensus/replica/open-replica';
import { versionsOf } from '@quorate/consensus/state/machine-versions';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import {
  type ActorContext,
  type ActorRef,
  type Address,
  type Behavior,
  CodedError,
  type ErrorCode,
  messageOf,
  type NodeId,
  type Timer,
} from '@quorate/core';
import { errorToData, nodeOf } from '@quorate/core/internal';
import type { GroupHost } from './group-host.ts';
import { invitesTo, isNeeded, nowhere, tombstoneAt } from './placement.ts';

/** What all slots of a node share. */
export interface SharedSlotParts {
  readonly host: GroupHost;
  /** The replica of group 0. */
  readonly first: OpenedReplica;
  readonly shared: SharedReplicaOptions;
  /** These three as the options of `openNode`. */
  readonly mayCopy?: ((group: number, drop: () => void) => boolean) | undefined;
  readonly onOpened: ((opened: OpenedReplica) => void) | undefined;
  readonly onClosed: ((group: number) => void) | undefined;
}

export interface ReplicaSlotParts extends SharedSlotParts, GroupId {
  /** Undefined for a group on all nodes. */
  readonly placement: NextEpoch | undefined;
  /** As the log has it, or as the replica is to begin. */
  readonly record: EpochRecord;
  /** Whether the record is a tombstone, and the log has nothing else. */
  readonly isVacant: boolean;
  /** These two are undefined for a removed group. */
  readonly key?: string;
  readonly machine: Promise<StateMachineDefinition> | undefined;
}

/** For how many election timeouts an invitation holds. The leader repeats it after each one. */
const invitationTimeouts = 10;
/** For how many election timeouts a member that is behind asks the same peer. */
const seekingTimeouts = 10;
/** So many messages wait for a replica that is being opened. Their senders repeat the others. */
const waitingMax = 1_024;

export class ReplicaSlot {
  readonly #context: ActorContext;
  readonly #parts: ReplicaSlotParts;
  readonly #watchers = new StatusWatchers(() => this.#status());
  readonly #handled = new HandledRequests();
  /** `stored`: the data waits for its state machine. */
  #phase: 'vacant' | 'stored' | 'opening' | 'open' | 'failed' | 'dropping';
  #placement: NextEpoch | undefined;
  /** Counts while no replica is open. */
  #record: EpochRecord;
  #open: { readonly opened: OpenedReplica; readonly behavior: Behavior<unknown, void> } | undefined;
  #failure: ReplicaStatus['failure'];
  /** Set once it has settled. */
  #machine: Promise<StateMachineDefinition> | undefined;
  /** Of the state machine, once it is loaded. */
  #versions: readonly number[] = [];
  #waiting: { readonly wire: unknown; readonly from: ActorRef }[] = [];
  #invitation = { epoch: 0, untilMs: 0 };
  #reportedEpoch = 0;
  #rejected: RejectedMessages | undefined;
  #timeoutsBehind = 0;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(context: ActorContext, parts: ReplicaSlotParts) {
    const { record, placement, isVacant, machine } = parts;
    this.#context = context;
    this.#parts = parts;
    this.#record = record;
    // After a restart the catalog is behind at first.
    this.#placement = isVacant && record.epoch.number > (placement?.number ?? 0) ? record.epoch : placement;
    this.#phase = isVacant ? 'dropping' : 'stored';
    // A crash may have come between the tombstone and the removal of the files.
    if (isVacant) void this.#dropSnapshots();
    void Promise.allSettled([machine]).then(([loaded]) => {
      this.#machine = machine;
      if (loaded.status === 'fulfilled' && loaded.value !== undefined)
        this.#versions = versionsOf(loaded.value);
      this.#review();
    });
    this.#review();
  }

  behavior(): Behavior<unknown, void> {
    return {
      receive: (wire, from) => this.#receive(wire, from),
      guestLeft: (guest) => this.#guestLeft(guest),
      stopped: () => {
        this.#isStopped = true;
        return this.#open?.opened.replica.stop();
      },
    };
  }

  /** The catalog has this placement for the group. */
  place(placement: NextEpoch): void {
    if (placement.number <= (this.#placement?.number ?? 0)) return;
    this.#placement = placement;
    this.#review();
    if (!this.#isPlacedHere) this.#watchers.publish();
  }

  /** Why the replica could not be opened. */
  get failure(): ReplicaStatus['failure'] {
    return this.#failure;
  }

  get #isPlacedHere(): boolean {
    return this.#placement?.members.includes(this.#context.node) ?? true;
  }

  get #isRemoved(): boolean {
    return this.#placement?.number === nowhere.number;
  }

  /** The epoch that the data of this node is in. */
  get #epoch(): number {
    const opened = this.#open?.opened;
    if (opened === undefined) return this.#record.epoch.number;
    return Math.max(opened.replica.run.epoch.number, opened.state.epoch.number);
  }

  #receive(wire: unknown, from: ActorRef): void {
    if (this.#open !== undefined && this.#isPlacedHere) return void this.#open.behavior.receive(wire, from);
    let message: ReplicaMessage;
    try {
      message = decodeFrom(from, wire);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      const { clock, log } = this.#context;
      this.#rejected ??= new RejectedMessages(clock, (line, { message }) =>
        log.warn(line, { error: message }),
      );
      return this.#rejected.note(from, error);
    }
    this.#noteInvitation(invitesTo(message));
    if (this.#open !== undefined) this.#open.behavior.receive(wire, from);
    else if (this.#phase === 'opening') {
      if (this.#waiting.length < waitingMax) this.#waiting.push({ wire, from });
    } else if (message.type === 'ask-versions' && !this.#isPlacedHere) this.#tellVersions(nodeOf(from));
    else if (this.#phase === 'failed' || !this.#isPlacedHere) this.#sendOn(message, from);
  }

  /** A built-in state machine waits for the nodes without a replica too. They need not have its module. */
  #tellVersions(leader: NodeId): void {
    const { key, number: group } = this.#parts;
    // Under a key of the app, only durable actors have versions of Quorate, and the app's module has no say in those.
    const kind = builtInKindOf(key, 1) ?? 'actors';
    const versions =
      kind === 'actors' || this.#versions.length === 0 ? [newestFormats[kind]] : this.#versions;
    this.#context
      .actor(`${leader}/${replicaActorName(group)}` as Address)
      .tell(encodeReplicaMessage({ type: 'versions', group, versions, level: newestFormats.level }));
  }

  #guestLeft(guest: NodeId): void {
    this.#watchers.guestLeft(guest);
    this.#handled.guestLeft(guest);
    this.#waiting = this.#waiting.filter(({ from }) => nodeOf(from) !== guest);
    this.#open?.behavior.guestLeft?.(guest);
  }

  /** The status goes first, so that the client knows where to ask when it gets the refusal. */
  #sendOn(message: ReplicaMessage, from: ActorRef): void {
    if ('request' in message) {
      if (!this.#handled.isFirst(from.address, message.request)) return;
      this.#watchers.watch(from);
    }
    answerAsStopped(message, from, this.#watchers);
  }

  #noteInvitation(epoch: number): void {
    if (this.#placement === undefined || epoch <= this.#placement.number || epoch < this.#invitation.epoch)
      return;
    this.#invitation = {
      epoch,
      untilMs: this.#context.clock.nowMs() + invitationTimeouts * this.#electionTimeoutMs,
    };
    this.#review();
  }

  /** A copy that asks for entries gets its vote, so it must not ask until its state is known to fit. */
  #mayLearn(): boolean {
    const { mayCopy, number } = this.#parts;
    if (mayCopy === undefined || this.#isPlacedHere) return true;
    // This ends the invitation as its expiry would, so a replica that the group needs by now is kept.
    const drop = (): void => {
      this.#invitation.untilMs = 0;
      this.#review();
    };
    return mayCopy(number, drop) && this.#open?.opened.replica.isRestoring !== true;
  }

  get #electionTimeoutMs(): number {
    return this.#parts.shared.tuning.electionTimeoutMs[1];
  }

  /** Opens or drops the replica, if that is due. */
  #review(): void {
    if (this.#isStopped || this.#phase === 'opening' || this.#phase === 'dropping') return;
    const placement = this.#placement;
    if (placement !== undefined) {
      const { node, clock } = this.#context;
      const isVacant = this.#phase === 'vacant';
      // If the placement names this node, it has to enter that epoch from an earlier one, or it would not get its vote.
      if (isVacant && !this.#isPlacedHere) this.#record = tombstoneAt(placement, this.#record.machineVersion);
      const isInvited = this.#invitation.epoch > placement.number && clock.nowMs() < this.#invitation.untilMs;
      if (!isNeeded(placement, { node, epoch: this.#epoch, isInvited })) {
        if (!isVacant) void this.#drop(placement);
        else if (this.#isRemoved) this.#context.stop();
        return;
      }
      this.#followMove();
    }
    const isClosed = this.#phase === 'vacant' || this.#phase === 'stored';
    if (isClosed && this.#machine !== undefined) void this.#openReplica(this.#machine);
  }

  /** Until replica and catalog agree, looks again after each election timeout. */
  #followMove(): void {
    const placement = this.#placement;
    const replica = this.#open?.opened.replica;
    if (placement === undefined || replica === undefined) return;
    if (this.#isPlacedHere && (this.#epoch === placement.number || replica.hasFailed)) return;
    this.#report(replica, placement);
    this.#timer ??= this.#context.timers.after(this.#electionTimeoutMs, () => {
      this.#timer = undefined;
      this.#reportedEpoch = 0;
      this.#seekMembers();
      this.#review();
    });
  }

  /** An idle group sends nothing to a member that has missed the move, and the peers that this knows may all have left. */
  #seekMembers(): void {
    const placement = this.#placement;
    if (placement === undefined || this.#epoch >= placement.number) return;
    const peers = placement.members.filter((node) => node !== this.#context.node);
    const peer = peers[Math.floor(this.#timeoutsBehind / seekingTimeouts) % peers.length];
    if (peer !== undefined && this.#timeoutsBehind % seekingTimeouts === 0)
      this.#open?.opened.replica.epochPassed(peer, placement.number);
    this.#timeoutsBehind += 1;
  }

  /** The leader tells group 0 of an established epoch. So the end of a move does not depend on the client that began it. */
  #report({ run }: OpenedReplica['replica'], placement: NextEpoch): void {
    const { epoch } = run;
    if (epoch.number <= Math.max(placement.number, this.#reportedEpoch)) return;
    const { role, commitIndex } = run.status();
    if (role !== 'leader' || !isEstablished(epoch, commitIndex)) return;
    this.#reportedEpoch = epoch.number;
    const { first, name, number } = this.#parts;
    for (const to of first.replica.run.epoch.members)
      first.replica.send(to, { type: 'placed', placed: { name, number, epoch } });
  }

  async #openReplica(machine: Promise<StateMachineDefinition>): Promise<void> {
    const { host, shared, name, number: group, onOpened } = this.#parts;
    this.#phase = 'opening';
    try {
      const opened = await openReplica(this.#context, {
        ...shared,
        group,
        groupName: name,
        key: this.#parts.key,
        machine: await machine,
        firstRecord: this.#record,
        isOneOfMany: true,
        isPlaced: this.#placement !== undefined,
        watchers: this.#watchers,
        handled: this.#handled,
        mayLearn: () => this.#mayLearn(),
        onApplied: () => this.#followMove(),
      });
      if (this.#isStopped) return await opened.replica.stop();
      this.#open = { opened, behavior: host.behaviorOf(opened.replica) };
      this.#phase = 'open';
      host.add(group, opened.replica);
      onOpened?.(opened);
    } catch (error) {
      const { code, message } = errorToData(error);
      this.#failure = { code: code as ErrorCode, message: `group ${name} cannot be opened: ${message}` };
      this.#phase = 'failed';
      host.addFailed(group);
      shared.failed(error);
    }
    shared.store.log.forgetRecovered((other) => other === group);
    this.#review();
    this.#watchers.publish();
    for (const { wire, from } of this.#waiting.splice(0)) this.#receive(wire, from);
  }

  /** The log goes first, because it must not name a snapshot that is gone. */
  async #drop(placement: NextEpoch): Promise<void> {
    const { host, shared, number: group, onClosed } = this.#parts;
    const replica = this.#open?.opened.replica;
    this.#phase = 'dropping';
    this.#open = undefined;
    this.#failure = undefined;
    this.#record = tombstoneAt(placement, this.#record.machineVersion);
    host.remove(group);
    onClosed?.(group);
    this.#watchers.publish();
    await replica?.close();
    await written(shared.store.log, { type: 'drop', group, epoch: 0 }, epochLogRecord(group, this.#record));
    await this.#dropSnapshots();
  }

  async #dropSnapshots(): Promise<void> {
    const { shared, number: group } = this.#parts;
    shared.store.log.forgetRecovered((other) => other === group);
    await shared.store.pages.drop(group, shared.store.snapshots).catch((error: unknown) =>
      this.#context.log.warn(`the snapshots of group ${group} could not be removed`, {
        error: messageOf(error),
      }),
    );
    this.#phase = 'vacant';
    this.#review();
  }

  #status(): ReplicaStatus {
    if (this.#open !== undefined) return this.#open.opened.replica.status();
    const { number: epoch, algorithm, acceptQuorum, members } = this.#placement ?? this.#record.epoch;
    const failure = this.#failure;
    return {
      node: this.#context.node,
      role: this.#isRemoved ? 'removed' : failure === undefined ? 'absent' : 'failed',
      leader: undefined,
      epoch,
      algorithm,
      acceptQuorum,
      members,
      reign: 0 as Reign,
      commitIndex: 0 as LogIndex,
      appliedIndex: 0 as LogIndex,
      position: 0,
      mailboxDepth: 0,
      failure,
    };
  }
}
