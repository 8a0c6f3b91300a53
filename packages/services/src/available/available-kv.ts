/** The store that answers without a quorum, as the app uses it. */
import type { ActorSource, CallOptions, HandOver, ServiceActors } from '@quorate/consensus';
import { CodedError, messageOf } from '@quorate/core';
import type { Call } from '../client/call.ts';
import { Lifetime, openingCall, optionNames } from '../client/lifetime.ts';
import { checkName, invalid } from '../limits.ts';
import { fromStored, sizeOf, toStored } from '../value.ts';
import { availableActorName } from './actor.ts';
import { memoryOf } from './backup.ts';
import { handOver } from './hand-over.ts';
import { deleteOf, type KeyState, putOf } from './key-state.ts';
import { latestWritesOf } from './latest-writes.ts';
import { answers, type Request } from './message.ts';
import { NodeCalls } from './node-calls.ts';
import { nextPutId } from './put-id.ts';
import { untilAllHavePulled } from './sync.ts';
import { parseVersion, versionOf } from './version.ts';

/** Who answers a call. */
export interface AvailableReadOptions extends CallOptions {
  /** Only this node is asked. Default: any that answers. */
  readonly node?: string | undefined;
}

/** What a write replaces. */
export interface AvailableWriteOptions extends AvailableReadOptions {
  /** Of a `get` of the same key: the values that it gave go, and all others stay. */
  readonly version?: string | undefined;
}

/** What one node has under a key. */
export interface Versioned<T> {
  /** None if the key does not exist; several if none of them replaced the others. Newest first. */
  readonly values: T[];
  /** Opaque text that is safe in JSON and in a URL. */
  readonly version: string;
}

const allowed = { plain: optionNames(), read: optionNames('node'), write: optionNames('node', 'version') };

const actorModule = new URL('./actor.js', import.meta.url);

/** The clusters in which this process has opened the store, by their signal `stopped`. */
const begun = new WeakSet<AbortSignal>();

async function spawnStore(cluster: ActorSource, options: CallOptions): Promise<ServiceActors<Request>> {
  const step = async (phase: HandOver): Promise<void> => handOver(cluster, await spawning, phase);
  const spawning: Promise<ServiceActors<Request>> = cluster.spawn<Request>(availableActorName, actorModule, {
    ...options,
    memory: memoryOf(cluster),
    handOver: Object.assign(step, { hasOwnTimeouts: true }),
  });
  const actors = await spawning;
  if (!begun.has(cluster.stopped)) for (const node of actors.nodes) actors.at(node).tell(['begin']);
  begun.add(cluster.stopped);
  return actors;
}

/**
 * Keys and values as in `Kv`, in the memory of every node and without consensus: one living node is enough. Beside their
 * own errors, all calls throw `ERR_OPTION_INVALID` before anything is sent, `ERR_ASK_TIMEOUT` if no node answers in time,
 * `ERR_ABORTED` and `ERR_STOPPED`; none of these has had an effect.
 */
export class AvailableKv implements AsyncDisposable {
  readonly #lifetime: Lifetime<ActorSource>;
  readonly #calls: NodeCalls;

  /** A cluster has one such store, which lasts until the cluster stops. The first call after a restore loads its keys. */
  static async open(cluster: ActorSource, options: CallOptions = {}): Promise<AvailableKv> {
    using call = openingCall(cluster, options, allowed.plain);
    if (typeof cluster.spawn !== 'function') throw invalid('cluster', cluster, 'one that has `spawn`');
    call.lateError = () =>
      new CodedError(
        'ERR_ASK_TIMEOUT',
        'no node started the store in time, or its restored keys are still being loaded',
        {},
      );
    const actors = await call.step((step) => spawnStore(cluster, step));
    return new AvailableKv(new Lifetime(cluster, 'AvailableKv'), new NodeCalls(actors, cluster.clock));
  }

  private constructor(lifetime: Lifetime<ActorSource>, calls: NodeCalls) {
    this.#lifetime = lifetime;
    this.#calls = calls;
  }

