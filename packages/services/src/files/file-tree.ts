/** The manifests by path. A directory is not stored: it exists while a file is below it. */
import type { CallOptions } from '@quorate/consensus';
import { CodedError, hasCode } from '@quorate/core';
import { type Call, endlessMs } from '../client/call.ts';
import { pagesOf } from '../client/pages.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import { fitsIn, invalid, nameBytesMax } from '../format/limits.ts';
import {
  type Conditions,
  commandKind,
  type EntryRow,
  type Page,
  type ReadSet,
  type SmallFileWritten,
  type Write,
} from '../format/message.ts';
import { sizeOf } from '../format/value.ts';
import { parentOf, rootPath } from '../state/path.ts';
import { FileInfo, type StoredFile } from './file-info.ts';
import { decodeManifest, encodeManifest, keyPrefix, type Manifest } from './manifest.ts';
import { isFenced } from './stored-blocks.ts';
import { fenceKey } from './write-fence.ts';

/** Of a directory that is renamed, which is one command. */
const renamedFilesMax = 5_000;
const renamedBytesMax = 8 * 2 ** 20;
/** With this divisor a page has one entry. */
const oneEntry = 1_000;
/** Sorts behind every name. */
const beyondNames = '\uffff'.repeat(nameBytesMax);

const keyOf = (path: string): string => keyPrefix.file + path;
const pathOf = (key: string): string => key.slice(keyPrefix.file.length);
const prefixBelow = (path: string): string => keyOf(path === rootPath ? path : `${path}/`);
const fileOf = ([, revision, value]: EntryRow): StoredFile => ({ manifest: decodeManifest(value), revision });

export class FileTree {
  readonly #group: ServiceGroup;

  constructor(group: ServiceGroup) {
    this.#group = group;
  }

  async find(path: string, call: Call): Promise<StoredFile | undefined> {
    const row = await this.#row(path, call);
    return row === null ? undefined : fileOf(row);
  }

