/**
 * The client's part in moving placed groups: it asks a group's leader for the next epoch, and waits until that serves. The
 * nodes do the rest (`node/replica-slot.ts`), so any client may move a group, and may die at any step.
 */

import type { AlgorithmRules } from '@quorate/consensus/algorithm';
import type { Client } from '@quorate/consensus/client/client';
import { unanswered } from '@quorate/consensus/client/waiting-call';
import { leastCounted } from '@quorate/consensus/format/epoch';
import type { EpochChange, MemberStatus } from '@quorate/consensus/format/message';
import { CodedError, type ErrorCode, hasCode, invariant, type NodeId, optionInvalid } from '@quorate/core';
import { errorToData, mapSettled } from '@quorate/core/internal';
import type { AdminOperation, AdminOperations } from './admin-operation.ts';
import { changeEpoch } from './catch-up.ts';
import type { ChangeOptions } from './change-options.ts';
import { type ChangedGroup, confirmedEpoch, lookAgainMs } from './confirmed-epoch.ts';
import {
  changeTo,
  checkOrder,
  type EpochForm,
  type EpochOrder,
  formOf,
  mayVote,
  namesCustomProtocol,
  orderNames,
  type PresentForm,
  requireVoters,
} from './epoch-order.ts';
import { nodeWithoutRoom, RoomReservations } from './room-reservations.ts';

export interface PlacedGroupsParts {
  readonly client: (group: number) => Client;
  readonly named: {
    readonly operations: AdminOperations;
    readonly algorithms?: AlgorithmRules | undefined;
    nameOf(group: number): string | undefined;
    membersFor(operation: AdminOperation): Promise<readonly MemberStatus[]>;
    requireProtocol(algorithm: string, members: readonly NodeId[], operation: AdminOperation): Promise<void>;
  };
}

/** What the cluster is about to become. */
export interface ClusterChange {
  readonly members: readonly NodeId[];
  /** Undefined if each group keeps its own. */
  readonly algorithm: string | undefined;
  /** Whether the node is known to be down, which the other nodes may not have noticed yet. */
  readonly isDown: (node: NodeId) => boolean;
  /** Called before a leader is asked for these members. */
  readonly onAsking?: (members: readonly NodeId[]) => void;
  /** Called between the planning of a move and its request. It rejects if the plan is out of date. */
  readonly confirm?: () => Promise<void>;
}

type IsSilent = (node: NodeId) => boolean;

function silenceIn(members: readonly MemberStatus[], isDown: IsSilent | undefined): IsSilent {
  return (node) =>
    isDown?.(node) === true || members.some(({ name, silentForMs }) => name === node && silentForMs > 0);
}

interface Move {
  readonly group: number;
  readonly nextAfter: (present: PresentForm, isSilent: IsSilent) => EpochForm;
  readonly isDown?: IsSilent;
  readonly confirm?: (() => Promise<void>) | undefined;
}

/** A node may be silent for a moment because it is busy or has just started, so it is looked for several times. */
const looksMax = 5;

/** How many groups follow a change of the cluster at the same time. */
const movesAtOnce = 16;

export class PlacedGroups {
  readonly #parts: PlacedGroupsParts;
  /** The groups over which leaders and replicas are spread. */
  readonly #known = new Set<number>();
  /** The changes that are in progress, by group. */
  readonly #asked = new Map<number, EpochChange>();
  /** The end of each group's latest move. */
  readonly #moved = new Map<number, Promise<unknown>>();

  constructor(parts: PlacedGroupsParts) {
    this.#parts = parts;
  }

  /** This process uses the group. */
  note(group: number): void {
    this.#known.add(group);
  }

  forget(group: number): void {
    this.#known.delete(group);
  }

