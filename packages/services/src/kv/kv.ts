/** The key-value store as the app uses it. */
import { type CallOptions, type Consistency, consistencies, type GroupSource } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/internal';
import { CodedError, callApart, type Random, seededRandom } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import { conditionsOf, type GuardOptions } from '../client/conditions.ts';
import { type Entry, entryOf } from '../client/entry.ts';
import { Lifetime, openingCall, optionNames } from '../client/lifetime.ts';
import { HeldLease } from '../lease/held-lease.ts';
import type { Lease, LeaseOptions } from '../lease/lease.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { OwnLeases } from '../lease/own-leases.ts';
import { checkFunction, checkName, checkWhole, invalid } from '../limits.ts';
import type { Conditions, EntryRow, Page } from '../message.ts';
import { checkLayout, isSharded, type LayoutOptions, openRoot } from '../shard/layout.ts';
import { mergedPages } from '../shard/merged-pages.ts';
import type { RebalanceProgress } from '../shard/rebalancer.ts';
import { hashedPartOf } from '../shard/shard-of.ts';
import { type ShardStatus, statusOfShards } from '../shard/shard-status.ts';
import { Shards } from '../shard/shards.ts';
import { lostAfterMsDefault, shardUpkeepOf } from '../shard/upkeep.ts';
import { Recovery } from '../transactions/recovery.ts';
import { transact } from '../transactions/transact.ts';
import type { Transaction } from '../transactions/transaction.ts';
import { toStored } from '../value.ts';
import type { Subscription } from '../watch/subscription.ts';
import { KeyCalls } from './key-calls.ts';
import { type Change, type WatchOptions, watchKeys } from './watch-keys.ts';

/** How the store is laid out, and looked after. */
export interface KvOptions extends LayoutOptions, CallOptions {
  /** While this object is open, a node that is silent for so long loses its shards to others: 1 s to 7 days. Default 30,000. */
  readonly lostAfterMs?: number;
}

/** A `rebalance` has no deadline unless one is given. */
export interface RebalanceOptions extends CallOptions {
  /** Called before the first move and after each. */
  readonly onProgress?: (progress: RebalanceProgress) => void;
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
  open: optionNames('shards', 'replicas', 'lostAfterMs'),
  rebalance: optionNames('onProgress'),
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
 * With shards, a call that is still waiting for a transaction at its deadline throws `ERR_LOCK_HELD`, and has no effect.
 */
export class Kv implements AsyncDisposable {
  readonly #shards: Shards;
  readonly #lifetime: Lifetime;
  readonly #leases: OwnLeases;
  readonly #recovery: Recovery;
  readonly #keys: KeyCalls;
  readonly #lostAfterMs: number;
  /** For the pauses of transactions. Seeded by the clock, so that a simulated run repeats. */
  readonly #random: Random;

  /** A cluster has one store, which its first opening makes. */
  static async open(cluster: GroupSource, options: KvOptions = {}): Promise<Kv> {
    using call = openingCall(cluster, options, allowed.open);
    const { lostAfterMs = lostAfterMsDefault } = options;
    checkLayout(options);
    checkWhole('lostAfterMs', lostAfterMs, 1_000, 7 * 24 * 3_600_000);
    const shards = await Shards.open(cluster, await openRoot(cluster, call), options, call);
    shardUpkeepOf(shards.root).tune(options);
    return new Kv(shards, lostAfterMs);
  }

  private constructor(shards: Shards, lostAfterMs: number) {
    this.#shards = shards;
    this.#lifetime = new Lifetime(shards.root, 'Kv');
    this.#leases = new OwnLeases(this.#lifetime);
    this.#lostAfterMs = lostAfterMs;
    this.#random = seededRandom(Math.floor(Math.abs(shards.root.clock.nowMs()) * 1_000) % 2 ** 32);
    const background = this.#lifetime.call({});
    whenAborted(background.signal, () => background[Symbol.dispose]());
    this.#recovery = new Recovery(shards, background.signal);
    this.#keys = new KeyCalls(this.#lifetime, shards, this.#recovery);
    // An earlier process may have ended in the middle of a transaction.
    for (const shard of shards.under('')) this.#recovery.sweepSoon(shard);
    const { root, rebalancer } = shards;
    if (rebalancer === undefined) return;
    void shardUpkeepOf(root).standIn(root.clock, background.signal, (settings, call) =>
      rebalancer.keepReplicated(settings.lostAfterMs, call),
    );
  }

  async get<T = unknown>(key: string, options: ReadOptions = noOptions): Promise<Entry<T> | undefined> {
    const timeoutMs = this.#lifetime.admit(options, allowed.read);
    checkName('key', key);
    const row = await this.#keys.get(key, options, timeoutMs);
    return row === null ? undefined : entryOf(row);
  }

  /** Resolves with the new revision when the write is durable on a quorum. `undefined` is stored as `null`. */
  put(key: string, value: unknown, options: PutOptions = noOptions): Promise<number> {
    // Not async, because a further promise for each write shows in the throughput.
    try {
      const timeoutMs = this.#lifetime.admit(options, allowed.put);
      checkName('key', key);
      const stored = toStored(value);
      return this.#keys.put(key, stored, this.#conditionsOf(options, key), {
        timeoutMs,
        signal: options.signal,
      });
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Resolves with whether there was such a key. */
  async delete(key: string, options: DeleteOptions = noOptions): Promise<boolean> {
    const timeoutMs = this.#lifetime.admit(options, allowed.delete);
    checkName('key', key);
    return this.#keys.delete(key, this.#conditionsOf(options, key), { timeoutMs, signal: options.signal });
  }

