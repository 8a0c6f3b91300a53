/** Sends the read or write of one key to its shard, and again after a transaction that has locked the key has ended. */
import type { CallOptions, Consistency, QueryOptions } from '@quorate/consensus';
import type { CallLimits } from '../client/call.ts';
import type { Lifetime } from '../client/lifetime.ts';
import { rowsOf, type ServiceGroup } from '../client/service-group.ts';
import { type Command, type Conditions, commandKind, type EntryRow } from '../format/message.ts';
import type { StoredValue } from '../format/value.ts';
import { leaseIn } from '../lease/held-lease.ts';
import { isSharded } from '../shard/layout.ts';
import type { Shards } from '../shard/shards.ts';
import { isLocked, type Recovery } from '../transactions/recovery.ts';

type KeyCommand = Extract<
  Command,
  { readonly 0: (typeof commandKind)['put' | 'putExpiring' | 'increment' | 'delete'] }
>;

interface Limits extends CallLimits {
  readonly timeoutMs: number;
}

/**
 * Up to which revision a `get` heeds locks. It passes over those that were taken after it first met one, since the value
 * under them was up to date at a moment within the call; so it cannot starve. An eventual one has to answer without a quorum.
 */
function locksThrough(consistency: Consistency | undefined, lockedAt: number | null): number | null {
  return consistency === 'eventual' ? 0 : lockedAt;
}

export class KeyCalls {
  readonly #lifetime: Lifetime;
  readonly #shards: Shards;
  readonly #recovery: Recovery;

  constructor(lifetime: Lifetime, shards: Shards, recovery: Recovery) {
    this.#lifetime = lifetime;
    this.#shards = shards;
    this.#recovery = recovery;
  }

  get(key: string, { consistency, signal }: QueryOptions, timeoutMs: number): Promise<EntryRow | null> {
    return this.#call(key, { timeoutMs, signal }, (group, { timeoutMs: leftMs }, lockedAt) =>
      group.query(['get', key, locksThrough(consistency, lockedAt)], {
        consistency,
        timeoutMs: leftMs,
        signal,
      } as QueryOptions),
    );
  }

  put(key: string, value: StoredValue, conditions: Conditions, limits: Limits): Promise<number> {
    if (conditions.lease !== undefined && isSharded(this.#shards.root))
      return this.#putWithLease(key, value, conditions, limits);
    return this.#write([commandKind.put, key, value, conditions], limits);
  }

  putExpiring(
    key: string,
    value: StoredValue,
    conditions: Conditions,
    ttlMs: number,
    limits: Limits,
  ): Promise<number> {
    return this.#write([commandKind.putExpiring, key, value, conditions, ttlMs], limits);
  }

  increment(key: string, by: number, ttlMs: number | undefined, limits: Limits): Promise<number> {
    return this.#write([commandKind.increment, key, by, ttlMs ?? null], limits);
  }

  /** One query, if one shard has all keys, none is locked and they fit into one answer. Otherwise undefined. */
  async getAtOnce(keys: readonly string[], limits: CallOptions): Promise<(EntryRow | null)[] | undefined> {
    const [shard, ...others] = new Set(keys.map((key) => this.#shards.shardOf(key)));
    if (shard === undefined) return [];
    if (others.length > 0) return undefined;
    const rows = rowsOf(keys, await this.#shards.at(shard).query(['getAll', keys], limits));
    return rows.every((row) => row !== undefined) ? rows : undefined;
  }

  delete(key: string, conditions: Conditions, limits: Limits): Promise<boolean> {
    return this.#write([commandKind.delete, key, conditions], limits);
  }

  /** The lease has another id in each shard. */
  async #putWithLease(
    key: string,
    value: StoredValue,
    conditions: Conditions,
    limits: Limits,
  ): Promise<number> {
    using call = this.#lifetime.call(limits);
    const lease = await leaseIn(this.#shards, this.#shards.shardOf(key), conditions.lease as number, call);
    const left = { ...limits, ...call.remaining() };
    return await this.#write([commandKind.put, key, value, { ...conditions, lease }], left);
  }

  #write<T>(command: KeyCommand, limits: Limits): Promise<T> {
    return this.#shards.isRootAlone
      ? this.#shards.at(0).propose(command, limits as CallOptions)
      : this.#writePastLocks(command, limits);
  }

  #writePastLocks<T>(command: KeyCommand, limits: Limits): Promise<T> {
    return this.#call(command[1], limits, (group, options) => group.propose(command, options));
  }

  /** Few calls meet a lock, and only those pay for a `Call` with its timer. */
  #call<T>(
    key: string,
    limits: Limits,
    attempt: (group: ServiceGroup, options: CallOptions, lockedAt: number | null) => Promise<T>,
  ): Promise<T> {
    const shard = this.#shards.shardOf(key);
    const group = this.#shards.at(shard);
    const first = attempt(group, limits as CallOptions, null);
    if (this.#shards.isRootAlone) return first;
    const deadlineMs = group.clock.nowMs() + limits.timeoutMs;
    return first.catch(async (error: unknown) => {
      if (!isLocked(error)) throw error;
      using call = this.#lifetime.call({
        ...limits,
        timeoutMs: Math.max(1, deadlineMs - group.clock.nowMs()),
      });
      await this.#recovery.waitForLock(shard, error, call);
      return await this.#recovery.pastLocks(shard, call, () =>
        attempt(group, call.remaining(), error.details.revision),
      );
    });
  }
}
