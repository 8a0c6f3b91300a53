/** One read of a file, which stays with one version of it. */
import { CodedError, hasCode, messageOf } from '@quorate/core';
import { throwWithCaller } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { LeaseKeeper } from '../lease/lease-keeper.ts';
import type { OwnLeases } from '../lease/own-leases.ts';
import type { BlockClient } from './block-client.ts';
import type { StoredFile } from './file-info.ts';
import type { FileTree } from './file-tree.ts';
import { countOfWholeBlocks } from './last-blocks.ts';
import { type Block, blocksOf, isSmallFile, manifestOf } from './manifest.ts';
import { blocksUnderWayMax } from './upload.ts';

export interface DownloadParts {
  readonly group: ServiceGroup;
  readonly tree: FileTree;
  readonly blocks: BlockClient;
  readonly leases: OwnLeases;
  readonly ttlMs: number;
}

/** Both are inclusive. */
export interface ByteRange {
  readonly start?: number | undefined;
  readonly end?: number | undefined;
}

/** The bytes of a block from `from` up to and without `to`. */
interface Piece extends Block {
  readonly from: number;
  readonly to: number;
}

/** Its methods are called one after the other. */
export class Download implements AsyncDisposable {
  readonly #parts: DownloadParts;
  readonly #path: string;
  readonly #call: Call;
  readonly #ifRevision: number | undefined;
  #pieces: readonly Piece[] = [];
  #fetched = 0;
  #underWay: Promise<Uint8Array>[] = [];
  #keeper: LeaseKeeper | undefined;
  #file: StoredFile | undefined;
  #isSuspended = false;

  /** It disposes of the call. */
  constructor(parts: DownloadParts, path: string, call: Call, ifRevision?: number) {
    this.#ifRevision = ifRevision;
    this.#parts = parts;
    this.#path = path;
    this.#call = call;
    call.lateError = () =>
      new CodedError('ERR_ASK_TIMEOUT', 'timed out before the whole file was read', { path });
  }

  /**
   * Chooses the version. A few blocks are fetched immediately, without a lease; a longer read takes a
   * lease to protect its blocks from the sweep.
   * @returns how many bytes will come
   */
  async open(range: ByteRange): Promise<number> {
    const { tree } = this.#parts;
    for (let isFirst = true; ; isFirst = false) {
      const file = await tree.file(this.#path, this.#call, this.#ifRevision);
      this.#file = file;
      this.#pieces = piecesOf(blocksOf(file.manifest), range);
      this.#fetched = 0;
      this.#underWay = [];
      const isShort = isFirst && countOfWholeBlocks(this.#pieces) <= blocksUnderWayMax;
      if (await (isShort ? this.#fetchAll(file) : this.pin(file)))
        return this.#pieces.reduce((sum, { from, to }) => sum + to - from, 0);
    }
  }

  /** @returns false if the file has changed */
  async pin({ manifest, revision }: StoredFile): Promise<boolean> {
    const { group, tree, leases, ttlMs } = this.#parts;
    const { signal } = this.#call;
    this.#keeper ??= await leases.grant(group, ttlMs, { signal }).catch((error: unknown) => {
      this.#call.throwIfAborted();
      throw error;
    });
    if (signal.aborted) void this.#release();
    this.#call.throwIfAborted();
    const needed = manifestOf(this.#pieces, manifest.replicas, manifest.mtimeMs);
    return tree.pin(this.#path, revision, needed, this.#keeper.id, this.#call);
  }

  /** Undefined at the end. */
  async next(): Promise<Uint8Array | undefined> {
    this.#call.throwIfAborted();
    if (this.#isSuspended) await this.#resume();
    this.#fetchAhead();
    return this.#underWay.shift()?.catch(throwWithCaller);
  }

  /** Releases the lease and the blocks that were fetched ahead. The read can resume while the file is unchanged. */
  suspend(): void {
    if (this.#isSuspended) return;
    this.#isSuspended = true;
    this.#pieces = this.#pieces.slice(this.#fetched - this.#underWay.length);
    this.#fetched = 0;
    this.#underWay = [];
    void this.#release();
    this.#keeper = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const wasAborted = this.#call.signal.aborted;
    this.#call.abort(downloadEnded);
    this.#call[Symbol.dispose]();
    this.#underWay = [];
    const released = this.#release();
    // After a deadline or an abort the caller does not wait for the cluster.
    if (!wasAborted) await released;
  }

  async #resume(): Promise<void> {
    if (this.#file !== undefined && this.#pieces.length > 0 && !(await this.pin(this.#file))) {
      const path = this.#path;
      const line = `${JSON.stringify(path)} has changed while its reader was idle, and the earlier version was not kept`;
      throw new CodedError('ERR_LEASE_EXPIRED', line, { path });
    }
    this.#isSuspended = false;
  }

  /** A lease that cannot be revoked expires. */
  async #release(): Promise<void> {
    await this.#keeper?.revoke({}).catch(() => undefined);
  }

  /** @returns false if the file has changed, and its blocks were collected */
  async #fetchAll({ revision }: StoredFile): Promise<boolean> {
    this.#fetchAhead(this.#pieces.length);
    try {
      await Promise.all(this.#underWay);
      return true;
    } catch (error) {
      if (!hasCode(error, 'ERR_DATA_LOST')) throw error;
      if ((await this.#parts.tree.find(this.#path, this.#call))?.revision === revision) throw error;
      return false;
    }
  }

  #fetchAhead(underWayMax = blocksUnderWayMax): void {
    const room = Math.max(0, underWayMax - this.#underWay.length);
    for (const piece of this.#pieces.slice(this.#fetched, this.#fetched + room)) {
      const bytes = this.#fetch(piece);
      // The reader gets the error when it comes to this block.
      bytes.catch(() => undefined);
      this.#underWay.push(bytes);
      this.#fetched += 1;
    }
  }

  async #fetch({ name, from, to }: Piece): Promise<Uint8Array> {
    const isSmall = this.#file !== undefined && isSmallFile(this.#file.manifest);
    try {
      return (await this.#parts.blocks.get(name, this.#call, isSmall)).subarray(from, to);
    } catch (error) {
      if (!(error instanceof CodedError && error.code === 'ERR_DATA_LOST')) throw error;
      // Without its lease the block may have been collected, which is no loss.
      this.#keeper?.ended.throwIfAborted();
      const path = this.#path;
      throw new CodedError(error.code, `${JSON.stringify(path)}: ${messageOf(error)}`, {
        ...error.details,
        path,
      });
    }
  }
}

const downloadEnded = new CodedError('ERR_ABORTED', 'the read was abandoned', {});

function piecesOf(
  blocks: readonly Block[],
  { start = 0, end = Number.POSITIVE_INFINITY }: ByteRange,
): Piece[] {
  const pieces: Piece[] = [];
  let offset = 0;
  for (const block of blocks) {
    const [from, to] = [Math.max(0, start - offset), Math.min(block.size, end + 1 - offset)];
    if (from < to) pieces.push({ ...block, from, to });
    offset += block.size;
  }
  return pieces;
}
