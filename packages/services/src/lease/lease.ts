/** A lease as the app holds it. */
import { type CallOptions, timeoutMsOf } from '@quorate/consensus';
import { abortedBy } from '../client/call.ts';
import type { LeaseKeeper } from './lease-keeper.ts';

/** The terms of a lease. */
export interface LeaseOptions extends CallOptions {
  /** How long it outlasts its last renewal: 1,000 to 3,600,000. Default 10,000. */
  readonly ttlMs?: number;
}

/** A lease that renews itself. The keys that were put with it go when it ends. */
export interface Lease extends AsyncDisposable {
  readonly id: number;
  readonly ttlMs: number;
  /** Aborts before the lease can end, with a coded error as its reason. From then on it is not renewed. */
  readonly signal: AbortSignal;
  /** Ends the lease now. If that fails it expires by itself, so the end of an `await using` block throws nothing. */
  revoke(options?: CallOptions): Promise<void>;
}

export function leaseOf(keeper: LeaseKeeper, ttlMs: number): Lease {
  return {
    id: keeper.id,
    ttlMs,
    get signal() {
      return keeper.ended;
    },
    async revoke(options = {}) {
      timeoutMsOf(options);
      if (options.signal?.aborted === true) throw abortedBy(options.signal);
      await keeper.revoke(options);
    },
    [Symbol.asyncDispose]: () => keeper.revoke({}).catch(() => undefined),
  };
}
