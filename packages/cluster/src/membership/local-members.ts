/** The steps of a change of members for nodes in this process: it starts, wipes and stops them, and keeps `cluster.json`. */
import { type Clock, type CodedError, invariant, type NodeId } from '@quorate/core';
import type { AdminOperation } from '../groups/admin-operation.ts';
import { mayVote } from '../groups/epoch-order.ts';
import { inEpoch, nodesOf, withJoining } from './cluster-directory.ts';
import { type ClusterRecord, withoutKeys } from './cluster-record.ts';
import { changesAtOnce, type GroupFollower, type Replaced } from './group-follower.ts';
import type { MemberChangeParts, NodeSteps } from './member-change.ts';
import type { Nodes } from './nodes.ts';
import {
  allServed,
  electedByAllError,
  isElectedByAll,
  isKnownToVote,
  isQuorumWithout,
  neededError,
} from './replace-check.ts';

/** How many election timeouts the others have to elect a leader without a member that is being replaced. */
const idleElectionTimeouts = 10;

export interface MembershipParts extends Pick<MemberChangeParts, 'client' | 'named' | 'handOvers' | 'warn'> {
  readonly record: ClusterRecord;
  readonly lifecycle: Nodes;
  readonly clock: Clock;
  /** The longest election timeout. */
  readonly electionTimeoutMs: number;
}

export class LocalMembers implements NodeSteps {
  readonly #parts: MembershipParts;
  readonly #operation: AdminOperation;
  readonly #groups: GroupFollower;
  #started: readonly NodeId[] = [];
  /** The nodes that get a vote by this operation. Others stay listed as joining until they report one. */
  #granted: readonly NodeId[] = [];

  constructor(parts: MembershipParts, operation: AdminOperation, groups: GroupFollower) {
    this.#parts = parts;
    this.#operation = operation;
    this.#groups = groups;
  }

  admit(joiners: readonly NodeId[]): Promise<void> {
    const { lifecycle, record } = this.#parts;
    this.#granted = joiners;
    this.#started = joiners.filter((node) => !nodesOf(record.identity).includes(node));
    return lifecycle.admit(this.#started, this.#operation);
  }

  undo(): Promise<void> {
    return this.#parts.lifecycle.dismiss(this.#started);
  }

  /** Wipes the member, unless that would destroy what an interrupted change has given it. */
  async blank(node: NodeId): Promise<Replaced> {
    const { lifecycle, client, handOvers, record } = this.#parts;
    const operation = this.#operation;
    this.#granted = [node];
    const all = [0, ...(await this.#groups.others())];
    // A change that was abandoned may still take effect, and give a vote to the disk that is about to be wiped.
    await this.#groups.each(all, (group) => this.#groups.confirmed(group));
    const own = this.#groupsOf(node, all);
    const hasFailed = (): boolean => own.some((group) => client(group).statuses.get(node)?.role === 'failed');
    const isUnfinished =
      handOvers.unfilled.has(node) || own.some((group) => !this.#membersOf(group).includes(node));
    if (isUnfinished && lifecycle.isOpen(node) && !hasFailed()) return { node };
    // After an interrupted growth a new member stays listed as joining, even when it has all its votes.
    const isResumed =
      isUnfinished ||
      record.identity.replacing?.includes(node) ||
      own.some((group) => !mayVote(node, client(group)));
    if (isResumed && (await lifecycle.resumeBlank(node, operation, hasFailed))) return { node };
    await this.#giveVotes(node, own);
    this.#requireOthersKnown(node, own);
    const wipedIn = new Map(own.map((group) => [group, client(group).epoch?.epoch]));
    const members = this.#membersOf(0).filter((other) => other !== node);
    await handOvers.leave({ leaving: [node], members }, operation, () =>
      // Another client may have moved any placed group to the node meanwhile.
      lifecycle.startBlank(node, operation, () => this.#requireOthers(node, all)),
    );
    operation.advanced();
    return { node, wipedIn };
  }

  async record(): Promise<void> {
    const first = this.#parts.client(0).epoch;
    await this.#parts.record.change((identity) => {
      if (first === undefined || first.epoch <= identity.epoch) return identity;
      // Every node stays listed, because another group may need it, or its data has not been handed over.
      const joining = nodesOf(identity).filter(
        (node) => !first.members.includes(node) || identity.joining.includes(node),
      );
      return { ...inEpoch(identity, first), joining };
    });
  }

  async retire(groups: readonly number[]): Promise<void> {
    const { client, lifecycle, record } = this.#parts;
    const first = client(0).epoch;
    invariant(first !== undefined, 'an epoch that is served is known');
    const needed = new Set(groups.flatMap((group) => this.#membersOf(group)));
    const leavers = nodesOf(record.identity).filter((node) => !needed.has(node));
    const votes = (node: NodeId): boolean =>
      this.#granted.includes(node) ||
      (lifecycle.isOpen(node) &&
        this.#groupsOf(node, groups).every((group) => isKnownToVote(node, client(group))));
    await record.change((identity) => {
      const joining = nodesOf(identity).filter((node) =>
        first.members.includes(node) ? identity.joining.includes(node) && !votes(node) : needed.has(node),
      );
      return {
        ...withJoining(inEpoch(identity, first), joining),
        ...(identity.disks === undefined ? {} : { disks: withoutKeys(identity.disks, leavers) }),
      };
    });
    // The change is made, so a disk that hangs on a leaving node must not hold it up beyond the deadline.
    await this.#operation.waitIfTime(lifecycle.remove(leavers));
  }

  #membersOf(group: number): readonly NodeId[] {
    const { epoch, isRemoved } = this.#parts.client(group);
    return isRemoved ? [] : (epoch?.members ?? []);
  }

  /** The groups in which the member should have a vote. */
  #groupsOf(node: NodeId, groups: readonly number[]): readonly number[] {
    return groups.filter((group) =>
      this.#groups.isPlaced(group)
        ? this.#membersOf(group).includes(node)
        : !this.#parts.client(group).isRemoved,
    );
  }

  /**
   * Members other than `node` may have no vote, because an earlier replacement was interrupted. They get it first: the
   * quorum without `node` may need them.
   */
  async #giveVotes(node: NodeId, groups: readonly number[]): Promise<void> {
    const { lifecycle, record } = this.#parts;
    for (const other of record.identity.joining) {
      if (other === node || !this.#membersOf(0).includes(other) || !lifecycle.isOpen(other)) continue;
      const giveVote = (group: number) => this.#groups.change(group, (present) => present, { node: other });
      await giveVote(0);
      await this.#groups.each(groups.slice(1), giveVote);
      this.#operation.begin();
    }
  }

  /**
   * The check before a node is stopped: enough others have to be up and have a vote. @throws CodedError ERR_NO_QUORUM
   */
  #requireOthersKnown(node: NodeId, groups: readonly number[]): void {
    const { lifecycle, client } = this.#parts;
    for (const group of groups) {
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
  async #requireOthers(node: NodeId, groups: readonly number[]): Promise<void> {
    const operation = this.#operation;
    const { clock, client, electionTimeoutMs } = this.#parts;
    const others = nodesOf(this.#parts.record.identity).filter((other) => other !== node);
    const isNeeded = (cause?: unknown): CodedError => neededError(node, others, cause);
    const timeouts = { clock, idleMs: idleElectionTimeouts * electionTimeoutMs, operation };
    const clients = groups.map((group) => client(group));
    await operation.wait(
      () =>
        allServed(clients, changesAtOnce, timeouts).catch((error) => {
          throw isNeeded(error);
        }),
      isNeeded,
    );
  }
}
