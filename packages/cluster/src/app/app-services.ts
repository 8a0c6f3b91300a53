/** The service actors that this process has spawned. It remembers them, because the nodes may move to another process. */

import { isDeepStrictEqual } from 'node:util';
import { type CallOptions, checkOptionNames, requireEncodable } from '@quorate/consensus/client/waiting-call';
import { decodeValue, hasCode, type NodeId, optionInvalid } from '@quorate/core';
import { encodeWithin, messageBytesMax, type NodeRuntime, valueLimits } from '@quorate/core/internal';
import { checkFileName } from '@quorate/storage/internal';
import { notOnStore } from '../format/on-store.ts';
import { AdminOperations } from '../groups/admin-operation.ts';
import { environmentOf } from '../groups/environment.ts';
import type { GroupSource } from '../groups/group-source.ts';
import type { SpawnServiceOptions } from '../groups/service-actor.ts';
import { type ServiceActors, serviceActorsOf } from '../groups/service-actor.ts';
import { checkModule } from '../options/options.ts';
import type { Host, Service } from './host.ts';

const spawnAgainMsMax = 60_000;

export interface AppServicesParts {
  readonly runtime: Pick<NodeRuntime, 'ref' | 'clock'>;
  readonly host: () => Pick<Host, 'spawn' | 'nodes'>;
  readonly voters: () => readonly NodeId[];
  readonly cluster: GroupSource;
}

export class AppServices {
  readonly #parts: AppServicesParts;
  readonly #operations: AdminOperations;
  readonly #spawned = new Map<string, Service>();

  constructor(parts: AppServicesParts) {
    this.#parts = parts;
    this.#operations = new AdminOperations(parts.runtime.clock);
  }

  /** By the name of the actor. */
  get spawned(): ReadonlyMap<string, Service> {
    return this.#spawned;
  }

  actorsOf<M, R>(name: string): Required<ServiceActors<M, R>> {
    const { runtime, host, voters } = this.#parts;
    return serviceActorsOf(
      name,
      () => host().nodes.nodes,
      (address) => runtime.ref<M, R>(address),
      voters,
    );
  }

  /** See `Cluster.spawn`. */
  async spawn<M, R>(
    name: string,
    module: URL,
    options: SpawnServiceOptions,
  ): Promise<Required<ServiceActors<M, R>>> {
    const { host, cluster } = this.#parts;
    const { href } = checkModule('module', module);
    const { argument, callOptions } = checkSpawn(name, options);
    if (!environmentOf(cluster).hasPeers) requireStateless(options);
    cluster.stopped.throwIfAborted();
    const message = { type: 'spawn-service', name, module: href, argument } as const;
    const known = this.#spawned.get(name);
    if (!isDeepStrictEqual(known?.message ?? message, message))
      throw optionInvalid(
        'name',
        name,
        'a name that is not already in use with a different module or argument',
      );
    const { handOver, memory } = options;
    this.#spawned.set(name, {
      message,
      handOver: handOver ?? known?.handOver,
      memory: memory ?? known?.memory,
    });
    try {
      await this.#operations.atOnce(callOptions, (operation) =>
        host().spawn({ message, handOver, memory }, operation),
      );
    } catch (error) {
      if (known === undefined && hasCode(error, 'ERR_MODULE_INVALID')) this.#spawned.delete(name);
      throw error;
    }
    return this.actorsOf(name);
  }

  /** Repeats every `spawn` for nodes that have just started or been reached. */
  async spawnAgain(host: Pick<Host, 'spawn'>): Promise<void> {
    const again = (service: Service) =>
      this.#operations.atOnce({ timeoutMs: spawnAgainMsMax }, (operation) => host.spawn(service, operation));
    await Promise.all([...this.#spawned.values()].map(again));
  }
}

/** Both options are for an actor with data of its own, which would end with its instance. */
function requireStateless({ memory, handOver }: SpawnServiceOptions): void {
  const advice = 'Keep the data in a state machine or in Kv';
  if (memory !== undefined)
    throw notOnStore(
      'memory',
      `a backup has only what is in the store, and not the data of an actor. ${advice}`,
    );
  if (handOver !== undefined)
    throw notOnStore('handOver', `instances come and go without handing anything over. ${advice}`);
}

/** Checks a `spawn`, and copies its argument. @throws CodedError ERR_OPTION_INVALID */
export function checkSpawn(
  name: string,
  options: SpawnServiceOptions,
): { argument: unknown; callOptions: CallOptions } {
  // The name is that of a folder too, which some file systems find in any case.
  if (typeof name !== 'string' || !/^[a-z0-9-]{1,64}$/.test(name))
    throw optionInvalid('name', name, '1 to 64 lowercase letters, digits and dashes');
  checkFileName('name', name);
  checkOptionNames(options, ['argument', 'handOver', 'memory', 'timeoutMs', 'signal']);
  const { argument = null, handOver, memory, ...callOptions } = options;
  if (handOver !== undefined && typeof handOver !== 'function')
    throw optionInvalid('handOver', handOver, 'a function');
  if (memory !== undefined && (typeof memory?.save !== 'function' || typeof memory.load !== 'function'))
    throw optionInvalid('memory', memory, 'an object with the methods save and load');
  requireEncodable(argument, valueLimits);
  const encoded = encodeWithin({ ...valueLimits, bytesMax: messageBytesMax }, argument);
  return { argument: decodeValue(encoded), callOptions };
}
