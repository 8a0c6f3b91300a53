/** The actor of one group on an instance. It opens the replica, and answers clients before and after the replica runs. */

import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import { isClientRequest, type ReplicaStatus } from '@quorate/consensus/format/message';
import { decodeReplicaMessage } from '@quorate/consensus/format/message-codec';
import { describeGroup } from '@quorate/consensus/format/names';
import { groupStartMsMax } from '@quorate/consensus/format/node-message';
import type { LogIndex, Reign } from '@quorate/consensus/protocols/protocol';
import { answerAsStopped, HandledRequests, StatusWatchers } from '@quorate/consensus/replica/clients';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import {
  type ActorContext,
  type ActorRef,
  type Behavior,
  type CodedError,
  type ErrorCode,
  hasCode,
} from '@quorate/core';
import { errorToData } from '@quorate/core/internal';
import { keysOf } from '@quorate/storage/stores/keys';
import { localNodeName } from '../../format/on-store.ts';
import { foundingEpoch } from '../format/values.ts';
import { openGroup, type Prefix } from '../log/open-prefix.ts';
import { GroupScratch, type ScratchDisk } from './scratch.ts';
import {
  rejectChange,
  type SharedReplicaParts,
  StoreReplica,
  type StoreReplicaParts,
} from './store-replica.ts';

/** What all slots of an instance share. */
export interface SharedSlotParts extends SharedReplicaParts {
  /** The option `prefix`. */
  readonly prefixName: string;
  readonly scratchDisk: ScratchDisk | undefined;
  /** A fresh random string of at most 36 characters on each call, without a dot. */
  readonly nonce: () => string;
  /** Repeats `work` for as long as the store fails. */
  readonly retrying: <T>(work: () => Promise<T>) => Promise<T>;
  /** Lets a checker look inside. It is called again if the group is loaded again. */
  readonly onOpened?:
    | ((group: number, replica: StoreReplica, entry: CatalogEntry | undefined) => void)
    | undefined;
}

export interface GroupSlotParts extends SharedSlotParts {
  readonly group: number;
  /** Undefined for group 0. */
  readonly entry: CatalogEntry | undefined;
  readonly prefix: Promise<Prefix>;
  readonly machine: Promise<StateMachineDefinition>;
  readonly onCurrent?: (replica: StoreReplica) => void;
  readonly onFailure?: (error: unknown) => void;
}

/** After so many damaged scratch files a group stays in memory, so that a bad disk cannot keep it loading. */
const damagesMax = 2;

export class GroupSlot {
  readonly group: number;
  readonly #context: ActorContext;
  readonly #parts: GroupSlotParts;
  readonly #watchers = new StatusWatchers(() => this.status());
  readonly #handled = new HandledRequests();
  #replica: StoreReplica | undefined;
  /** The epoch and the reign of the last replica. A client ignores a status with lower ones. */
  #last = { epoch: 1, reign: 0 as Reign };
  #failure: ReplicaStatus['failure'];
  #scratch: GroupScratch | undefined;
  #damages = 0;
  readonly #madeAtMs: number;
  #isRemoved = false;
  #isEnded = false;

  constructor(context: ActorContext, parts: GroupSlotParts) {
    this.group = parts.group;
    this.#context = context;
    this.#parts = parts;
    this.#madeAtMs = context.clock.nowMs();
    this.#open().catch((error: unknown) => this.#fail(error));
  }

  /** Undefined before it is open, and after it has stopped. */
  get replica(): StoreReplica | undefined {
    return this.#replica;
  }

  /** Whether this is a named group that the instance has only just begun to open. */
  get isStarting(): boolean {
    const isNew = this.#context.clock.nowMs() < this.#madeAtMs + groupStartMsMax;
    return isNew && this.group !== 0 && !this.#isEnded && this.status().role !== 'leader';
  }

  /** The group, and how far the loading of its data has come. */
  get loading(): string | undefined {
    const progress = this.#replica?.loading;
    return progress && `${describeGroup(this.#parts.entry?.name ?? this.group)} (${progress})`;
  }

  behavior(): Behavior<unknown, void> {
    return {
      receive: (wire, from) => this.#guarded(() => this.#receive(wire, from)),
      stopped: () => {
        this.#isEnded = true;
        return this.#replica?.finish();
      },
    };
  }

  tick(): void {
    this.#guarded(() => this.#replica?.tick());
    this.#watchers.publish();
  }

  /** The catalog no longer has the group. */
  remove(): void {
    this.#endAsRemoved();
    this.#context.stop();
  }

