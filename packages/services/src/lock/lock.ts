/** The public types of locks, and the validation of a lock request. */
import type { CallOptions } from '@quorate/consensus';
import { checkName, checkWhole, invalid } from '../format/limits.ts';
import type { LockSpace, LockWish } from '../format/message.ts';
import { toStored } from '../format/value.ts';

/** A lock that has been granted. Release it with `release()` or `await using`. */
export interface Lock extends AsyncDisposable {
  /** The name of the lock. */
  readonly name: string;
  /**
   * The fencing token. It is higher than the token of every earlier grant in this cluster or, in a sharded
   * store, in the same shard.
   */
  readonly token: number;
  /**
   * Aborts when the lock is lost or released, always before another caller can be granted it. The reason is a
   * `CodedError`.
   */
  readonly signal: AbortSignal;
  /**
   * Releases the lock. It is safe to call this more than once, and after the lock has been lost.
   *
   * If the call fails, the release continues in the background. Leaving an `await using` block also releases
   * the lock, but never throws.
   */
  release(options?: CallOptions): Promise<void>;
}

/**
 * An `'exclusive'` lock has one holder at a time. A `'shared'` lock can have any number of holders, as long
 * as all of them use that mode.
 */
export type LockMode = 'exclusive' | 'shared';

/** Options for {@link Locks.acquire}, {@link Locks.tryAcquire} and {@link Locks.using}. */
export interface AcquireOptions extends CallOptions {
  /** Whether other holders can share the lock. Default: `'exclusive'`. */
  readonly mode?: LockMode;
  /**
   * How long the lock stays blocked after this holder's lease expires, from 0 to 3,600,000 ms. The delay does
   * not apply when the lock is released. Default: 0 for `Locks`, and 60,000 for `Names`.
   */
  readonly lockDelayMs?: number;
  /**
   * Identifies this holder in {@link Locks.holders}, for example by its address. Any MessagePack value of up
   * to 1 KiB.
   */
  readonly value?: unknown;
}

const holderBytesMax = 1_024;

/** @throws CodedError ERR_OPTION_INVALID */
export function wishOf(
  space: LockSpace,
  name: string,
  { mode = 'exclusive', lockDelayMs = 0, value }: AcquireOptions,
): LockWish {
  checkName('name', name);
  if (mode !== 'exclusive' && mode !== 'shared') throw invalid('mode', mode, 'exclusive, shared');
  checkWhole('lockDelayMs', lockDelayMs, 0, 3_600_000);
  return { space, name, mode, count: 0, lockDelayMs, waits: true, value: toStored(value, holderBytesMax) };
}
