/**
 * Changes the groups of a cluster. The caller may pause or die at any step, and may have a rival in another process.
 *
 * Group 0 decides who the members are, and the other groups follow it. A request to one of those names the epoch that was
 * read before the members of group 0 were confirmed. So once a group has ended an epoch after a change of group 0, no
 * request that was planned for the earlier members can succeed. See docs/internals/cluster.md.
 */

import type { EpochChange } from '@quorate/consensus/format/message';
import { CodedError, type NodeId } from '@quorate/core';
import { failureIn, mapSettled } from '@quorate/core/internal';
import type { AdminOperation } from '../groups/admin-operation.ts';
import { afterDecision, changeEpoch } from '../groups/catch-up.ts';
import {
  type ChangedGroup,
  confirmedEpoch,
  type GroupClient,
  lookAgainMs,
  reportedEpoch,
} from '../groups/confirmed-epoch.ts';
import {
  type CheckedOrder,
  changeTo,
  type EpochForm,
  formOf,
  mayVote,
  type PresentForm,
  requireVoters,
} from '../groups/epoch-order.ts';
import type { NamedGroups } from '../groups/named-groups.ts';
import type { ClusterChange } from '../groups/placed-groups.ts';
import { RoomReservations } from '../groups/room-reservations.ts';
import { isKnownToVote } from './replace-check.ts';

export interface GroupFollowerParts {
  readonly client: (group: number) => GroupClient;
  /** Required if the cluster may have named groups. */
  readonly named?:
    | Pick<
        NamedGroups,
        'operations' | 'requireAll' | 'requireProtocol' | 'nameOf' | 'placementOf' | 'placed' | 'algorithms'
      >
    | undefined;
  readonly numberedGroups: number;
  /** Whether the node takes part, as far as this process can tell. */
  readonly isOpen: (node: NodeId) => boolean;
  /** The disks that may get a vote, if the host knows them. */
  readonly disksOf?: (members: readonly NodeId[]) => ReadonlyMap<NodeId, string>;
}

/** A member on a new disk, which each of its groups gives a vote. */
export interface Replaced {
  readonly node: NodeId;
  /** By group, the epoch in which it was wiped. In any other epoch, its report has to tell whether it has a vote. */
  readonly wipedIn?: ReadonlyMap<number, number | undefined>;
}

/** What the groups are to become. */
export interface Target extends CheckedOrder, Pick<ClusterChange, 'onAsking'> {
  readonly members: readonly NodeId[];
  readonly replaced?: Replaced;
}

/** How many groups change at the same time. */
export const changesAtOnce = 16;
/** A leader ends the epoch whenever `renewed` is not empty. No member has this name, so nothing else changes. */
const noMember = 'no~member' as NodeId;
const learnersMsMax = 2_000;
const learnersPollMs = 10;
const watchAgainMs = 2_000;

export function areSame(one: readonly NodeId[], other: readonly NodeId[]): boolean {
  return one.join() === other.join();
}

/** The members that run, but have no vote in the group because their disk is new. */
export function blankMembersOf(client: GroupClient, isOpen: (node: NodeId) => boolean): readonly NodeId[] {
  const isLearner = (node: NodeId): boolean => client.statuses.get(node)?.role === 'learner';
  return (client.epoch?.members ?? []).filter(
    (node) => isOpen(node) && isLearner(node) && !mayVote(node, client),
  );
}

export function rivalError(members: readonly NodeId[]): CodedError {
  const line = `another change has made ${members.join(', ')} the members. Keep all nodes running until that one has finished`;
  return new CodedError('ERR_EPOCH_CHANGED', line, { members });
}

export class GroupFollower {
  readonly #parts: GroupFollowerParts;
  readonly #operation: AdminOperation;

  constructor(parts: GroupFollowerParts, operation: AdminOperation) {
    this.#parts = parts;
    this.#operation = operation;
  }

