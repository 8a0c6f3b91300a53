/**
 * All groups of a cluster as one caller sees them. The caller is an app, a service actor on a node, or a simulated
 * process.
 */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { NamedGroup } from '@quorate/consensus/format/group-catalog';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { AnyDefinition } from '@quorate/consensus/state-machine';
import type { ActorRef, Address, NodeId } from '@quorate/core';
import type { ChangeOptions } from './change-options.ts';
import { type ClusterStatus, type NodeThreads, statusOf } from './cluster-status.ts';
import type { EpochOrder } from './epoch-order.ts';
import { Group } from './group.ts';
import { NamedGroups, type NamedGroupsParts, type OpenGroupOptions } from './named-groups.ts';
import { processServices } from './service-registry.ts';

export interface ConnectionParts extends NamedGroupsParts {
  readonly nodes: () => NodeThreads;
  /** What the status of a group shows until one of its replicas has reported. */
  readonly recorded: (group: number) => Pick<ClusterStatus, 'epoch' | 'algorithm' | 'members'>;
  /** Changes a group that is on all nodes. Any caller can change a placed group itself. */
  readonly reconfigure: (group: number, order: EpochOrder, options: ChangeOptions) => Promise<number>;
  /** Resolves what a caller has passed to `Group.reconfigure`. */
  readonly resolveOrder?: (order: EpochOrder) => EpochOrder;
}

export class Connection {
  readonly named: NamedGroups;
  readonly #parts: ConnectionParts;
  readonly #groups = new Map<number, Group<AnyDefinition>>();

  constructor(parts: ConnectionParts) {
    this.#parts = parts;
    this.named = new NamedGroups({ callerVersions: processServices.all('callerVersion'), ...parts });
  }

  /** One of the numbered groups, for a caller with this version of their state machine. */
  numbered<D extends AnyDefinition>(number: number, version: number | undefined): Group<D> {
    const known = this.#groups.get(number);
    if (known !== undefined) return known as Group<D>;
    this.#parts.client(number).callUnder(version);
    return this.#group(number);
  }

  /** See `Cluster.openGroup`. */
  async open<D extends AnyDefinition>(name: string, options: OpenGroupOptions): Promise<Group<D>> {
    return this.#group(await this.named.open(name, options));
  }

  /** See `Observer.reach`. */
  async existing({ number, placement }: NamedGroup, options: CallOptions): Promise<Group> {
    if (placement !== undefined) this.named.placed.note(number);
    const client = this.#parts.client(number);
    client.callUnder(await client.versionInForce(options));
    return this.#group(number);
  }

  /** Frees what is kept for a group that was removed. */
  forget(number: number): void {
    this.#groups.delete(number);
    this.named.forget(number);
  }

  /** How a backup reaches the groups and the nodes. */
  reach(thread: { ref(address: Address): ActorRef }) {
    const { clock, client, nodes } = this.#parts;
    return {
      clock,
      client,
      named: this.named,
      nodes: () => nodes().nodes,
      nodeActor: (node: NodeId) => thread.ref(`${node}/${nodeActorName}`),
    };
  }

  #group<D extends AnyDefinition>(number: number): Group<D> {
    const group = this.#groups.get(number) ?? this.#newGroup(number);
    if (!this.#parts.client(number).isRemoved) this.#groups.set(number, group);
    return group as Group<D>;
  }

  #newGroup(number: number): Group<AnyDefinition> {
    const { named } = this;
    const { nodes, recorded, reconfigure, resolveOrder } = this.#parts;
    const client = this.#parts.client(number);
    const isPlaced = named.placementOf(number) !== undefined;
    return new Group({
      number,
      name: named.nameOf(number),
      client,
      nodes: () => nodes().nodes,
      status: () => statusOf(client, recorded(number), nodes(), named.placementOf(number)),
      reconfigure: (given, options) => {
        const order = resolveOrder?.(given) ?? given;
        return isPlaced
          ? named.placed.reconfigure(number, order, options)
          : reconfigure(number, order, options);
      },
    });
  }
}
