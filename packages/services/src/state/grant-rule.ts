/** When the first in the queue of a lock is granted. Nobody behind it ever is, so no reader overtakes a writer. */
import type { LockWish } from '../message.ts';

type Wanted = Pick<LockWish, 'mode' | 'count'>;

/** @param held what any of the holders has asked for: all have the same mode */
export function mayJoinHolders(wanted: Wanted, held: Wanted | undefined, holders: number): boolean {
  if (held === undefined) return true;
  if (wanted.mode !== held.mode) return false;
  return wanted.mode === 'shared' || (wanted.mode === 'semaphore' && holders < held.count);
}
