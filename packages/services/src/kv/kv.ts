/** The key-value store as the app uses it. */
import {
  type CallOptions,
  type Consistency,
  consistencies,
  type GroupSource,
  timeoutMsOf,
} from '@quorate/consensus';
import { CodedError, type Random, seededRandom } from '@quorate/core';
import { conditionsOf, type GuardOptions } from '../client/conditions.ts';
import { Lifetime, optionNames } from '../client/lifetime.ts';
import { pagesOf } from '../client/pages.ts';
import { callOptionsOf, ServiceGroup } from '../client/service-group.ts';
import { type Lease, type LeaseOptions, leaseOf } from '../lease/lease.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { OwnLeases } from '../lease/own-leases.ts';
import { checkFunction, checkName, invalid } from '../limits.ts';
import { commandKind, type EntryRow, type Page } from '../message.ts';
import { toStored } from '../value.ts';
import type { Subscription } from '../watch/subscription.ts';
import { type Entry, entryOf } from './entry.ts';
import { transact } from './transact.ts';
import type { Transaction } from './transaction.ts';
import { type Change, type WatchOptions, watchKeys } from './watch-keys.ts';

/** How the store is laid out. */
export interface KvOptions extends CallOptions {
  /** Only 1: the store is one group, on all members. */
  readonly shards?: number;
}

/** How recent a read has to be. */
export interface ReadOptions extends CallOptions {
  /** Default `linearizable`. */
  readonly consistency?: Consistency;
}

/** What has to hold for a deletion. */
export interface DeleteOptions extends GuardOptions {
  /** The revision that the key has to have, or 0 if it must not exist; otherwise `ERR_CONFLICT`. */
  readonly ifRevision?: number;
}

/** What has to hold for a write. */
export interface PutOptions extends DeleteOptions {
  /** The key goes when this lease ends, unless it is written again without it. `ERR_LEASE_EXPIRED` if it has ended. */
  readonly lease?: Pick<Lease, 'id'>;
}

const allowed = {
  open: optionNames('shards', 'replicas'),
  read: optionNames('consistency'),
  put: optionNames('ifRevision', 'lease', 'lock'),
  delete: optionNames('ifRevision', 'lock'),
  watch: optionNames('from', 'initial'),
  lease: optionNames('ttlMs'),
  transact: optionNames('lock'),
};

const noOptions = {};

/**
 * Keys of 1 to 1,024 bytes of UTF-8, with MessagePack values of at most 1 MiB. Beside their own errors, all calls throw
 * `ERR_OPTION_INVALID` before anything is sent, `ERR_STOPPED`, and what `Session.propose` or `Session.query` throw.
 */
export class Kv implements AsyncDisposable {
  readonly #group: ServiceGroup;
  readonly #lifetime: Lifetime;
  readonly #leases: OwnLeases;
  /** For the pauses of transactions. Seeded by the clock, so that a simulated run repeats. */
  readonly #random: Random;

  /** A cluster has one store, which its first opening makes. */
  static async open(cluster: GroupSource, options: KvOptions = {}): Promise<Kv> {
    timeoutMsOf(options, allowed.open);
    const { shards = 1, replicas } = options as KvOptions & { readonly replicas?: unknown };
    if (shards !== 1) throw invalid('shards', shards, '1');
    if (replicas !== undefined) throw invalid('replicas', replicas, 'none: every member has a replica');
    return new Kv(await ServiceGroup.open(cluster, options));
  }

  private constructor(group: ServiceGroup) {
    this.#group = group;
    this.#lifetime = new Lifetime(group, 'Kv');
    this.#leases = new OwnLeases(this.#lifetime);
    this.#random = seededRandom(Math.floor(Math.abs(group.clock.nowMs()) * 1_000) % 2 ** 32);
  }

  async get<T = unknown>(key: string, options: ReadOptions = noOptions): Promise<Entry<T> | undefined> {
    this.#lifetime.admit(options, allowed.read);
    checkName('key', key);
    const row = await this.#group.query<EntryRow | null>(['get', key], options);
    return row === null ? undefined : entryOf(row);
  }

