/** What the nodes of this process need in addition when the cluster has addresses. */

import type { ReplicaStatus } from '@quorate/consensus/format/message';
import { nodeActorName } from '@quorate/consensus/format/names';
import type { NetworkMessage } from '@quorate/consensus/format/node-message';
import type { Addresses, NodeNetwork } from '@quorate/consensus/format/roster';
import { type ActorSystem, messageOf, type NodeId } from '@quorate/core';
import type { ServiceRegistry } from '../../groups/service-registry.ts';
import { inEpoch } from '../../membership/cluster-directory.ts';
import type { ClusterRecord } from '../../membership/cluster-record.ts';
import type { CheckedNetwork } from '../../options/network-options.ts';

export interface OwnMembersParts {
  readonly system: Pick<ActorSystem, 'local'>;
  readonly record: ClusterRecord;
  readonly network: CheckedNetwork;
  readonly registry: ServiceRegistry;
  readonly stopped: AbortSignal;
  readonly startTimeoutMs: number;
  readonly isOpen: (node: NodeId) => boolean;
  readonly warn: (message: string) => void;
}

export class OwnMembers {
  readonly #parts: OwnMembersParts;
  /** For each own node, the remote members that an injected fault has cut off. */
  readonly #cut = new Map<NodeId, readonly NodeId[]>();

  constructor(parts: OwnMembersParts) {
    const { network, registry, stopped } = parts;
    this.#parts = parts;
    if (network.clientsFile === undefined) return;
    // A node that is down gets the resources of a later import when it connects.
    registry.watch(
      () => void Promise.allSettled(network.here.map((node) => this.#declareResources(node))),
      stopped,
    );
  }

  networkOf(node: NodeId): NodeNetwork {
    const { record, network } = this.#parts;
    const { addresses: learned = [], firstDisks = {}, recoveredFrom } = record.identity;
    const listen = network.listen ?? new Map(network.addresses).get(node) ?? '';
    return { ...network, listen, learned, firstDisks, recoveredFrom };
  }

  /**
   * Lets an open node listen and dial. Its disk has to be in the record by now: a node that had voted before that could
   * lose its folder and start blank as a voter.
   */
  async connect(node: NodeId): Promise<void> {
    const { startTimeoutMs, network } = this.#parts;
    if (network.clientsFile !== undefined) await this.#declareResources(node);
    const message = { type: 'start-network', withinMs: 0.9 * startTimeoutMs } as const;
    await this.#ask(node, message);
    if (this.#cut.has(node)) await this.cut(node, []);
  }

  /** Adds to the members from which `node` is cut off. The fault outlasts a restart of its thread. */
  async cut(node: NodeId, more: readonly NodeId[]): Promise<void> {
    const peers = [...new Set([...(this.#cut.get(node) ?? []), ...more])];
    this.#cut.set(node, peers);
    await this.#setCut(node, peers);
  }

  async heal(): Promise<void> {
    const nodes = [...this.#cut.keys()];
    this.#cut.clear();
    await Promise.all(nodes.map((node) => this.#setCut(node, [])));
  }

  /** Keeps `cluster.json` in step with the own replicas of group 0. */
  follow(status: ReplicaStatus): void {
    const { record, network, isOpen } = this.#parts;
    const { node, role, epoch } = status;
    // In a later epoch, a node whose disk is not in the record yet would begin without a vote.
    if (!network.here.includes(node) || !network.here.every(isOpen)) return;
    const votes = role === 'leader' || role === 'candidate' || role === 'follower';
    const isNews = (): boolean =>
      epoch > record.identity.epoch || (votes && record.identity.joining.includes(node));
    if (!isNews()) return;
    this.#change((identity) =>
      isNews()
        ? {
            ...(epoch > identity.epoch ? inEpoch(identity, status) : identity),
            joining: identity.joining.filter((other) => other !== node || !votes),
          }
        : identity,
    );
  }

  /** Stores the addresses, so that a restart finds members that the options do not name. */
  noteAddresses(addresses: Addresses): void {
    const key = (pairs: Addresses = []): string => pairs.map(String).sort().join(' ');
    this.#change((identity) =>
      key(identity.addresses) === key(addresses) ? identity : { ...identity, addresses },
    );
  }

  #change(change: Parameters<ClusterRecord['change']>[0]): void {
    const { record, warn } = this.#parts;
    record
      .change(change)
      .catch((error: unknown) => warn(`cluster.json was not written: ${messageOf(error)}`));
  }

  #declareResources(node: NodeId): Promise<unknown> {
    const resources = [...this.#parts.registry.all('resource').values()];
    return this.#ask(node, { type: 'declare-resources', resources });
  }

  /** A node that is down gets the fault when it starts, and a paused one when it continues. */
  async #setCut(node: NodeId, peers: readonly NodeId[]): Promise<void> {
    await this.#ask(node, { type: 'cut-links', peers }, 1_000).catch(() => undefined);
  }

  #ask(node: NodeId, message: NetworkMessage, timeoutMs = this.#parts.startTimeoutMs): Promise<unknown> {
    return this.#parts.system.local.ref(`${node}/${nodeActorName}`).ask(message, { timeoutMs });
  }
}
