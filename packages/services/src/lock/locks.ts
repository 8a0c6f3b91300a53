/** Locks, semaphores and barriers as the app uses them. */
import type { CallOptions, GroupSource } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/internal';
import type { Call, CallLimits } from '../client/call.ts';
import { Lifetime, openingCall, optionNames } from '../client/lifetime.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { LeaseOptions } from '../lease/lease.ts';
import { ttlMsOf } from '../lease/lease-keeper.ts';
import { OwnLeases } from '../lease/own-leases.ts';
import { checkFunction, checkName, checkWhole } from '../limits.ts';
import type { HolderRow, LockWish } from '../message.ts';
import { openRoot } from '../shard/layout.ts';
import { Shards } from '../shard/shards.ts';
import { fromStored } from '../value.ts';
import { type Subscription, subscribe } from '../watch/subscription.ts';
import { type AcquireOptions, type Lock, type LockMode, wishOf } from './lock.ts';
import { LockRequests } from './lock-requests.ts';

/** One who holds a lock, as others see it. */
export interface Holder<T = unknown> {
  readonly token: number;
  readonly mode: LockMode | 'semaphore';
  /** What it gave to `acquire`; null if nothing. */
  readonly value: T;
}

/** A lock that a limited number may hold at once. */
export interface Semaphore {
  /** As `Locks.acquire`. @throws CodedError `ERR_CONFLICT` if others use it with another number of permits */
  acquire(options?: Omit<AcquireOptions, 'mode'>): Promise<Lock>;
}

/** Lets its parties go on when all of them wait, and can then be used again. */
export interface Barrier {
  /** @throws CodedError as `Locks.acquire`; `ERR_CONFLICT` if others wait for another number of parties */
  wait(options?: CallOptions): Promise<void>;
}

const allowed = {
  open: optionNames('ttlMs'),
  acquire: optionNames('mode', 'lockDelayMs', 'value'),
  semaphore: optionNames('lockDelayMs', 'value'),
};

const noOptions = {};

/**
 * Locks with fencing tokens, granted in the order in which the requests reach the leader. They are not re-entrant. All locks of
 * this object share one lease in each shard; after that was lost, the next request takes a new one.
 */
export class Locks implements AsyncDisposable {
  readonly #lifetime: Lifetime;
  readonly #leases: OwnLeases;
  readonly #ttlMs: number;
  readonly #cluster: GroupSource;
  readonly #requests = new Map<ServiceGroup, LockRequests>();
  readonly #granting = new Map<ServiceGroup, Promise<LockRequests>>();
  #opening: Promise<Shards> | undefined;

  static async open(cluster: GroupSource, options: LeaseOptions = {}): Promise<Locks> {
    using call = openingCall(cluster, options, allowed.open);
    const ttlMs = ttlMsOf(options);
    return new Locks(cluster, await openRoot(cluster, call), ttlMs);
  }

  private constructor(cluster: GroupSource, root: ServiceGroup, ttlMs: number) {
    this.#cluster = cluster;
    this.#lifetime = new Lifetime(root, 'Locks');
    this.#leases = new OwnLeases(this.#lifetime);
    this.#ttlMs = ttlMs;
  }

