/**
 * Reconfiguration: another algorithm, other members, or a member on a new disk.
 *
 * Nodes that join are started first and catch up without a vote. Then the leader ends the epoch. Then the nodes that
 * have left are stopped. The services move their data in between: see `hand-over.ts`.
 */
import {
  type Clock,
  CodedError,
  hasCode,
  invariant,
  messageOf,
  type NodeId,
  optionInvalid,
} from '@quorate/core';
import { eachOf, failureIn } from '@quorate/core/internal';
import type { Client } from '../client/client.ts';
import { unanswered } from '../client/waiting-call.ts';
import type { EpochChange } from '../format/message.ts';
import { type AdminOperation, AdminOperations } from '../groups/admin-operation.ts';
import { requestEpoch } from '../groups/catch-up.ts';
import type { ChangeOptions } from '../groups/change-options.ts';
import {
  type CheckedOrder,
  changeTo,
  checkOrder,
  type EpochForm,
  type EpochOrder,
  formOf,
  groupOrderNames,
  mayVote,
  orderNames,
  type PresentForm,
  votersMissingError,
  votersNeeded,
} from '../groups/epoch-order.ts';
import type { NamedGroups } from '../groups/named-groups.ts';
import type { ClusterChange } from '../groups/placed-groups.ts';
import type { HandOverStep } from '../groups/service-hand-over.ts';
import { type ClusterIdentity, disksOf, inEpoch, nodesOf } from './cluster-directory.ts';
import type { ClusterRecord } from './cluster-record.ts';
import { withoutKeys } from './cluster-record.ts';
import { HandOvers } from './hand-over.ts';
import type { Nodes } from './nodes.ts';
import {
  allServed,
  electedByAllError,
  isElectedByAll,
  isKnownToVote,
  isQuorumWithout,
  neededError,
  nothingUnderWay,
} from './replace-check.ts';

/** What a reconfiguration needs of a group's client. */
export type GroupClient = Pick<
  Client,
  'epoch' | 'statuses' | 'leaderIn' | 'outages' | 'heardIn' | 'establishedIn' | 'reconfigure' | 'barrier'
> & { readonly isRemoved?: boolean };

export interface EpochControlParts {
  readonly client: (group: number) => GroupClient;
  readonly record: ClusterRecord;
  readonly lifecycle: Nodes;
  readonly clock: Clock;
  /** The longest one. */
  readonly electionTimeoutMs: number;
  readonly warn: (message: string) => void;
  /** Needed if the cluster may have named groups. */
  readonly named?:
    | Pick<NamedGroups, 'operations' | 'requireAll' | 'nameOf' | 'placementOf' | 'placed'>
    | undefined;
  /** The hand-over steps of the services, by name. Default: none. */
  readonly handOvers?:
    | ((operation: AdminOperation) => Promise<ReadonlyMap<string, HandOverStep>>)
    | undefined;
}

/** How many election timeouts the others have to elect a leader without a member that is being replaced. */
const idleElectionTimeouts = 10;

/** How many groups change at the same time. */
const changesAtOnce = 16;

interface Changes {
  readonly groups: readonly number[];
  /** The change to ask the group's leader for; undefined when nothing is left to change. */
  readonly changeFor: (group: number, present: PresentForm) => Promise<EpochChange | undefined>;
  /** Undoes the preparations; called when nothing has changed and nothing can. */
  readonly undoPreparations?: () => Promise<void>;
}

/** Runs the admin operations of a cluster. Exported for simulators; apps use a `Cluster`. */
export class EpochControl {
  readonly #parts: EpochControlParts;
  readonly #operations: AdminOperations;
  readonly #handOvers: HandOvers;
  /** The named groups that the operation under way changes as it changes group 0. */
  #namedGroups: readonly number[] = [];
  /** The placed groups that it has found in the catalog. */
  #placedGroups: readonly number[] = [];

