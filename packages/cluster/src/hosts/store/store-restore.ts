/** Makes the data of a new cluster in the store from a backup. */

import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { requireKnownLevel } from '@quorate/consensus/format/level';
import type { Clock } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { engines } from '@quorate/storage/stores/engines';
import type { CheckedPostgresOptions } from '@quorate/storage/stores/postgres-options';
import type { Store } from '@quorate/storage/stores/store';
import { checkStoreOptions, placeOf } from '@quorate/storage/stores/store-options';
import { type Content, checkedChunks, pathOf, verifyContent } from '../../app/content.ts';
import { notOnStore } from '../../format/on-store.ts';
import { countFromOf } from '../../maintenance/backup/count-from.ts';
import {
  type BackupMemory,
  contentsOf,
  type Manifest,
  readManifest,
  summaryOf,
} from '../../maintenance/backup/manifest.ts';
import {
  checkPath,
  checkProgressListener,
  type StoreRestoreOptions,
} from '../../maintenance/backup/options.ts';
import { type RestoreSummary, requireWanted } from '../../maintenance/backup/restore.ts';
import { type Platform, platformOf } from '../../platform/platform.ts';
import { fillPrefix } from '../../store/move/fill-prefix.ts';

export interface StoreRestoreParts {
  readonly store: Pick<Store, 'transact' | 'select'>;
  readonly prefix: string;
  readonly clock: Clock;
  readonly fileSystem: FileSystem;
  /** Of the new cluster. */
  readonly clusterId: string;
  /** Given on PostgreSQL, which may have actors in rows. */
  readonly database?: { readonly postgres: CheckedPostgresOptions; readonly platform: Platform } | undefined;
}

/** See `Cluster.restore`. */
export async function restorePrefix(folder: string, options: StoreRestoreOptions): Promise<RestoreSummary> {
  const source = checkPath('folder', folder);
  checkOptionNames(options, [...engines, 'countFrom', 'signal', 'onProgress']);
  const storage = checkStoreOptions(options);
  const platform = platformOf(options);
  const { clock, fileSystem, openStore, randomUuid } = platform;
  const store = await openStore(storage, { access: 'create' });
  const transact: Store['transact'] = (guards, operations) => {
    requireWanted(options.signal);
    return store.transact(guards, operations);
  };
  const select: Store['select'] = async (statement, values) => {
    requireWanted(options.signal);
    return store.select?.(statement, values) ?? null;
  };
  const database = 'postgres' in storage ? { ...storage, platform } : undefined;
  const parts = { store: { transact, select }, database, prefix: placeOf(storage).prefix, clock, fileSystem };
  return restoreToStore({ ...parts, clusterId: randomUuid() }, source, options).finally(() => store.close());
}

export async function restoreToStore(
  parts: StoreRestoreParts,
  folder: string,
  options: Pick<StoreRestoreOptions, 'countFrom' | 'onProgress' | 'signal'>,
): Promise<RestoreSummary> {
  const { fileSystem, clock, clusterId, database } = parts;
  const tell = checkProgressListener(options.onProgress);
  const manifest = await readManifest(fileSystem, folder);
  requireFitForStore(manifest);
  const countFrom = countFromOf(manifest, clock.wallMs(), options.countFrom);
  // A damaged backup should not leave an unfinished restore in the store.
  for (const content of contentsOf(manifest)) await verifyContent(fileSystem, folder, content);
  const totalBytes = manifest.groups.reduce(
    (sum, { index, sizeBytes }) => sum + (index > 0 ? sizeBytes : 0),
    0,
  );
  let bytes = 0;
  const advance = (more: number): void => {
    bytes += more;
    tell({ bytes, totalBytes });
  };
  async function* read(content: Content, onRead?: typeof advance): AsyncGenerator<Uint8Array> {
    for await (const chunk of checkedChunks(fileSystem, pathOf(folder, content), content)) {
      requireWanted(options.signal);
      yield chunk;
      onRead?.(chunk.byteLength);
    }
  }
  const groups = manifest.groups.map((saved) => ({
    ...saved,
    snapshot: saved.index > 0 ? () => read(saved, advance) : undefined,
    peek: saved.index > 0 ? () => read(saved) : undefined,
  }));
  const discardRows =
    database &&
    (async (cluster: string) => {
      const { discardRows } = await import('../../store/rows/move/row-filler.ts');
      await discardRows({ ...parts, schema: database.postgres.schema }, cluster);
    });
  const filling = { ...parts, id: clusterId, countFrom, discardRows };
  const summary = { clusterId, countFrom, backup: summaryOf(manifest) };
  if (database?.postgres.actors !== 'rows') return fillPrefix(filling, groups).then(() => summary);
  const { restoreAsRows } = await import('../../store/rows/move/row-restore.ts');
  return { ...summary, ...(await restoreAsRows({ ...filling, ...database, advance }, groups)) };
}

/** Members with addresses always run the actor of `AvailableKv`. Without keys, it saves only the number of its format. */
function hasData({ name, sizeBytes }: BackupMemory): boolean {
  return name !== 'quorate-available' || sizeBytes > 1;
}

/** @throws CodedError ERR_OPTION_INVALID, ERR_FOREIGN_DATA */
function requireFitForStore({ groups, files, memories }: Manifest): void {
  for (const { epoch } of groups) requireKnownLevel(epoch.level);
  const actor = files[0]?.path.split('/')[0] ?? memories.find(hasData)?.name;
  if (actor !== undefined) {
    const reason = `this one has data of ${actor}, which is outside the log and would be lost`;
    throw notOnStore('a backup with Files, AvailableKv or other data of service actors', reason);
  }
  const numbered = groups.filter(({ name }) => name === undefined).length;
  if (numbered > 1)
    throw notOnStore('a backup with numbered groups', `this one has ${numbered}; use named groups`);
}