  /** What one node has; others may have newer values. */
  async get<T = unknown>(key: string, options: AvailableReadOptions = {}): Promise<Versioned<T>> {
    using call = this.#callFor(key, options, allowed.read);
    const { node } = options;
    const [seen, siblings] = await this.#calls.inTurn(call, node, () =>
      this.#calls.ask(call, node, ['get', key], answers.get),
    );
    return { values: siblings.map(([, , value]) => fromStored<T>(value)), version: versionOf(key, seen) };
  }

  /**
   * Resolves when one node has the value in its memory. Without `version` it replaces nothing.
   * @throws CodedError `ERR_CONFLICT` if it replaces nothing and the key has 100 values or 8 MiB; `ERR_OUTCOME_UNKNOWN`
   */
  async put(key: string, value: unknown, options: AvailableWriteOptions = {}): Promise<void> {
    using call = this.#callFor(key, options, allowed.write);
    const { node, version } = options;
    const stored = toStored(value);
    const replaced = version === undefined ? [] : parseVersion(key, version);
    const reserve: Request = [
      'reserve',
      key,
      nextPutId(this.#lifetime.group.clock),
      replaced,
      sizeOf(stored),
    ];
    await this.#write(call, { node, key, bytes: sizeOf(stored) }, async () => {
      // The dot is fixed first, so that all attempts to store the value are the same write, at whichever node.
      const [dot, timeMs] = await this.#calls.ask(call, node, reserve, answers.reserve);
      return putOf(replaced, [dot, timeMs, stored]);
    });
  }

  /**
   * Removes the values of `version`; without it, those that the answering node has.
   * @throws CodedError ERR_OUTCOME_UNKNOWN
   */
  async delete(key: string, options: AvailableWriteOptions = {}): Promise<void> {
    using call = this.#callFor(key, options, allowed.write);
    const { node, version } = options;
    const replaced = version === undefined ? undefined : parseVersion(key, version);
    await this.#write(call, { node, key, bytes: 0 }, async () =>
      deleteOf(replaced ?? (await this.#calls.ask(call, node, ['seen', key], answers.seen))),
    );
  }

  /** Resolves when every node has all that any node had at the call. It needs all of them, and has no deadline unless given one. */
  async sync(options: CallOptions = {}): Promise<void> {
    this.#lifetime.admit(options, allowed.plain);
    using call = this.#lifetime.call(options);
    const cluster = this.#lifetime.group;
    const beganMs = cluster.clock.nowMs();
    await untilAllHavePulled(this.#calls, call, cluster.clock);
    const latest = latestWritesOf(cluster);
    for (const [node, writtenMs] of latest) if (writtenMs <= beganMs) latest.delete(node);
  }

  /** Ends the calls that are under way. The data stays on the nodes. */
  async close(): Promise<void> {
    this.#lifetime.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#lifetime.dispose();
    return this.close();
  }

  #callFor(key: string, options: CallOptions, names: readonly string[]): Call {
    const timeoutMs = this.#lifetime.admit(options, names);
    checkName('key', key);
    return this.#lifetime.call({ timeoutMs, signal: options.signal });
  }

  async #write(
    call: Call,
    { node, key, bytes }: { node: string | undefined; key: string; bytes: number },
    prepare: () => Promise<KeyState>,
  ): Promise<void> {
    const cluster = this.#lifetime.group;
    let isSent = false;
    const requests = async (): Promise<void> => {
      const state = await prepare();
      call.throwIfAborted();
      isSent = true;
      await this.#calls.ask(
        call,
        node,
        (asked) => ['write', key, state, this.#calls.isVoter(asked)],
        answers.write,
        (asked) => latestWritesOf(cluster).set(asked, cluster.clock.nowMs()),
      );
    };
    try {
      await this.#calls.inTurn(call, node, requests, bytes);
    } catch (cause) {
      if (!isSent) throw cause;
      throw new CodedError(
        'ERR_OUTCOME_UNKNOWN',
        `the write was sent: ${messageOf(cause)}`,
        { key },
        { cause },
      );
    }
  }
}