  /** Resolves with the new revision when the write is durable on a quorum. `undefined` is stored as `null`. */
  put(key: string, value: unknown, options: PutOptions = noOptions): Promise<number> {
    // Not async, because a further promise for each write shows in the throughput.
    try {
      const timeoutMs = this.#lifetime.admit(options, allowed.put);
      checkName('key', key);
      const stored = toStored(value);
      const { ifRevision, lease, lock, signal } = options;
      if (ifRevision === undefined && lease === undefined && lock === undefined && signal === undefined)
        return this.#group.puts.put(key, stored, timeoutMs);
      return this.#group.propose(
        [commandKind.put, key, stored, conditionsOf(options)],
        callOptionsOf(options),
      );
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Resolves with whether there was such a key. */
  async delete(key: string, options: DeleteOptions = noOptions): Promise<boolean> {
    this.#lifetime.admit(options, allowed.delete);
    checkName('key', key);
    return this.#group.propose([commandKind.delete, key, conditionsOf(options)], callOptionsOf(options));
  }

  /**
   * The entries whose keys begin with `prefix`, ordered as `<` orders strings. Each page, of 1,000 entries or 4 MiB, is of one
   * moment. It has no deadline unless one is given.
   */
  list<T = unknown>(prefix: string, options: ReadOptions = noOptions): AsyncIterable<Entry<T>> {
    this.#lifetime.admit(options, allowed.read);
    checkName('prefix', prefix, 0);
    const { consistency = 'linearizable' } = options;
    if (!consistencies.includes(consistency))
      throw invalid('consistency', consistency, consistencies.join(', '));
    return this.#list(prefix, consistency, options);
  }

  /**
   * Every change under `prefix` once, in order, over changes of leader and restarts. Calls that this client makes after
   * this one come after its start.
   * @throws CodedError `ERR_COMPACTED` from the iterator, when it is more than 100,000 changes or 32 MiB behind;
   * `details.oldest` is the oldest cursor that still works
   */
  watch<T = unknown>(prefix: string, options: WatchOptions = noOptions): Subscription<Change<T>> {
    this.#lifetime.admit(options, allowed.watch);
    checkName('prefix', prefix, 0);
    return watchKeys(this.#lifetime, prefix, options);
  }

  /** A lease that is renewed until it is revoked, this object is closed, or the process ends. */
  async lease(options: LeaseOptions = noOptions): Promise<Lease> {
    const timeoutMs = this.#lifetime.admit(options, allowed.lease);
    const ttlMs = ttlMsOf(options);
    return leaseOf(await this.#leases.grant(ttlMs, { ...options, timeoutMs }), ttlMs);
  }

  /**
   * Runs `run` as if nothing else happened meanwhile, with at most 10,000 keys and 16 MiB. After a conflict it is run again,
   * so it should have no other effects. If it throws, nothing is written.
   * @throws CodedError `ERR_CONFLICT` when conflicts lasted until the deadline; `ERR_ASK_TIMEOUT` when `run` did
   */
  async transact<R>(run: (t: Transaction) => R | Promise<R>, options: GuardOptions = noOptions): Promise<R> {
    const timeoutMs = this.#lifetime.admit(options, allowed.transact);
    checkFunction('run', run);
    const conditions = conditionsOf(options);
    using call = this.#lifetime.call({ ...options, timeoutMs });
    return await transact({ group: this.#group, call, random: this.#random, conditions }, run);
  }

  /** Ends the watches of this object, and revokes its leases. The keys without a lease stay. */
  async close(options: CallOptions = noOptions): Promise<void> {
    timeoutMsOf(options);
    this.#lifetime.close();
    await this.#leases.revokeAll(options);
  }

  /** As {@link close}, but throws nothing: a lease that could not be revoked expires. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close().catch(() => undefined);
  }

  async *#list<T>(prefix: string, consistency: Consistency, limits: CallOptions): AsyncGenerator<Entry<T>> {
    using call = this.#lifetime.call(limits);
    const ask = (after: string | null): Promise<Page<EntryRow>> =>
      call.step((options) => this.#group.query(['list', prefix, after], { ...options, consistency }));
    for await (const { rows } of pagesOf(ask)) {
      call.lateError = () =>
        new CodedError('ERR_ASK_TIMEOUT', 'the list was not read to its end in time', {});
      for (const row of rows) {
        call.throwIfAborted();
        yield entryOf(row);
      }
    }
  }
}
