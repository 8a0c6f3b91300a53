/** Ends the epoch of each group, waits until the next one serves, and records it in `cluster.json`. */
import { type Clock, CodedError, hasCode, invariant, messageOf, type NodeId } from '@quorate/core';
import { eachOf, failureIn } from '@quorate/core/internal';
import type { Client } from '../client/client.ts';
import { unanswered } from '../client/waiting-call.ts';
import type { EpochChange } from '../format/message.ts';
import type { AdminOperation } from '../groups/admin-operation.ts';
import { requestEpoch } from '../groups/catch-up.ts';
import {
  changeTo,
  type EpochForm,
  type PresentForm,
  votersMissingError,
  votersNeeded,
} from '../groups/epoch-order.ts';
import type { NamedGroups } from '../groups/named-groups.ts';
import { type ClusterIdentity, disksOf, inEpoch, nodesOf } from './cluster-directory.ts';
import { type ClusterRecord, withoutKeys } from './cluster-record.ts';
import type { HandOvers } from './hand-over.ts';
import type { Nodes } from './nodes.ts';
import { isKnownToVote, nothingUnderWay } from './replace-check.ts';

/** What a reconfiguration needs of a group's client. */
export type GroupClient = Pick<
  Client,
  'epoch' | 'statuses' | 'leaderIn' | 'outages' | 'heardIn' | 'establishedIn' | 'reconfigure' | 'barrier'
> & { readonly isRemoved?: boolean };

/** What the admin operations of a cluster work with. */
export interface MembershipParts {
  readonly client: (group: number) => GroupClient;
  readonly record: ClusterRecord;
  readonly lifecycle: Nodes;
  readonly clock: Clock;
  /** The longest election timeout. */
  readonly electionTimeoutMs: number;
  readonly warn: (message: string) => void;
  /** Required if the cluster may have named groups. */
  readonly named?:
    | Pick<NamedGroups, 'operations' | 'requireAll' | 'nameOf' | 'placementOf' | 'placed' | 'algorithms'>
    | undefined;
  readonly handOvers: HandOvers;
}

/** How many groups change at the same time. */
export const changesAtOnce = 16;

interface Changes {
  readonly groups: readonly number[];
  /** The change to ask the group's leader for; undefined when nothing is left to change. */
  readonly changeFor: (group: number, present: PresentForm) => Promise<EpochChange | undefined>;
  /** Undoes the preparations; called when nothing has changed and nothing can. */
  readonly undoPreparations?: () => Promise<void>;
}

/** Changes the epochs of the groups for one admin operation, and remembers which groups that operation has found. */
export class EpochChanger {
  readonly operation: AdminOperation;
  readonly #parts: MembershipParts;
  /** The named groups that change together with group 0. */
  #namedGroups: readonly number[] = [];
  #placedGroups: readonly number[] = [];

  constructor(parts: MembershipParts, operation: AdminOperation) {
    this.#parts = parts;
    this.operation = operation;
  }

