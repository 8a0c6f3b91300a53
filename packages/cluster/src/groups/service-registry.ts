/** What a service gives the cluster. The other direction is in `environment.ts`. */

import type { CallOptions } from '@quorate/consensus/client/waiting-call';
import type { ServiceResource } from '@quorate/consensus/format/client-list';
import { onAbort } from '@quorate/core/internal';
import type { OwnProcess } from './environment.ts';
import type { MetricFamily } from './metric-family.ts';
import type { ActorSource, ServiceActors } from './service-actor.ts';
import type { HandOverStep } from './service-hand-over.ts';

export interface ServiceDefinition {
  /** The key of its state machine, and the group that has to exist for `start`, `checkFill`, `neededFiles` and `metrics`. */
  readonly name: string;
  /** The URL of the module. */
  readonly stateMachine?: string;
  /** The URL of the module by which backups and restores convert actors in rows. */
  readonly rowMover?: string;
  /** The URL of a library with which this thread has defined handlers. A node can load it while it opens its disk. */
  readonly handlerLibrary?: string;
  /** For an `openGroup` without `version`. An app may open a service's group too, and all handles need the same version. */
  readonly callerVersion?: number;
  readonly actor?: MemberActor;
  /** What the rights of named clients call it. */
  readonly resource?: ServiceResource;
  readonly start?: StartService;
  /** Yields what a member lacks, such as `has not received 3 file blocks yet`, and ends when it lacks nothing. */
  readonly checkFill?: (cluster: ActorSource, node: string) => AsyncIterable<string>;
  readonly neededFiles?: NeededFiles;
  readonly metrics?: (cluster: ActorSource, options: CallOptions) => Promise<readonly MetricFamily[]>;
  /** `Cluster.stop` waits for these steps while calls still work. Without any, it stops in the same turn. */
  readonly stop?: (process: OwnProcess) => readonly Promise<unknown>[];
}

/** A service actor that members with addresses run from their start, because a client cannot start one on them. */
interface MemberActor {
  readonly name: string;
  /** Calls `cluster.spawn`. In a client that starts nothing, but tells the process how to back up and move the data. */
  spawn(cluster: ActorSource, options: CallOptions): Promise<unknown>;
  /** Why `ready()` has to wait for the actor on one of the own members, such as `is still loading`. */
  reasonNotReady?(all: Required<ServiceActors>, node: string, timeoutMs: number): Promise<string | undefined>;
}

/** A service as its controller sees it. */
export interface ControlledService {
  /** It has to stop waiting for a silent node on its own, because even a forced change lets it finish. */
  readonly handOver?: HandOverStep;
  /**
   * What is wrong, in sentences for `health()`. It resolves within `timeoutMs`. Put data and the messages of errors in
   * parentheses, which the HTTP endpoints leave out.
   */
  problems?(timeoutMs: number): Promise<readonly string[]>;
  /**
   * The count behind the latest `problems`, or null if there is none yet. `missing` is the number of copies that still
   * have to be made. `fewest` is the lowest number of copies of any item that the service keeps outside its groups.
   */
  copies?(): { readonly missing: number; readonly fewest?: number } | null;
}

/**
 * Starts the background work of a service, which continues until `signal` aborts. With `isForHandOver`, a process that
 * changes the members of a cluster with addresses needs only the `handOver`, and the background work can be left out.
 */
export type StartService = (
  cluster: ActorSource,
  signal: AbortSignal,
  purpose: { readonly isForHandOver: boolean },
) => Promise<ControlledService>;

/** A file that some node has to have. */
export interface NeededFile {
  /** The name of the service actor, a slash, and the path in its folder. */
  readonly path: string;
  /** Of its bytes, in hexadecimal. */
  readonly sha256: string;
  /** What the app knows it by, for the error. */
  readonly neededBy: string;
}

/** @param saved the bytes that `snapshot` of the group's state machine gave */
type NeededFiles = (saved: AsyncIterable<Uint8Array>) => AsyncIterable<NeededFile>;

type Parts = Required<Omit<ServiceDefinition, 'name'>>;

/** Holds only definitions, so any number of clusters can share one. */
export class ServiceRegistry {
  readonly #parts: Record<string, Map<string, unknown>> = {};
  readonly #watchers = new Set<() => void>();

  constructor(services: readonly ServiceDefinition[] = []) {
    for (const service of services) this.add(service);
  }

  /** Also reaches the clusters that are running. A service of the same name keeps the parts that are not given. */
  add({ name, ...parts }: ServiceDefinition): void {
    for (const [part, value] of Object.entries(parts)) this.#mapOf(part).set(name, value);
    for (const watcher of this.#watchers) watcher();
  }

  /** One part of every service that has it, by name. The map shows later additions too. */
  all<Part extends keyof Parts>(part: Part): ReadonlyMap<string, Parts[Part]> {
    return this.#mapOf(part) as Map<string, Parts[Part]>;
  }

  watch(watcher: () => void, until: AbortSignal): void {
    this.#watchers.add(watcher);
    onAbort(until, () => this.#watchers.delete(watcher));
  }

  #mapOf(part: string): Map<string, unknown> {
    this.#parts[part] ??= new Map();
    return this.#parts[part];
  }
}

/** The services of the libraries that this thread has imported. A cluster has these unless it is given others. */
export const processServices = new ServiceRegistry();

/**
 * For libraries: every cluster of this process calls `start` as soon as it has a named group called `group`. A networked
 * cluster does so only while a member of this process leads the default group.
 */
export function registerService(group: string, start: StartService): void {
  processServices.add({ name: group, start });
}

/**
 * For libraries that keep data in the folders of service actors: tells the backups of this process which files a state
 * of the named group needs. The state machine has to save itself as bytes.
 */
export function registerNeededFiles(group: string, neededBy: NeededFiles): void {
  processServices.add({ name: group, neededFiles: neededBy });
}

export function setDefaultCallerVersion(key: string, version: number): void {
  processServices.add({ name: key, callerVersion: version });
}
