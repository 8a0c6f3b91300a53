/** An actor that runs on every node, as its author writes it and as its callers reach it. */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { ActorContext, ActorOptions, ActorRef, Behavior } from '@quorate/core';
import { moduleInvalid } from '@quorate/core/internal';
import type { FileSystem } from '@quorate/storage';
import type { DiskReserve } from '@quorate/storage/internal';
import type { GroupSource } from './group-source.ts';
import type { HandOverStep } from './service-hand-over.ts';

/** The actors of one name, one on each node. */
export interface ServiceActors<M = unknown, R = unknown> {
  /** The nodes of the cluster, up or down, as far as the caller knows them. It needs no quorum. */
  readonly nodes: readonly string[];
  /**
   * Those of `nodes` that have a vote. Store data only on these: the others are joining or leaving, and a joining node is
   * stopped without a hand-over if its change fails. A cluster always sets this. If a wrapper omits it, all `nodes` count.
   */
  readonly voters?: readonly string[];
  /** Returns the actor on `node`. While the node is down or starting, a `tell` is lost and an `ask` fails. */
  at(node: string): ActorRef<M, R>;
}

/** The context that a service actor receives each time it starts. */
export interface ServiceContext<M = unknown, R = unknown> extends ActorContext {
  /**
   * The disk of this node, which its log uses too. With `storage: 'memory'` it is empty after a restart. On etcd there is
   * no disk, and every call fails with `ERR_OPTION_INVALID`.
   */
  readonly fileSystem: FileSystem;
  /** The folder of this actor on that disk. The actor has to create it before use. */
  readonly directory: string;
  /** The disk space reserved for the log. An actor that stores much data should check it before each write. */
  readonly diskReserve: Pick<DiskReserve, 'requireRoom' | 'fill' | 'release'>;
  /**
   * Whether a backup is in progress. A backup copies the folder some time after it has captured the groups' state.
   * Until it ends, the actor must not remove or change a file that this state may refer to.
   */
  isBackingUp(): boolean;
  /** As {@link ActorSource.isNetworked}. If it is set, never load or open a path that a message or the state names. */
  readonly isNetworked: boolean;
  /** The actors with the same name on all nodes, including this one. */
  readonly peers: Required<ServiceActors<M, R>>;
  /** Opens named groups through a client on this node. */
  readonly cluster: GroupSource;
}

const definitionMark = Symbol.for('quorate.service-actor');

/** What a module for `Cluster.spawn` exports as its default. */
export interface ServiceActorDefinition<M = unknown, R = unknown> {
  readonly [definitionMark]: true;
  factory(context: ServiceContext<M, R>): Behavior<M, R> | Promise<Behavior<M, R>>;
  readonly options: ActorOptions<M>;
}

/**
 * Defines an actor that `Cluster.spawn` runs on every node. It shares its node's thread, so it must not block for long.
 *
 * @example
 * ```ts
 * export default defineServiceActor<string, string>(({ node }) => {
 *   const notes: string[] = [];
 *   return { receive: (note) => `${node} has ${notes.push(note)}` };
 * });
 * ```
 */
export function defineServiceActor<M, R = void>(
  factory: ServiceActorDefinition<M, R>['factory'],
  options: ActorOptions<M> = {},
): ServiceActorDefinition<M, R> {
  return { [definitionMark]: true, factory, options };
}

/** @throws CodedError ERR_MODULE_INVALID */
export function asServiceActor(exported: unknown, module: string): ServiceActorDefinition {
  const definition = exported as ServiceActorDefinition | undefined;
  if (definition?.[definitionMark] === true) return definition;
  throw moduleInvalid(module, 'has no default export made by defineServiceActor');
}

/** One attempt of a backup, as the `save` of a service sees it. */
export interface MemorySaving {
  /** Aborts when the backup is cancelled. */
  readonly signal: AbortSignal;
  /** Reports a node whose data could not be read. It is listed in the backup's `missingNodes`. */
  onMissing(node: string): void;
}

/** How the data that the actors of one name keep in memory is backed up. Both methods run in the caller's thread. */
export interface ServiceMemory {
  /** Yields the data of all nodes as one stream. `ERR_ASK_TIMEOUT` and `ERR_CONFLICT` make the backup retry. */
  save(actors: Required<ServiceActors>, saving: MemorySaving): AsyncIterable<Uint8Array>;
  /** Gives the saved bytes to the actors of a restored cluster. It is called again if it fails or the process ends. */
  load(actors: Required<ServiceActors>, saved: AsyncIterable<Uint8Array>): Promise<void>;
}

/** The options of `spawn`. */
export interface SpawnServiceOptions extends CallOptions {
  /** A MessagePack value, which each actor gets as `context.argument`. */
  readonly argument?: unknown;
  /**
   * Moves the data of the actors off the nodes that leave or are wiped. It runs in the caller's thread, and `reconfigure`
   * and `replace` wait for it. The latest one that was given for a name is used.
   */
  readonly handOver?: HandOverStep | undefined;
  /** Makes what the actors keep in memory part of backups. After a restore, `spawn` resolves once it has been loaded. */
  readonly memory?: ServiceMemory | undefined;
}

/** A `Cluster`, or a simulated one, for libraries that run code on the nodes. */
export interface ActorSource extends GroupSource {
  /** Whether the cluster is reached over a network, so that its callers may be on other machines. Default: false. */
  readonly isNetworked?: boolean;
  /** Runs the module's actor on every node, also on those that restart or join later. */
  spawn<M = unknown, R = unknown>(
    name: string,
    module: URL,
    options?: SpawnServiceOptions,
  ): Promise<ServiceActors<M, R>>;
}

/** @param ref makes a reference that the caller can send through */
export function serviceActorsOf<M, R>(
  name: string,
  nodes: () => readonly string[],
  ref: (address: string) => ActorRef<M, R>,
  voters: () => readonly string[] = nodes,
): Required<ServiceActors<M, R>> {
  return {
    get nodes() {
      return nodes();
    },
    get voters() {
      return voters();
    },
    at: (node) => ref(`${node}/${serviceActorName(name)}`),
  };
}

export function serviceActorName(name: string): string {
  return `service-${name}`;
}