  /**
   * The entries whose keys begin with `prefix`, ordered as `<` orders strings. Each page, of 1,000 entries or 4 MiB, is of one
   * moment; with shards, each shard gives smaller pages at moments of its own. It has no deadline unless one is given.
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
   * Every change under `prefix` once, in the order of its shard, over changes of leader and restarts. Calls that this
   * client makes after this one come after its start.
   * @throws CodedError `ERR_COMPACTED` from the iterator, when it is more than 100,000 changes or 32 MiB behind;
   * `details.oldest` is the oldest cursor that still works
   */
  watch<T = unknown>(prefix: string, options: WatchOptions = noOptions): Subscription<Change<T>> {
    this.#lifetime.admit(options, allowed.watch);
    checkName('prefix', prefix, 0);
    return watchKeys(
      { lifetime: this.#lifetime, shards: this.#shards, recovery: this.#recovery },
      prefix,
      options,
    );
  }

  /** A lease that is renewed until it is revoked, this object is closed, or the process ends. */
  async lease(options: LeaseOptions = noOptions): Promise<Lease> {
    const timeoutMs = this.#lifetime.admit(options, allowed.lease);
    const ttlMs = ttlMsOf(options);
    const keeper = await this.#leases.grant(this.#shards.root, ttlMs, { ...options, timeoutMs });
    return new HeldLease(this.#shards, this.#leases, keeper, ttlMs);
  }

  /**
   * Runs `run` as if nothing else happened meanwhile, with at most 10,000 keys and 16 MiB. After a conflict it is run again,
   * so it should have no other effects. If it throws, nothing is written.
   * @throws CodedError `ERR_CONFLICT` when conflicts lasted until the deadline; `ERR_ASK_TIMEOUT` when `run` did;
   * `ERR_OPTION_INVALID` if `run` writes, and returns while other code still awaits one of its reads
   */
  transact<R>(run: (t: Transaction) => R | Promise<R>, options: GuardOptions = noOptions): Promise<R> {
    // Not async, as `put`.
    try {
      const timeoutMs = this.#lifetime.admit(options, allowed.transact);
      checkFunction('run', run);
      const conditions = this.#conditionsOf(options);
      const call = this.#lifetime.call({ timeoutMs, signal: options.signal });
      return transact(
        { shards: this.#shards, recovery: this.#recovery, call, random: this.#random, conditions },
        run,
      );
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** The shard of a key, or of the name of a lock: `jumpHash` of its `{tag}`, or of all of it if it has none. */
  shardOf(key: string): number {
    checkName('key', key);
    return this.#shards.shardOf(key);
  }

  /** Where each shard is, who leads it, and where it moves. It answers also while shards have no leader. */
  async shards(options: CallOptions = noOptions): Promise<readonly ShardStatus[]> {
    using call = this.#lifetime.call({ ...options, timeoutMs: this.#lifetime.admit(options) });
    return await statusOfShards(this.#shards, call);
  }

  /**
   * Spreads the shards evenly over the members that live, while they serve. It can be ended at any moment, and the next one
   * goes on from there.
   * @throws CodedError `ERR_NO_QUORUM` when no shard could be moved for 30 s; `ERR_ASK_TIMEOUT` at its deadline
   */
  async rebalance(options: RebalanceOptions = noOptions): Promise<void> {
    this.#lifetime.admit(options, allowed.rebalance);
    const { onProgress = () => undefined } = options;
    checkFunction('onProgress', onProgress);
    using call = this.#lifetime.call(options);
    await this.#shards.rebalancer?.rebalance(this.#lostAfterMs, call, (progress) =>
      callApart(onProgress, progress),
    );
  }

  /** Ends the watches of this object, and revokes its leases. The keys without a lease stay. */
  async close(options: CallOptions = noOptions): Promise<void> {
    timeoutMsOf(options);
    this.#lifetime.close();
    await this.#leases.revokeAll(options);
  }

  /** As {@link close}, but throws nothing: a lease that could not be revoked expires. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#lifetime.dispose();
    return this.close().catch(() => undefined);
  }

  /** @param key the one that the lock guards; a transaction checks its lock in whatever shard that is */
  #conditionsOf(options: PutOptions, key?: string): Conditions {
    const conditions = conditionsOf(options);
    const { lock } = options;
    if (lock === undefined || !isSharded(this.#shards.root)) return conditions;
    if ('sequencer' in lock)
      throw invalid(
        'lock',
        lock.name,
        'a lock of `Locks`: in a sharded store the names are in another group',
      );
    // By tag and not by shard, or it would work for some keys by chance.
    if (key !== undefined && this.#shards.count > 1 && hashedPartOf(lock.name) !== hashedPartOf(key))
      throw invalid('lock', lock.name, 'a lock with the same {tag} as the key; `transact` takes any lock');
    return conditions;
  }

  async *#list<T>(prefix: string, consistency: Consistency, limits: CallOptions): AsyncGenerator<Entry<T>> {
    using call = this.#lifetime.call(limits);
    const ask = (shard: number, after: string | null, divisor: number): Promise<Page<EntryRow>> =>
      this.#recovery.pagePastLocks(shard, prefix, call, () => {
        const query = ['list', prefix, after, consistency === 'eventual', divisor] as const;
        return call.step((options) => this.#shards.at(shard).query(query, { ...options, consistency }));
      });
    for await (const { rows } of mergedPages(this.#shards.under(prefix), ask)) {
      call.lateError = () =>
        new CodedError('ERR_ASK_TIMEOUT', 'the list was not read to its end in time', {});
      for (const row of rows) {
        call.throwIfAborted();
        yield entryOf(row);
      }
    }
  }
}
