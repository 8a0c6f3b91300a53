/**
 * The named groups on one node. Each gets its slot when the node's replica of group 0 has the group in its catalog. Until
 * then its log and its snapshots stay as they are.
 */

import {
  type Epoch,
  type EpochRecord,
  epochLogRecord,
  type FirstEpoch,
  firstEpochRecord,
  recoverEpochRecord,
  type VotingRole,
  votingRoleIn,
} from '@quorate/consensus/format/epoch';
import type { CatalogEntry } from '@quorate/consensus/format/group-catalog';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import { replicaActorName } from '@quorate/consensus/format/names';
import { groupStartMsMax } from '@quorate/consensus/format/node-message';
import { groupsMax } from '@quorate/consensus/format/tuning';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { majoritySize } from '@quorate/consensus/protocols/quorum/majority';
import { replicaMailbox } from '@quorate/consensus/replica/open-replica';
import type { StateMachineDefinition } from '@quorate/consensus/state-machine';
import { type ActorContext, defineActor, messageOf, type NodeId } from '@quorate/core';
import { nowhere, tombstoneAt } from './placement.ts';
import { answerForRemovedGroups } from './removed-groups.ts';
import { ReplicaSlot, type ReplicaSlotParts, type SharedSlotParts } from './replica-slot.ts';

export interface NamedReplicasParts extends SharedSlotParts {
  /** Of the node's actor. */
  readonly context: ActorContext;
  /** These two as the options of `openNode`. */
  readonly loadMachine: (key: string) => Promise<StateMachineDefinition>;
  readonly joins: ReadonlyMap<number, FirstEpoch> | undefined;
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
  /** Of the groups that are in the catalog, by number. */
  readonly #slots = new Map<number, ReplicaSlot>();
  /** The groups that the log had at the start, and that have no slot yet. */
  readonly #unclaimed: Set<number>;
  /** The groups that the log did not have when they got their slots, oldest first. */
  readonly #new: { readonly entry: CatalogEntry; readonly untilMs: number }[] = [];
  #changesSeen = 0;
  /** The groups below this number have a slot, or were removed. */
  #nextNumber = 0;
  #isStopped = false;

  constructor(parts: NamedReplicasParts) {
    this.#parts = parts;
    this.#unclaimed = new Set(
      parts.shared.store.log.recovered.map(({ group }) => group).filter((group) => group >= groupsMax),
    );
    for (const group of this.#removedAmong(this.#unclaimed)) void this.#erase(group);
    answerForRemovedGroups(parts.context, (group) => group < this.#nextNumber && !this.#slots.has(group));
  }

  /** Of the first group that could not be opened. */
  get failure(): ReplicaStatus['failure'] {
    return [...this.#slots.values()].find(({ failure }) => failure !== undefined)?.failure;
  }

  /** See `NodeRoles.newGroupsFrom`. A group whose majority is silent will not get a leader, so it does not count. */
  get newGroupsFrom(): number {
    const { host, first } = this.#parts;
    this.#forgetOld();
    const starting = this.#new.find(
      ({
        entry: {
          firstEpoch: { members },
        },
      }) => {
        const heard = members.filter((node) => !host.peerWatch.isSilent(node));
        return heard.length >= majoritySize(members.length);
      },
    );
    return starting?.entry.number ?? first.state.catalog.nextNumber;
  }

  /** To be called whenever group 0 has applied something. */
  followCatalog(): void {
    const { catalog } = this.#parts.first.state;
    if (catalog.changes === this.#changesSeen || this.#isStopped) return;
    this.#changesSeen = catalog.changes;
    for (const entry of catalog.entries()) {
      const slot = this.#slots.get(entry.number);
      if (slot === undefined) this.#add(entry);
      else if (entry.placement !== undefined) slot.place(entry.placement);
    }
    for (const number of this.#removedAmong(this.#unclaimed))
      this.#spawn({
        name: '',
        number,
        placement: nowhere,
        record: tombstoneAt(nowhere, 0),
        isVacant: false,
        machine: undefined,
      });
    for (const number of this.#removedAmong(this.#slots.keys())) {
      this.#slots.get(number)?.place(nowhere);
      this.#slots.delete(number);
    }
    this.#nextNumber = catalog.nextNumber;
  }

  /** No further group is opened. */
  stop(): void {
    this.#isStopped = true;
  }

  #forgetOld(): void {
    const nowMs = this.#parts.context.clock.nowMs();
    while (this.#new[0] !== undefined && this.#new[0].untilMs <= nowMs) this.#new.shift();
  }

  #removedAmong(groups: Iterable<number>): readonly number[] {
    const { catalog } = this.#parts.first.state;
    const listed = new Set([...catalog.entries()].map(({ number }) => number));
    return [...groups].filter((group) => group < catalog.nextNumber && !listed.has(group));
  }

  /** A group whose removal is in the state at the start needs no tombstone: no restart will apply its creation again. */
  async #erase(group: number): Promise<void> {
    const { context, shared } = this.#parts;
    const { log, snapshots, pages } = shared.store;
    this.#unclaimed.delete(group);
    log.forgetRecovered((other) => other === group);
    try {
      await pages.drop(group, snapshots);
      log.append([{ type: 'drop', group, epoch: 0 }], () => undefined);
    } catch (error) {
      context.log.warn(`the data of group ${group} could not be removed`, { error: messageOf(error) });
    }
  }

  #add(entry: CatalogEntry): void {
    const { context, shared, loadMachine } = this.#parts;
    const { name, number, key, placement } = entry;
    const { log } = shared.store;
    const logs = log.recovered.filter(({ group }) => group === number);
    const found = recoverEpochRecord(logs, number);
    const record = found ?? this.#firstRecordOf(entry);
    this.#forgetOld();
    if (found === undefined) this.#new.push({ entry, untilMs: context.clock.nowMs() + groupStartMsMax });
    const mayBeElsewhere = placement !== undefined || record.epoch.number === nowhere.number;
    const isVacant = mayBeElsewhere && logs.length <= 1 && !record.epoch.members.includes(context.node);
    // Written without waiting for the state machine: once this node has left group 0, it cannot tell its role any more.
    if (found === undefined && !isVacant) log.append([epochLogRecord(number, record)], () => undefined);
    this.#spawn({ name, number, key, placement, record, isVacant, machine: loadMachine(key) });
  }

  #spawn(group: Omit<ReplicaSlotParts, keyof SharedSlotParts>): void {
    const definition = defineActor<unknown, void>((own) => {
      const slot = new ReplicaSlot(own, { ...this.#parts, ...group });
      this.#slots.set(group.number, slot);
      return slot.behavior();
    });
    this.#unclaimed.delete(group.number);
    this.#parts.context.spawn(replicaActorName(group.number), definition, { mailbox: replicaMailbox });
  }

  #firstRecordOf({ number, firstEpoch, placement, version }: CatalogEntry): EpochRecord {
    const { context, first, shared, joins } = this.#parts;
    const { node } = context;
    const epoch: Epoch = { ...firstEpoch, base: 0 as LogIndex };
    const before = roleWithoutNamedDisk(node, first.replica.run);
    const role = votingRoleIn(epoch, { node, diskId: shared.store.diskId, before });
    // A learner begins in the current epoch if that is known, because the first members may all have left.
    return firstEpochRecord(
      role === 'learner' ? (placement ?? joins?.get(number) ?? epoch) : epoch,
      role,
      version,
    );
  }
}
