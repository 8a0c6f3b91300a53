/**
 * A lease of a `Kv` on the client's side. The root group gives it its id. In a sharded store it takes a further lease in each
 * shard that it is used in, and when one of them is lost, all are abandoned.
 */

import type { CallOptions } from '@quorate/consensus';
import { cleanUp } from '@quorate/consensus/client/cleanup';
import { CodedError } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { PlainReads } from '../client/plain-reads.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { Shards } from '../shard/shards.ts';
import type { Lease } from './lease.ts';
import type { LeaseKeeper } from './lease-keeper.ts';
import type { OwnLeases } from './own-leases.ts';

/** The leases of each store that this process holds, by id. */
const held = new WeakMap<Shards, Map<number, HeldLease>>();

/** The id that a lease has in a shard. @throws CodedError ERR_LEASE_EXPIRED */
export async function leaseIn(shards: Shards, shard: number, id: number, call: Call): Promise<number> {
  const group = shards.at(shard);
  if (group === shards.root) return id;
  const lease = heldLease(shards, id);
  return call.unlessAborted(() => lease.idIn(group));
}

/** A lease that this process still holds, and that therefore lasts in all its shards. @throws CodedError ERR_LEASE_EXPIRED */
export function heldLease(shards: Shards, id: number): HeldLease {
  const lease = held.get(shards)?.get(id);
  if (lease !== undefined) return lease;
  throw new CodedError('ERR_LEASE_EXPIRED', `lease ${id} has ended, or is held by another process`, {
    lease: id,
  });
}

export class HeldLease implements Lease {
  readonly id: number;
  readonly ttlMs: number;
  readonly #root: ServiceGroup;
  readonly #own: OwnLeases;
  readonly #first: LeaseKeeper;
  readonly #keepers: LeaseKeeper[];
  readonly #ids = new Map<ServiceGroup, Promise<number>>();

  constructor(shards: Shards, own: OwnLeases, first: LeaseKeeper, ttlMs: number) {
    this.id = first.id;
    this.ttlMs = ttlMs;
    this.#root = shards.root;
    this.#own = own;
    this.#first = first;
    this.#keepers = [first];
    const byId = held.get(shards) ?? new Map<number, HeldLease>();
    held.set(shards, byId.set(this.id, this));
    whenAborted(first.ended, () => byId.delete(this.id));
  }

  get signal(): AbortSignal {
    // Each looks at the clock, so that the signal is right after a pause too.
    for (const { ended } of this.#keepers) if (ended.aborted) break;
    return this.#first.ended;
  }

  async revoke(options: CallOptions = {}): Promise<void> {
    const write = cleanUp(this.#root.clock, options, (own) =>
      Promise.all(this.#keepers.map((keeper) => keeper.revoke(own))),
    );
    // It deletes its keys, and only the shards know which those are.
    await (PlainReads.of(this.#root)?.clearing('', write) ?? write);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.revoke().catch(() => undefined);
  }

  idIn(group: ServiceGroup): Promise<number> {
    const id = this.#ids.get(group) ?? this.#openIn(group);
    this.#ids.set(group, id);
    return id;
  }

  async #openIn(group: ServiceGroup): Promise<number> {
    const { ended } = this.#first;
    try {
      const keeper = await this.#own.grant(group, this.ttlMs, { signal: ended });
      this.#keepers.push(keeper);
      whenAborted(keeper.ended, () => this.#first.end(keeper.ended.reason));
      whenAborted(ended, () => keeper.end(ended.reason));
      ended.throwIfAborted();
      return keeper.id;
    } catch (error) {
      this.#ids.delete(group);
      throw ended.aborted ? ended.reason : error;
    }
  }
}
