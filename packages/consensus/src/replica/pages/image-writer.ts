/**
 * Stores an image while it is received. Its pages go directly into the file that the database will use, and the rest
 * becomes a snapshot that refers to that file. So a transfer takes the space of one copy.
 *
 * Only the pages survive a restart. The writer then takes the beginning of the image again, and skips those that it has.
 */
import { crc32 } from 'node:zlib';
import { CodedError } from '@quorate/core';
import { copyToShared } from '@quorate/core/internal';
import type { SnapshotMeta, SnapshotStore, SnapshotWriter } from '@quorate/storage/internal';
import { writeStamp } from '../../state/pages/page-file.ts';
import type { PageFile, PageFolder } from '../../state/pages/page-folder.ts';
import {
  chunkPages,
  encodeHead,
  headAtStart,
  type ImageHead,
  isIntact,
  pageBytes,
  pagesIn,
} from '../../state/pages/page-format.ts';

const stagedBytesMax = chunkPages * pageBytes;
/** With more, the syncs of the log would have to wait. After a crash, so much of the end of the file is not trusted. */
const unsyncedBytesMax = 16 * stagedBytesMax;
/** The head of an image is shorter than this. */
const headBytesMax = 1_024;

export interface ImageWriterParts {
  readonly snapshots: SnapshotStore;
  readonly folder: PageFolder;
  readonly image: SnapshotMeta;
  /** Identifies the bytes of the image. */
  readonly transfer: number;
}

export class ImageWriter {
  /** The offset in the image at which `append` continues. It also advances during a call, which shows progress. */
  nextOffset = 0;
  readonly #parts: ImageWriterParts;
  readonly #target: PageFile;
  readonly #staged = Buffer.from(new SharedArrayBuffer(stagedBytesMax));
  #stagedBytes = 0;
  #storedBytes = 0;
  /** The chunks so far, until the head is known. */
  readonly #beginning: Buffer[] = [];
  /** It stays undefined for a snapshot from before the group had a database, which is stored as it is. */
  #head: ImageHead | undefined;
  #snapshot: SnapshotWriter | undefined;

  /** @throws CodedError ERR_DISK_FULL, ERR_DISK_FAILED */
  static async open(parts: ImageWriterParts): Promise<ImageWriter> {
    const { snapshots, folder, image, transfer } = parts;
    // This frees the space of a partial image that release 0.2.0 has left among the snapshots.
    await (await snapshots.resume(image, transfer)).abort();
    const writer = new ImageWriter(parts, await folder.openPartial(image.index, transfer));
    await writer.#resume().catch(async (error: unknown) => {
      await writer.abort();
      throw error;
    });
    return writer;
  }

  private constructor(parts: ImageWriterParts, target: PageFile) {
    this.#parts = parts;
    this.#target = target;
  }

  /** @throws CodedError ERR_FRAME_INVALID, ERR_DISK_FULL, ERR_DISK_FAILED */
  async append(chunk: Uint8Array): Promise<void> {
    if (this.#head !== undefined) return this.#appendPages(chunk);
    this.nextOffset += chunk.length;
    if (this.#snapshot !== undefined) return this.#snapshot.append(chunk);
    const { snapshots, image } = this.#parts;
    this.#beginning.push(Buffer.from(chunk));
    const headAt = 4 + Buffer.concat(this.#beginning.slice(0, 4), 4).readUInt32BE();
    if (this.nextOffset < Math.min(headAt + headBytesMax, image.sizeBytes)) return;
    const beginning = Buffer.concat(this.#beginning.splice(0));
    const { head, bytes = 0 } = headAtStart(beginning.subarray(headAt)) ?? {};
    this.#snapshot = await snapshots.create(image);
    if (head === undefined) return this.#snapshot.append(beginning);
    const pagesAt = headAt + bytes;
    if (head.format !== 1 || pagesAt + head.count * pageBytes !== image.sizeBytes) throw invalid('its head');
    this.#head = head;
    await this.#snapshot.append(beginning.subarray(0, headAt));
    this.nextOffset = pagesAt + this.#storedBytes;
    await this.#appendPages(beginning.subarray(this.nextOffset));
  }

  /** The file is durable under its final name before the snapshot that refers to it exists. */
  async commit(): Promise<void> {
    const { folder, image, transfer } = this.#parts;
    if (this.#head !== undefined) {
      const stamp = 2 * (crc32(`${image.index} ${transfer}`) >>> 1);
      await this.#flush();
      await writeStamp(this.#target, stamp + 1);
      await folder.keep(this.#target);
      const file = this.#target.number;
      await this.#snapshot?.append(
        encodeHead({ ...this.#head, format: 2, changed: 0, file, before: [], stamp }),
      );
    }
    await this.#snapshot?.commit();
    this.#snapshot = undefined;
    await this.#close(false);
  }

  abort(): Promise<void> {
    return this.#close(false);
  }

  /** Keeps the pages for the next start. */
  suspend(): Promise<void> {
    return this.#close(true);
  }

  async #close(keepsPartial: boolean): Promise<void> {
    const { folder } = this.#parts;
    folder.space.release(this);
    await folder.release(this.#target);
    if (!keepsPartial) await folder.removePartials();
    await this.#snapshot?.abort();
  }

  async #resume(): Promise<void> {
    const { file } = this.#target;
    const sizeBytes = await file.sizeBytes();
    // The file grows beyond a multiple of this size only after a sync.
    this.#storedBytes = Math.max(0, Math.ceil(sizeBytes / unsyncedBytesMax) - 1) * unsyncedBytesMax;
    if (sizeBytes > 0) await file.truncate(this.#storedBytes);
    await this.#reserve();
  }

  async #appendPages(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; ) {
      const part = bytes.subarray(at, at + stagedBytesMax - this.#stagedBytes);
      copyToShared(part, this.#staged, this.#stagedBytes);
      this.#stagedBytes += part.length;
      this.nextOffset += part.length;
      at += part.length;
      if (this.#stagedBytes === stagedBytesMax) await this.#flush();
    }
  }

  async #flush(): Promise<void> {
    const pages = this.#staged.subarray(0, this.#stagedBytes);
    if (pages.length === 0) return;
    for (const [number, page] of pagesIn(pages, this.#storedBytes / pageBytes))
      if (!isIntact(page, number)) throw invalid(`page ${number}`);
    await this.#target.file.write([pages], this.#storedBytes);
    this.#storedBytes += pages.length;
    this.#stagedBytes = 0;
    if (this.#storedBytes % unsyncedBytesMax !== 0) return;
    await this.#target.file.datasync();
    // Something else may have taken the space meanwhile.
    await this.#reserve();
  }

  #reserve(): Promise<void> {
    return this.#parts.folder.space.reserve(this, this.#parts.image.sizeBytes, this.#storedBytes);
  }
}

function invalid(part: string): CodedError {
  return new CodedError(
    'ERR_FRAME_INVALID',
    `the received database is discarded, because ${part} is damaged`,
    {},
  );
}
