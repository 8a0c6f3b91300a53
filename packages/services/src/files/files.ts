/** The file store as the app uses it. */
import type { Readable, Writable } from 'node:stream';
import { type ActorSource, type CallOptions, registerNeededFiles, registerService } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/internal';
import { callApart } from '@quorate/core';
import { Turns, whenAborted } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { conditionsOf } from '../client/conditions.ts';
import { Lifetime, openingCall, optionNames } from '../client/lifetime.ts';
import { OwnLeases } from '../lease/own-leases.ts';
import { checkFlag, checkFunction, invalid } from '../limits.ts';
import { checkPath, rootPath } from '../state/path.ts';
import { BlockClient } from './block-client.ts';
import type { CheckReport } from './check-report.ts';
import { Download, type DownloadParts } from './download.ts';
import type { FileInfo } from './file-info.ts';
import { FileTree, notFound } from './file-tree.ts';
import type { IdleLimits } from './idle-timer.ts';
import { checkBlockCount } from './manifest.ts';
import { neededBlocks } from './needed-blocks.ts';
import {
  type CheckOptions,
  checkRange,
  encodingOf,
  type FileData,
  type FilesOptions,
  type FilesSettings,
  optionsOf,
  type ReaddirOptions,
  type ReadFileOptions,
  type ReadStreamOptions,
  type RmOptions,
  settingsOf,
  type WriteFileOptions,
} from './options.ts';
import type { Repairer } from './repair/repairer.ts';
import { type FileStore, filesGroupName, openFileStore, startUpkeep } from './repair/upkeep.ts';
import { noteWritten, pour } from './sources.ts';
import { FileReadStream, FileWriteStream } from './streams.ts';
import { Upload, type UploadParts } from './upload.ts';
import { UploadLeases } from './upload-leases.ts';
import { WriteFence } from './write-fence.ts';

// At the import, so that backups and repairs also work in a process that has not opened the store.
registerNeededFiles(filesGroupName, neededBlocks);
registerService(filesGroupName, startUpkeep);

const readFileBytesMax = 2 ** 31 - 1;
const slowRemovalMs = 500;

const allowed = {
  open: optionNames('replicas', 'blockBytes', 'lostAfterMs', 'scrubEveryMs', 'ttlMs', 'idleTimeoutMs'),
  write: optionNames('encoding', 'ifRevision'),
  read: optionNames('encoding'),
  readStream: optionNames('encoding', 'start', 'end'),
  readdir: optionNames('recursive', 'withFileTypes'),
  rm: optionNames('recursive', 'force'),
  check: optionNames('repair', 'onProgress'),
};

/**
 * Files in replicated blocks, named as in `node:fs/promises`. Paths are absolute; a directory exists while a file is below
 * it. No call has a deadline unless one is given. Beside their own errors, all throw `ERR_OPTION_INVALID`, `ERR_STOPPED`,
 * `ERR_NOT_FOUND` for a missing path, and `ERR_CONFLICT` for a directory in place of a file or the other way round.
 */
export class Files implements AsyncDisposable {
  readonly #lifetime: Lifetime;
  readonly #parts: UploadParts & DownloadParts & IdleLimits & FilesSettings;
  readonly #repairer: Repairer;
  /** By path. Appends of one client take turns, since all but one would have to begin again. */
  readonly #appends = new Map<string, Turns>();

  /** A cluster has one store. It repairs and collects the blocks in the background, also while no `Files` is open. */
  static async open(cluster: ActorSource, options: FilesOptions = {}): Promise<Files> {
    using call = openingCall(cluster, options, allowed.open);
    const settings = settingsOf(options);
    const store = await openFileStore(cluster, call);
    store.background.tune(options);
    return new Files(store, settings);
  }

