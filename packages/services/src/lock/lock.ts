/** A lock as the app holds it, and how the app asks for one. */
import type { CallOptions } from '@quorate/consensus';
import { checkName, checkWhole, invalid } from '../limits.ts';
import type { LockSpace, LockWish } from '../message.ts';
import { toStored } from '../value.ts';

/** A lock that was granted. */
export interface Lock extends AsyncDisposable {
  readonly name: string;
  /** The fencing token: higher than that of every earlier grant in this cluster. */
  readonly token: number;
  /** Aborts before another can be granted the lock, also at its release. Its reason is a coded error. */
  readonly signal: AbortSignal;
  /**
   * May be called again, and for a lock that was lost. If it fails, the release goes on in the background, so the end of an
   * `await using` block throws nothing.
   */
  release(options?: CallOptions): Promise<void>;
}

/** One holder at a time, or any number that all share it. */
export type LockMode = 'exclusive' | 'shared';

/** How a lock is asked for. */
export interface AcquireOptions extends CallOptions {
  /** Default `exclusive`. */
  readonly mode?: LockMode;
  /** If this holder's lease expires, nobody is granted the lock for so long: 0 to 3,600,000. No release causes it. */
  readonly lockDelayMs?: number;
  /** What `holders` shows of this holder, such as its address: a MessagePack value of at most 1 KiB. */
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
