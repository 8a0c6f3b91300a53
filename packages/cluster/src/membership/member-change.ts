/**
 * The procedure that changes the members or the algorithm, on every host. Data and placed groups move first, then group
 * 0, then the other groups. If the caller dies, `change-finisher.ts` does the rest. See docs/internals/cluster.md.
 */
import { hasCode, messageOf, type NodeId, optionInvalid } from '@quorate/core';
import type { AdminOperation, AdminOperations } from '../groups/admin-operation.ts';
import { afterDecision } from '../groups/catch-up.ts';
import type { ChangeOptions } from '../groups/change-options.ts';
import {
  type CheckedOrder,
  checkOrder,
  type EpochForm,
  type EpochOrder,
  formOf,
  groupOrderNames,
  namesCustomProtocol,
  orderNames,
} from '../groups/epoch-order.ts';
import { RoomReservations } from '../groups/room-reservations.ts';
import {
  areSame,
  GroupFollower,
  type GroupFollowerParts,
  type Replaced,
  rivalError,
  type Target,
} from './group-follower.ts';
import type { HandOvers } from './hand-over.ts';

/** A change of epoch, as a value that can be sent to the process with the nodes. */
export type Change =
  | { readonly type: 'reconfigure'; readonly order: EpochOrder }
  | { readonly type: 'reconfigure-group'; readonly group: number; readonly order: EpochOrder }
  | { readonly type: 'replace'; readonly node: string };

/** What a host does with its nodes during one change. */
export interface NodeSteps {
  /** Checks the new members that the operator has started. */
  check?(joiners: readonly NodeId[]): Promise<void>;
  /** Starts the new members, once the epochs and modules of all groups are known. */
  admit?(joiners: readonly NodeId[]): Promise<void>;
  /** Stops the nodes that `admit` has started. No group has given them a vote. */
  undo?(): Promise<void>;
  /** Resolves when the member runs on a new disk. */
  blank(node: NodeId): Promise<Replaced>;
  /** Further nodes on which an earlier change may have left data. */
  bystanders?(includeDown: boolean): readonly NodeId[];
  /** Stores the epoch of group 0, which the other groups may not have followed. */
  record?(): Promise<void>;
  /** Stores the outcome once all groups have followed, and stops the nodes that have left. */
  retire?(groups: readonly number[]): Promise<void>;
}

export interface MemberChangeParts extends GroupFollowerParts {
  readonly operations: AdminOperations;
  readonly handOvers: HandOvers;
  readonly warn: (message: string) => void;
  /** All nodes, if this process starts and stops them. Otherwise any process may change the members at any time. */
  readonly ownNodes?: () => readonly NodeId[];
  readonly steps: (operation: AdminOperation, groups: GroupFollower) => NodeSteps;
}

const asItIs = { algorithm: undefined, acceptQuorum: undefined };

/** Checks the arguments, and makes the change in its turn. @returns the number of the new epoch */
export async function runChange(
  change: Change,
  options: ChangeOptions,
  parts: MemberChangeParts,
): Promise<number> {
  const { named, operations } = parts;
  const inTurn = (run: (procedure: MemberChange) => Promise<number>): Promise<number> =>
    operations.inTurn(options, (operation) => run(new MemberChange(parts, operation)));
  if (change.type === 'replace') return inTurn((procedure) => procedure.replace(change.node as NodeId));
  if (change.type === 'reconfigure') {
    const order = checkOrder(change.order, orderNames, named?.algorithms);
    return inTurn((procedure) => procedure.reconfigure(order));
  }
  const { group } = change;
  if (named?.placementOf(group) !== undefined) return named.placed.reconfigure(group, change.order, options);
  const order = checkOrder(change.order, groupOrderNames, named?.algorithms);
  return inTurn((procedure) => procedure.reconfigureGroup(group, order));
}