  private constructor({ group, actors, repairer, background: upkeep }: FileStore, settings: FilesSettings) {
    const { clock } = group;
    this.#lifetime = new Lifetime(group, 'Files');
    const background = this.#lifetime.call({});
    whenAborted(background.signal, () => background[Symbol.dispose]());
    // Nothing here relies on the holder's clock, so a lease is given up only when the cluster has ended it.
    const leases = new OwnLeases(this.#lifetime, Number.POSITIVE_INFINITY);
    this.#parts = {
      ...settings,
      clock,
      group,
      leases,
      tree: new FileTree(group),
      blocks: new BlockClient(actors, clock, background.signal),
      fence: new WriteFence(group, actors),
      uploadLeases: new UploadLeases(this.#lifetime, leases, settings.ttlMs),
    };
    this.#repairer = repairer;
    void upkeep.standIn(clock, background.signal, (tuned, call) => repairer.keepRepaired(tuned, call));
  }

  /**
   * Creates or replaces the file, whole or not at all. Resolves when each block is durable on a majority of its replicas.
   * @throws CodedError `ERR_DISK_FULL`; `ERR_LEASE_EXPIRED` if this process stood still; what the source throws
   */
  async writeFile(
    path: string,
    data: FileData,
    options: WriteFileOptions | BufferEncoding = {},
  ): Promise<FileInfo> {
    const { call, encoding, ifRevision } = this.#admitWrite(path, options, data);
    using upload = new Upload(this.#parts, call);
    await pour(data, encoding, upload, call, this.#parts);
    const info = await upload.replace(path, ifRevision);
    noteWritten(data);
    return info;
  }

  /** As {@link writeFile}, but adds to the end. Appends at the same time all take effect, each in one piece. */
  async appendFile(
    path: string,
    data: FileData,
    options: WriteFileOptions | BufferEncoding = {},
  ): Promise<FileInfo> {
    const { call, encoding, ifRevision } = this.#admitWrite(path, options, data);
    using upload = new Upload(this.#parts, call);
    await pour(data, encoding, upload, call, this.#parts);
    const turns = this.#appends.get(path) ?? new Turns(1);
    this.#appends.set(path, turns);
    try {
      const info = await turns.run(() => upload.append(path, ifRevision), call.signal);
      noteWritten(data);
      return info;
    } finally {
      if (turns.length === 0) this.#appends.delete(path);
    }
  }

  /** As {@link writeFile}: the file appears just before `finish`. A stream that is destroyed before its end changes nothing. */
  createWriteStream(path: string, options: WriteFileOptions | BufferEncoding = {}): Writable {
    const { call, encoding, ifRevision } = this.#admitWrite(path, options);
    const upload = new Upload(this.#parts, call);
    return new FileWriteStream(upload, () => upload.replace(path, ifRevision), encoding, call, this.#parts);
  }

  /** A file of less than 2 GiB. @throws CodedError `ERR_DATA_LOST` if no intact copy of a block can be reached */
  readFile(
    path: string,
    options: BufferEncoding | (ReadFileOptions & { readonly encoding: BufferEncoding }),
  ): Promise<string>;
  readFile(
    path: string,
    options?: ReadFileOptions & { readonly encoding?: null | undefined },
  ): Promise<Buffer>;
  readFile(path: string, options?: ReadFileOptions | BufferEncoding): Promise<Buffer | string>;
  async readFile(path: string, given: ReadFileOptions | BufferEncoding = {}): Promise<Buffer | string> {
    const options = optionsOf(given);
    this.#admit(path, options, allowed.read);
    const encoding = encodingOf(options);
    await using download = new Download(this.#parts, path, this.#lifetime.call(options));
    const size = await download.open({});
    if (size > readFileBytesMax)
      throw invalid('path', path, 'a file of less than 2 GiB; `createReadStream` reads any');
    const whole = Buffer.alloc(size);
    let at = 0;
    for (let bytes = await download.next(); bytes !== undefined; bytes = await download.next()) {
      whole.set(bytes, at);
      at += bytes.length;
    }
    return encoding === undefined ? whole : whole.toString(encoding);
  }

  /** Gives one version of the file to its end, also if that is replaced or removed meanwhile. Each block is verified. */
  createReadStream(path: string, given: ReadStreamOptions | BufferEncoding = {}): Readable {
    const options: ReadStreamOptions = optionsOf(given);
    this.#admit(path, options, allowed.readStream);
    checkRange(options);
    const encoding = encodingOf(options);
    const call = this.#lifetime.call(options);
    return new FileReadStream(
      new Download(this.#parts, path, call),
      { ...options },
      encoding,
      call,
      this.#parts,
    );
  }

  async stat(path: string, options: CallOptions = {}): Promise<FileInfo> {
    this.#admit(path, options);
    using call = this.#lifetime.call(options);
    return await this.#parts.tree.stat(path, call);
  }

  /** The names in a directory, ordered as `<` orders strings. */
  readdir(path: string, options: ReaddirOptions & { readonly withFileTypes: true }): Promise<FileInfo[]>;
  readdir(path: string, options?: ReaddirOptions & { readonly withFileTypes?: false }): Promise<string[]>;
  async readdir(path: string, options: ReaddirOptions = {}): Promise<FileInfo[] | string[]> {
    this.#admit(path, options, allowed.readdir);
    const { recursive = false, withFileTypes = false } = options;
    checkFlag('recursive', recursive);
    checkFlag('withFileTypes', withFileTypes);
    using call = this.#lifetime.call(options);
    const entries = await this.#parts.tree.entries(path, recursive, call);
    return withFileTypes
      ? entries
      : entries.map((entry) => entry.path.slice(path === rootPath ? 1 : path.length + 1));
  }

  /** Moves a file, which replaces one at `to`, or a directory of at most 5,000 files, in one step. */
  async rename(from: string, to: string, options: CallOptions = {}): Promise<void> {
    this.#admit(from, options);
    checkPath(to);
    using call = this.#lifetime.call(options);
    await this.#parts.tree.rename(from, to, call);
    this.#parts.blocks.noteChange();
  }

  /** The room on the disks is freed a little later, or by {@link check}. */
  async rm(path: string, options: RmOptions = {}): Promise<void> {
    this.#admit(path, options, allowed.rm);
    const { recursive = false, force = false } = options;
    checkFlag('recursive', recursive);
    checkFlag('force', force);
    using call = this.#lifetime.call(options);
    const { tree, blocks, clock } = this.#parts;
    // The log may be waiting for room, which the nodes release when they hear of a removal.
    const timer = clock.after(slowRemovalMs, () => blocks.noteChange());
    if (await tree.remove(path, recursive, call).finally(() => timer.cancel())) blocks.noteChange();
    else if (!force) throw notFound(path);
  }

  /** Does now what happens in the background: verifies every copy, makes those that lack, and removes those that nothing needs. */
  async check(options: CheckOptions = {}): Promise<CheckReport> {
    this.#lifetime.admit(options, allowed.check);
    const { repair = true, onProgress = () => undefined } = options;
    checkFlag('repair', repair);
    checkFunction('onProgress', onProgress);
    using call = this.#lifetime.call(options);
    await this.#parts.uploadLeases.endUnused(call);
    const { lostAfterMs, scrubEveryMs, ttlMs } = this.#parts;
    const terms = { lostAfterMs, scrubEveryMs, ttlMs, repairs: repair };
    return await this.#repairer.check(terms, (progress) => callApart(onProgress, progress), call);
  }

  /** Ends the calls and streams of this object with `ERR_STOPPED`. */
  async close(options: CallOptions = {}): Promise<void> {
    timeoutMsOf(options);
    this.#lifetime.close();
    await this.#parts.leases.revokeAll(options);
  }

  /** As {@link close}, but throws nothing: a lease that could not be revoked expires. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#lifetime.dispose();
    return this.close().catch(() => undefined);
  }

  #admit(path: string, options: CallOptions, names?: readonly string[]): void {
    this.#lifetime.admit(options, names);
    checkPath(path);
  }

  #admitWrite(path: string, given: WriteFileOptions | BufferEncoding, data?: FileData): AdmittedWrite {
    const options: WriteFileOptions = optionsOf(given);
    this.#admit(path, options, allowed.write);
    const encoding = encodingOf(options);
    if (typeof data === 'string' || ArrayBuffer.isView(data)) {
      const size = typeof data === 'string' ? Buffer.byteLength(data, encoding) : data.byteLength;
      checkBlockCount(Math.ceil(size / this.#parts.blockBytes));
    }
    const { ifRevision } = conditionsOf(options);
    return { ifRevision, encoding, call: this.#lifetime.call(options) };
  }
}

interface AdmittedWrite {
  readonly call: Call;
  readonly encoding: BufferEncoding | undefined;
  readonly ifRevision: number | undefined;
}