  constructor(parts: EpochControlParts) {
    this.#parts = parts;
    this.#operations = parts.named?.operations ?? new AdminOperations(parts.clock);
    this.#handOvers = new HandOvers({ ...parts, steps: parts.handOvers ?? (async () => new Map()) });
  }

  get identity(): ClusterIdentity {
    return this.#parts.record.identity;
  }

  /** All nodes that have to run, voters and learners. */
  get nodes(): readonly NodeId[] {
    return nodesOf(this.identity);
  }

  /** See `Cluster.reconfigure`. */
  async reconfigure(order: EpochOrder, options: ChangeOptions): Promise<number> {
    const checked = checkOrder(order, orderNames);
    return this.#operations.inTurn(options, (operation) => this.#reconfigure(checked, operation));
  }

  /** See `Group.reconfigure`. */
  async reconfigureGroup(group: number, order: EpochOrder, options: ChangeOptions): Promise<number> {
    const { named } = this.#parts;
    if (named?.placementOf(group) !== undefined) return named.placed.reconfigure(group, order, options);
    const checked = checkOrder(order, groupOrderNames);
    return this.#operations.inTurn(options, async (operation) => {
      const changeFor = (_: number, present: PresentForm) =>
        this.#changeTo(formOf(checked, present), { group, present }, operation);
      const epoch = await this.#changeAll({ groups: [group], changeFor }, operation);
      // Only the whole cluster can change its members, so there are no nodes to start or stop.
      if (group === 0) await this.#finish(epoch, () => this.#recordFirstGroup());
      return epoch;
    });
  }

  /** See `Cluster.replace`. */
  replace(node: string, options: ChangeOptions): Promise<number> {
    return this.#operations.inTurn(options, (operation) => this.#replace(node, operation));
  }

  /** As {@link replace}, unless an operation that came first has readmitted the node. */
  replaceDead(node: NodeId, options: ChangeOptions): Promise<void> {
    return this.#operations.inTurn(options, async (operation) => {
      const isBack = this.#parts.lifecycle.isOpen(node) && !this.identity.joining.includes(node);
      if (!isBack) await this.#replace(node, operation);
    });
  }

  /**
   * Gives up the operation under way and all later ones. Resolves when nothing writes to the directory any more, which
   * takes until the clients and the threads have ended.
   */
  async stop(error?: CodedError): Promise<void> {
    await this.#operations.stop(error);
    this.#parts.lifecycle.close();
    await this.#parts.record.close();
  }

  async #reconfigure(order: CheckedOrder, operation: AdminOperation): Promise<number> {
    // Groups may run different algorithms. An order that one of them cannot take is refused before any group changes.
    const [form] = (await this.#awaitEpochs(operation)).map((present) => formOf(order, present));
    invariant(form !== undefined, 'a cluster has a first group');
    const joiners = form.members.filter((node) => !this.nodes.includes(node));
    const { lifecycle } = this.#parts;
    const leaving = this.nodes.filter((node) => !form.members.includes(node));
    await lifecycle.admit(joiners, operation);
    let mayCarryGroups = false;
    const undoPreparations = async (): Promise<void> => {
      if (!mayCarryGroups) await lifecycle.dismiss(joiners);
    };
    const onAsking = (members: readonly NodeId[]): void => {
      mayCarryGroups ||= joiners.some((node) => members.includes(node));
    };
    const movePlaced = () =>
      this.#movePlaced({ algorithm: order.algorithm, members: form.members, onAsking }, operation);
    try {
      await this.#handOvers.copy({ leaving, members: form.members }, operation);
      if (this.#placedGroups.length > 0) await movePlaced();
    } catch (error) {
      await operation.undo(error, undoPreparations, this.#parts.warn);
    }
    const changeFor = (group: number, present: PresentForm) =>
      this.#changeTo(formOf(order, present), { group, present }, operation);
    const epoch = await this.#changeAll({ groups: this.#groups(), changeFor, undoPreparations }, operation);
    await this.#finish(epoch, () => this.#changeLateGroups(changeFor, operation));
    // Until group 0 had changed, other clients could place groups on the nodes that leave.
    await this.#finish(epoch, movePlaced);
    await this.#finish(epoch, () => this.#recordEpoch(joiners, operation));
    if (joiners.length + leaving.length > 0) await this.#handOvers.fill(form.members, operation);
    return epoch;
  }

  /** Placed groups are left alone, unless a node leaves or the algorithm changes. */
  async #movePlaced(change: Omit<ClusterChange, 'isDown'>, operation: AdminOperation): Promise<void> {
    const { named, lifecycle } = this.#parts;
    if (change.algorithm === undefined && this.nodes.every((node) => change.members.includes(node))) return;
    await named?.placed.follow(
      this.#placedGroups,
      { ...change, isDown: (node) => !lifecycle.isServing(node) },
      operation,
    );
  }

  async #replace(name: string, operation: AdminOperation): Promise<number> {
    const present = await this.#present(0, operation);
    const node = name as NodeId;
    if (!present.members.includes(node)) {
      throw optionInvalid('node', name, `a member: ${present.members.join(', ')}`);
    }
    await this.#awaitEpochs(operation, node);
    const { lifecycle } = this.#parts;
    const isResumed =
      this.#isLeftOut(node) || (await lifecycle.resumeBlank(node, operation, () => this.#hasFailed(node)));
    if (!isResumed) {
      await this.#giveVotes(node, operation);
      this.#requireOthersKnown(node);
      await this.#awaitEarlierChanges(this.#groups(), operation);
      const members = present.members.filter((other) => other !== node);
      await this.#handOvers.leave({ leaving: [node], members }, operation, () =>
        lifecycle.startBlank(node, operation, () => this.#requireOthers(node, operation)),
      );
      operation.advanced();
    }
    const groups = this.#groups();
    const changeFor = async (group: number, form: PresentForm): Promise<EpochChange | undefined> => {
      if (!form.members.includes(node)) {
        if (this.#placedGroups.includes(group)) return undefined;
        const { members } = await this.#present(0, operation);
        const next = formOf({ members, algorithm: undefined, acceptQuorum: undefined }, form);
        return this.#changeTo(next, { group, present: form }, operation);
      }
      const mayHaveVote = isResumed || !groups.includes(group);
      if (mayHaveVote && (await this.#hasVote(node, group, operation))) return undefined;
      return changeTo(form, form, [node]);
    };
    const epoch = await this.#changeAll({ groups, changeFor }, operation);
    await this.#finish(epoch, () => this.#changeLateGroups(changeFor, operation, node));
    await this.#finish(epoch, () => this.#recordEpoch([node], operation));
    await this.#handOvers.fill(present.members, operation);
    return epoch;
  }

  /**
   * Members other than `node` may have no vote, because an earlier replacement was interrupted. They get it first: the
   * quorum without `node` may need them.
   */
  async #giveVotes(node: NodeId, operation: AdminOperation): Promise<void> {
    const { lifecycle } = this.#parts;
    const doubtful = this.identity.joining.filter((other) => other !== node && lifecycle.isOpen(other));
    if (doubtful.length === 0) return;
    const changeFor = async (group: number, form: PresentForm): Promise<EpochChange | undefined> => {
      const nonVoting: NodeId[] = [];
      for (const other of form.members) {
        if (doubtful.includes(other) && !(await this.#hasVote(other, group, operation)))
          nonVoting.push(other);
      }
      return nonVoting.length === 0 ? undefined : changeTo(form, form, nonVoting);
    };
    await this.#changeAll({ groups: this.#groups(), changeFor }, operation);
    operation.begin();
  }

  /**
   * Ends the present epoch of each group and waits until the next one serves. If some groups fail, the operation can be
   * repeated: it leaves those that have changed as they are.
   * @returns the number of the new epoch of the first of `groups`
   */
  async #changeAll(
    { groups, changeFor, undoPreparations }: Changes,
    operation: AdminOperation,
  ): Promise<number> {
    const outcomes = await eachOf(groups, changesAtOnce, async (group) => {
      const present = await this.#present(group, operation);
      const change = await changeFor(group, present);
      if (change === undefined) return present.epoch;
      const disks = disksOf(change.members, this.identity);
      const name = this.#parts.named?.nameOf(group) ?? `${group}`;
      return requestEpoch({ ...change, disks }, { client: this.#parts.client(group), name, operation });
    });
    const failure = failureIn(outcomes);
    if (failure !== undefined) return this.#changeFailed(outcomes, failure, operation, undoPreparations);
    operation.decided();
    const epochs = outcomes.map((outcome) => (outcome.status === 'fulfilled' ? outcome.value : 0));
    const [epoch = 0] = epochs;
    // The new nodes are voters from here on, even if this fails. The nodes that leave go on helping the others until a
    // majority of the new members has entered the epoch.
    await this.#finish(epoch, async () => {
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
   * Changes the groups that were created during the operation: by another client, or by a request that was given up.
   * Group 0 has changed by now, so any group that is created later begins with the new members.
   */
  async #changeLateGroups(
    changeFor: Changes['changeFor'],
    operation: AdminOperation,
    replaced?: NodeId,
  ): Promise<void> {
    const changed = new Set(this.#namedGroups);
    await this.#findNamedGroups(operation, replaced);
    const groups = this.#namedGroups.filter((group) => !changed.has(group));
    if (groups.length > 0) await this.#changeAll({ groups, changeFor }, operation);
  }

  /** @param replaced a member that gets a new disk, which also changes the groups that are placed on it */
  async #findNamedGroups(operation: AdminOperation, replaced: NodeId | undefined): Promise<void> {
    const { named, client } = this.#parts;
    const all = (await named?.requireAll(operation)) ?? [];
    const isPlaced = (group: number): boolean => named?.placementOf(group) !== undefined;
    this.#placedGroups = all.filter(isPlaced);
    // A move that is under way may be about to give the old disk a vote.
    if (replaced !== undefined) await this.#awaitEarlierChanges(this.#placedGroups, operation);
    this.#namedGroups = all.filter(
      (group) => !isPlaced(group) || client(group).epoch?.members.some((node) => node === replaced),
    );
  }

  /** @throws ERR_OUTCOME_UNKNOWN when the change may have happened in some group, and else the first failure */
  async #changeFailed(
    outcomes: readonly PromiseSettledResult<number>[],
    first: PromiseRejectedResult,
    operation: AdminOperation,
    undoPreparations: Changes['undoPreparations'],
  ): Promise<never> {
    const { warn } = this.#parts;
    // Where the outcome is unknown, the new nodes may be voters already, so they must not be removed.
    const unknown = outcomes.find(
      (outcome) => outcome.status === 'rejected' && hasCode(outcome.reason, 'ERR_OUTCOME_UNKNOWN'),
    );
    const isNothingChanged =
      unknown === undefined && outcomes.every((outcome) => outcome.status === 'rejected');
    if (isNothingChanged && undoPreparations !== undefined)
      return operation.undo(first.reason, undoPreparations, warn);
    await this.#recordFirstGroup().catch((error) =>
      warn(`cluster.json was not written: ${messageOf(error)}`),
    );
    throw unknown?.status === 'rejected' ? unknown.reason : first.reason;
  }

  /** Runs what follows a committed change. @throws CodedError ERR_OUTCOME_UNKNOWN if that fails */
  async #finish(epoch: number, task: () => Promise<void>): Promise<void> {
    try {
      await task();
    } catch (error) {
      if (hasCode(error, 'ERR_OUTCOME_UNKNOWN')) throw error;
      const line = `epoch ${epoch} was decided, but what follows has failed: ${messageOf(error)}`;
      throw new CodedError('ERR_OUTCOME_UNKNOWN', line, { epoch }, { cause: error });
    }
  }

  /** Waits until the present epoch of every group is known. @throws CodedError as {@link #present} */
  async #awaitEpochs(operation: AdminOperation, replaced?: NodeId): Promise<readonly PresentForm[]> {
    await this.#findNamedGroups(operation, replaced);
    const located = await eachOf(this.#groups(), changesAtOnce, (group) => this.#present(group, operation));
    return located.map((outcome) => {
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    });
  }

  /**
   * The change that brings a group to `next`. Remaining members may be down, or have no vote because a replacement was
   * interrupted. If the next epoch needs such members for a quorum, they have to be up, and it gives them their vote.
   * @throws CodedError ERR_NO_QUORUM when too few of them are up
   */
  async #changeTo(
    next: EpochForm,
    { group, present }: { readonly group: number; readonly present: PresentForm },
    operation: AdminOperation,
  ): Promise<EpochChange> {
    const { client, lifecycle } = this.#parts;
    const hasStopped = (node: NodeId): boolean =>
      !lifecycle.isServing(node) || client(group).statuses.get(node)?.role === 'failed';
    const mayBeNonVoting = (node: NodeId): boolean =>
      this.identity.joining.includes(node) && !this.#isVoter(node, group);
    const doubtful = next.members.filter(
      (node) => present.members.includes(node) && (hasStopped(node) || mayBeNonVoting(node)),
    );
    const missing = votersNeeded(next) - (next.members.length - doubtful.length);
    if (missing <= 0) return changeTo(next, present);
    const there = doubtful.filter((node) => lifecycle.isOpen(node) && !hasStopped(node));
    if (there.length < missing) throw votersMissingError(doubtful.filter((node) => !there.includes(node)));
    const renewed: NodeId[] = [];
    for (const node of there) if (!(await this.#hasVote(node, group, operation))) renewed.push(node);
    return changeTo(next, present, renewed);
  }

  /** Whether the node has reported, since its last start, that it votes in the present epoch of the group. */
  #isVoter(node: NodeId, group: number): boolean {
    const { client, lifecycle } = this.#parts;
    return lifecycle.isOpen(node) && isKnownToVote(node, client(group));
  }

  /**
   * Whether the node is up but no member of some group: an earlier change of the members has not reached that group.
   */
  #isLeftOut(node: NodeId): boolean {
    const { client, lifecycle } = this.#parts;
    if (!lifecycle.isOpen(node) || this.#hasFailed(node)) return false;
    return this.#groups().some((group) => client(group).epoch?.members.includes(node) === false);
  }

  /** Whether a replica of the node has reported that it stopped for good. */
  #hasFailed(node: NodeId): boolean {
    const { client } = this.#parts;
    return this.#groups().some((group) => client(group).statuses.get(node)?.role === 'failed');
  }

  /** Whether a node votes in the present epoch of the group; waits until the node has entered it. */
  async #hasVote(node: NodeId, group: number, operation: AdminOperation): Promise<boolean> {
    const client = this.#parts.client(group);
    await operation.wait(
      () => client.heardIn(node, operation.deadlineMs, operation.signal),
      () => new CodedError('ERR_NO_QUORUM', `${node} did not catch up in time`, { node }),
    );
    return client.statuses.get(node)?.role !== 'learner';
  }

  /**
   * The check before a node is stopped: enough others have to be up and have a vote. @throws CodedError ERR_NO_QUORUM
   */
  #requireOthersKnown(node: NodeId): void {
    const { lifecycle, client } = this.#parts;
    for (const group of this.#groups()) {
      const view = client(group);
      const canVote = (other: NodeId): boolean =>
        lifecycle.isUp(other) && lifecycle.failureOf(other) === undefined && mayVote(other, view);
      const leads = view.statuses.get(node)?.role === 'leader';
      if (view.epoch !== undefined && isElectedByAll(view.epoch)) throw electedByAllError(node);
      if (view.epoch === undefined || isQuorumWithout(node, { ...view.epoch, leads }, canVote)) continue;
      throw neededError(
        node,
        view.epoch.members.filter((other) => other !== node && canVote(other)),
      );
    }
  }

  /**
   * The check after the node was stopped: the others have to serve every group without it. If they cannot, its disk is
   * still needed. @throws CodedError ERR_NO_QUORUM
   */
  async #requireOthers(node: NodeId, operation: AdminOperation): Promise<void> {
    const { clock, client, electionTimeoutMs } = this.#parts;
    const others = this.nodes.filter((other) => other !== node);
    const isNeeded = (cause?: unknown): CodedError => neededError(node, others, cause);
    const timeouts = {
      clock,
      idleMs: idleElectionTimeouts * electionTimeoutMs,
      operation,
    };
    // Another client may have moved any placed group to the node meanwhile.
    const groups = [...new Set([...this.#groups(), ...this.#placedGroups])].map((group) => client(group));
    await operation.wait(
      () =>
        allServed(groups, changesAtOnce, timeouts).catch((error) => {
          throw isNeeded(error);
        }),
      isNeeded,
    );
  }

  /**
   * Records the new epoch once all groups serve it, and stops the nodes that no group needs. The members of the groups
   * may differ if an earlier change failed in some of them. The epoch is taken from the reports of the replicas,
   * because an earlier change with an unknown outcome may have taken effect meanwhile.
   * @param granted the nodes that got a vote by this operation; other nodes without a vote stay listed until they
   * report one
   */
  async #recordEpoch(granted: readonly NodeId[], operation: AdminOperation): Promise<void> {
    const membersOf = (group: number) => this.#parts.client(group).epoch?.members ?? [];
    const placed = this.#placedGroups.filter((group) => this.#parts.client(group).isRemoved !== true);
    const needed = new Set([
      ...this.#groups().flatMap(membersOf),
      ...placed.flatMap(membersOf).filter((node) => this.nodes.includes(node)),
    ]);
    const leavers = this.nodes.filter((node) => !needed.has(node));
    const first = this.#parts.client(0).epoch;
    invariant(first !== undefined, 'an epoch that is served is known');
    const votes = (node: NodeId): boolean =>
      granted.includes(node) ||
      [...this.#groups(), ...placed].every(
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
      await this.#handOvers.leave({ leaving: leavers, members: first.members }, operation, removeLeavers);
    } catch (error) {
      // The leavers keep running without a vote, so their data can still be read and repaired from.
      await this.#recordFirstGroup();
      throw error;
    }
  }

  /** Records the epoch of group 0, also when a change of all groups has failed. */
  async #recordFirstGroup(): Promise<void> {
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

  /**
   * Waits until no earlier change can take effect any more. A change that was given up names the disks of that time, so
   * it could give a vote to a disk that has been wiped since.
   */
  async #awaitEarlierChanges(groups: readonly number[], operation: AdminOperation): Promise<void> {
    const late = () => new CodedError('ERR_NO_QUORUM', 'an earlier change may still be under way', {});
    const asked = await eachOf(groups, changesAtOnce, (group) => {
      const parts = {
        client: this.#parts.client(group),
        present: () => this.#present(group, operation),
        operation,
      };
      return operation.wait(() => nothingUnderWay(parts), late);
    });
    const failure = failureIn(asked);
    if (failure !== undefined) throw hasCode(failure.reason, 'ERR_OUTCOME_UNKNOWN') ? late() : failure.reason;
  }

  /** The present epoch of a group; waits until the group has a leader. */
  async #present(group: number, operation: AdminOperation): Promise<PresentForm> {
    const client = this.#parts.client(group);
    const name = this.#parts.named?.nameOf(group);
    const line = name === undefined ? 'no leader is known' : `no leader of group ${name} is known`;
    const unknown = () => unanswered('ERR_NO_QUORUM', line, client.outages(), { group });
    await operation.wait(() => client.leaderIn(0, operation.deadlineMs, operation.signal), unknown);
    const present = client.epoch;
    if (present === undefined) throw unknown();
    return present;
  }

  #groups(): number[] {
    return [...Array.from({ length: this.identity.groups }, (_, group) => group), ...this.#namedGroups];
  }
}
