/** What the states on disk of one node share: a budget for unsaved changes, one for kept entries, and the scan for damage. */
import type { Clock, Timer } from '@quorate/core';
import type { SnapshotPlace } from '../snapshots/state-file.ts';

export interface UnsavedGroup {
  /** Whether `save` may be called now. */
  readonly canSave: boolean;
  save(): void;
  /** See `StoredPages.scan`. It never rejects. A scratch file needs none, because its damage loses nothing. */
  scan?(first: number): Promise<number | undefined>;
}

export interface PagedGroup extends UnsavedGroup {
  readonly images: { needs(index: number): boolean };
  compact(place: SnapshotPlace): void;
}

/** The entries between two snapshots of a group. */
interface Stretch {
  readonly group: PagedGroup;
  readonly end: SnapshotPlace;
  readonly bytes: number;
}

const savingMax = 8;
/** So many times the usual entries are kept for a peer that is getting an image. */
const transferFactor = 8;
/** A step reads 1 MiB. */
const scanStepMs = 500;
const firstScanMs = 60_000;
const scanRestMs = 6 * 3_600_000;

export class NodePages {
  /** The sum over all groups. */
  unsavedBytes = 0;
  /** How many groups are being saved. */
  saving = 0;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #unsaved = new Map<UnsavedGroup, number>();
  /** Oldest first. */
  readonly #kept = new Set<Stretch>();
  #keptBytes = 0;
  #scanTimer: Timer | undefined;

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  count(group: UnsavedGroup, unsavedBytes: number): void {
    this.unsavedBytes += unsavedBytes - (this.#unsaved.get(group) ?? 0);
    this.#unsaved.set(group, unsavedBytes);
    if (this.#scanTimer === undefined) this.#scanAfter(firstScanMs, [], 0);
  }

  leave(group: UnsavedGroup): void {
    this.count(group, 0);
    this.#unsaved.delete(group);
    this.forgetEntries(group);
    if (this.#unsaved.size > 0) return;
    this.#scanTimer?.cancel();
    this.#scanTimer = undefined;
  }

  /** Saves the group for which that frees most, which may be an idle one. One far below the average is not worth it. */
  saveLargest(): void {
    if (this.saving >= savingMax) return;
    let largest: UnsavedGroup | undefined;
    let most = this.unsavedBytes / this.#unsaved.size / 2;
    for (const [group, bytes] of this.#unsaved)
      if (bytes > most && group.canSave) [largest, most] = [group, bytes];
    largest?.save();
  }

  /** A peer that misses one entry needs the whole state, so entries are dropped only when `bytesMin` of later ones remain. */
  keepEntries(stretch: Stretch, bytesMin: number): void {
    this.#kept.add(stretch);
    this.#keptBytes += stretch.bytes;
    let laterBytes = this.#keptBytes;
    for (const old of this.#kept) {
      laterBytes -= old.bytes;
      if (laterBytes < bytesMin) return;
      if (laterBytes < transferFactor * bytesMin && old.group.images.needs(old.end.index)) continue;
      this.#forget(old);
      old.group.compact(old.end);
    }
  }

  forgetEntries(group: UnsavedGroup): void {
    for (const stretch of this.#kept) if (stretch.group === group) this.#forget(stretch);
  }

  #forget(stretch: Stretch): void {
    this.#kept.delete(stretch);
    this.#keptBytes -= stretch.bytes;
  }

  /** @param left the groups of this round, of which the last is being scanned; empty to begin a round */
  #scanAfter(delayMs: number, left: UnsavedGroup[], first: number): void {
    const timer = this.#clock.after(delayMs, async () => {
      if (left.length === 0) left.push(...this.#unsaved.keys());
      const next = await left.at(-1)?.scan?.(first);
      if (next === undefined) left.pop();
      if (this.#scanTimer === timer)
        this.#scanAfter(left.length === 0 ? scanRestMs : scanStepMs, left, next ?? 0);
    });
    this.#scanTimer = timer;
  }
}