  /** All groups but group 0. @throws CodedError ERR_MODULE_INVALID if one of them cannot run */
  async others(): Promise<readonly number[]> {
    const { numberedGroups, named } = this.#parts;
    const numbered = Array.from({ length: numberedGroups - 1 }, (_, at) => at + 1);
    return [...numbered, ...((await named?.requireAll(this.#operation)) ?? [])];
  }

  reported(group: number): Promise<PresentForm> {
    return reportedEpoch(this.#changed(group));
  }

  confirmed(group: number): Promise<PresentForm> {
    return confirmedEpoch(this.#changed(group));
  }

  /** @throws CodedError ERR_EPOCH_CHANGED unless group 0 has these members */
  async requireMembers(members: readonly NodeId[]): Promise<void> {
    const first = await this.confirmed(0);
    if (!areSame(first.members, members)) throw rivalError(first.members);
  }

  /**
   * Ends the epoch of one group unless it is as wanted, and waits until the next one serves.
   * @param nextAfter is called again if the group has changed meanwhile
   * @returns the number of the epoch
   */
  async change(
    group: number,
    nextAfter: (present: PresentForm) => EpochForm | Promise<EpochForm>,
    replaced?: Replaced,
  ): Promise<number> {
    const watchAgain = this.#watcherOf(group);
    using room = new RoomReservations();
    let hasRoom = false;
    for (;;) {
      const present = await this.reported(group);
      const next = await nextAfter(present);
      if (this.#parts.client(group).epoch?.epoch !== present.epoch) continue;
      const {
        change,
        awaited: [node],
      } = this.#plan(group, { present, next, replaced });
      const epoch = node === undefined ? await this.#request(group, change) : undefined;
      if (epoch !== undefined && !(replaced && (await this.#isLeftOut(replaced.node, group, epoch))))
        return epoch;
      if (node !== undefined) watchAgain(node);
      // A member without room does not even learn the epoch, so it would be awaited until the deadline.
      if (
        !hasRoom &&
        node !== undefined &&
        node === replaced?.node &&
        this.#parts.client(group).statuses.get(node)?.role === 'learner'
      ) {
        await room.reserve(this.#changed(group), node, 'fill');
        hasRoom = true;
      }
      const late =
        node && (() => new CodedError('ERR_NO_QUORUM', `${node} did not catch up in time`, { node }));
      await this.#operation.wait(() => this.#operation.pause(lookAgainMs), late);
    }
  }

  /**
   * Whether a member still has no vote after the change to `epoch`. A leader also reports success if another change has
   * ended the epoch with the same members, so only the member's own report can tell.
   */
  async #isLeftOut(node: NodeId, group: number, epoch: number): Promise<boolean> {
    const client = this.#parts.client(group);
    const isMember = (): boolean =>
      client.isRemoved !== true && client.epoch?.members.includes(node) === true;
    const hasFailed = (): boolean => client.statuses.get(node)?.role === 'failed';
    const watchAgain = this.#watcherOf(group);
    await afterDecision(epoch, async () => {
      while (isMember() && !hasFailed() && client.statuses.get(node)?.epoch !== client.epoch?.epoch) {
        watchAgain(node);
        await this.#operation.pause(learnersPollMs);
      }
    });
    return isMember() && client.statuses.get(node)?.role === 'learner';
  }

  /** For a wait on a member's report. A report or a subscription may be lost, and an idle client does not renew it. */
  #watcherOf(group: number): (node: NodeId) => void {
    const { clock } = this.#operation;
    let dueMs = clock.nowMs() + watchAgainMs;
    return (node) => {
      if (clock.nowMs() < dueMs) return;
      dueMs = clock.nowMs() + watchAgainMs;
      this.#parts.client(group).watch?.(node);
    };
  }

  /** Reserves room on the new members for the groups that all members have. @throws CodedError ERR_OVERLOADED */
  async reserve(
    others: readonly number[],
    joiners: readonly NodeId[],
    room: RoomReservations,
  ): Promise<void> {
    const onAll = [0, ...others.filter((group) => !this.isPlaced(group))];
    for (const node of joiners)
      await this.each(onAll, (group) => room.reserve(this.#changed(group), node, 'join'));
  }

  /** Moves the placed groups off the nodes that `target` lacks, for as long as group 0 has `members`. */
  async movePlaced(groups: readonly number[], target: Target, members: readonly NodeId[]): Promise<void> {
    const { named, isOpen } = this.#parts;
    const change = {
      ...target,
      isDown: (node: NodeId) => !isOpen(node),
      confirm: () => this.requireMembers(members),
    };
    await named?.placed.follow(
      groups.filter((group) => this.isPlaced(group)),
      change,
      this.#operation,
    );
  }

  /** Gives the groups the members and disks that group 0 has. Placed groups keep their members. */
  async follow(groups: readonly number[], target: Target): Promise<void> {
    const { client, isOpen } = this.#parts;
    const followOne = (group: number): Promise<number> =>
      this.change(
        group,
        async (present) => {
          if (this.isPlaced(group)) return present;
          await this.requireMembers(target.members);
          // The controller cannot ask anyone for another quorum when the members have become too few for it.
          const fits = (present.acceptQuorum ?? 0) <= target.members.length;
          return formOf(target, fits ? present : { ...present, acceptQuorum: undefined });
        },
        target.replaced,
      );
    const hasWork = (group: number): boolean =>
      !this.isPlaced(group) ||
      target.replaced !== undefined ||
      blankMembersOf(client(group), isOpen).length > 0;
    await this.each(groups.filter(hasWork), followOne);
  }

  /**
   * Ends the epoch of each group once more, which cancels every request that was planned for other members.
   * @returns false if such a request has already taken a group to other members
   */
  async fence(groups: readonly number[], members: readonly NodeId[]): Promise<boolean> {
    let haveAllFollowed = true;
    await this.each(groups, async (group) => {
      const present = await this.confirmed(group);
      await this.#awaitLearners(group);
      const follows = this.isPlaced(group)
        ? present.members.every((node) => members.includes(node))
        : areSame(present.members, members);
      if (!follows || (await this.#request(group, changeTo(present, present, [noMember]))) === undefined)
        haveAllFollowed = false;
    });
    return haveAllFollowed;
  }

  /**
   * Gives new members time to learn that their epoch has begun. Only the last sealed epoch is served, so one that falls two
   * epochs behind has to copy the whole state again.
   */
  async #awaitLearners(group: number): Promise<void> {
    const client = this.#parts.client(group);
    const isBehind = (node: NodeId): boolean => {
      const status = client.statuses.get(node);
      return (
        this.#parts.isOpen(node) && status?.role === 'learner' && status.epoch < (client.epoch?.epoch ?? 0)
      );
    };
    for (let ms = 0; ms < learnersMsMax && client.epoch?.members.some(isBehind); ms += learnersPollMs)
      await this.#operation.pause(learnersPollMs);
  }

  /**
   * @returns the request, and the members that have to report before it may be sent
   * @throws CodedError ERR_NO_QUORUM if the next epoch would lack voters
   */
  #plan(
    group: number,
    { present, next, replaced }: { present: PresentForm; next: EpochForm; replaced: Replaced | undefined },
  ): { change: EpochChange; awaited: readonly NodeId[] } {
    const { isOpen } = this.#parts;
    const client = this.#parts.client(group);
    const staying = next.members.filter((node) => present.members.includes(node));
    const wiped = replaced?.wipedIn?.get(group) === present.epoch ? replaced.node : undefined;
    const blank = blankMembersOf(client, isOpen).filter(
      (node) => group === 0 || mayVote(node, this.#parts.client(0)),
    );
    const renewed = staying.filter((node) => node === wiped || blank.includes(node));
    const change = changeTo(next, present, renewed);
    const kept = staying.filter((node) => !renewed.includes(node));
    // A learner that is out of reach cannot be renewed now, and must not pass for a member that has its vote.
    const awaited = kept.filter((node) => {
      const status = client.statuses.get(node);
      return node === replaced?.node && (status?.epoch !== present.epoch || status.role === 'learner');
    });
    const hasSameRules = next.algorithm === present.algorithm && next.acceptQuorum === present.acceptQuorum;
    if (hasSameRules && areSame(next.members, present.members)) return { change, awaited };
    const absent = kept.filter((node) => !isOpen(node) || !mayVote(node, client));
    // A member that has not reported yet may be on a blank disk.
    const doubtful = kept.filter((node) => !absent.includes(node) && !isKnownToVote(node, client));
    return { change, awaited: doubtful.length > requireVoters(next, absent) ? doubtful : awaited };
  }

  #request(group: number, change: EpochChange): Promise<number | undefined> {
    const disks = this.#parts.disksOf?.(change.members);
    return changeEpoch({ ...change, ...(disks && { disks }) }, this.#changed(group));
  }

  /** A group that fails does not hold up the others, and one that has been removed does not count. */
  async each(groups: readonly number[], step: (group: number) => Promise<unknown>): Promise<void> {
    const outcomes = await mapSettled(groups, changesAtOnce, (group) =>
      step(group).catch((error: unknown) => this.#parts.client(group).isRemoved || Promise.reject(error)),
    );
    const failure = failureIn(outcomes);
    if (failure !== undefined) throw failure.reason;
  }

  isPlaced(group: number): boolean {
    return this.#parts.named?.placementOf(group) !== undefined;
  }

  #changed(group: number): ChangedGroup {
    const { client, named } = this.#parts;
    return {
      group,
      name: named?.nameOf(group) ?? `${group}`,
      client: client(group),
      operation: this.#operation,
    };
  }
}
