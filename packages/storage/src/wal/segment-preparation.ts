/**
 * Prepares the next segment of a log in small pieces, while commits go to the present one.
 *
 * A commit has to wait while zeroes are being synced. The nodes of a group fill their segments at the same pace, so all
 * of them prepare the next one at the same time, and a quorum would wait. So the pieces are small beside the commits,
 * and are spread over many of them by the growth of the log.
 */

import { knownSpace } from '../disk/file-system.ts';
import { type DiskRoom, isDiskFull } from './disk-room.ts';
import { createSegment, extendSegment, type Segment, type SegmentPlace, segmentPath } from './segment.ts';

/** Small enough that syncing it takes hardly longer than syncing a commit. */
const pieceBytes = 256 * 1024;
/** A commit makes about so many times its bytes due. After a large one they share a sync, or they would fall behind. */
const duePerCommitByte = 3;
/** Zeroes take at most this share of the free space. Other nodes on the same disk need the rest to form a quorum. */
const shareOfFreeSpace = 1 / 8;
/** What a segment gets beyond its first commit, however small its share is. */
const spareBytes = 64 * 1024;

export class SegmentPreparation {
  readonly #place: SegmentPlace;
  readonly #room: DiskRoom;
  readonly #sequence: number;
  readonly #sizeBytes: number;
  /** The segment that an earlier process prepared; its zeroes are synced. */
  #left: Segment | undefined;
  /** Its name and its zeroes are synced. */
  #segment: Segment | undefined;
  readonly #background: Promise<void>;
  /** How many bytes may be prepared by now. */
  #dueBytes = 0;
  /** Of the latest commit. */
  #commitBytes = 0;
  #onDue: (() => void) | undefined;
  /** Set when the log waits for the segment, or no longer needs it. */
  #isBackgroundOver = false;

  /** @param wanted `left`: what an earlier process prepared, if anything */
  constructor(
    place: SegmentPlace,
    room: DiskRoom,
    wanted: { readonly sequence: number; readonly sizeBytes: number; readonly left: Segment | undefined },
  ) {
    this.#place = place;
    this.#room = room;
    this.#sequence = wanted.sequence;
    this.#sizeBytes = wanted.sizeBytes;
    this.#left = wanted.left;
    this.#background = this.#prepare();
    // A failure matters only when the segment is needed, and is reported then.
    this.#background.catch(() => undefined);
  }

  /** Allows the background work to reach this part of the segment; 1 or more: all of it. */
  advance(part: number, commitBytes: number): void {
    this.#commitBytes = commitBytes;
    this.#dueBytes = Math.max(this.#dueBytes, Math.min(1, part) * this.#sizeBytes);
    if (this.#dueBytes > (this.#segment?.sizeBytes ?? 0)) this.#onDue?.();
  }

  /**
   * Prepares the rest at once, because the segment is needed, and waits while the disk is full. Resolves with a segment
   * whose name and zeroes survive a power failure. It may be shorter than planned when the disk has little room, but
   * has at least `neededBytes`.
   */
  async finish(neededBytes: number): Promise<Segment> {
    this.#endBackground();
    try {
      await this.#background;
      return await this.#room.untilThere(() => this.#fill(neededBytes));
    } catch (error) {
      await this.#closeFile().catch(() => undefined);
      throw error;
    }
  }

  /** Stops the preparation; the next process uses what there is. */
  async close(): Promise<void> {
    this.#endBackground();
    await this.#background.catch(() => undefined);
    await this.#closeFile();
  }

  async #prepare(): Promise<void> {
    while (!this.#isBackgroundOver && (this.#segment?.sizeBytes ?? 0) < this.#sizeBytes) {
      try {
        this.#segment ??= await this.#begin();
        const { sizeBytes } = this.#segment;
        await this.#due(sizeBytes);
        if (this.#isBackgroundOver) return;
        const bytes = Math.min(this.#dueBytes - sizeBytes, duePerCommitByte * this.#commitBytes);
        const pieces = Math.max(1, Math.floor(bytes / pieceBytes));
        const wantedBytes = Math.min(sizeBytes + pieces * pieceBytes, this.#sizeBytes);
        if (wantedBytes > (await this.#shareBytes())) return;
        await extendSegment(this.#segment, wantedBytes);
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        // There may be room again when the log has grown by another piece, or needs the segment.
        await this.#due(this.#dueBytes + pieceBytes);
      }
    }
  }

  async #begin(): Promise<Segment> {
    const { fileSystem, directory } = this.#place;
    const segment = this.#left ?? (await createSegment(this.#place, this.#sequence));
    this.#left = undefined;
    try {
      await fileSystem.syncDirectory(directory);
      return segment;
    } catch (error) {
      // It is not known whether its name survives, so the file is made again if it is needed.
      await segment.file.close().catch(() => undefined);
      if (isDiskFull(error)) await fileSystem.remove(segmentPath(directory, this.#sequence));
      throw error;
    }
  }

  async #fill(neededBytes: number): Promise<Segment> {
    this.#segment ??= await this.#begin();
    const segment = this.#segment;
    const allowedBytes = Math.max(neededBytes + spareBytes, await this.#shareBytes());
    try {
      await extendSegment(segment, Math.max(neededBytes, Math.min(this.#sizeBytes, allowedBytes)));
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      // The part that fitted the disk may be enough. It is written again, because no sync has covered it.
      await extendSegment(segment, await segment.file.sizeBytes());
      if (segment.sizeBytes < neededBytes) throw error;
    }
    return segment;
  }

  async #shareBytes(): Promise<number> {
    const space = await knownSpace(this.#place.fileSystem, this.#place.directory);
    if (space === undefined) return Number.POSITIVE_INFINITY;
    return Math.floor((space.freeBytes * shareOfFreeSpace) / spareBytes) * spareBytes;
  }

  async #due(doneBytes: number): Promise<void> {
    while (!this.#isBackgroundOver && this.#dueBytes <= doneBytes) {
      await new Promise<void>((resolve) => {
        this.#onDue = resolve;
      });
    }
  }

  #endBackground(): void {
    this.#isBackgroundOver = true;
    this.#onDue?.();
  }

  async #closeFile(): Promise<void> {
    await (this.#segment ?? this.#left)?.file.close();
  }
}
