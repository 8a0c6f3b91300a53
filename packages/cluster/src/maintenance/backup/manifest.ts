/**
 * What a backup says of itself: `contents.jsonl`, with a line for each group, file and memory, and `backup.json`, which is
 * written last and has the checksum of those lines. `docs/internals/formats.md` describes both.
 */
import { dirname } from 'node:path/posix';
import {
  decodeNextEpoch,
  encodeNextEpoch,
  membersSchema,
  type NextEpoch,
} from '@quorate/consensus/format/epoch';
import { checkNodes } from '@quorate/consensus/format/names';
import { groupsMax } from '@quorate/consensus/format/tuning';
import type { LogIndex } from '@quorate/consensus/protocols/protocol';
import { CodedError, hasCode, integer, messageOf, type NodeId, optional, text } from '@quorate/core';
import type { FileSystem } from '@quorate/storage';
import { errnoOf, readSealed } from '@quorate/storage/internal';
import { backupDamaged, type Content, checkedChunks } from '../../app/content.ts';
import { checkFolderNames, contentsName, manifestName } from '../../membership/cluster-directory.ts';

/** Format 1 differs only in having no memories. */
const format = 2;
/** The latest time that a `Date` holds. */
const timeMsMax = 8.64e15;

export interface BackupGroup extends Content {
  readonly number: number;
  /** Undefined for a numbered group. */
  readonly name: string | undefined;
  readonly isPlaced: boolean;
  readonly index: LogIndex;
  readonly position: number;
  readonly epoch: NextEpoch;
  /** As `EpochRecord.machineVersion`. */
  readonly foundingVersion: number;
}

export interface BackupFile extends Content {
  readonly node: NodeId;
  /** Below the node's folder `services`. */
  readonly path: string;
}

/** What the service actors of one name keep in memory. */
export interface BackupMemory extends Content {
  readonly name: string;
}

export interface Manifest {
  readonly clusterId: string;
  /** The moment of the cut, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly members: readonly NodeId[];
  readonly missingNodes: readonly NodeId[];
  /** By ascending number. */
  readonly groups: readonly BackupGroup[];
  readonly files: readonly BackupFile[];
  readonly memories: readonly BackupMemory[];
}

/** What a backup holds. */
export interface BackupSummary {
  /** Of the cluster that it was taken of. */
  readonly clusterId: string;
  /** The moment of its state, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly members: readonly string[];
  /** Members that were down, or could not read their disk: what only their service actors have is lacking. */
  readonly missingNodes: readonly string[];
  /** Numbered and named ones. */
  readonly groups: number;
  /** Of service actors, counted on each node. */
  readonly files: number;
  /** Of the states, files and memories; equal ones count once. */
  readonly bytes: number;
}

export function summaryOf(manifest: Manifest): BackupSummary {
  const { clusterId, timeMs, members, missingNodes, groups, files } = manifest;
  const bytes = contentsOf(manifest).reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return { clusterId, timeMs, members, missingNodes, groups: groups.length, files: files.length, bytes };
}

/** Each once. */
export function contentsOf({ groups, files, memories }: Manifest): readonly Content[] {
  return [
    ...new Map([...groups, ...files, ...memories].map((content) => [content.sha256, content])).values(),
  ];
}

export function* contentLines({ groups, files, memories }: Manifest): Generator<Uint8Array> {
  const line = (value: object): Uint8Array => Buffer.from(`${JSON.stringify(value)}\n`);
  for (const group of groups) yield line({ type: 'group', ...group, epoch: encodeNextEpoch(group.epoch) });
  for (const file of files) yield line({ type: 'file', ...file });
  for (const memory of memories) yield line({ type: 'memory', ...memory });
}

/** The content of `backup.json`. */
export function sealOf(manifest: Manifest, contents: Content): Readonly<Record<string, unknown>> {
  const { clusterId, timeMs, members, missingNodes } = manifest;
  return { format, clusterId, timeMs, members, missingNodes, contents };
}

