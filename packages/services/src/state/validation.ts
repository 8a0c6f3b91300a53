/**
 * Whether what a client has read still holds. If all reads of a transaction hold when its writes are applied, it is as if
 * all of it had happened at that moment.
 */
import { type ReadRange, type ReadSet, type Refusal, refusal } from '../format/message.ts';
import type { KeyTable } from './key-table.ts';

/** Undefined if the key has the expected revision, or none is expected. */
export function checkRevision(
  store: KeyTable,
  key: string,
  expected: number | undefined,
): Refusal | undefined {
  if (expected === undefined) return undefined;
  const revision = store.revisionOf(key);
  if (revision === expected) return undefined;
  const found = revision === 0 ? 'does not exist' : `has revision ${revision}`;
  const line = `the key ${JSON.stringify(key)} ${found}; expected: ${expected === 0 ? 'no such key' : expected}`;
  return refusal('ERR_CONFLICT', line, { key, expected, revision });
}

/** @param nowMs the expiries that the reads name are expected to have happened up to this time */
export function checkReads(
  store: KeyTable,
  { keys, ranges }: ReadSet,
  nowMs = Number.NEGATIVE_INFINITY,
): Refusal | undefined {
  for (const { 0: key, 1: revision, 2: expiresAtMs } of keys) {
    const conflict = checkRevision(
      store,
      key,
      expiresAtMs !== undefined && expiresAtMs <= nowMs ? 0 : revision,
    );
    if (conflict !== undefined) return conflict;
  }
  const prefix = ranges.find((range) => !isUnchanged(store, range, nowMs))?.[0];
  if (prefix === undefined) return undefined;
  return refusal('ERR_CONFLICT', `the keys under ${JSON.stringify(prefix)} have changed`, { prefix });
}

/** A key that was written or added has a newer revision; a deletion or an expiry lowers the count. */
function isUnchanged(store: KeyTable, range: ReadRange, nowMs: number): boolean {
  const { 3: count, 4: revision, 6: expiries } = range;
  let found = 0;
  for (const [, entry] of store.storedIn(range)) {
    if (!store.isVisible(entry)) continue;
    if (entry.revision > revision) return false;
    found += 1;
  }
  return found === count - (Array.isArray(expiries) ? expiries.filter((atMs) => atMs <= nowMs).length : 0);
}
