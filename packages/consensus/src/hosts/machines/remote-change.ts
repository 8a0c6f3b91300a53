/**
 * A change of algorithm or members, run by any process of a cluster with addresses. It starts, stops and wipes nothing.
 * Data and placed groups move first, then group 0, then the other groups. If the process dies, the controller finishes.
 */
import { CodedError, type NodeId, optionInvalid } from '@quorate/core';
import type { App } from '../../app/app.ts';
import type { HostView } from '../../app/host.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import { type CheckedOrder, formOf } from '../../groups/epoch-order.ts';
import { afterDecision } from '../../membership/epoch-change.ts';
import { areSame, GroupFollower, rivalError } from '../../membership/group-follower.ts';
import { HandOvers } from '../../membership/hand-over.ts';

export interface RemoteChangeParts {
  readonly app: App;
  readonly host: Pick<HostView, 'identity' | 'nodes'>;
  /** Asks the members which nodes run, and dials those. @returns all nodes whose address is known */
  readonly findNodes: () => Promise<readonly NodeId[]>;
}

const asItIs: CheckedOrder = { algorithm: undefined, acceptQuorum: undefined, members: undefined };
const wipeAdvice = 'start its process on an empty directory, then call replace() again';
const joinAdvice = 'first start each new member, with all members in nodes';

/** One admin operation. Its methods return the number of the new epoch. */
export class RemoteChange {
  readonly #parts: RemoteChangeParts;
  readonly #operation: AdminOperation;
  readonly #groups: GroupFollower;
  readonly #handOvers: HandOvers;

