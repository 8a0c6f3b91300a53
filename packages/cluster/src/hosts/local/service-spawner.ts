/** Has every node run the actors of `Cluster.spawn`. `service-host.ts` is the node's side. */

import type { SpawnMessage } from '@quorate/consensus/format/node-message';
import { type ActorSystem, CodedError, hasCode, type NodeId } from '@quorate/core';
import { inTime } from '@quorate/core/internal';
import type { Service } from '../../app/host.ts';
import type { ServiceMemories } from '../../app/service-memories.ts';
import type { AdminOperation } from '../../groups/admin-operation.ts';
import type { ServiceActors } from '../../groups/service-actor.ts';
import type { HandOverStep } from '../../groups/service-hand-over.ts';
import { type Asking, askNode } from './ask-node.ts';

export interface ServiceSpawnerParts extends Asking {
  readonly system: Pick<ActorSystem, 'local' | 'isUp'>;
  readonly nodes: () => readonly NodeId[];
  readonly actorsOf: (name: string) => Required<ServiceActors>;
  readonly memories: ServiceMemories;
}

/** How long a spawn waits for the other nodes once the actor runs on one: a paused node must not hold it up. */
const slowNodeMs = 2_000;

export class ServiceSpawner {
  /** By the name of the actor. */
  readonly handOvers = new Map<string, HandOverStep>();
  readonly #parts: ServiceSpawnerParts;
  readonly #spawned = new Map<string, SpawnMessage>();

  /** @param services what the app has spawned while another process had the nodes */
  constructor(services: readonly Service[], parts: ServiceSpawnerParts) {
    this.#parts = parts;
    for (const service of services) {
      const { message, handOver } = service;
      this.#spawned.set(message.name, this.#messageFor(service));
      if (handOver !== undefined) this.handOvers.set(message.name, handOver);
    }
  }

  /** For a node that starts. */
  get spawned(): readonly SpawnMessage[] {
    return [...this.#spawned.values()];
  }

  async spawn(service: Service, operation: AdminOperation): Promise<void> {
    const { message, handOver, memory } = service;
    const { actorsOf, memories, stopped } = this.#parts;
    const { name } = message;
    const late = (): CodedError =>
      new CodedError('ERR_ASK_TIMEOUT', `no node started ${name} in time`, { name });
    const loadsLate = (): CodedError =>
      new CodedError('ERR_ASK_TIMEOUT', `the restored data of ${name} was not loaded in time`, { name });
    const check = (): void => {
      stopped.throwIfAborted();
      operation.check();
    };
    await operation.wait(() => this.#tellNodes(this.#messageFor(service)), late);
    if (memory !== undefined)
      await operation.wait(() => memories.attach(name, memory, actorsOf(name), check), loadsLate);
    if (handOver !== undefined) this.handOvers.set(name, handOver);
  }

  /** A name that runs already keeps its module and argument. */
  #messageFor({ message, handOver, memory }: Service): SpawnMessage {
    const known = this.#spawned.get(message.name) ?? message;
    const steps = new Set([...(known.steps ?? []), ...(message.steps ?? [])]);
    if (handOver !== undefined) steps.add('handOver');
    if (memory !== undefined) steps.add('memory');
    return { ...known, steps: [...steps] };
  }

  /** A node that is down gets the actor when it starts. */
  async #tellNodes(message: SpawnMessage): Promise<void> {
    const { system, nodes, stopped } = this.#parts;
    this.#spawned.set(message.name, message);
    const asked = nodes().map((node) =>
      askNode(this.#parts, node, message, () => nodes().includes(node) && system.isUp(node)),
    );
    try {
      await Promise.any(asked);
    } catch (all) {
      stopped.throwIfAborted();
      const invalid = (all as AggregateError).errors.find((error) => hasCode(error, 'ERR_MODULE_INVALID'));
      if (invalid === undefined) return;
      this.#spawned.delete(message.name);
      throw invalid;
    }
    await inTime<unknown>(system.local.clock, slowNodeMs, Promise.allSettled(asked), () => undefined);
  }
}
