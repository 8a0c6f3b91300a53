/**
 * The leases under which blocks are written. Uploads that begin at about the same time share one, so a small file costs
 * one command. A lease takes no uploads after a short while, because its blocks cannot be collected until it ends.
 */
import { hasCode, type Timer } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { Lifetime } from '../client/lifetime.ts';
import { commandKind } from '../format/message.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';
import type { OwnLeases } from '../lease/own-leases.ts';
import { keyPrefix } from './manifest.ts';

const sharedForMs = 1_000;

export interface UploadLease {
  readonly keeper: LeaseKeeper;
  /** What the nodes note with each block: the revision from which a repairer sees that the lease is open. */
  readonly mark: number;
}

interface Sharing {
  readonly lease: Promise<UploadLease>;
  uploads: number;
  timer?: Timer;
}

export class UploadLeases {
  readonly #lifetime: Lifetime;
  readonly #leases: OwnLeases;
  readonly #ttlMs: number;
  readonly #revoking = new Set<Promise<void>>();
  #open: Sharing | undefined;

  constructor(lifetime: Lifetime, leases: OwnLeases, ttlMs: number) {
    this.#lifetime = lifetime;
    this.#leases = leases;
    this.#ttlMs = ttlMs;
  }

  /** The lease lasts until the share is disposed of. */
  share(): Disposable & { readonly lease: Promise<UploadLease> } {
    const sharing = this.#open ?? this.#begin();
    sharing.uploads += 1;
    return {
      lease: sharing.lease,
      [Symbol.dispose]: () => {
        sharing.uploads -= 1;
        this.#revokeIfUnused(sharing);
      },
    };
  }

  /** A lease for one upload alone. It has no mark yet. */
  grantOwn(call: Call): Promise<LeaseKeeper> {
    return this.#leases.grant(this.#lifetime.group, this.#ttlMs, { signal: call.signal });
  }

  /** A lease that cannot be revoked expires. */
  revoke(keeper: LeaseKeeper | Promise<LeaseKeeper>): void {
    const revoked = Promise.resolve(keeper)
      .then((granted) => granted.revoke({}))
      .catch(() => undefined)
      .then(() => void this.#revoking.delete(revoked));
    this.#revoking.add(revoked);
  }

  /** Resolves when the leases that no upload uses have ended. */
  async endUnused(call: Call): Promise<void> {
    if (this.#open !== undefined) this.#stopSharing(this.#open);
    await call.unlessAborted(() => Promise.all(this.#revoking));
  }

  #begin(): Sharing {
    const sharing: Sharing = { lease: this.#grant(), uploads: 0 };
    const stop = (): void => this.#stopSharing(sharing);
    sharing.lease.then(({ keeper }) => {
      sharing.timer = this.#lifetime.group.clock.after(sharedForMs, stop);
      whenAborted(keeper.ended, stop);
    }, stop);
    this.#open = sharing;
    return sharing;
  }

  async #grant(): Promise<UploadLease> {
    const { group } = this.#lifetime;
    using call = this.#lifetime.call({});
    for (;;) {
      const keeper = await this.#leases.grant(group, this.#ttlMs, {});
      const command = [commandKind.put, keyPrefix.upload + keeper.id, null, { lease: keeper.id }] as const;
      try {
        return { keeper, mark: await call.step((options) => group.propose<number>(command, options)) };
      } catch (error) {
        keeper.end(error);
        // With a new lease, because the first command could still give the key another revision than the mark.
        if (!hasCode(error, 'ERR_OUTCOME_UNKNOWN')) throw error;
      }
    }
  }

  #stopSharing(sharing: Sharing): void {
    sharing.timer?.cancel();
    if (this.#open !== sharing) return;
    this.#open = undefined;
    this.#revokeIfUnused(sharing);
  }

  #revokeIfUnused(sharing: Sharing): void {
    if (sharing.uploads === 0 && this.#open !== sharing)
      this.revoke(sharing.lease.then(({ keeper }) => keeper));
  }
}