  /** The groups that change together. Named groups are included after {@link awaitEpochs}. */
  get groups(): number[] {
    return [...Array.from({ length: this.#identity.groups }, (_, group) => group), ...this.#namedGroups];
  }

  /** The groups in the catalog that have their own members; known after {@link awaitEpochs}. */
  get placedGroups(): readonly number[] {
    return this.#placedGroups;
  }

  get #identity(): ClusterIdentity {
    return this.#parts.record.identity;
  }

  /** Waits until the current epoch of every group is known. @throws CodedError as {@link present} */
  async awaitEpochs(replaced?: NodeId): Promise<readonly PresentForm[]> {
    await this.#findNamedGroups(replaced);
    const located = await eachOf(this.groups, changesAtOnce, (group) => this.present(group));
    return located.map((outcome) => {
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    });
  }

  /** @param replaced a member that gets a new disk, which also changes the groups that are placed on it */
  async #findNamedGroups(replaced: NodeId | undefined): Promise<void> {
    const { operation } = this;
    const { named, client } = this.#parts;
    const all = (await named?.requireAll(operation)) ?? [];
    const isPlaced = (group: number): boolean => named?.placementOf(group) !== undefined;
    this.#placedGroups = all.filter(isPlaced);
    // A move in progress may be about to give the old disk a vote.
    if (replaced !== undefined) await this.awaitEarlierChanges(this.#placedGroups);
    this.#namedGroups = all.filter(
      (group) => !isPlaced(group) || client(group).epoch?.members.some((node) => node === replaced),
    );
  }

  /** The current epoch of a group; waits until the group has a leader. */
  async present(group: number): Promise<PresentForm> {
    const { operation } = this;
    const client = this.#parts.client(group);
    const name = this.#parts.named?.nameOf(group);
    const line = name === undefined ? 'no leader is known' : `no leader of group ${name} is known`;
    const unknown = () => unanswered('ERR_NO_QUORUM', line, client.outages(), { group });
    await operation.wait(() => client.leaderIn(0, operation.deadlineMs, operation.signal), unknown);
    const present = client.epoch;
    if (present === undefined) throw unknown();
    return present;
  }

  /**
   * Waits until no earlier change can take effect any more. A change that was abandoned names the disks of that time, so
   * it could give a vote to a disk that has been wiped since.
   */
  async awaitEarlierChanges(groups: readonly number[]): Promise<void> {
    const { operation } = this;
    const late = () => new CodedError('ERR_NO_QUORUM', 'an earlier change may still be in progress', {});
    const asked = await eachOf(groups, changesAtOnce, (group) => {
      const parts = {
        client: this.#parts.client(group),
        present: () => this.present(group),
        operation,
      };
      return operation.wait(() => nothingUnderWay(parts), late);
    });
    const failure = failureIn(asked);
    if (failure !== undefined) throw hasCode(failure.reason, 'ERR_OUTCOME_UNKNOWN') ? late() : failure.reason;
  }

  /**
   * The change that brings a group to `next`. Remaining members may be down, or have no vote because a replacement was
   * interrupted. If the next epoch needs such members for a quorum, they have to be up, and it gives them their vote.
   * @throws CodedError ERR_NO_QUORUM when too few of them are up
   */
  async changeTo(
    next: EpochForm,
    { group, present }: { readonly group: number; readonly present: PresentForm },
  ): Promise<EpochChange> {
    const { client, lifecycle } = this.#parts;
    const hasStopped = (node: NodeId): boolean =>
      !lifecycle.isServing(node) || client(group).statuses.get(node)?.role === 'failed';
    const mayBeNonVoting = (node: NodeId): boolean =>
      this.#identity.joining.includes(node) && !this.#isVoter(node, group);
    const doubtful = next.members.filter(
      (node) => present.members.includes(node) && (hasStopped(node) || mayBeNonVoting(node)),
    );
    const missing = votersNeeded(next) - (next.members.length - doubtful.length);
    if (missing <= 0) return changeTo(next, present);
    const there = doubtful.filter((node) => lifecycle.isOpen(node) && !hasStopped(node));
    if (there.length < missing) throw votersMissingError(doubtful.filter((node) => !there.includes(node)));
    const renewed: NodeId[] = [];
    for (const node of there) if (!(await this.hasVote(node, group))) renewed.push(node);
    return changeTo(next, present, renewed);
  }

  /** Whether the node has reported, since its last start, that it votes in the current epoch of the group. */
  #isVoter(node: NodeId, group: number): boolean {
    const { client, lifecycle } = this.#parts;
    return lifecycle.isOpen(node) && isKnownToVote(node, client(group));
  }

  /** Whether a node votes in the current epoch of the group; waits until the node has entered it. */
  async hasVote(node: NodeId, group: number): Promise<boolean> {
    const { operation } = this;
    const client = this.#parts.client(group);
    await operation.wait(
      () => client.heardIn(node, operation.deadlineMs, operation.signal),
      () => new CodedError('ERR_NO_QUORUM', `${node} did not catch up in time`, { node }),
    );
    return client.statuses.get(node)?.role !== 'learner';
  }

