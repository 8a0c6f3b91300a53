/**
 * Whether what a client has read still holds. If all reads of a transaction hold when its writes are applied, it is as if
 * all of it had happened at that moment.
 */
import { type ReadRange, type ReadSet, type Refusal, refusal } from '../message.ts';
import type { Store } from './store.ts';

/** Undefined if the key has the expected revision, or none is expected. */
export function checkRevision(store: Store, key: string, expected: number | undefined): Refusal | undefined {
  if (expected === undefined) return undefined;
  const revision = store.revisionOf(key);
  if (revision === expected) return undefined;
  const found = revision === 0 ? 'does not exist' : `has revision ${revision}`;
  const line = `the key ${JSON.stringify(key)} ${found}; expected: ${expected === 0 ? 'no such key' : expected}`;
  return refusal('ERR_CONFLICT', line, { key, expected, revision });
}

export function checkReads(store: Store, { keys, ranges }: ReadSet): Refusal | undefined {
  for (const { 0: key, 1: revision } of keys) {
    const conflict = checkRevision(store, key, revision);
    if (conflict !== undefined) return conflict;
  }
  const prefix = ranges.find((range) => !isUnchanged(store, range))?.[0];
  if (prefix === undefined) return undefined;
  return refusal('ERR_CONFLICT', `the keys under ${JSON.stringify(prefix)} have changed`, { prefix });
}

/** A key that was written or added has a newer revision; a deletion or an expiry lowers the count. */
function isUnchanged(store: Store, range: ReadRange): boolean {
  const { 3: count, 4: revision } = range;
  let found = 0;
  for (const [, entry] of store.storedIn(range)) {
    if (!store.isVisible(entry)) continue;
    if (entry.revision > revision) return false;
    found += 1;
  }
  return found === count;
}
