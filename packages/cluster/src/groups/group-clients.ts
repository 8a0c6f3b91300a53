/** The clients of a cluster's groups in one thread: an actor for each, started when it is first needed. */

import { Client, type ClientOptions } from '@quorate/consensus/client/client';
import { etcdSessionLimits } from '@quorate/consensus/client/session-limits';
import type { FirstEpoch } from '@quorate/consensus/format/epoch';
import type { ReplicaStatus } from '@quorate/consensus/format/message';
import { replicaActorName } from '@quorate/consensus/format/names';
import type { ReplicaTuning } from '@quorate/consensus/format/tuning';
import {
  type ActorDefinition,
  type CodedError,
  defineActor,
  invariant,
  type NodeId,
  type SpawnOptions,
} from '@quorate/core';
import { withCaller } from '@quorate/core/internal';

export interface GroupClientsParts {
  /** Starts an actor in this thread, and calls its factory before it returns. */
  readonly spawn: (
    name: string,
    definition: ActorDefinition<unknown, void>,
    options: SpawnOptions,
  ) => unknown;
  /** Of the cluster. */
  readonly members: () => readonly NodeId[];
  /** How many numbered groups there are. This and `tuning` are read whenever a client starts. */
  readonly groups: number;
  readonly tuning: Pick<ReplicaTuning, 'electionTimeoutMs' | 'heartbeatMs' | 'isOnStore'>;
  /** A fresh random string on each call. */
  readonly nonce: () => string;
  /** Further options for the client of a group. They override the defaults. */
  readonly optionsOf?: (group: number) => Partial<ClientOptions>;
  /** Called within the factory of each client's actor. */
  readonly onStart?: (client: Client) => void;
  /** Called when a group is known to be removed, and its client has ended. */
  readonly onRemoved?: (group: number) => void;
}

export class GroupClients {
  readonly #parts: GroupClientsParts;
  readonly #clients = new Map<number, Client>();
  readonly #down = new Set<NodeId>();
  /** One ended client serves all removed groups, because it only rejects calls. */
  #removed: { readonly client: Client; readonly groups: Set<number> } | undefined;
  #stopError: CodedError | undefined;
  #revocation: CodedError | undefined;

  constructor(parts: GroupClientsParts) {
    this.#parts = parts;
  }

  /** The clients that were started so far, by group, except those of removed groups. */
  get started(): ReadonlyMap<number, Client> {
    return this.#clients;
  }

  /** The client of an existing group. */
  of(group: number): Client {
    const known = this.#clients.get(group);
    if (known !== undefined) return known;
    if (this.#removed?.groups.has(group)) return this.#removed.client;
    if (this.#stopError !== undefined) throw withCaller(this.#stopError);
    const client = this.#start(group);
    this.#clients.set(group, client);
    for (const node of this.#down) client.nodeDown(node);
    if (this.#revocation !== undefined) client.revoke(this.#revocation);
    return client;
  }

  /** The groups that have a client and are not known to be removed. */
  groups(): number[] {
    return [...this.#clients.keys()];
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
      if (failure !== undefined) return failure;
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

  get revocation(): CodedError | undefined {
    return this.#revocation;
  }

  /** See `Client.revoke`. */
  revoke(error: CodedError | undefined): void {
    if ((error === undefined) === (this.#revocation === undefined)) return;
    this.#revocation = error;
    for (const client of this.#clients.values()) client.revoke(error);
  }

  stop(error: CodedError): void {
    this.#stopError = error;
    for (const client of this.#clients.values()) client.stop(error);
  }

  #forget(group: number): void {
    this.#removed ??= { client: this.of(group), groups: new Set() };
    this.#removed.groups.add(group);
    this.#clients.delete(group);
    this.#parts.onRemoved?.(group);
  }

  #start(group: number): Client {
    const { spawn, members, groups, tuning, nonce, optionsOf, onStart } = this.#parts;
    const replica = replicaActorName(group);
    let client: Client | undefined;
    const definition = defineActor<unknown, void>((context) => {
      client = new Client(context, {
        nodes: members(),
        replica: (from, node) => from.actor(`${node}/${replica}`),
        nonce,
        retryAfterMs: 2 * tuning.electionTimeoutMs[1],
        backOffMs: tuning.heartbeatMs / 2,
        clusterNodes: members,
        opensLate: group >= groups,
        ...(tuning.isOnStore === true && { limits: etcdSessionLimits }),
        ...optionsOf?.(group),
        onRemoved: () => {
          context.stop();
          this.#forget(group);
        },
      });
      onStart?.(client);
      return client.behavior();
    });
    spawn(`client-${group}`, definition, { mailbox: { capacity: 1_000_000 } });
    invariant(client !== undefined, 'the factory of an actor has run when spawn returns');
    return client;
  }
}

/** The current epochs of the groups, as far as their replicas have reported them to these clients. */
export function epochsOf(clients: ReadonlyMap<number, Client>): ReadonlyMap<number, FirstEpoch> {
  const epochs = new Map<number, FirstEpoch>();
  for (const [group, { epoch: current }] of clients) {
    if (current === undefined) continue;
    const { epoch, algorithm, acceptQuorum, members } = current;
    epochs.set(group, { number: epoch, algorithm, acceptQuorum, members });
  }
  return epochs;
}