  /**
   * Waits for the lock, without a deadline unless one is given. After any error the caller leaves the queue.
   * @throws CodedError
   * - `ERR_LOCK_HELD`: it was in the queue at the deadline. `ERR_NO_QUORUM`: no leader had answered by then.
   * - `ERR_LEASE_EXPIRED`: the lease was lost while it waited.
   * - `ERR_ABORTED`, `ERR_STOPPED`, `ERR_OVERLOADED`, `ERR_OPTION_INVALID`.
   */
  acquire(name: string, options: AcquireOptions = noOptions): Promise<Lock> {
    // Not async, because a further promise for each request shows in the throughput.
    try {
      this.#lifetime.admit(options, allowed.acquire);
      return this.#request(wishOf('lock', name, options), options) as Promise<Lock>;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Undefined where {@link acquire} would have to wait. */
  async tryAcquire(name: string, options: AcquireOptions = {}): Promise<Lock | undefined> {
    const timeoutMs = this.#lifetime.admit(options, allowed.acquire);
    return this.#request({ ...wishOf('lock', name, options), waits: false }, { ...options, timeoutMs });
  }

  /** Acquires the lock, runs `run`, and releases it however that ends. `timeoutMs` and `signal` end only the wait. */
  async using<R>(
    name: string,
    run: (lock: Lock) => R | Promise<R>,
    options: AcquireOptions = {},
  ): Promise<R> {
    checkFunction('run', run);
    await using lock = await this.acquire(name, options);
    return await run(lock);
  }

  /** @throws CodedError `ERR_OPTION_INVALID` */
  semaphore(name: string, permits: number): Semaphore {
    checkName('name', name);
    checkWhole('permits', permits, 1);
    return {
      acquire: async (options = {}) => {
        this.#lifetime.admit(options, allowed.semaphore);
        return (await this.#request(
          { ...wishOf('lock', name, options), mode: 'semaphore', count: permits },
          options,
        )) as Lock;
      },
    };
  }

  /** @throws CodedError `ERR_OPTION_INVALID` */
  barrier(name: string, parties: number): Barrier {
    const wish = { ...wishOf('barrier', name, {}), mode: 'barrier', count: parties } as const;
    checkWhole('parties', parties, 1);
    return {
      wait: async (options = {}) => {
        this.#lifetime.admit(options);
        const passed = await this.#request(wish, options);
        // The cluster keeps the fact for this party until it has learned it; nobody waits for its removal.
        void passed?.[Symbol.asyncDispose]();
      },
    };
  }

  /** The present holders, oldest first, and again after each change. Changes in quick succession may come as one. */
  holders<T = unknown>(name: string, options: CallOptions = {}): Subscription<readonly Holder<T>[]> {
    this.#lifetime.admit(options);
    checkName('name', name);
    type Answer = readonly [version: string, rows: readonly HolderRow[]];
    return subscribe(this.#lifetime, options, async (feed) => {
      const shards = this.#shards ?? (await this.#openShards(feed.call));
      const group = shards.at(shards.shardOf(name));
      let [version, rows] = await group.queryFirst<Answer>(['holders', name, null], feed.call);
      for (;;) {
        feed.push(
          [rows.map(([token, mode, value]) => ({ token, mode, value: fromStored(value) }) as Holder<T>)],
          1,
        );
        await feed.drained(0);
        [version, rows] = await group.waitFor<Answer>(['holders', name, version], feed.call);
      }
    });
  }

  /** Releases all locks of this object. Its waiters get `ERR_STOPPED`. */
  async close(options: CallOptions = {}): Promise<void> {
    timeoutMsOf(options);
    this.#lifetime.close();
    await this.#leases.revokeAll(options);
  }

  /** As {@link close}, but throws nothing: locks that could not be released expire. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#lifetime.dispose();
    return this.close().catch(() => undefined);
  }

  #request(wish: LockWish, limits: CallLimits): Promise<Lock | undefined> {
    const call = this.#lifetime.call(limits);
    const shards = this.#shards;
    const requests = shards && this.#safeRequests(shards.at(shards.shardOf(wish.name)));
    return requests?.acquire(wish, call, true) ?? this.#requestWithNewLease(wish, call);
  }

  async #requestWithNewLease(wish: LockWish, given: Call): Promise<Lock | undefined> {
    using call = given;
    const shards = this.#shards ?? (await this.#openShards(call));
    const group = shards.at(shards.shardOf(wish.name));
    const requests = this.#safeRequests(group) ?? (await call.unlessAborted(() => this.#newLease(group)));
    return await requests.acquire(wish, call);
  }

  #safeRequests(group: ServiceGroup): LockRequests | undefined {
    const present = this.#requests.get(group);
    return present?.keeper.state === 'safe' ? present : undefined;
  }

  /** Undefined also while earlier requests wait for them, so that no later one overtakes those. */
  get #shards(): Shards | undefined {
    return this.#opening === undefined ? Shards.of(this.#lifetime.group) : undefined;
  }

  /** Not before the first request, so that a `Kv` which is opened after this object can still choose the layout. */
  #openShards(call: Call): Promise<Shards> {
    const open = async (): Promise<Shards> => {
      using shared = this.#lifetime.call({});
      return await Shards.open(this.#cluster, this.#lifetime.group, {}, shared);
    };
    return call.unlessAborted(() => {
      this.#opening ??= open().finally(() => {
        this.#opening = undefined;
      });
      return this.#opening;
    });
  }

  /** All requests that need a lease in a shard wait for the same one. */
  #newLease(group: ServiceGroup): Promise<LockRequests> {
    const granting =
      this.#granting.get(group) ?? this.#grant(group).finally(() => this.#granting.delete(group));
    this.#granting.set(group, granting);
    return granting;
  }

  async #grant(group: ServiceGroup): Promise<LockRequests> {
    const keeper = await this.#leases.grant(group, this.#ttlMs, {});
    const requests = new LockRequests(group, keeper, this.#requests.get(group));
    this.#requests.set(group, requests);
    return requests;
  }
}
