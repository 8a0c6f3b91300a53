/** Runs the service actors of one node, as children of the node's actor. `service-spawner.ts` is the app's side. */

import type { ModulesReport, ServiceStep } from '@quorate/consensus/format/node-message';
import type { MemoryRoom } from '@quorate/consensus/replica/memory/memory-gate';
import type { HistoryBudget } from '@quorate/consensus/state/built-in';
import { type ActorContext, defineActor, type RestartPolicy } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { DiskReserve } from '@quorate/storage/internal';
import { type ServiceActorDefinition, serviceActorName, serviceActorsOf } from '../groups/service-actor.ts';
import { BackgroundRunner } from './background-runner.ts';
import { type GroupStates, relieve, trimHistories } from './memory/relief.ts';
import { memoryKey } from './memory/service-memory.ts';
import { NodeGroups, type NodeGroupsParts } from './node-groups.ts';

/** What the node gives to its service actors. */
export interface ServiceHostParts extends NodeGroupsParts {
  readonly fileSystem: FileSystem;
  /** Of the node. */
  readonly directory: string;
  readonly isBackingUp: () => boolean;
  readonly memory?: MemoryRoom | undefined;
}

/** A service actor is never given up, because a disk that fails may come back. */
const restart: RestartPolicy = { max: Number.MAX_SAFE_INTEGER, withinMs: 60_000, backoffMsMax: 5_000 };
const mailbox = { capacity: 100_000 };

/** The service actors of a node. */
export class ServiceHost {
  readonly background: BackgroundRunner;
  readonly #context: ActorContext;
  readonly #parts: ServiceHostParts;
  readonly #diskReserve: DiskReserve;
  readonly #groups: NodeGroups;
  /** By the name of each actor that runs. */
  readonly #steps = new Map<string, readonly ServiceStep[]>();
  readonly #behaviors = new Map<string, object>();

  constructor(context: ActorContext, parts: ServiceHostParts) {
    this.#context = context;
    this.#parts = parts;
    this.#diskReserve = new DiskReserve(parts.fileSystem, parts.directory);
    this.#groups = new NodeGroups(context, parts);
    this.background = new BackgroundRunner(context, this.#groups);
  }

  get actors(): ModulesReport['actors'] {
    return [...this.#steps];
  }

  /** The size of the data that the actors keep in memory, as far as their behaviors report it as `heldBytes`. */
  get heldBytes(): number {
    let bytes = 0;
    for (const behavior of this.#behaviors.values())
      bytes += Number((behavior as { readonly heldBytes?: number } | undefined)?.heldBytes) || 0;
    return bytes;
  }

  /** If the actor runs already, this only adds to its `steps`. */
  spawn(
    name: string,
    definition: ServiceActorDefinition,
    argument: unknown,
    steps: readonly ServiceStep[] = [],
  ): void {
    if (this.#groups.stopped.aborted) return;
    const known = this.#steps.get(name);
    this.#steps.set(name, [...new Set([...(known ?? []), ...steps])]);
    if (known !== undefined) return;
    const { fileSystem, directory, members, isBackingUp, tuning, memory } = this.#parts;
    const actor = defineActor((own) => {
      const behavior = definition.factory({
        ...own,
        ...(memory && { [memoryKey]: memory }),
        fileSystem,
        directory: `${directory}/services/${name}`,
        diskReserve: this.#diskReserve,
        isBackingUp,
        isNetworked: tuning.isNetworked === true,
        peers: serviceActorsOf(name, members, own.actor),
        cluster: this.#groups,
      });
      this.#behaviors.set(name, behavior);
      return behavior;
    }, definition.options);
    this.#context.spawn(serviceActorName(name), actor, { argument, restart, mailbox });
  }

  relieve(states: GroupStates): void {
    relieve(states, this.#groups);
  }

  trimHistories(states: GroupStates, budget: HistoryBudget): Promise<unknown> {
    return trimHistories(states, this.#groups, budget);
  }

  stop(): void {
    this.#groups.stop();
  }
}