/** @throws CodedError ERR_NOT_FOUND no backup; ERR_LOG_CORRUPT unfinished or damaged; ERR_FOREIGN_DATA another format */
export async function readManifest(fileSystem: FileSystem, folder: string): Promise<Manifest> {
  const path = `${folder}/${manifestName}`;
  const seal = await readSealed(fileSystem, path).catch((error: unknown) => {
    if (errnoOf(error) !== 'ENOTDIR') throw error;
    throw new CodedError('ERR_NOT_FOUND', `${folder} is not a folder: unpack an archived backup first`, {
      path,
    });
  });
  if (seal === undefined) {
    if (!(await fileSystem.list(folder)).includes(contentsName))
      throw new CodedError('ERR_NOT_FOUND', `${folder} holds no backup: it has no ${manifestName}`, { path });
    throw new CodedError(
      'ERR_LOG_CORRUPT',
      `the backup in ${folder} was not finished: it has no ${manifestName}`,
      {
        path,
      },
    );
  }
  if (seal['format'] !== format && seal['format'] !== 1) {
    const line = `${path} has format ${String(seal['format'])}, this build reads up to ${format}`;
    throw new CodedError('ERR_FOREIGN_DATA', line, { path, found: seal['format'], expected: format });
  }
  try {
    const members = membersSchema(seal['members'], 'members');
    checkMembers(members);
    const groups: BackupGroup[] = [];
    const files: BackupFile[] = [];
    const memories: BackupMemory[] = [];
    const chunks = checkedChunks(fileSystem, `${folder}/${contentsName}`, contentOf(seal['contents']));
    for (const line of await linesOf(chunks)) {
      const row: Row = JSON.parse(line);
      if (row['type'] === 'group') groups.push(groupOf(row));
      else if (row['type'] === 'memory') memories.push(memoryOf(row, memories));
      else files.push(fileOf(row, members));
    }
    const numbered = groups.filter(({ number }) => number < groupsMax);
    if (numbered.length === 0 || numbered.some(({ number }, at) => number !== at))
      throw new Error('a numbered group is missing');
    const misplaced = groups.find(({ number }, at) => number <= (groups[at - 1]?.number ?? -1));
    if (misplaced !== undefined)
      throw new Error(`group ${misplaced.number} is listed twice, or out of order`);
    checkPaths(files);
    return {
      clusterId: text(64)(seal['clusterId'], 'clusterId'),
      timeMs: integer(0, timeMsMax)(seal['timeMs'], 'timeMs'),
      members,
      missingNodes: membersSchema(seal['missingNodes'], 'missingNodes'),
      groups,
      files,
      memories,
    };
  } catch (error) {
    const isInvalid = hasCode(error, 'ERR_FRAME_INVALID') || hasCode(error, 'ERR_OPTION_INVALID');
    if (error instanceof CodedError && !isInvalid) throw error;
    throw backupDamaged(path, messageOf(error));
  }
}

/** A restore makes a folder of each name. @throws CodedError ERR_OPTION_INVALID */
export function checkMembers(members: readonly NodeId[]): void {
  // One by one, since members of release 0.1 may differ in case alone.
  for (const name of checkNodes('members', members)) checkFolderNames('members', [name], []);
}

/** A restore has to be able to write each file. */
function checkPaths(files: readonly BackupFile[]): void {
  const paths = new Set<string>();
  for (const { node, path } of files) {
    if (paths.has(`${node}/${path}`)) throw new Error(`the file ${path} of ${node} is listed twice`);
    paths.add(`${node}/${path}`);
  }
  for (const path of paths)
    for (let folder = dirname(path); folder !== '.'; folder = dirname(folder))
      if (paths.has(folder)) throw new Error(`${folder} is both a file and a folder`);
}

type Row = Readonly<Record<string, unknown>>;

async function linesOf(chunks: AsyncIterable<Uint8Array>): Promise<readonly string[]> {
  const decoder = new TextDecoder();
  const lines = [''];
  for await (const chunk of chunks)
    for (const line of (lines.pop() + decoder.decode(chunk, { stream: true })).split('\n')) lines.push(line);
  return lines.slice(0, -1);
}

function contentOf(row: unknown): Content {
  const { sha256, sizeBytes } = row as Row;
  if (typeof sha256 !== 'string' || !/^[0-9a-f]{64}$/.test(sha256))
    throw new Error('a checksum is not a SHA-256');
  return { sha256, sizeBytes: integer()(sizeBytes, 'sizeBytes') };
}

function groupOf(row: Row): BackupGroup {
  return {
    ...contentOf(row),
    number: integer()(row['number'], 'number'),
    name: optional(text(128))(row['name'], 'name'),
    isPlaced: row['isPlaced'] === true,
    index: integer<LogIndex>()(row['index'], 'index'),
    position: integer()(row['position'], 'position'),
    epoch: decodeNextEpoch(row['epoch'], 'epoch'),
    foundingVersion: integer()(row['foundingVersion'], 'foundingVersion'),
  };
}

function memoryOf(row: Row, earlier: readonly BackupMemory[]): BackupMemory {
  const name = text(64)(row['name'], 'name');
  // A restore makes it part of the name of a file.
  if (!/^[a-z0-9-]+$/.test(name))
    throw new Error(`${JSON.stringify(name)} is not a valid name of a service actor`);
  if (earlier.some((other) => other.name === name)) throw new Error(`the memory of ${name} is listed twice`);
  return { ...contentOf(row), name };
}

function fileOf(row: Row, members: readonly NodeId[]): BackupFile {
  const node = text<NodeId>(128)(row['node'], 'node');
  if (!members.includes(node)) throw new Error(`${node} has a file, but is not a member`);
  const path = text(4_096)(row['path'], 'path');
  // The file has to stay inside of the directory of a restore.
  const odd = path.split('/').find((name) => /^\.{0,2}$|\0/.test(name));
  if (odd !== undefined) throw new Error(`path: ${JSON.stringify(odd)} is not a valid file name`);
  return { ...contentOf(row), node, path };
}