  /** See `Group.reconfigure`. */
  async reconfigure(group: number, order: EpochOrder, options: ChangeOptions): Promise<number> {
    const { named, client } = this.#parts;
    const checked = checkOrder(order, orderNames, named.algorithms);
    const requireAmong = (names: readonly string[]): void => {
      if (checked.members?.some((node) => !names.includes(node)))
        throw optionInvalid('members', checked.members, `some of ${names.join(', ')}`);
    };
    const move = async (operation: AdminOperation): Promise<number> => {
      const requireMembers = async () =>
        requireAmong((await named.membersFor(operation)).map(({ name }) => name));
      await requireMembers();
      await this.#awaitLeaders([group], operation);
      if (namesCustomProtocol(checked))
        await named.requireProtocol(
          checked.algorithm,
          checked.members ?? client(group).epoch?.members ?? [],
          operation,
        );
      // Another process may be removing one of these members right now.
      const first = { group: 0, name: '0', client: client(0), operation };
      const confirm = () =>
        confirmedEpoch(first).then(
          ({ members }) => requireAmong(members),
          // A guest of a shared directory may move a placed group, but may not send this request to group 0.
          (error: unknown) => (hasCode(error, 'ERR_NOT_ALLOWED') ? requireMembers() : Promise.reject(error)),
        );
      return this.#move({ group, nextAfter: (present) => formOf(checked, present), confirm }, operation);
    };
    return named.operations.change(options, (operation) => {
      const earlier = this.#moved.get(group) ?? Promise.resolve();
      const moved = earlier.then(() => named.operations.shareTurn(operation, () => move(operation), 'move'));
      this.#moved.set(
        group,
        moved.catch(() => undefined),
      );
      return moved;
    });
  }

  /**
   * Moves the groups off the nodes that leave the cluster, and gives them its new algorithm. The leaders of the others
   * confirm that no earlier move is in progress, which could still take them to such a node.
   * @throws CodedError with `details.names`, the groups that have not followed
   */
  async follow(groups: readonly number[], cluster: ClusterChange, operation: AdminOperation): Promise<void> {
    if (groups.length === 0) return;
    for (const group of groups) this.note(group);
    await this.#awaitLeaders(groups, operation);
    using room = new RoomReservations();
    const reserved = await this.#reserve(groups, cluster, room, operation);
    const nextOf =
      (group: number) =>
      (present: PresentForm, isSilent: IsSilent): EpochForm => {
        const members = this.#membersWithin(cluster.members, present.members, isSilent, reserved.get(group));
        const next = formOf({ members, algorithm: cluster.algorithm, acceptQuorum: undefined }, present);
        cluster.onAsking?.(members);
        return next;
      };
    const outcomes = await mapSettled(groups, movesAtOnce, (group) =>
      this.#move(
        { group, nextAfter: nextOf(group), isDown: cluster.isDown, confirm: cluster.confirm },
        operation,
      ),
    );
    const failures = groups.flatMap((group, at) => {
      const outcome = outcomes[at];
      return outcome?.status === 'rejected' && !this.#parts.client(group).isRemoved
        ? [{ group, error: outcome.reason }]
        : [];
    });
    const worst = failures.find(({ error }) => hasCode(error, 'ERR_OUTCOME_UNKNOWN')) ?? failures[0];
    if (worst === undefined) return;
    const names = failures.map(({ group }) => this.#parts.named.nameOf(group));
    const { code, message } = errorToData(worst.error);
    throw new CodedError(
      code as ErrorCode,
      `group ${names.join(', ')} did not follow the change: ${message}`,
      { names },
      { cause: worst.error },
    );
  }

  /**
   * Finds room for all groups before any of them moves, so that a change that does not fit leaves them where they are.
   * @returns the nodes that have reserved room, by group
   * @throws CodedError ERR_OVERLOADED
   */
  async #reserve(
    groups: readonly number[],
    cluster: ClusterChange,
    room: RoomReservations,
    operation: AdminOperation,
  ): Promise<ReadonlyMap<number, readonly NodeId[]>> {
    const reserved = new Map<number, NodeId[]>();
    const carried = this.#carried();
    let statuses: readonly MemberStatus[] | undefined;
    for (const group of groups) {
      const present = this.#parts.client(group).epoch?.members ?? [];
      const staying = present.filter((node) => cluster.members.includes(node));
      const wanted = Math.min(present.length, cluster.members.length) - staying.length;
      if (wanted === 0) continue;
      statuses ??= await this.#parts.named.membersFor(operation);
      const isSilent = silenceIn(statuses, cluster.isDown);
      const free = new Set(cluster.members.filter((node) => !present.includes(node) && !isSilent(node)));
      const chosen: NodeId[] = [];
      let lack: unknown;
      while (chosen.length < wanted) {
        const node = leastCounted([...free], carried);
        if (node === undefined) break;
        free.delete(node);
        try {
          await room.reserve(this.#changed(group, operation), node, 'move');
          chosen.push(node);
        } catch (error) {
          if (nodeWithoutRoom(error) === undefined) throw error;
          lack = error;
        }
      }
      if (chosen.length < wanted && lack !== undefined) throw lack;
      carried.push(...chosen);
      reserved.set(group, chosen);
      operation.advanced();
    }
    return reserved;
  }

  /** Each member that leaves is replaced by a living node: one that has reserved room, or else carries the fewest groups. */
  #membersWithin(
    cluster: readonly NodeId[],
    present: readonly NodeId[],
    isSilent: IsSilent,
    reserved: readonly NodeId[] = [],
  ): readonly NodeId[] {
    const members = present.filter((node) => cluster.includes(node));
    while (members.length < Math.min(present.length, cluster.length)) {
      const free = cluster.filter((node) => !members.includes(node));
      const living = free.filter((one) => !isSilent(one));
      const node = living.find((one) => reserved.includes(one)) ?? leastCounted(living, this.#carried());
      if (node === undefined)
        throw new CodedError('ERR_NO_QUORUM', `no node that could take it is up (${free.join(', ')})`, {});
      members.push(node);
    }
    return members.sort();
  }

  /** Each node, once for every group that it has or is about to get. */
  #carried(): NodeId[] {
    return this.#living().flatMap(
      (group) => (this.#asked.get(group) ?? this.#parts.client(group).epoch)?.members ?? [],
    );
  }

  #changed(group: number, operation: AdminOperation): ChangedGroup {
    const { client, named } = this.#parts;
    return {
      group,
      name: named.nameOf(group) ?? `${group}`,
      isPlaced: true,
      client: client(group),
      operation,
    };
  }

  #living(): readonly number[] {
    return [...this.#known].filter((group) => !this.#parts.client(group).isRemoved);
  }

  /** @throws CodedError ERR_NO_QUORUM with the names of those that have none at the deadline */
  async #awaitLeaders(groups: readonly number[], operation: AdminOperation): Promise<void> {
    const { client, named } = this.#parts;
    const waiting = new Set(groups);
    const late = (): CodedError => {
      const names = [...waiting].map((group) => named.nameOf(group));
      return unanswered(
        'ERR_NO_QUORUM',
        `no leader of group ${names.join(', ')} is known`,
        client(0).outages(),
        { names },
      );
    };
    const awaitOne = async (group: number): Promise<void> => {
      try {
        await client(group).leaderIn(0, Number.POSITIVE_INFINITY, operation.signal);
        // A leader that has lost its quorum may not know that yet.
        await client(group).barrier(operation.untilGivenUp());
      } catch (error) {
        if (!client(group).isRemoved) throw hasCode(error, 'ERR_STOPPED') ? error : late();
      }
      waiting.delete(group);
    };
    await operation.wait(() => Promise.all(groups.map(awaitOne)), late);
  }

  /** @returns the number of the epoch, when that is established */
  async #move(move: Move, operation: AdminOperation): Promise<number> {
    const { group } = move;
    const client = this.#parts.client(group);
    try {
      for (let atLeast = 1; ; ) {
        await operation.wait(() => client.leaderIn(atLeast, operation.deadlineMs, operation.signal));
        const change = await this.#plan(move, operation);
        await move.confirm?.();
        const epoch = await changeEpoch(change, this.#changed(group, operation));
        if (epoch !== undefined) return epoch;
        // Another client has moved the group, perhaps long ago, so this move begins where that one has ended.
        atLeast = change.fromEpoch + 1;
      }
    } finally {
      this.#asked.delete(group);
    }
  }

  /** Chooses the next epoch among the nodes that take part, and notes it for the choices of other moves. */
  async #plan(move: Move, operation: AdminOperation): Promise<EpochChange> {
    const { client, named } = this.#parts;
    for (let look = 1; ; look++) {
      const isSilent = silenceIn(await named.membersFor(operation), move.isDown);
      const present = client(move.group).epoch;
      invariant(present !== undefined, 'an epoch that has a leader is known');
      try {
        const change = this.#changeFor(move, present, isSilent);
        this.#asked.set(move.group, change);
        return change;
      } catch (error) {
        if (!hasCode(error, 'ERR_NO_QUORUM') || look === looksMax) throw error;
      }
      await operation.pause(lookAgainMs);
    }
  }

  /** @throws CodedError ERR_NO_QUORUM if the next epoch would lack voters */
  #changeFor({ group, nextAfter }: Move, present: PresentForm, isSilent: IsSilent): EpochChange {
    const { client } = this.#parts;
    const next = nextAfter(present, isSilent);
    const lacking = next.members.filter(
      (node) => present.members.includes(node) && (isSilent(node) || !mayVote(node, client(group))),
    );
    const voters = next.members.filter((node) => !lacking.includes(node));
    requireVoters(next, lacking);
    const leaders = this.#living()
      .filter((other) => other !== group)
      .map((other) => (this.#asked.get(other) ?? client(other)).leader);
    // Among equals the present leader stays.
    const candidates = [...voters.filter((node) => node === client(group).leader), ...voters];
    return { ...changeTo(next, present), leader: leastCounted(candidates, leaders) };
  }
}
