/** The public types of leases. */
import type { CallOptions } from '@quorate/consensus';

/** Options for {@link Kv.lease} and {@link Locks.open}. */
export interface LeaseOptions extends CallOptions {
  /**
   * The time to live: how long the lease lasts after its last renewal, from 1,000 to 3,600,000 ms. Default:
   * 10,000.
   */
  readonly ttlMs?: number;
}

/**
 * A lease that is renewed automatically. When it ends, the keys attached to it are deleted. Create one with
 * {@link Kv.lease}.
 *
 * @example
 * ```ts
 * const lease = await kv.lease({ ttlMs: 5_000 });
 * lease.signal.addEventListener('abort', () => console.log('no longer registered'));
 * await kv.put('workers/7', { port: 8080 }, { lease });
 * await lease.revoke(); // deletes workers/7
 * ```
 */
export interface Lease extends AsyncDisposable {
  /** The number that identifies the lease in the cluster. */
  readonly id: number;
  /** The time to live, in milliseconds. */
  readonly ttlMs: number;
  /**
   * Aborts when the lease is revoked or can no longer be relied on, always before the cluster can expire it.
   * The reason is a `CodedError`. Renewals stop at that point.
   */
  readonly signal: AbortSignal;
  /**
   * Ends the lease immediately and deletes its keys. If the call fails, the lease is left to expire. Leaving
   * an `await using` block also revokes the lease, but never throws.
   */
  revoke(options?: CallOptions): Promise<void>;
}
