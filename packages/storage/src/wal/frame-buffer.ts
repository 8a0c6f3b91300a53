/**
 * The buffer in which the next commit is encoded while the previous one is written.
 *
 * The position of its frames in the file is not known yet, so their checksums are masked for that position at the end,
 * by {@link FrameBuffer.place}.
 */
import { assertNever, invariant } from '@quorate/core';
import { copyToShared } from '@quorate/core/internal';
import {
  type CommitMark,
  commitFrameBytes,
  finishFrame,
  frameHeadBytes,
  frameMask,
  frameType,
  paddedBytes,
  putCommitFrame,
  putFrameHead,
  putUint53,
} from './frame.ts';
import type { EntriesRecord, LogRecord, SnapshotEnds, SnapshotRecord } from './record.ts';

/** Index, reign, time and payload length, which precede the payload of an entry in the file. */
export const entryHeadBytes = 28;
/** What precedes the hard state in a checkpoint. */
export const checkpointHeadBytes = 48;
/** What a snapshot replaces; the file stores the position in this list. */
export const snapshotReplaces: readonly SnapshotRecord['replaces'][] = ['earlier-snapshot', 'prefix', 'log'];
/** A buffer that has grown beyond this is dropped once it is empty. */
const retainedBytesMax = 16 * 1024 * 1024;
const firstBytes = 64 * 1024;

/** The state of one log where a segment begins. */
export interface Checkpoint extends SnapshotEnds {
  readonly group: number;
  readonly epoch: number;
  readonly hardState: Uint8Array | undefined;
  /** The highest index with an entry; 0 when there is none. */
  readonly lastIndex: number;
}

export class FrameBuffer {
  // Shared memory, so that the disk thread can write it without a copy.
  #bytes = new Uint8Array(new SharedArrayBuffer(firstBytes));
  #view = new DataView(this.#bytes.buffer);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** The bytes from `from` on, as a view that is valid until the buffer changes. */
  view(from = 0): Uint8Array {
    return this.#bytes.subarray(from, this.#length);
  }

  clear(): void {
    this.#length = 0;
    if (this.#bytes.byteLength > retainedBytesMax) this.#allocate(firstBytes);
  }

  /** Appends the header of a segment, which is no frame. */
  addRaw(bytes: Uint8Array): void {
    this.#reserve(bytes.byteLength);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.byteLength;
  }

  /** Leaves room for the frame at the beginning of a commit, which {@link setCommit} writes. */
  addCommit(): void {
    this.#reserve(commitFrameBytes);
    this.#length += commitFrameBytes;
  }

  /** Writes the commit frame at `at`. */
  setCommit(at: number, mark: CommitMark): void {
    putCommitFrame(this.#bytes, this.#view, at, mark);
  }

  addCheckpoint(checkpoint: Checkpoint): void {
    const { hardState, snapshot, heldAbove, lastIndex } = checkpoint;
    const at = this.#begin(
      frameType.checkpoint,
      checkpoint,
      checkpointHeadBytes + (hardState?.byteLength ?? 0),
    );
    putUint53(this.#view, at, snapshot.index);
    putUint53(this.#view, at + 8, snapshot.reign);
    putUint53(this.#view, at + 16, heldAbove.index);
    putUint53(this.#view, at + 24, heldAbove.reign);
    putUint53(this.#view, at + 32, lastIndex);
    this.#view.setUint32(at + 40, hardState === undefined ? 0 : 1, true);
    this.#view.setUint32(at + 44, 0, true);
    if (hardState !== undefined) this.#bytes.set(hardState, at + checkpointHeadBytes);
    this.#finish();
  }

  addRecord(record: LogRecord): void {
    switch (record.type) {
      case 'entries':
        this.#addEntries(record);
        return;
      case 'truncate': {
        const at = this.#begin(frameType.truncate, record, 8);
        putUint53(this.#view, at, record.after);
        this.#finish();
        return;
      }
      case 'hard-state': {
        const at = this.#begin(frameType.hardState, record, record.state.byteLength);
        this.#bytes.set(record.state, at);
        this.#finish();
        return;
      }
      case 'snapshot': {
        const at = this.#begin(frameType.snapshot, record, 24);
        putUint53(this.#view, at, record.index);
        putUint53(this.#view, at + 8, record.reign);
        putUint53(this.#view, at + 16, snapshotReplaces.indexOf(record.replaces));
        this.#finish();
        return;
      }
      case 'state-hash': {
        const at = this.#begin(frameType.stateHash, record, 8 + record.hash.byteLength);
        putUint53(this.#view, at, record.index);
        this.#bytes.set(record.hash, at + 8);
        this.#finish();
        return;
      }
      case 'forget':
      case 'drop':
        this.#begin(frameType[record.type], record, 0);
        this.#finish();
        return;
      default:
        assertNever(record, 'record of the log');
    }
  }

  #addEntries(record: EntriesRecord): void {
    const { entries } = record;
    let bodyBytes = 8;
    for (const entry of entries) bodyBytes += entryHeadBytes + entry.payload.byteLength;
    let at = this.#begin(frameType.entries, record, bodyBytes);
    const view = this.#view;
    view.setUint32(at, entries.length, true);
    view.setUint32(at + 4, 0, true);
    at += 8;
    for (const entry of entries) {
      putUint53(view, at, entry.index);
      putUint53(view, at + 8, entry.reign);
      view.setFloat64(at + 16, entry.timeMs, true);
      view.setUint32(at + 24, entry.payload.byteLength, true);
      copyToShared(entry.payload, this.#bytes, at + entryHeadBytes);
      at += entryHeadBytes + entry.payload.byteLength;
    }
    this.#finish();
  }

  /**
   * Masks all frames from `from` on, so that the byte at `from` can be written at `position`, and only there.
   */
  place(seed: number, position: number, from = 0): void {
    for (let at = from; at < this.#length; ) {
      const mask = frameMask(seed, position + at - from);
      const length = this.#view.getUint32(at + 4, true);
      this.#view.setUint32(at, (this.#view.getUint32(at, true) ^ mask) >>> 0, true);
      at += paddedBytes(length);
    }
  }

  /** Begins a frame and returns the position of its body. */
  #begin(type: number, of: { readonly group: number; readonly epoch: number }, bodyBytes: number): number {
    const length = frameHeadBytes + bodyBytes;
    this.#reserve(length + 8);
    putFrameHead(this.#view, this.#length, { length, type, group: of.group, epoch: of.epoch });
    return this.#length + frameHeadBytes;
  }

  #finish(): void {
    this.#length = finishFrame(this.#bytes, this.#view, this.#length);
  }

  #reserve(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed <= this.#bytes.byteLength) return;
    invariant(needed < 2 ** 32, 'a staging buffer stays below four gigabytes');
    const old = this.#bytes.subarray(0, this.#length);
    this.#allocate(Math.max(needed, this.#bytes.byteLength * 2));
    copyToShared(old, this.#bytes, 0);
  }

  #allocate(capacity: number): void {
    this.#bytes = new Uint8Array(new SharedArrayBuffer(capacity));
    this.#view = new DataView(this.#bytes.buffer);
  }
}
