/** Reads the log of a group from the keys that exist. It needs none of etcd's history, so etcd may compact at any time. */
import { CodedError } from '@quorate/core';
import type { Keys } from '@quorate/storage/stores/keys';
import type { Guard, Outcome, Stored, StoreRequests } from '@quorate/storage/stores/store';
import {
  decodeGate,
  decodeSnapshots,
  type Gate,
  logStart,
  type Place,
  type SnapshotInfo,
} from '../format/values.ts';
import { readChunks } from './chunks.ts';
import { groupRemoved } from './open-prefix.ts';
import type { Spool } from './spool.ts';
import { wasLost } from './trimmed-records.ts';

export type RecordPlace = Place & { readonly key: string };
export type LogRecord = RecordPlace & Pick<Stored, 'value'>;

export interface LoadedSnapshot {
  readonly place: Place;
  /** They can be read once. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

/** What a state lacks of a log, as of one revision of the store. */
export interface LogView {
  /** The read of the keys `id`, `head`, `gate`, `mark`, `saving`, `snapshot` and `writers`, at that revision. */
  readonly control: Outcome;
  /** If the group has no gate, it is open at revision 0. */
  readonly gate: Pick<Gate, 'state' | 'holder'> & { readonly revision: number };
  /** To be restored first. */
  readonly snapshot: LoadedSnapshot | undefined;
  /** Set if the newest snapshot is damaged, so that an older state and more records take its place. */
  readonly damaged: SnapshotInfo | undefined;
  /** In the order of the log. {@link readRecords} gets their values. */
  readonly places: readonly RecordPlace[];
}

const pageBytes = 4 * 2 ** 20;
const pageRecordsMin = 8;
const pageRecordsMax = 64;
/** A store that can fetch limits the bytes of a page itself. */
const fetchedRecordsMax = 2_048;

/** Holds for as long as the store has the record, and with it the history that led there. */
export function anchorOf({ key, revision }: Place): Guard[] {
  return key === undefined ? [] : [{ key, revision }];
}

/**
 * @param from the last record in the state; undefined for a blank state
 * @throws CodedError
 * - `ERR_FOREIGN_DATA`: the prefix was closed or replaced. `ERR_NOT_FOUND`: the group was removed.
 * - `ERR_STATE_DIVERGED`: the store has lost the record `from`.
 * - `ERR_LOG_CORRUPT`: keys are missing or changed.
 * - The errors of the store.
 */
export async function readLog(
  store: StoreRequests,
  keys: Keys,
  id: Guard,
  from: Place | undefined,
  spool?: Spool,
): Promise<LogView> {
  for (;;) {
    const gets = [keys.id, keys.head, keys.gate, keys.mark, keys.saving, keys.snapshot, keys.writers].map(
      (get) => ({ get }),
    );
    const control = await store.transact(anchorOf(from ?? logStart), gets);
    const gate = gateIn(control, keys, id);
    const base = await readBase(store, keys, control, from, spool);
    const after = base?.snapshot?.place ?? from ?? logStart;
    const places = base && (await listRecords(store, keys, control, after));
    if (base !== undefined && places !== undefined && base.damaged === undefined)
      return { control, gate, ...base, places };
    // Keys may be missing only because a newer snapshot has replaced them, or because the group was removed.
    if (!(await isUnchanged(store, control, [keys.id, keys.gate, keys.snapshot]))) continue;
    if (base !== undefined && places !== undefined) return { control, gate, ...base, places };
    const what = base === undefined ? 'no snapshot is intact' : 'records are missing';
    const line = `the log under ${keys.group} in the store is damaged: ${what}. Restore a backup into a new prefix`;
    throw new CodedError('ERR_LOG_CORRUPT', line, { key: keys.group });
  }
}

/**
 * Yields the records a few megabytes at a time.
 * @throws CodedError ERR_CONFLICT if one was trimmed meanwhile, so that the log has to be read again
 */
export async function* readRecords(
  store: StoreRequests,
  places: readonly RecordPlace[],
): AsyncGenerator<readonly LogRecord[]> {
  for (let at = 0, wanted = pageRecordsMin, fetchCount = fetchedRecordsMax; at < places.length; ) {
    const fetched = store.fetch && (await store.fetch(places.slice(at, at + fetchCount)));
    const values = fetched?.length ? fetched : await getRecords(store, places.slice(at, at + wanted));
    const records = values.map((value, number) => ({ ...(places[at + number] as RecordPlace), value }));
    at += records.length;
    const largestBytes = Math.max(...values.map(({ byteLength }) => byteLength));
    wanted = Math.min(Math.ceil(pageBytes / largestBytes), pageRecordsMax);
    fetchCount = Math.min(4 * records.length, fetchedRecordsMax);
    yield records;
  }
}

async function getRecords(store: StoreRequests, places: readonly RecordPlace[]): Promise<Uint8Array[]> {
  const gets = places.map(({ key }) => ({ get: key }));
  const { found } = await store.transact([], gets, { isBulk: true });
  return places.map(({ key, revision }) => {
    const stored = found.get(key);
    if (stored?.revision === revision) return stored.value;
    throw new CodedError('ERR_CONFLICT', `${key} was trimmed while the log was read`, {});
  });
}

/**
 * Checks that the log has had the record at `place`, unless its group was removed.
 * @throws CodedError ERR_STATE_DIVERGED; the errors of the store
 */
export async function requireRecord(store: StoreRequests, keys: Keys, place: Place): Promise<void> {
  const gets = [keys.gate, keys.snapshot, keys.writers].map((get) => ({ get }));
  const control = await store.transact(anchorOf(place), gets);
  const gate = control.found.get(keys.gate);
  if (gate === undefined || decodeGate(gate).state !== 'removed') requireAnchor(keys, control, place);
}

/** @param control has read `snapshot` and `writers`, guarded by the anchor of `place` */
function requireAnchor(keys: Keys, { succeeded, found }: Outcome, place: Place): void {
  if (succeeded) return;
  const oldest = decodeSnapshots(found.get(keys.snapshot))[1]?.place ?? logStart;
  if (place.count < oldest.count && !wasLost(keys, place, oldest, found.get(keys.writers))) return;
  const line = `the store no longer has record ${place.count} of ${keys.group}, which this instance has read. If it was restored from a backup, stop all instances and move the data to a new prefix`;
  throw new CodedError('ERR_STATE_DIVERGED', line, { key: place.key });
}

function gateIn({ found }: Outcome, keys: Keys, id: Guard): LogView['gate'] {
  if (found.get(keys.id)?.revision !== id.revision) {
    const line = `the data under ${keys.root} in the store was closed by a backup, removed or replaced`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { key: keys.id });
  }
  const stored = found.get(keys.gate);
  if (stored === undefined) return { state: 'open', revision: 0 };
  const { state, holder } = decodeGate(stored);
  if (state === 'removed') throw groupRemoved();
  return { state, holder, revision: stored.revision };
}

