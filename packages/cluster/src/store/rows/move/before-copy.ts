/** What precedes the snapshot from which a backup reads the rows. */
import { CodedError, invariant } from '@quorate/core';
import { knownSpace } from '@quorate/storage/internal';
import type { Store } from '@quorate/storage/stores/store';
import type { StoreOptions } from '@quorate/storage/stores/store-options';
import type { Platform } from '../../../platform/platform.ts';
import type { Identity } from '../../format/values.ts';
import { retrying } from '../../move/retrying.ts';
import { backupStatementsFor } from '../sql/backups.ts';
import { moverModuleOf } from './scratch-states.ts';

/** The heap holds a checksum for each page of a scratch file, and the snapshot holds back the vacuum until the end. */
const bytesMax = 32 * 2 ** 30;

export interface CopyParts {
  readonly platform: Platform;
  readonly storage: StoreOptions;
  readonly store: Pick<Store, 'select'>;
  readonly folder: string;
}

/**
 * @returns the module of the `RowMover`
 * @throws CodedError ERR_MODULE_INVALID, ERR_OPTION_INVALID, ERR_DISK_FULL, and the errors of the store
 */
export async function beforeCopy(
  { platform, storage, store, folder }: CopyParts,
  { id, state }: Identity,
): Promise<string> {
  invariant('postgres' in storage, 'only PostgreSQL has rows');
  const module = moverModuleOf(platform);
  const { fence, size } = backupStatementsFor(storage.postgres.schema);
  const select = (text: string) => retrying(platform.clock, async () => store.select?.(text, [id]));
  // Every backup of a closed prefix waits at the fence, because the one that has closed it may have ended before. It has no
  // limit, because a backup is the only way left to the data.
  if (state === 'closed') await select(fence);
  else
    requireRoom(
      Number(await select(size)),
      folder,
      (await knownSpace(platform.fileSystem, folder))?.freeBytes,
    );
  return module;
}

function requireRoom(bytes: number, folder: string, freeBytes = Number.POSITIVE_INFINITY): void {
  const mebibytes = (count: number): string => `${Math.round(count / 2 ** 20)} MiB`;
  const size = `the actors in rows take about ${mebibytes(bytes)}`;
  if (bytes > bytesMax) {
    const line = `${size}; allowed: ${mebibytes(bytesMax)}. Use pg_dump or another backup of PostgreSQL`;
    throw new CodedError('ERR_OPTION_INVALID', line, { bytes, bytesMax });
  }
  if (bytes > freeBytes)
    throw new CodedError('ERR_DISK_FULL', `${size}, but ${folder} has only ${mebibytes(freeBytes)} free`, {
      path: folder,
      bytes,
    });
}
