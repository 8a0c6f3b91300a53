/** The files of service actors that the state of a group names. A backup that lacks one of them is rejected. */

import { SnapshotChunks } from '@quorate/consensus/state/snapshot-chunks';
import { CodedError } from '@quorate/core';
import { type NeededFile, processServices } from '../../groups/service-registry.ts';
import type { BackupFolder } from './backup-folder.ts';
import type { Manifest } from './manifest.ts';

const namedMax = 5;

/** The bytes of the state machine in a snapshot. */
export async function withoutHeader(chunks: AsyncIterable<Uint8Array>): Promise<AsyncIterable<Uint8Array>> {
  const snapshot = new SnapshotChunks(chunks);
  await snapshot.take(new DataView((await snapshot.take(4)).buffer).getUint32(0));
  return snapshot.rest();
}

/** The files that the saved states of these groups name. */
export async function* neededFiles(
  groups: Manifest['groups'],
  folder: BackupFolder,
  registry = processServices,
): AsyncGenerator<NeededFile> {
  for (const group of groups) {
    const neededIn = registry.all('neededFiles').get(group.name ?? '');
    if (neededIn === undefined) continue;
    const chunks = folder.read(group);
    try {
      yield* neededIn(await withoutHeader(chunks));
    } finally {
      await chunks.return(undefined);
    }
  }
}

/** @throws CodedError ERR_DATA_LOST */
export async function requireNeededFiles(
  manifest: Omit<Manifest, 'memories'>,
  folder: BackupFolder,
  registry = processServices,
): Promise<void> {
  const held = new Set(manifest.files.map(({ path, sha256 }) => `${sha256} ${path}`));
  const lost = new Set<string>();
  for await (const { path, sha256, neededBy } of neededFiles(manifest.groups, folder, registry))
    if (!held.has(`${sha256} ${path}`)) lost.add(neededBy);
  const paths = [...lost];
  if (paths.length === 0) return;
  const { missingNodes } = manifest;
  const named = paths.slice(0, namedMax).map((path) => JSON.stringify(path));
  const others = paths.length > namedMax ? ` and ${paths.length - namedMax} more` : '';
  const advice =
    missingNodes.length > 0
      ? `bring back ${missingNodes.join(', ')}, which may have them intact, and retry`
      : 'every node was read, so write them again or remove them';
  const line = `no backup was made: no node gave an intact copy of the files ${named.join(', ')}${others}; ${advice}`;
  throw new CodedError('ERR_DATA_LOST', line, { paths, missingNodes });
}