  /**
   * Ends the current epoch of each group and waits until the next one serves. If some groups fail, the operation can be
   * retried: it leaves those that have changed as they are.
   * @returns the number of the new epoch of the first of `groups`
   */
  async changeAll({ groups, changeFor, undoPreparations }: Changes): Promise<number> {
    const { operation } = this;
    const outcomes = await eachOf(groups, changesAtOnce, async (group) => {
      const present = await this.present(group);
      const change = await changeFor(group, present);
      if (change === undefined) return present.epoch;
      const disks = disksOf(change.members, this.#identity);
      const name = this.#parts.named?.nameOf(group) ?? `${group}`;
      return requestEpoch({ ...change, disks }, { client: this.#parts.client(group), name, operation });
    });
    const failure = failureIn(outcomes);
    if (failure !== undefined) return this.#changeFailed(outcomes, failure, undoPreparations);
    operation.decided();
    const epochs = outcomes.map((outcome) => (outcome.status === 'fulfilled' ? outcome.value : 0));
    const [epoch = 0] = epochs;
    // The new nodes are voters from here on, even if this fails. The nodes that leave keep helping the others until a
    // majority of the new members has entered the epoch.
    await afterDecision(epoch, async () => {
      const served = await eachOf(groups, changesAtOnce, async (group, at) => {
        const client = this.#parts.client(group);
        const { deadlineMs, signal } = operation;
        await operation.wait(() => client.establishedIn(epochs[at] as number, deadlineMs, signal));
        await operation.wait(() => client.barrier(operation.untilGivenUp()));
        operation.advanced();
      });
      const unserved = failureIn(served);
      if (unserved !== undefined) throw unserved.reason;
    });
    return epoch;
  }

  /**
   * Changes the groups that were created during the operation: by another client, or by a request that was abandoned.
   * Group 0 has changed by now, so any group that is created later begins with the new members.
   */
  async changeLateGroups(changeFor: Changes['changeFor'], replaced?: NodeId): Promise<void> {
    const changed = new Set(this.#namedGroups);
    await this.#findNamedGroups(replaced);
    const groups = this.#namedGroups.filter((group) => !changed.has(group));
    if (groups.length > 0) await this.changeAll({ groups, changeFor });
  }

  /** @throws ERR_OUTCOME_UNKNOWN when the change may have happened in some group, and otherwise the first failure */
  async #changeFailed(
    outcomes: readonly PromiseSettledResult<number>[],
    first: PromiseRejectedResult,
    undoPreparations: Changes['undoPreparations'],
  ): Promise<never> {
    const { operation } = this;
    const { warn } = this.#parts;
    // Where the outcome is unknown, the new nodes may be voters already, so they must not be removed.
    const unknown = outcomes.find(
      (outcome) => outcome.status === 'rejected' && hasCode(outcome.reason, 'ERR_OUTCOME_UNKNOWN'),
    );
    const isNothingChanged =
      unknown === undefined && outcomes.every((outcome) => outcome.status === 'rejected');
    if (isNothingChanged && undoPreparations !== undefined)
      return operation.undo(first.reason, undoPreparations, warn);
    await this.recordFirstGroup().catch((error) => warn(`cluster.json was not written: ${messageOf(error)}`));
    throw unknown?.status === 'rejected' ? unknown.reason : first.reason;
  }

  /**
   * Records the new epoch once all groups serve it, and stops the nodes that no group needs. The members of the groups
   * may differ if an earlier change failed in some of them. The epoch is taken from the reports of the replicas,
   * because an earlier change with an unknown outcome may have taken effect meanwhile.
   * @param granted the nodes that got a vote by this operation; other nodes without a vote stay listed until they
   * report one
   */
  async recordEpoch(granted: readonly NodeId[]): Promise<void> {
    const { operation } = this;
    const membersOf = (group: number) => this.#parts.client(group).epoch?.members ?? [];
    const placed = this.#placedGroups.filter((group) => this.#parts.client(group).isRemoved !== true);
    const needed = new Set([
      ...this.groups.flatMap(membersOf),
      ...placed.flatMap(membersOf).filter((node) => nodesOf(this.#identity).includes(node)),
    ]);
    const leavers = nodesOf(this.#identity).filter((node) => !needed.has(node));
    const first = this.#parts.client(0).epoch;
    invariant(first !== undefined, 'an epoch that is served is known');
    const votes = (node: NodeId): boolean =>
      granted.includes(node) ||
      [...this.groups, ...placed].every(
        (group) => this.#isVoter(node, group) || (placed.includes(group) && !membersOf(group).includes(node)),
      );
    const removeLeavers = async (): Promise<void> => {
      await this.#parts.record.change((identity) => ({
        ...inEpoch(identity, first),
        joining: [...needed].filter(
          (node) => !first.members.includes(node) || (identity.joining.includes(node) && !votes(node)),
        ),
        ...(identity.disks === undefined ? {} : { disks: withoutKeys(identity.disks, leavers) }),
      }));
      // The change is made, so a disk that hangs on a leaving node must not hold it up beyond the deadline.
      await operation.waitIfTime(this.#parts.lifecycle.remove(leavers));
    };
    try {
      await this.#parts.handOvers.leave(
        { leaving: leavers, members: first.members },
        operation,
        removeLeavers,
      );
    } catch (error) {
      // The leavers keep running without a vote, so their data can still be read and repaired from.
      await this.recordFirstGroup();
      throw error;
    }
  }

  /** Records the epoch of group 0, even if a change of all groups has failed. */
  async recordFirstGroup(): Promise<void> {
    const first = this.#parts.client(0).epoch;
    if (first === undefined) return;
    await this.#parts.record.change((identity) => {
      if (first.epoch <= identity.epoch) return identity;
      return {
        ...inEpoch(identity, first),
        // Every node stays listed, because another group may need it.
        joining: nodesOf(identity).filter(
          (node) => !first.members.includes(node) || identity.joining.includes(node),
        ),
      };
    });
  }
}

/** Runs what follows a committed change. @throws CodedError ERR_OUTCOME_UNKNOWN if that fails */
export async function afterDecision(epoch: number, task: () => Promise<void>): Promise<void> {
  try {
    await task();
  } catch (error) {
    if (hasCode(error, 'ERR_OUTCOME_UNKNOWN')) throw error;
    const line = `epoch ${epoch} was decided, but a later step failed: ${messageOf(error)}`;
    throw new CodedError('ERR_OUTCOME_UNKNOWN', line, { epoch }, { cause: error });
  }
}