  /** @throws CodedError ERR_NOT_FOUND; ERR_CONFLICT for a directory, or if the revision is not the expected one */
  async file(path: string, call: Call, expected?: number): Promise<StoredFile> {
    const file = await this.find(path, call);
    const revision = file?.revision ?? 0;
    if (expected !== undefined && expected !== revision) throw otherRevision(path, { expected, revision });
    if (file !== undefined) return file;
    throw (await this.#isDirectory(path, call)) ? isADirectory(path) : notFound(path);
  }

  async stat(path: string, call: Call): Promise<FileInfo> {
    const file = await this.find(path, call);
    if (file === undefined && !(await this.#isDirectory(path, call))) throw notFound(path);
    return new FileInfo(path, file);
  }

  /** @throws CodedError ERR_CONFLICT, with `details.revision` if that is not as expected */
  async write(
    path: string,
    manifest: Manifest,
    { ifRevision, fenceRevision, ...held }: Conditions & { readonly fenceRevision?: number },
    call: Call,
  ): Promise<FileInfo> {
    const { keys, ranges } = readsOfWrite(path, ifRevision);
    const fence = fenceRevision === undefined ? [] : [[fenceKey, fenceRevision] as const];
    const reads = { keys: [...keys, ...fence], ranges };
    const revision = await this.#commit(reads, [[keyOf(path), encodeManifest(manifest)]], held, call).catch(
      (error: unknown) => {
        throw isFenced(error) ? error : errorOfWrite(path, error);
      },
    );
    return new FileInfo(path, { manifest, revision });
  }

  /** As `write`, with the bytes of the manifest's only block. Undefined if they would exceed the budget. */
  async writeSmall(
    path: string,
    manifest: Manifest,
    { bytes, budgetBytes, ifRevision }: SmallWrite,
    call: Call,
  ): Promise<{ info: FileInfo; hasReplacedCopies: boolean } | undefined> {
    const reads = readsOfWrite(path, ifRevision);
    const command = [
      commandKind.writeSmallFile,
      reads,
      keyOf(path),
      encodeManifest(manifest),
      bytes,
      budgetBytes,
    ] as const;
    const written = await this.#change(call, (options) =>
      this.#group.propose<SmallFileWritten>(command, options),
    ).catch((error: unknown) => {
      throw errorOfWrite(path, error);
    });
    if (written === null) return undefined;
    return { info: new FileInfo(path, { manifest, revision: written[0] }), hasReplacedCopies: written[1] };
  }

  /** Keeps the blocks of `needed` while the lease lasts. @returns false if the file has changed */
  async pin(path: string, revision: number, needed: Manifest, lease: number, call: Call): Promise<boolean> {
    const write = [keyPrefix.reader + lease, encodeManifest(needed), lease] as const;
    const command = [
      commandKind.commit,
      { keys: [[keyOf(path), revision]], ranges: [] },
      [write],
      {},
    ] as const;
    try {
      await call.step((options) => this.#group.proposeUntilKnown(command, options));
      return true;
    } catch (error) {
      if (isConflict(error)) return false;
      throw error;
    }
  }

  /** Ordered by path. */
  async entries(path: string, isRecursive: boolean, call: Call): Promise<FileInfo[]> {
    const prefix = prefixBelow(path);
    const found = new Map<string, FileInfo>();
    for (let after: string | null = null; ; ) {
      const { rows, hasMore }: Page<EntryRow> = await this.#page(prefix, after, call);
      for (const row of rows) {
        const [key] = row;
        const directories = directoriesAbove(pathOf(key), path);
        for (const one of isRecursive ? directories : directories.slice(-1))
          found.set(one, new FileInfo(one));
        const skipped = isRecursive ? undefined : directories.at(-1);
        if (skipped === undefined) found.set(pathOf(key), new FileInfo(pathOf(key), fileOf(row)));
        after = skipped === undefined ? key : prefixBelow(skipped) + beyondNames;
      }
      if (!hasMore) break;
    }
    if (found.size === 0 && path !== rootPath)
      throw (await this.#row(path, call)) === null ? notFound(path) : notADirectory(path);
    return [...found.values()].sort((one, other) => (one.path < other.path ? -1 : 1));
  }

  async rename(from: string, to: string, call: Call): Promise<void> {
    if (from === to) return void (await this.stat(from, call));
    if (from === rootPath || to.startsWith(`${from}/`))
      throw invalid('to', to, `a path that is not inside ${from}`);
    for (;;) {
      const file = await this.#row(from, call);
      const { rows, reads } = file === null ? await this.#directory(from, call) : readOf([file]);
      const moved = rows.map(([key, , value]) => [keyOf(to) + key.slice(keyOf(from).length), value] as const);
      for (const [key] of moved) checkMovedPath(pathOf(key));
      const room = roomFor(to);
      const noFile = file === null ? [[keyOf(to), 0] as const] : [];
      const all = {
        keys: [...reads.keys, ...room.keys, ...noFile],
        ranges: [...reads.ranges, ...room.ranges],
      };
      try {
        await this.#commit(all, [...rows.map(([key]) => [key] as const), ...moved], {}, call);
        return;
      } catch (error) {
        if (!isConflict(error)) throw error;
        const refused = error.details['key'] === keyOf(to) ? notADirectory(to) : noRoomFor(to, error);
        if (refused !== undefined) throw refused;
      }
    }
  }

  /** A directory goes page by page. @returns whether there was something */
  async remove(path: string, isRecursive: boolean, call: Call): Promise<boolean> {
    const wasFile = await this.#change(call, (options) =>
      this.#group.propose<boolean>([commandKind.delete, keyOf(path), {}], options),
    );
    if (wasFile || !(await this.#isDirectory(path, call))) return wasFile;
    if (!isRecursive) throw isADirectory(path);
    for await (const { rows } of pagesOf((after) => this.#page(prefixBelow(path), after, call)))
      await this.#commit(
        { keys: [], ranges: [] },
        rows.map(([key]) => [key]),
        {},
        call,
      );
    return true;
  }

  async #directory(path: string, call: Call): Promise<Read> {
    const prefix = prefixBelow(path);
    const rows: EntryRow[] = [];
    let revision: number | undefined;
    let bytes = 0;
    for await (const page of pagesOf((after) => this.#page(prefix, after, call))) {
      revision ??= page.revision;
      for (const row of page.rows) bytes += Buffer.byteLength(row[0]) + sizeOf(row[2]);
      if (rows.push(...page.rows) > renamedFilesMax || bytes > renamedBytesMax)
        throw invalid(
          'from',
          path,
          `a directory of at most ${renamedFilesMax} files and ${renamedBytesMax} bytes of manifests`,
          `the directory ${JSON.stringify(path)} is too large to rename`,
        );
    }
    if (rows.length === 0) throw notFound(path);
    return { rows, reads: { keys: [], ranges: [[prefix, null, null, rows.length, revision ?? 0]] } };
  }

  async #isDirectory(path: string, call: Call): Promise<boolean> {
    return path === rootPath || (await this.#page(prefixBelow(path), null, call, oneEntry)).rows.length > 0;
  }

  #row(path: string, call: Call): Promise<EntryRow | null> {
    return call.step((options) => this.#group.query(['get', keyOf(path)], options));
  }

  #page(prefix: string, after: string | null, call: Call, divisor = 1): Promise<Page<EntryRow>> {
    return call.step((options) => this.#group.query(['list', prefix, after, true, divisor], options));
  }

  #commit(reads: ReadSet, writes: readonly Write[], conditions: Conditions, call: Call): Promise<number> {
    return this.#change(call, (options) =>
      this.#group.propose([commandKind.commit, reads, writes, conditions], options),
    );
  }

  /** Only the session knows whether an abandoned command may still take effect, so that error is passed on. */
  async #change<T>(call: Call, send: (options: CallOptions) => Promise<T>): Promise<T> {
    call.throwIfAborted();
    try {
      return await send({ signal: call.signal, timeoutMs: endlessMs });
    } catch (error) {
      if (hasCode(error, 'ERR_ABORTED')) call.throwIfAborted();
      throw error;
    }
  }
}

interface SmallWrite {
  readonly bytes: Uint8Array;
  readonly budgetBytes: number;
  readonly ifRevision: number | undefined;
}

/** Entries, and the condition that they have not changed. */
interface Read {
  readonly rows: readonly EntryRow[];
  readonly reads: ReadSet;
}

function readOf(rows: readonly EntryRow[]): Read {
  return { rows, reads: { keys: rows.map(([key, revision]) => [key, revision]), ranges: [] } };
}

/** The nearest first, without `top`. */
function directoriesAbove(path: string, top: string): string[] {
  const directories: string[] = [];
  for (let above = parentOf(path); above !== top; above = parentOf(above)) directories.push(above);
  return directories;
}

/** The condition that no file is above the path, and none below it. */
function roomFor(path: string): ReadSet {
  if (path === rootPath) throw isADirectory(path);
  return {
    keys: directoriesAbove(path, rootPath).map((directory) => [keyOf(directory), 0]),
    ranges: [[prefixBelow(path), null, null, 0, 0]],
  };
}

function readsOfWrite(path: string, ifRevision: number | undefined): ReadSet {
  const room = roomFor(path);
  return ifRevision === undefined ? room : { ...room, keys: [...room.keys, [keyOf(path), ifRevision]] };
}

function errorOfWrite(path: string, error: unknown): unknown {
  return noRoomFor(path, error) ?? (isConflict(error) ? otherRevision(path, error.details) : error);
}

function isConflict(error: unknown): error is CodedError {
  return hasCode(error, 'ERR_CONFLICT');
}

/** The app's error, if it was the condition of `roomFor` that failed. */
function noRoomFor(path: string, error: unknown): CodedError | undefined {
  if (!isConflict(error)) return undefined;
  const { key, prefix, expected } = error.details;
  if (prefix === prefixBelow(path)) return isADirectory(path);
  const isAbove = typeof key === 'string' && expected === 0 && keyOf(path).startsWith(`${key}/`);
  return isAbove ? notADirectory(pathOf(key)) : undefined;
}

export function otherRevision(path: string, { expected, revision }: CodedError['details']): CodedError {
  const found = revision === 0 ? 'does not exist' : `has revision ${revision}`;
  const line = `the file ${JSON.stringify(path)} ${found}; expected: ${expected === 0 ? 'no such file' : expected}`;
  return new CodedError('ERR_CONFLICT', line, { path, expected, revision });
}

export function notFound(path: string): CodedError {
  return new CodedError('ERR_NOT_FOUND', `there is no file or directory ${JSON.stringify(path)}`, { path });
}

function isADirectory(path: string): CodedError {
  return new CodedError('ERR_CONFLICT', `${JSON.stringify(path)} is a directory`, { path });
}

function notADirectory(path: string): CodedError {
  return new CodedError('ERR_CONFLICT', `${JSON.stringify(path)} is a file, not a directory`, { path });
}

/** Its parts were validated separately, so only its length can be wrong. */
function checkMovedPath(path: string): void {
  if (fitsIn(path, nameBytesMax)) return;
  const problem = `the rename would give a file a path of ${Buffer.byteLength(path)} bytes`;
  throw invalid('to', path, `at most ${nameBytesMax} bytes of UTF-8`, problem);
}
