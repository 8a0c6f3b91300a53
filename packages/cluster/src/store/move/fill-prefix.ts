/**
 * Writes the groups of a backup under an empty prefix.
 *
 * `id` is written first, as `restoring`, and changed to `open` last. In between no instance starts there, and another
 * restore may take the prefix over. Every write compares the revision of `id`, so one that arrives late has no effect.
 */
import { type Clock, CodedError } from '@quorate/core';
import { type Keys, keysOf } from '@quorate/storage/stores/keys';
import { endOf, type Guard, type Operation, type Store } from '@quorate/storage/stores/store';
import {
  decodeIdentity,
  encodeJson,
  engineFormat,
  type Identity,
  logStart,
  restoredClaim,
  rowsFormat,
} from '../format/values.ts';
import { writeChunks } from '../log/chunks.ts';
import { retrying } from './retrying.ts';

export interface RestoredState {
  readonly number: number;
  readonly foundingVersion: number;
  /** Undefined for a group that has applied nothing. */
  readonly snapshot: (() => AsyncIterable<Uint8Array>) | undefined;
}

export interface FillParts extends Pick<Identity, 'id' | 'countFrom'> {
  readonly store: Pick<Store, 'transact'>;
  readonly prefix: string;
  readonly clock: Clock;
  /** Given if the prefix keeps its actors in rows. */
  readonly rows?: {
    /** Prepares their tables. It runs before `id` is written, so that a refusal changes nothing. */
    found(): Promise<void>;
    /** Writes them for as long as `id` has this revision. */
    fill(idRevision: number): Promise<{ confirm(): Promise<void> }>;
  };
  /** Deletes the rows of an unfinished restore. */
  readonly discardRows?: ((cluster: string) => Promise<void>) | undefined;
}

/** @throws CodedError ERR_FOREIGN_DATA if the prefix is in use; ERR_CONFLICT if another restore takes it over */
export async function fillPrefix(parts: FillParts, groups: readonly RestoredState[]): Promise<void> {
  const { store, prefix, clock } = parts;
  const { id, identity } = await claim(parts, keysOf(prefix));
  const write = async (...operations: Operation[]): Promise<void> => {
    const { found } = await retrying(clock, () => store.transact([id], [...operations, { get: id.key }]));
    // The guard also fails if an earlier attempt of the last write has succeeded, so the value decides.
    const stored = found.get(id.key);
    if (stored !== undefined && decodeIdentity(stored).id === identity.id) return;
    throw takenOver(prefix);
  };
  for (const cluster of identity.abandoned ?? []) await parts.discardRows?.(cluster);
  const rows = await parts.rows?.fill(id.revision);
  for (const { number, foundingVersion, snapshot } of groups) {
    const keys = keysOf(prefix, number);
    const info = snapshot && (await writeChunks(keys, restoredClaim, snapshot(), write));
    await write(
      { put: keys.gate, value: encodeJson({ firstVersion: foundingVersion, state: 'open' }) },
      ...(info ? [{ put: keys.snapshot, value: encodeJson([{ ...info, place: logStart }]) }] : []),
    );
  }
  // From here on, a fail-over that loses rows also loses the writes above, which the store notices.
  await rows?.confirm();
  await write({ put: id.key, value: encodeJson({ ...identity, state: 'open', abandoned: undefined }) });
}

export function takenOver(prefix: string): CodedError {
  const line = `nothing was restored: another restore has taken over the prefix ${prefix}, or it was removed`;
  return new CodedError('ERR_CONFLICT', line, { prefix });
}

/** Also removes what an unfinished restore has left. */
async function claim(
  { store, prefix, clock, id, countFrom, rows }: FillParts,
  keys: Keys,
): Promise<{ readonly id: Guard; readonly identity: Identity }> {
  for (;;) {
    const claimed = await retrying(clock, async () => {
      const { found, clusterId: etcdCluster } = await store.transact(
        [],
        [{ get: keys.id }, { get: keys.gate }],
      );
      const stored = found.get(keys.id);
      const guard = { key: keys.id, revision: stored?.revision ?? 0 };
      const before = stored && decodeIdentity(stored);
      if (before?.id === id) return { id: guard, identity: before };
      if (found.size > 0 && before?.state !== 'restoring') {
        const line = `the store already has data under ${keys.root}; a restore needs a prefix that is empty. An instance that starts creates data, so restore under another prefix before you start one`;
        throw new CodedError('ERR_FOREIGN_DATA', line, { prefix });
      }
      await rows?.found();
      const format = rows === undefined ? engineFormat : rowsFormat;
      const abandoned =
        before?.format === rowsFormat ? [...(before.abandoned ?? []), before.id] : before?.abandoned;
      const value = encodeJson({ format, id, etcdCluster, countFrom, state: 'restoring', abandoned });
      const others = [
        { remove: keys.root, until: keys.id },
        { remove: `${keys.id}\0`, until: endOf(keys.root) },
      ];
      await store.transact([guard], [...others, { put: keys.id, value }]);
      return undefined;
    });
    if (claimed !== undefined) return claimed;
  }
}
