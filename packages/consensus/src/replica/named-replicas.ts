/**
 * The replicas of the named groups on one node. Each is opened when the node's replica of group 0 has the group in its
 * catalog, and the state machine is there. Until then its log and its snapshots stay as they are.
 */
import {
  type ActorContext,
  type Behavior,
  defineActor,
  type ErrorCode,
  errorToData,
  type NodeId,
} from '@quorate/core';
import type { LogIndex, Reign } from '../protocol.ts';
import type { StateMachineDefinition } from '../state-machine.ts';
import { answerAsStopped, StatusWatchers } from './clients.ts';
import { type Epoch, type EpochRecord, epochLogRecord, type VotingRole, votingRoleIn } from './epoch.ts';
import type { CatalogEntry } from './group-catalog.ts';
import type { GroupHost } from './group-host.ts';
import { decodeReplicaMessage } from './message-codec.ts';
import {
  type FirstEpoch,
  firstEpochRecord,
  type OpenedReplica,
  openReplica,
  replicaActorName,
  replicaMailbox,
  type SharedReplicaOptions,
} from './open-replica.ts';

export interface NamedReplicasParts {
  /** Of the node's actor. */
  readonly context: ActorContext;
  readonly host: GroupHost;
  /** The replica of group 0. */
  readonly first: OpenedReplica;
  readonly shared: SharedReplicaOptions;
  /** These three as the options of `openNode`. */
  readonly loadMachine: (key: string) => Promise<StateMachineDefinition>;
  readonly joins: ReadonlyMap<number, FirstEpoch> | undefined;
  readonly onOpened: ((opened: OpenedReplica) => void) | undefined;
}

/**
 * The role of a member in a new group whose first epoch names no disk for it. That stands for the disk with which the
 * cluster began. A node is on that disk if it votes in group 0 without being named there: any other disk got its vote
 * from an epoch that names it, and must not vote in the place of its predecessor.
 */
function roleWithoutNamedDisk(
  node: NodeId,
  { epoch, votingRole }: Pick<EpochRecord, 'epoch' | 'votingRole'>,
): VotingRole {
  return epoch.disks.has(node) ? 'learner' : votingRole;
}

export class NamedReplicas {
  readonly #parts: NamedReplicasParts;
  /** The groups below this number are open, or wait for their state machine. */
  #nextNumber = 0;
  #isStopped = false;

  constructor(parts: NamedReplicasParts) {
    this.#parts = parts;
  }

  /** Begins to open the groups that are new in the catalog. To be called whenever group 0 has applied something. */
  followCatalog(): void {
    const { catalog } = this.#parts.first.state;
    if (catalog.nextNumber === this.#nextNumber) return;
    for (const entry of catalog.entries()) {
      if (entry.number >= this.#nextNumber) void this.#open(entry);
    }
    this.#nextNumber = catalog.nextNumber;
  }

  /** No further group is opened. */
  stop(): void {
    this.#isStopped = true;
  }

  async #open(entry: CatalogEntry): Promise<void> {
    const { context, host, shared, loadMachine, onOpened } = this.#parts;
    const { number: group, key } = entry;
    const { log } = shared.store;
    const firstRecord = this.#firstRecordOf(entry);
    // Written without waiting for the state machine: once this node has left group 0, it cannot tell its role any more.
    if (!log.recovered.some((found) => found.group === group))
      log.append([epochLogRecord(group, firstRecord)], () => undefined);
    const machine = loadMachine(key);
    // A closed group has no actor, in whose mailbox messages would pile up. An error is reported by the actor.
    await machine.catch(() => undefined);
    if (this.#isStopped) return;
    const open = async (own: ActorContext): Promise<Behavior<unknown, void>> => {
      try {
        const opened = await openReplica(own, {
          ...shared,
          group,
          machine: await machine,
          firstRecord,
          isOneOfMany: true,
        });
        host.add(group, opened.replica);
        onOpened?.(opened);
        return host.behaviorOf(opened.replica);
      } catch (error) {
        host.addFailed(group);
        shared.failed(error);
        return failedBehavior(context.node, entry, error);
      } finally {
        log.forgetRecovered((other) => other === group);
      }
    };
    context.spawn(replicaActorName(group), defineActor(open), { mailbox: replicaMailbox });
  }

  #firstRecordOf({ number, firstEpoch, version }: CatalogEntry): EpochRecord {
    const { context, first, shared, joins } = this.#parts;
    const { node } = context;
    const epoch: Epoch = { ...firstEpoch, base: 0 as LogIndex };
    const before = roleWithoutNamedDisk(node, first.replica.run);
    const role = votingRoleIn(epoch, { node, diskId: shared.store.diskId, before });
    // A learner begins in the present epoch if that is known, because the first members may all have left.
    return firstEpochRecord(role === 'learner' ? (joins?.get(number) ?? epoch) : epoch, role, version);
  }
}

/** Tells clients why a replica could not be opened. The other groups of the node go on. */
function failedBehavior(
  node: NodeId,
  { name, firstEpoch }: CatalogEntry,
  error: unknown,
): Behavior<unknown, void> {
  const { code, message } = errorToData(error);
  const { number: epoch, algorithm, acceptQuorum, members } = firstEpoch;
  const watchers = new StatusWatchers(() => ({
    node,
    role: 'failed',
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
    failure: { code: code as ErrorCode, message: `group ${name} cannot be opened: ${message}` },
  }));
  return { receive: (wire, from) => answerAsStopped(decodeReplicaMessage(wire), from, watchers) };
}