/** One admin operation. Its methods return the number of the new epoch. */
export class MemberChange {
  readonly #parts: MemberChangeParts;
  readonly #operation: AdminOperation;
  readonly #groups: GroupFollower;
  readonly #steps: NodeSteps;

  constructor(parts: MemberChangeParts, operation: AdminOperation) {
    this.#parts = parts;
    this.#operation = operation;
    this.#groups = new GroupFollower(parts, operation);
    this.#steps = parts.steps(operation, this.#groups);
  }

  /** See `Cluster.reconfigure`. */
  async reconfigure(order: CheckedOrder): Promise<number> {
    const before = await this.#groups.confirmed(0);
    const { members } = formOf(order, before);
    const target = { ...order, members };
    if (namesCustomProtocol(order))
      await this.#parts.named?.requireProtocol(order.algorithm, members, this.#operation);
    const epoch = await this.#decide(target, before.members);

    // An earlier removal may have been interrupted. If this call repeats it, its nodes count even if they are down.
    const isSame = areSame(members, before.members);
    const isRepeated = order.members !== undefined && isSame;
    const leaving = this.#outside(members, before.members);
    const bystanders = isRepeated || leaving.length > 0 ? this.#steps.bystanders?.(isRepeated) : undefined;
    const outsiders = this.#outside(members, [...leaving, ...(bystanders ?? [])]);
    await afterDecision(epoch, () => this.#complete(target, outsiders, !isSame));
    // An order that names the present members may repeat a change whose fill has failed.
    if (order.members !== undefined || outsiders.length > 0)
      await this.#parts.handOvers.fill(epoch, members, this.#operation);
    return epoch;
  }

  /** See `Group.reconfigure`; for a group that is on all members. */
  async reconfigureGroup(group: number, order: CheckedOrder): Promise<number> {
    if (namesCustomProtocol(order)) {
      const { members } = await this.#groups.reported(group);
      await this.#parts.named?.requireProtocol(order.algorithm, members, this.#operation);
    }
    const epoch = await this.#groups
      .change(group, (present) => formOf(order, present))
      .catch((error: unknown) => this.#failed(error));
    if (group === 0) await afterDecision(epoch, async () => this.#steps.record?.());
    return epoch;
  }

  /** See `Cluster.replace`. */
  async replace(node: NodeId): Promise<number> {
    const { handOvers } = this.#parts;
    const { members } = await this.#groups.confirmed(0);
    if (!members.includes(node)) throw optionInvalid('node', node, `a member: ${members.join(', ')}`);
    const target = { ...asItIs, members, replaced: await this.#steps.blank(node) };
    const epoch = await this.#changeFirst(target, members);
    await afterDecision(epoch, () => this.#complete(target, this.#outside(members)));
    handOvers.unfilled.add(node);
    await handOvers.fill(epoch, members, this.#operation);
    return epoch;
  }

  /**
   * Brings these groups along with group 0, and moves the data off the nodes that have left. It stops no node, because
   * after a restart the app may not have spawned all services that keep data there.
   */
  async finish(lagging: readonly number[], leavers: readonly NodeId[]): Promise<void> {
    const { epoch, members } = await this.#groups.confirmed(0);
    const target = { ...asItIs, members };
    await this.#groups.follow(lagging, target);
    await this.#groups.movePlaced(lagging, target, members);
    await this.#steps.record?.();
    await this.#leave(
      leavers.filter((node) => !members.includes(node)),
      members,
    );
    // Nobody waits for this outcome. The background work makes the remaining copies, and `health()` reports them.
    await this.#parts.handOvers.fill(epoch, members, this.#operation).catch(() => undefined);
  }

  /** Prepares the change, and makes it in group 0. If that fails, new nodes stay only if they may have a vote. */
  async #decide(target: Target, before: readonly NodeId[]): Promise<number> {
    const groups = this.#groups;
    const { members } = target;
    const joiners = members.filter((node) => !before.includes(node));
    await this.#steps.check?.(joiners);
    const others = await groups.others();
    // Groups may run different algorithms. An order that is invalid for one of them is rejected before any group changes.
    await groups.each(
      others,
      async (group) => groups.isPlaced(group) || formOf(target, await groups.reported(group)),
    );
    const leaving = this.#outside(members, before);
    await this.#steps.admit?.(joiners);
    let mayHaveVotes = false;
    const onAsking = (voters: readonly NodeId[]): void => {
      mayHaveVotes ||= joiners.some((node) => voters.includes(node));
    };
    try {
      using room = new RoomReservations();
      await groups.reserve(others, joiners, room);
      await this.#parts.handOvers.copy({ leaving, members }, this.#operation);
      if (leaving.length > 0 || target.algorithm !== undefined)
        await groups.movePlaced(others, { ...target, onAsking }, before);
      return await this.#changeFirst(target, before).catch((error: unknown) => {
        mayHaveVotes ||= hasCode(error, 'ERR_OUTCOME_UNKNOWN') || hasCode(error, 'ERR_EPOCH_CHANGED');
        throw error;
      });
    } catch (error) {
      if (mayHaveVotes) throw error;
      return this.#operation.undo(error, async () => this.#steps.undo?.(), this.#parts.warn);
    }
  }

  async #changeFirst(target: Target, before: readonly NodeId[]): Promise<number> {
    const nextAfter = (present: EpochForm): EpochForm => {
      if (areSame(present.members, before) || areSame(present.members, target.members))
        return formOf(target, present);
      throw rivalError(present.members);
    };
    const epoch = await this.#groups
      .change(0, nextAfter, target.replaced)
      .catch((error: unknown) => this.#failed(error));
    this.#operation.decided();
    return epoch;
  }

  /** Makes the other groups follow group 0, and releases the nodes that are not members. */
  async #complete(target: Target, outsiders: readonly NodeId[], hasNewMembers = false): Promise<void> {
    const groups = this.#groups;
    const { members } = target;
    try {
      // Read again, because a group that was created until now has begun on the earlier members.
      const all = await groups.others();
      // If all nodes are known and stay, no placed group has to move, so one that is down does not hold up the change.
      const placedStay =
        this.#parts.ownNodes !== undefined && outsiders.length === 0 && target.algorithm === undefined;
      const moving = placedStay ? all.filter((group) => !groups.isPlaced(group)) : all;
      do {
        await groups.follow(all, target);
        await groups.movePlaced(moving, target, members);
      } while ((hasNewMembers || outsiders.length > 0) && !(await groups.fence(moving, members)));
      await this.#leave(outsiders, members, async () => this.#steps.retire?.([0, ...all]));
    } catch (error) {
      await this.#failed(error);
    }
  }

  /** The nodes may be stopped afterwards, so no other change must have taken them back meanwhile. */
  #leave(
    leaving: readonly NodeId[],
    members: readonly NodeId[],
    retire?: () => Promise<void>,
  ): Promise<void> {
    const confirm = (): Promise<void> => this.#groups.requireMembers(members);
    // While a step runs, only a rival in another process could change the members.
    const move = { leaving, members, ...(this.#parts.ownNodes === undefined && { confirm }) };
    return this.#parts.handOvers.leave(move, this.#operation, () => confirm().then(retire));
  }

  /** Those of `nodes`, and of the nodes that this process runs, that are not among `members`. */
  #outside(members: readonly NodeId[], nodes: readonly NodeId[] = []): readonly NodeId[] {
    return [...new Set([...nodes, ...(this.#parts.ownNodes?.() ?? [])])].filter(
      (node) => !members.includes(node),
    );
  }

  /** Group 0 may have changed although the operation has failed. */
  async #failed(error: unknown): Promise<never> {
    await this.#steps
      .record?.()
      .catch((cause) => this.#parts.warn(`cluster.json was not written: ${messageOf(cause)}`));
    throw error;
  }
}
