/** Decides when the first request in a lock's queue is granted. Later ones wait for it, so no reader overtakes a writer. */
import type { LockWish } from '../format/message.ts';

type Wanted = Pick<LockWish, 'mode' | 'count'>;

/** @param held what any of the holders has asked for: all have the same mode */
export function mayJoinHolders(wanted: Wanted, held: Wanted | undefined, holders: number): boolean {
  if (held === undefined) return true;
  if (wanted.mode !== held.mode) return false;
  return wanted.mode === 'shared' || (wanted.mode === 'semaphore' && holders < held.count);
}
