/** Has every node run the actors of `Cluster.spawn`. `service-host.ts` is the node's side. */
import { isDeepStrictEqual } from 'node:util';
import {
  type ActorSystem,
  CodedError,
  decodeValue,
  encodeWithin,
  hasCode,
  inTime,
  messageBytesMax,
  type NodeId,
  optionInvalid,
  systemClock,
  valueLimits,
} from '@quorate/core';
import { type CallOptions, requireEncodable, timeoutMsOf } from '../../client/waiting-call.ts';
import type { SpawnMessage } from '../../format/node-message.ts';
import { AdminOperations } from '../../groups/admin-operation.ts';
import { type ServiceActors, type SpawnServiceOptions, serviceActorsOf } from '../../groups/service-actor.ts';
import type { HandOverStep } from '../../groups/service-hand-over.ts';
import type { ServiceMemories } from '../backup/service-memories.ts';
import { checkModule } from '../options.ts';
import { askNode } from './ask-node.ts';

export interface ServiceSpawnerParts {
  readonly system: Pick<ActorSystem, 'local' | 'isUp'>;
  readonly nodes: () => readonly NodeId[];
  readonly voters: () => readonly NodeId[];
  readonly memories: ServiceMemories;
  readonly retryAfterMs: number;
  readonly stopped: AbortSignal;
}

/** How long a spawn waits for the other nodes once the actor runs on one: a paused node must not hold it up. */
const slowNodeMs = 2_000;

export class ServiceSpawner {
  /** By the name of the actor. */
  readonly handOvers = new Map<string, HandOverStep>();
  readonly #parts: ServiceSpawnerParts;
  readonly #operations = new AdminOperations(systemClock);
  readonly #spawned = new Map<string, SpawnMessage>();

  constructor(parts: ServiceSpawnerParts) {
    this.#parts = parts;
  }

  /** For a node that starts. */
  get spawned(): readonly SpawnMessage[] {
    return [...this.#spawned.values()];
  }

  /** See `Cluster.spawn`. */
  async spawn<M, R>(name: string, module: URL, options: SpawnServiceOptions): Promise<ServiceActors<M, R>> {
    const { system, nodes, voters, memories, stopped } = this.#parts;
    const { href } = checkModule('module', module);
    const { argument, callOptions } = checkSpawn(name, options);
    stopped.throwIfAborted();
    const message = { type: 'spawn-service', name, module: href, argument } as const;
    if (!isDeepStrictEqual(this.#spawned.get(name) ?? message, message))
      throw optionInvalid('name', name, 'one that was not spawned with another module or argument');
    const late = (): CodedError =>
      new CodedError('ERR_ASK_TIMEOUT', `no node started ${name} in time`, { name });
    const loadsLate = (): CodedError =>
      new CodedError('ERR_ASK_TIMEOUT', `the restored data of ${name} was not loaded in time`, { name });
    const actors = serviceActorsOf(name, nodes, (address) => system.local.ref<M, R>(address), voters);
    const { memory } = options;
    await this.#operations.atOnce(callOptions, async (operation) => {
      await operation.wait(() => this.#tellNodes(message), late);
      if (memory === undefined) return;
      const check = (): void => {
        stopped.throwIfAborted();
        operation.check();
      };
      await operation.wait(() => memories.attach(name, memory, actors as ServiceActors, check), loadsLate);
    });
    if (options.handOver !== undefined) this.handOvers.set(name, options.handOver);
    return actors;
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
    await inTime<unknown>(systemClock, slowNodeMs, Promise.allSettled(asked), () => undefined);
  }
}

/** Checks a `spawn`, and copies its argument. Exported for simulators. @throws CodedError ERR_OPTION_INVALID */
export function checkSpawn(
  name: string,
  options: SpawnServiceOptions,
): { argument: unknown; callOptions: CallOptions } {
  // The name is that of a folder too, which some file systems find in any case.
  if (typeof name !== 'string' || !/^[a-z0-9-]{1,64}$/.test(name))
    throw optionInvalid('name', name, '1 to 64 small letters, digits and dashes');
  timeoutMsOf(options, ['argument', 'handOver', 'memory', 'timeoutMs', 'signal']);
  const { argument = null, handOver, memory, ...callOptions } = options;
  if (handOver !== undefined && typeof handOver !== 'function')
    throw optionInvalid('handOver', handOver, 'a function');
  if (memory !== undefined && (typeof memory?.save !== 'function' || typeof memory.load !== 'function'))
    throw optionInvalid('memory', memory, 'an object with the methods save and load');
  requireEncodable(argument, valueLimits);
  const encoded = encodeWithin({ ...valueLimits, bytesMax: messageBytesMax }, argument);
  return { argument: decodeValue(encoded), callOptions };
}
