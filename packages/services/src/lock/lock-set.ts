/** Several locks that are acquired and released together. */
import type { CallOptions } from '@quorate/consensus';
import { cleanupLimitsOf } from '@quorate/consensus/client/cleanup';
import { CodedError } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import type { Lock } from './lock.ts';

/** The locks that {@link Locks.acquireAll} has acquired. Release them with `release()` or `await using`. */
export interface LockSet extends AsyncDisposable {
  /** The locks in the order of the names that you passed, each with its own fencing token. */
  readonly locks: readonly Lock[];
  /** Aborts as soon as any of the locks is lost or released. The reason is a `CodedError`. */
  readonly signal: AbortSignal;
  /** Releases all of the locks, as {@link Lock.release} does for one. */
  release(options?: CallOptions): Promise<void>;
}

/**
 * Every caller uses the same order, so none can hold a lock while it waits for one that sorts before it.
 * @param acquire has to fail when `lost` aborts, which means that an earlier lock was lost during the wait
 */
export async function acquireInOrder(
  names: readonly string[],
  acquire: (name: string, lost: AbortSignal) => Promise<Lock>,
): Promise<LockSet> {
  const loss = new AbortController();
  const held = new Map<string, Lock>();
  const release = async (options: CallOptions = {}): Promise<void> => {
    // Each lock checks the options after it has started its release.
    if (held.size === 0) cleanupLimitsOf(options);
    await Promise.all(Array.from(held.values(), (lock) => lock.release(options)));
    loss.abort(new CodedError('ERR_LEASE_EXPIRED', 'the locks were released', {}));
  };
  const dispose = (): Promise<void> => release().catch(() => undefined);
  // Reading the signal of a lock checks its lease, which matters after a pause in which no timer has fired.
  const currentSignal = (): AbortSignal => {
    for (const { signal } of held.values()) if (signal.aborted) loss.abort(signal.reason);
    return loss.signal;
  };
  try {
    for (const name of [...names].sort()) {
      const lock = await acquire(name, loss.signal);
      held.set(name, lock);
      whenAborted(lock.signal, () => loss.abort(lock.signal.reason));
    }
    currentSignal().throwIfAborted();
  } catch (error) {
    void dispose();
    throw error;
  }
  return {
    locks: names.map((name) => held.get(name) as Lock),
    get signal() {
      return currentSignal();
    },
    release,
    [Symbol.asyncDispose]: dispose,
  };
}
