/** Reads a log, snapshots and a lock as they are: nothing is locked, repaired or removed. */
import { readFile, readlink } from 'node:fs/promises';
import type { FileSystem } from './disk/file-system.ts';
import { claimAt } from './lock/lock-claim.ts';
import { describeSelf, isHolderRunning, parseHolder } from './lock/lock-holder.ts';
import {
  blockPayloadBytes,
  readBlocks,
  readSnapshotSize,
  type SnapshotPosition,
  snapshotSeed,
} from './snapshot-file.ts';
import { parseName } from './snapshot-store.ts';
import type { RecoveredLog } from './wal/record.ts';
import { readLog, recoverEntries, type TornTail } from './wal/recovery.ts';
import type { SegmentPlace } from './wal/segment.ts';

/** What a log holds. */
export interface LogInspection {
  readonly segments: number;
  /** One for each group and epoch, sorted. `lastIndex` is 0 where there is no entry. */
  readonly logs: readonly (Omit<RecoveredLog, 'entries'> & { readonly lastIndex: number })[];
  /** What the next start would remove. */
  readonly torn: TornTail | undefined;
  /** Reads the entries of a group that are not in its newest snapshot. */
  entriesOf(group: number): Promise<readonly RecoveredLog[]>;
}

/** Reads and checks all segments of a log. @throws as `WriteAheadLog.open` */
export async function inspectLog(place: SegmentPlace): Promise<LogInspection> {
  const { catalog, segments, torn } = await readLog(place);
  return {
    segments: segments.length,
    logs: catalog.checkpoints(),
    torn,
    entriesOf: (group) => recoverEntries(place, catalog, segments, { group, above: 'snapshot' }),
  };
}

/** A file in the folder of the snapshots. */
export interface SnapshotFile extends SnapshotPosition {
  readonly path: string;
  /** Its content. @throws ERR_LOG_CORRUPT where it is damaged */
  read(): AsyncGenerator<Uint8Array>;
}

const blocksAtOnce = 16;

/** The finished snapshot files in a folder, which are not read yet. */
export async function listSnapshots(
  fileSystem: FileSystem,
  directory: string,
): Promise<readonly SnapshotFile[]> {
  return (await fileSystem.list(directory)).flatMap((name) => {
    const position = parseName(name);
    const path = `${directory}/${name}`;
    return position === undefined
      ? []
      : { ...position, path, read: () => contentOf(fileSystem, path, position) };
  });
}

async function* contentOf(
  fileSystem: FileSystem,
  path: string,
  position: SnapshotPosition,
): AsyncGenerator<Uint8Array> {
  const file = await fileSystem.open(path, 'read');
  try {
    const from = {
      path,
      seed: snapshotSeed(position),
      sizeBytes: await readSnapshotSize(file, path, position),
    };
    const blocks = Math.ceil(from.sizeBytes / blockPayloadBytes);
    for (let first = 0; first < blocks; first += blocksAtOnce)
      yield* await readBlocks(file, from, { first, count: Math.min(blocksAtOnce, blocks - first) });
  } finally {
    await file.close();
  }
}

/** The process that has locked a directory, as far as its record tells. */
export interface LockInspection {
  readonly pid: number | undefined;
  readonly host: string | undefined;
  /** Undefined where this machine cannot tell. */
  readonly isRunning: boolean | undefined;
}

/** Undefined if the directory has no lock. */
export async function inspectLock(
  fileSystem: FileSystem,
  directory: string,
): Promise<LockInspection | undefined> {
  const name = 'lock.0.sock';
  if (!(await fileSystem.list(directory)).includes(name)) return undefined;
  // The lock of release 0.1 is no link, and has no record.
  const claim = claimAt(await readlink(`${directory}/${name}`).catch(() => ''));
  const record =
    claim === undefined ? '' : await readFile(`${directory}/${claim}.json`, 'utf8').catch(() => '');
  const holder = parseHolder(record);
  const isRunning = holder && (await isHolderRunning(holder, await describeSelf()));
  return { pid: holder?.pid, host: holder?.host, isRunning };
}
