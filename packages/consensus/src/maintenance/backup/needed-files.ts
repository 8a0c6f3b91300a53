/** The files of service actors that the state of a group names. A backup that lacks one of them is rejected. */
import { CodedError } from '@quorate/core';
import { SnapshotChunks } from '../../state/state-bytes.ts';
import type { BackupFolder } from './backup-folder.ts';
import type { Manifest } from './manifest.ts';

/** A file that some node has to have. */
export interface NeededFile {
  /** The name of the service actor, a slash, and the path in its folder. */
  readonly path: string;
  /** Of its bytes, in hexadecimal. */
  readonly sha256: string;
  /** What the app knows it by, for the error. */
  readonly neededBy: string;
}

/** @param saved the bytes that `snapshot` of the group's state machine gave */
type NeededFiles = (saved: AsyncIterable<Uint8Array>) => AsyncIterable<NeededFile>;

const registered = new Map<string, NeededFiles>();
const namedMax = 5;

/**
 * For libraries that keep data in the folders of service actors: tells the backups of this process which files a state
 * of the named group needs. The state machine has to save itself as bytes.
 */
export function registerNeededFiles(group: string, neededBy: NeededFiles): void {
  registered.set(group, neededBy);
}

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
): AsyncGenerator<NeededFile> {
  for (const group of groups) {
    const neededIn = registered.get(group.name ?? '');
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
): Promise<void> {
  const held = new Set(manifest.files.map(({ path, sha256 }) => `${sha256} ${path}`));
  const lost = new Set<string>();
  for await (const { path, sha256, neededBy } of neededFiles(manifest.groups, folder))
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