  constructor(parts: RemoteChangeParts, operation: AdminOperation) {
    const { app, host } = parts;
    const { clients, connection } = app;
    this.#parts = parts;
    this.#operation = operation;
    this.#groups = new GroupFollower(
      {
        client: (group) => clients.of(group),
        named: connection.named,
        isOpen: (node) => host.nodes.isOpen(node),
      },
      operation,
    );
    this.#handOvers = new HandOvers({
      steps: () => operation.wait(() => app.controlledHandOvers(operation.untilGivenUp())),
      // A machine that cannot be reached may come back with its data, and only its operator can restart it.
      lifecycle: {
        isUp: () => true,
        hasLostData: async () => false,
        failureOf: () => undefined,
        restart: async () => undefined,
      },
      warn: (message) => app.emit('warning', { message }),
    });
  }

  /** See `Cluster.reconfigure`. */
  async reconfigure(order: CheckedOrder): Promise<number> {
    const groups = this.#groups;
    const operation = this.#operation;
    const before = await groups.confirmed(0);
    const { members } = formOf(order, before);
    const target = { ...order, members };
    const joiners = members.filter((node) => !before.members.includes(node));
    const leaving = before.members.filter((node) => !members.includes(node));
    const known = await this.#requireRunning(joiners, joinAdvice);
    const others = await this.#otherGroups();
    const { named } = this.#parts.app.connection;
    // Groups may run different algorithms. An order that is invalid for one of them is rejected before any group changes.
    for (const group of others.filter((one) => named.placementOf(one) === undefined))
      formOf(target, await groups.reported(group));

    await this.#handOvers.copy({ leaving, members }, operation);
    if (leaving.length > 0) await groups.movePlaced(others, target, before.members);
    const epoch = await groups.change(0, (present) => {
      if (areSame(present.members, before.members) || areSame(present.members, members))
        return formOf(target, present);
      throw rivalError(present.members);
    });
    operation.decided();

    // An earlier removal may have been interrupted. If this call repeats it, its nodes count even if they are down.
    const isRepeated = order.members !== undefined && joiners.length + leaving.length === 0;
    const candidates = isRepeated ? known : leaving.length > 0 ? this.#parts.host.nodes.nodes : [];
    const outsiders = [...new Set([...leaving, ...candidates])].filter((node) => !members.includes(node));
    const hasMoved = joiners.length + outsiders.length > 0;
    await afterDecision(epoch, async () => {
      // Read again, because a group that was created until now has begun on the earlier members.
      const all = await this.#otherGroups();
      do await groups.follow(all, target);
      while (hasMoved && !(await groups.fence(all, members)));
      await this.#leave(outsiders, members);
    });
    if (hasMoved || isRepeated) await this.#handOvers.fill(epoch, members, operation);
    return epoch;
  }

  /** See `Group.reconfigure`; for a group that is on all members. */
  reconfigureGroup(group: number, order: CheckedOrder): Promise<number> {
    return this.#groups.change(group, (present) => formOf(order, present));
  }

  /** The operator has wiped the member already, so this only gives the vote to the disk that it has now. */
  async replace(name: string): Promise<number> {
    const groups = this.#groups;
    const node = name as NodeId;
    const { members } = await groups.confirmed(0);
    if (!members.includes(node)) throw optionInvalid('node', name, `a member: ${members.join(', ')}`);
    await this.#requireRunning([node], wipeAdvice);
    const { clients } = this.#parts.app;
    if (
      [0, ...(await this.#otherGroups())].some((one) => clients.of(one).statuses.get(node)?.role === 'failed')
    )
      throw new CodedError(
        'ERR_NO_QUORUM',
        `${node} has failed, and cannot be wiped from here: ${wipeAdvice}`,
        {
          node,
        },
      );
    const epoch = await groups.change(
      0,
      (present) =>
        areSame(present.members, members) ? present : Promise.reject(rivalError(present.members)),
      node,
    );
    this.#operation.decided();
    await afterDecision(epoch, async () =>
      groups.follow(await this.#otherGroups(), { ...asItIs, members, replaced: node }),
    );
    await this.#handOvers.fill(epoch, members, this.#operation);
    return epoch;
  }

  /** For the controller: brings these groups along with group 0, and moves the data off the nodes that have left. */
  async finish(lagging: readonly number[], leavers: readonly NodeId[]): Promise<void> {
    const { epoch, members } = await this.#groups.confirmed(0);
    await this.#groups.follow(lagging, { ...asItIs, members });
    await this.#leave(
      leavers.filter((node) => !members.includes(node)),
      members,
    );
    // Nobody waits for this outcome. The background work makes the remaining copies, and `health()` reports them.
    await this.#handOvers.fill(epoch, members, this.#operation).catch(() => undefined);
  }

  /** The caller may stop the nodes afterwards, so no other change must have taken them back meanwhile. */
  #leave(leaving: readonly NodeId[], members: readonly NodeId[]): Promise<void> {
    const confirm = (): Promise<void> => this.#groups.requireMembers(members);
    return this.#handOvers.leave({ leaving, members, confirm }, this.#operation, confirm);
  }

  /** All groups but group 0. @throws CodedError ERR_MODULE_INVALID if one of them cannot run */
  async #otherGroups(): Promise<readonly number[]> {
    const { app, host } = this.#parts;
    const numbered = Array.from({ length: host.identity.groups - 1 }, (_, at) => at + 1);
    return [...numbered, ...(await app.connection.named.requireAll(this.#operation))];
  }

  /** @returns as `findNodes` @throws CodedError ERR_NO_QUORUM; ERR_MODULE_INVALID if one of them lacks a module */
  async #requireRunning(nodes: readonly NodeId[], advice: string): Promise<readonly NodeId[]> {
    const { app, host, findNodes } = this.#parts;
    const operation = this.#operation;
    const known = await operation.wait(findNodes);
    const absent = nodes.filter((node) => !host.nodes.isOpen(node));
    if (absent.length > 0) {
      const outages = absent.map((node) => `${node} ${host.nodes.outageOf(node) ?? 'is starting'}`);
      throw new CodedError('ERR_NO_QUORUM', `${outages.join('; ')}. Nothing was changed: ${advice}`, {
        nodes: absent.join(', '),
      });
    }
    await operation.wait(async () => app.network?.requireModules(nodes, operation.untilGivenUp()));
    return known;
  }
}