/** The state from which the records continue; undefined if it takes a snapshot and none is intact. */
async function readBase(
  store: StoreRequests,
  keys: Keys,
  control: Outcome,
  from: Place | undefined,
  spool: Spool | undefined,
): Promise<Pick<LogView, 'snapshot' | 'damaged'> | undefined> {
  const [newest, previous] = decodeSnapshots(control.found.get(keys.snapshot));
  // Only the records before the previous snapshot are ever trimmed.
  const isTrimmed = from === undefined || from.count < (previous?.place ?? logStart).count;
  if (from !== undefined) requireAnchor(keys, control, from);
  if (!isTrimmed || newest === undefined) return { snapshot: undefined, damaged: undefined };
  for (const info of previous === undefined ? [newest] : [newest, previous]) {
    const chunks = await readChunks(store, keys, info, spool);
    if (chunks === undefined) continue;
    return { snapshot: { place: info.place, chunks }, damaged: info === newest ? undefined : newest };
  }
  // Until the second snapshot the log is complete, unless it began with a restored one.
  const isComplete = previous === undefined && newest.place.count > 0;
  return isComplete ? { snapshot: undefined, damaged: newest } : undefined;
}

/** Undefined unless the records are as many as `head` has counted. */
async function listRecords(
  store: StoreRequests,
  keys: Keys,
  control: Outcome,
  after: Place,
): Promise<readonly RecordPlace[] | undefined> {
  const expected = (control.found.get(keys.head)?.version ?? 0) - after.count;
  if (expected === 0) return [];
  const found: { readonly key: string; readonly revision: number }[] = [];
  const options = { pageKeys: 4_096, keysOnly: true, isBulk: true, afterRevision: after.revision };
  for await (const { key, revision } of store.scan(keys.log, options))
    if (revision <= control.revision) found.push({ key, revision });
  if (found.length !== expected) return undefined;
  found.sort((one, other) => one.revision - other.revision);
  return found.map((record, at) => ({ ...record, count: after.count + 1 + at }));
}

async function isUnchanged(
  store: StoreRequests,
  control: Outcome,
  keys: readonly string[],
): Promise<boolean> {
  const { found } = await store.transact(
    [],
    keys.map((get) => ({ get })),
  );
  return keys.every((key) => found.get(key)?.revision === control.found.get(key)?.revision);
}
