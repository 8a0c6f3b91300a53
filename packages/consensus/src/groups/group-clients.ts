/** The clients of a cluster's groups: an actor for each in the app's thread, started when it is first needed. */
import { randomUUID } from 'node:crypto';
import {
  type ActorSystem,
  type CodedError,
  defineActor,
  invariant,
  type NodeId,
  systemClock,
} from '@quorate/core';
import { Client } from '../client/client.ts';
import type { Elected } from '../client/leader-view.ts';
import { Traffic } from '../client/traffic.ts';
import type { FirstEpoch } from '../format/epoch.ts';
import type { ReplicaStatus } from '../format/message.ts';
import { replicaActorName } from '../format/names.ts';
import type { ReplicaTuning } from '../format/tuning.ts';

export interface GroupClientsParts {
  readonly system: ActorSystem;
  readonly tuning: ReplicaTuning;
  readonly record: { readonly identity: { readonly members: readonly NodeId[]; readonly groups: number } };
  readonly onStatus: (group: number, status: ReplicaStatus) => void;
  readonly onLeader: (group: number, leader: Elected) => void;
  readonly outageOf: (node: NodeId) => string | undefined;
}

export class GroupClients {
  readonly traffic = new Traffic(systemClock);
  readonly #parts: GroupClientsParts;
  readonly #clients = new Map<number, Client>();
  readonly #batches = { inFlight: 0 };
  readonly #down = new Set<NodeId>();
  #stopError: CodedError | undefined;

  constructor(parts: GroupClientsParts) {
    this.#parts = parts;
  }

  /** The client of an existing group. */
  of(group: number): Client {
    const known = this.#clients.get(group);
    if (known !== undefined) return known;
    if (this.#stopError !== undefined) throw this.#stopError;
    const client = this.#start(group);
    this.#clients.set(group, client);
    for (const node of this.#down) client.nodeDown(node);
    return client;
  }

  /** The present epochs of the groups, as far as their replicas have reported them. */
  epochs(): ReadonlyMap<number, FirstEpoch> {
    const epochs = new Map<number, FirstEpoch>();
    for (const [group, { epoch: present }] of this.#clients) {
      if (present === undefined) continue;
      const { epoch, algorithm, acceptQuorum, members } = present;
      epochs.set(group, { number: epoch, algorithm, acceptQuorum, members });
    }
    return epochs;
  }

  /** The groups that have a client and are not known to be removed. */
  groups(): number[] {
    return [...this.#clients].filter(([, client]) => !client.isRemoved).map(([group]) => group);
  }

  /** See `Client.callUnder`. It starts no client. */
  versionOf(group: number): number | undefined {
    return this.#clients.get(group)?.version;
  }

  commandsQueued(): number {
    return [...this.#clients.values()].reduce((sum, client) => sum + client.commandsQueued, 0);
  }

  /** Why a replica of the node has stopped since its thread was started, if one has said so. */
  failureOf(node: NodeId): ReplicaStatus['failure'] {
    for (const client of this.#clients.values()) {
      const failure = client.statuses.get(node)?.failure;
      if (failure !== undefined && !client.isRemoved) return failure;
    }
    return undefined;
  }

  /** Asks the replicas of a node for status reports; needed after each start of the node. */
  watch(node: NodeId): void {
    for (const client of this.#clients.values()) client.watch(node);
  }

  nodeDown(node: NodeId): void {
    this.#down.add(node);
    for (const client of this.#clients.values()) client.nodeDown(node);
  }

  nodeUp(node: NodeId): void {
    this.#down.delete(node);
    for (const client of this.#clients.values()) client.nodeUp(node);
  }

  /** The node has left the cluster. */
  nodeRemoved(node: NodeId): void {
    this.#down.delete(node);
    for (const client of this.#clients.values()) client.nodeRemoved(node);
  }

  stop(error: CodedError): void {
    this.#stopError = error;
    for (const client of this.#clients.values()) client.stop(error);
  }

  #start(group: number): Client {
    const { system, tuning, record, onStatus, onLeader, outageOf } = this.#parts;
    const replica = replicaActorName(group);
    let client: Client | undefined;
    const definition = defineActor<unknown, void>((context) => {
      client = new Client(context, {
        nodes: record.identity.members,
        replica: (from, node) => from.actor(`${node}/${replica}`),
        batches: this.#batches,
        traffic: this.traffic,
        nonce: randomUUID,
        retryAfterMs: 2 * tuning.electionTimeoutMs[1],
        backOffMs: tuning.heartbeatMs / 2,
        onStatus: (status) => onStatus(group, status),
        onLeader: (leader) => {
          this.traffic.elections += 1;
          onLeader(group, leader);
        },
        outageOf,
        clusterNodes: () => record.identity.members,
        opensLate: group >= record.identity.groups,
      });
      return client.behavior();
    });
    system.local.spawn(`client-${group}`, definition, { mailbox: { capacity: 1_000_000 } });
    invariant(client !== undefined, 'an actor of the app begins its life when it is spawned');
    return client;
  }
}
