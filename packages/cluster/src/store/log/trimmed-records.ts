/**
 * Shows whether a record was in the log, after it has been trimmed. A store that was put back in time continues with
 * another history, whose snapshots an instance must not mistake for its own.
 *
 * A writer appends under a new name after every failure, so all records of one name belong to one history. A log that
 * has had a later record of that name has therefore had the earlier ones. The key `writers` lists the last of each.
 */
import type { Keys } from '@quorate/storage/stores/keys';
import type { Stored, StoreRequests } from '@quorate/storage/stores/store';
import { decodeSnapshots, decodeWriters, type Place, type Writers, writersMax } from '../format/values.ts';

/**
 * Whether the log has certainly never had the record at `place`. It is false where `writers` does not cover the record.
 * @param oldest the first record that is not trimmed, which has a higher count
 */
export function wasLost(keys: Keys, place: Place, oldest: Place, stored: Stored | undefined): boolean {
  const { key, revision } = place;
  if (key === undefined) return false;
  if (revision >= oldest.revision) return true;
  if (stored === undefined) return false;
  const { after, through, last } = decodeWriters(stored);
  if (revision <= after || revision > through) return false;
  return (new Map(last).get(writerOf(keys, key)) ?? 0) < revision;
}

/** The value of `writers` for a new snapshot at `place`. It is valid if no other snapshot is published before that one. */
export async function listWriters(store: StoreRequests, keys: Keys, place: Place): Promise<Writers> {
  const { found } = await store.transact([], [{ get: keys.snapshot }, { get: keys.writers }]);
  const trimmedTo = decodeSnapshots(found.get(keys.snapshot))[1]?.place.revision ?? 0;
  const stored = found.get(keys.writers);
  const former = stored && decodeWriters(stored);
  // Releases up to 0.3.0 trim records without listing their writers.
  const known: Writers =
    former !== undefined && former.through >= trimmedTo
      ? former
      : { after: trimmedTo, through: trimmedTo, last: [] };
  const last = new Map(known.last);
  const options = { pageKeys: 4_096, keysOnly: true, isBulk: true, afterRevision: known.through };
  for await (const { key, revision } of store.scan(keys.log, options)) {
    const writer = writerOf(keys, key);
    last.set(writer, Math.max(revision, last.get(writer) ?? 0));
  }
  const newestFirst = [...last].sort(([, one], [, other]) => other - one);
  return {
    after: Math.max(known.after, newestFirst[writersMax]?.[1] ?? 0),
    through: Math.max(known.through, place.revision),
    last: newestFirst.slice(0, writersMax),
  };
}

function writerOf(keys: Keys, recordKey: string): string {
  return recordKey.slice(keys.log.length, recordKey.lastIndexOf('.'));
}