  #endAsRemoved(): void {
    this.#isRemoved = true;
    this.#failure = undefined;
    this.#end();
  }

  status(): ReplicaStatus {
    const state = this.#replica?.state;
    const appliedIndex = state?.appliedIndex ?? (0 as LogIndex);
    const role = this.#isRemoved ? 'removed' : this.#failure === undefined ? 'follower' : 'failed';
    return {
      ...(this.#replica?.status() ?? { role, leader: undefined, reign: this.#last.reign }),
      node: localNodeName,
      epoch: state?.epoch.number ?? this.#last.epoch,
      algorithm: this.#parts.engine,
      acceptQuorum: undefined,
      members: [localNodeName],
      // The records that wait have not been decoded, but they hold at least one entry.
      commitIndex: (appliedIndex + Math.sign(this.#replica?.unappliedBytes ?? 0)) as LogIndex,
      appliedIndex,
      position: state?.position ?? 0,
      mailboxDepth: this.#context.mailboxDepth(),
      failure: this.#failure,
    };
  }

  #receive(wire: unknown, from: ActorRef): void {
    const message = decodeReplicaMessage(wire);
    if ('request' in message && !this.#handled.isFirst(from.address, message.request)) return;
    if (message.type === 'transfer' || message.type === 'reconfigure')
      return rejectChange({ client: from, request: message.request }, message);
    if (this.#replica?.hasJoined === true && isClientRequest(message))
      return this.#replica.receive(message, from);
    // The status goes first, so that the client knows why its request was rejected.
    if (this.#isEnded && 'request' in message) this.#watchers.watch(from);
    answerAsStopped(message, from, this.#watchers);
  }

  async #open(again?: StoreReplicaParts['again']): Promise<void> {
    const { group } = this;
    const { clock, random } = this.#context;
    const { store, instances, prefixName, entry, retrying, onOpened, onCurrent } = this.#parts;
    const keys = keysOf(prefixName, group);
    const [prefix, machine] = await Promise.all([this.#parts.prefix, this.#parts.machine]);
    const opened = await retrying(() => openGroup(store, keys, prefix, machine, entry));
    await retrying(() => instances.noteStart());
    if (!this.#isEnded) await instances.runs(group, opened.state.versions);
    if (this.#isEnded) return;
    const { scratchDisk } = this.#parts;
    const usesDisk = scratchDisk !== undefined && this.#damages < damagesMax;
    this.#scratch = usesDisk ? new GroupScratch(scratchDisk, (error) => replica.fail(error)) : undefined;
    const replica: StoreReplica = new StoreReplica({
      ...this.#parts,
      ...opened,
      group,
      key: entry?.key,
      keys,
      prefix,
      foundingLevel: (entry?.firstEpoch ?? foundingEpoch).level,
      clock,
      random,
      scratch: this.#scratch,
      again,
      // Whoever accepted another state has meant the start.
      acceptReplayedState: this.#parts.acceptReplayedState && (again?.reign ?? 0) === 0,
      watchers: this.#watchers,
      warn: (message) => this.#warn(message),
      onCurrent: () => onCurrent?.(replica),
      onFailure: (error) => this.#fail(error),
    });
    this.#replica = replica;
    onOpened?.(group, replica, entry);
    replica.start();
  }

  /** An error here is a bug. The replica stops and reports it; otherwise its actor would end silently. */
  #guarded(run: () => void): void {
    const replica = this.#replica;
    try {
      run();
    } catch (error) {
      // A damaged page has ended its replica by the time that its error arrives here.
      if (replica === this.#replica) this.#fail(error);
    }
  }

  #warn(message: string): void {
    this.#context.log.warn(`${describeGroup(this.#parts.entry?.name ?? this.group)}: ${message}`);
  }

  /** The store has all that the scratch file had. Clients wait meanwhile, as after a lost connection. */
  #loadAgain(damage: CodedError): void {
    const { seen, nonce } = this.#parts;
    const where = ++this.#damages < damagesMax ? '' : ', and stays in memory from now on';
    this.#warn(`${damage.message}. Nothing is lost: the data is loaded from the store again${where}`);
    this.#dropReplica();
    seen.restarted();
    this.#open({ reign: this.#last.reign, writer: nonce() }).catch((error: unknown) => this.#fail(error));
  }

  #fail(error: unknown): void {
    if (this.#isEnded) return;
    if (this.#scratch?.damage !== undefined) return this.#loadAgain(this.#scratch.damage);
    const { entry, onFailure } = this.#parts;
    if (entry !== undefined && hasCode(error, 'ERR_NOT_FOUND')) return this.#endAsRemoved();
    const { code, message } = errorToData(error);
    const isOpening = entry !== undefined && this.#replica?.hasJoined !== true;
    this.#failure = {
      code: code as ErrorCode,
      message: isOpening ? `group ${entry.name} cannot be opened: ${message}` : message,
    };
    this.#end();
    onFailure?.(error);
  }

  /** Frees the state, and stops holding up the upgrades of the other instances. */
  #end(): void {
    this.#isEnded = true;
    this.#dropReplica();
    this.#parts.instances.stopped(this.group, this.#failure !== undefined);
  }

  #dropReplica(): void {
    const replica = this.#replica;
    const { epoch, reign } = this.status();
    this.#last = { epoch, reign };
    this.#replica = undefined;
    this.#scratch = undefined;
    replica?.close();
    this.#watchers.publish();
  }
}
