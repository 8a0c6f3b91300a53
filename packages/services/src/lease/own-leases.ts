/**
 * The leases that one `Kv`, `Locks` or `Files` has taken, until the cluster has ended them. This includes
 * abandoned leases.
 */
import type { CallOptions } from '@quorate/consensus';
import { whenAborted } from '@quorate/core/internal';
import type { CallLimits } from '../client/call.ts';
import type { Lifetime } from '../client/lifetime.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { LeaseKeeper } from './lease-keeper.ts';

export class OwnLeases {
  readonly #lifetime: Lifetime;
  readonly #graceMs: number;
  readonly #keepers = new Set<LeaseKeeper>();

  /** @param graceMs see `LeaseTerms` */
  constructor(lifetime: Lifetime, graceMs = 0) {
    this.#lifetime = lifetime;
    this.#graceMs = graceMs;
  }

  async grant(group: ServiceGroup, ttlMs: number, limits: CallLimits): Promise<LeaseKeeper> {
    using call = this.#lifetime.call(limits);
    const keeper = await LeaseKeeper.grant(group, { ttlMs, graceMs: this.#graceMs }, call);
    if (this.#lifetime.isClosed) keeper.end(call.signal.reason);
    this.#keepers.add(keeper);
    whenAborted(keeper.gone, () => this.#keepers.delete(keeper));
    return keeper;
  }

  async revokeAll(options: CallOptions): Promise<void> {
    await Promise.all([...this.#keepers].map((keeper) => keeper.revoke(options)));
  }
}
