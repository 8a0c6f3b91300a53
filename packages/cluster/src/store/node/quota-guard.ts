/** Follows how full etcd is: it warns, limits histories, holds back snapshots that would exceed the quota, and rejects new data before that. */

import type { MemoryRoom } from '@quorate/consensus/replica/memory/memory-gate';
import type { HistoryBudget } from '@quorate/consensus/state/built-in';
import { type Clock, CodedError } from '@quorate/core';
import type { Keys } from '@quorate/storage/stores/keys';
import type { Space, Store } from '@quorate/storage/stores/store';
import { CompactionCost } from './compaction-cost.ts';

const measureEveryMs = 10_000;
const measureFullEveryMs = 1_000;
/** Shares of the quota. A new etcd has not been compacted yet, whatever its settings, so a little history is no sign. */
const shares = {
  unmeasured: 0.02,
  uncompacted: 0.1,
  filling: 1 / 16,
  spare: 0.5,
  nearlyFull: 0.8,
  full: 0.85,
  snapshots: 0.92,
};
/** etcd holds a state about five times, so its histories get small shares of the quota. */
const budgetShares = { filling: 1 / 16, nearlyFull: 1 / 128, log: 1 / 128 };
/**
 * Each commit of etcd copies the pages that it changes, which hold several chunks, and frees the old ones only later. So a
 * snapshot briefly takes this much beyond its size: the least of a multiple of it, a share of the quota, and a copy plus a constant.
 */
const overheadMax = { factor: 3, share: 1 / 4, bytes: 16 * 2 ** 20 };
const shorteningMax = 16;
/** A database that has grown by this factor since an alarm has been given a larger quota. */
const raisedQuotaFactor = 1.25;
const historyMsMax = 24 * 3_600_000;

export interface QuotaGuardParts {
  readonly store: Pick<Store, 'space' | 'refreshSpace'>;
  readonly keys: Keys;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly warn: (message: string) => void;
}

export class QuotaGuard {
  readonly compaction = new CompactionCost();
  readonly #parts: QuotaGuardParts;
  /** The sizes of the snapshots that this instance is writing, by group. */
  readonly #reserved = new Map<string, number>();
  /** The sizes that the snapshots of groups will have after their conversion into pages, until the first is saved. */
  readonly #conversions = new Map<string, number>();
  /** The groups whose snapshot does not fit. */
  readonly #waiting = new Set<string>();
  #space: Space | undefined;
  /** A revision that has not been seen compacted. */
  #history = { revision: 1, usedBytes: 0, atMs: Number.NEGATIVE_INFINITY };
  /** Undefined until etcd has answered. */
  #measureAtMs: number | undefined;
  #unmeasuredBytes = 0;
  /** After an alarm, this approximates the real quota. */
  #peakBytes = 0;
  /** The peak at the last alarm, or 0. */
  #alarmBytes = 0;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;
  /** Whether etcd answers, but does not tell its size. */
  #isSizeHidden = false;
  #told: readonly string[] = [];

  constructor(parts: QuotaGuardParts) {
    this.#parts = parts;
  }

  /** An assumed quota rejects no command, because the real one may be larger. */
  get isKnown(): boolean {
    return this.#space?.isQuotaKnown === true;
  }

  /** Whether there is room for snapshots that only make starts faster. */
  get hasSpareRoom(): boolean {
    const space = this.#space;
    if (space === undefined) return true;
    return (
      space.usedBytes + this.#unmeasuredBytes <
      shares.spare * Math.min(space.quotaBytes, this.#provenQuotaBytes)
    );
  }

  /** Why etcd may run out of space, each as the rest of a sentence that begins with the node's name. */
  get warnings(): readonly string[] {
    if (this.#isSizeHidden)
      return [
        'cannot watch the quota of etcd, which denies this role its status: update etcd to 3.6.12 or later, or let the instance read its /metrics',
      ];
    if (this.#space === undefined) return [];
    const { sizeBytes, usedBytes, quotaBytes } = this.#space;
    const quota = `its quota of ${Math.round(quotaBytes / 2 ** 20)} MiB`;
    const advice = 'or raise the quota. If it has another quota, set storage.etcd.quotaBytes';
    const warnings: string[] = [];
    if (sizeBytes >= shares.nearlyFull * quotaBytes)
      warnings.push(
        `uses an etcd that has filled over ${100 * shares.nearlyFull} % of ${quota}: compact and defragment it, ${advice}`,
      );
    if (this.#waiting.size > 0)
      warnings.push(
        `uses an etcd that has no room for a snapshot in ${quota}: delete data and compact it, ${advice}`,
      );
    const history = this.#history;
    const isOld = this.#parts.clock.nowMs() - history.atMs > historyMsMax;
    if (isOld && usedBytes - history.usedBytes >= shares.uncompacted * quotaBytes) {
      const fault = history.revision === 1 ? 'has never been compacted' : 'keeps over a day of history';
      warnings.push(`uses an etcd that ${fault}: set its --auto-compaction-retention, or it will fill up`);
    }
    return warnings;
  }

  /**
   * Undefined while etcd has plenty of space. Trimming begins early, because it frees nothing until a smaller snapshot
   * has been saved and etcd has been compacted.
   */
  get historyBudget(): HistoryBudget | undefined {
    const share = ((this.#space?.usedBytes ?? 0) + this.#unmeasuredBytes) / this.#provenQuotaBytes;
    const isNearlyFull = share >= shares.nearlyFull || this.isFull;
    if (!isNearlyFull && share < shares.filling) return undefined;
    const budgetShare = isNearlyFull ? budgetShares.nearlyFull : budgetShares.filling;
    // Results are not dropped for a shortage that the next compaction may end.
    const includesResults = share >= shares.nearlyFull || (isNearlyFull && this.#compactionBytes === 0);
    return { bytesMax: budgetShare * this.#provenQuotaBytes, includesResults };
  }

  /** Each group keeps up to two such intervals of its log, so they are shortened while a small quota fills. */
  snapshotInterval(everyBytes: number): number {
    if (this.historyBudget === undefined) return everyBytes;
    const bytes = budgetShares.log * this.#provenQuotaBytes;
    return Math.min(everyBytes, Math.max(bytes, everyBytes / shorteningMax));
  }

  /** Infinite unless it is known or an alarm has shown it: nothing is dropped for a quota that is only assumed. */
  get #provenQuotaBytes(): number {
    if (this.#space?.isQuotaKnown === true) return this.#space.quotaBytes;
    return this.#peakBytes < raisedQuotaFactor * this.#alarmBytes
      ? this.#alarmBytes
      : Number.POSITIVE_INFINITY;
  }

  /** The space that is kept free for the next compaction, if it is more than the usual margin covers. */
  get #compactionBytes(): number {
    const bytes = Math.min(this.compaction.bytes, (this.#space?.usedBytes ?? 0) + this.#unmeasuredBytes);
    return this.isKnown && bytes > shares.unmeasured * this.#provenQuotaBytes ? bytes : 0;
  }

  /** etcd has raised its alarm. Never rejects. */
  async noteAlarm(): Promise<void> {
    await this.measure();
    this.#alarmBytes = this.#peakBytes;
  }

  /** Adds a shortage of space to those of memory, so that the same commands are rejected. */
  limit(memory: MemoryRoom | undefined): MemoryRoom {
    const description = 'delete data and compact etcd, or raise its quota and storage.etcd.quotaBytes';
    const shortage = { isConfirmed: true, hasReserve: true, description, resource: 'quota' } as const;
    return {
      shortageAmong: (members) => {
        const ofMemory = memory?.shortageAmong(members);
        if (ofMemory !== undefined) return ofMemory;
        if (this.#isRecovering) return { ...shortage, limitsEveryMachine: true };
        return this.isFull ? shortage : undefined;
      },
      rechecks: () => memory?.rechecks?.() ?? false,
      mayOverflow: (pendingBytes, members) => memory?.mayOverflow(pendingBytes, members) ?? false,
      hasRoomForBuffers: (bytes) => memory?.hasRoomForBuffers?.(bytes) ?? true,
      pendingBesides: (waiting, batchBytes) => memory?.pendingBesides(waiting, batchBytes) ?? 0,
    };
  }

  /** etcd has answered a request that wrote so many bytes. */
  answered(bytes: number): void {
    this.#measureAtMs ??= this.#parts.clock.nowMs();
    this.#unmeasuredBytes += bytes;
  }

  tick(): void {
    if (this.#measureAtMs === undefined) return;
    const hasGrown =
      this.#space &&
      this.#unmeasuredBytes > shares.unmeasured * Math.min(this.#space.quotaBytes, this.#provenQuotaBytes);
    // The rejections may begin between two measurements.
    if (this.isFull)
      this.#measureAtMs = Math.min(this.#measureAtMs, this.#parts.clock.nowMs() + measureFullEveryMs);
    if (hasGrown || this.#parts.clock.nowMs() >= this.#measureAtMs) void this.measure();
  }

  /** Never rejects. Outages are reported by the other requests. */
  async measure(): Promise<void> {
    const { store, keys, clock } = this.#parts;
    this.#measureAtMs = clock.nowMs() + measureEveryMs;
    this.#unmeasuredBytes = 0;
    const space = await store.space?.(keys.id, this.#history.revision).catch((error: unknown) => {
      this.#isSizeHidden ||= error instanceof CodedError && error.details['hidesSize'] === true;
      this.#tell();
      return undefined;
    });
    if (space === undefined) return;
    this.#isSizeHidden = false;
    this.#space = space;
    this.compaction.measured(space);
    this.#peakBytes = Math.max(this.#peakBytes, space.sizeBytes);
    if (this.#compactionBytes > 0)
      await this.compaction
        .update(async (revision) => (await store.space?.(keys.id, revision))?.wasCompacted === true)
        .catch(() => undefined);
    if (this.isFull || this.#isRecovering) {
      this.#measureAtMs = clock.nowMs() + measureFullEveryMs;
      store.refreshSpace?.().catch(() => undefined);
    }
    if (space.wasCompacted) this.#history = { ...space, atMs: clock.nowMs() };
    this.#tell();
  }

  /** Sets space aside for a snapshot until {@link release}. @returns false if there is not enough */
  reserve(group: string, bytes: number): boolean {
    const space = this.#limitedSpace;
    if (space !== undefined) {
      const neededBytes = [...this.#reserved.values()].reduce((sum, each) => sum + each, bytes);
      // Only a snapshot can free the log, so one that takes little of the remaining space is never held back.
      const usedBytes = space.usedBytes + this.#compactionBytes + overheadOf(neededBytes, space);
      const freeBytes = space.quotaBytes - usedBytes;
      const isSmall = neededBytes < Math.max(shares.unmeasured * space.quotaBytes, freeBytes / 2);
      if (!isSmall && usedBytes + neededBytes > shares.snapshots * space.quotaBytes) return false;
    }
    this.#reserved.set(group, bytes);
    return true;
  }

  /**
   * A conversion cannot be undone, so there has to be room for two of its snapshots: one stays while the next is written.
   * @returns the quota that would be needed, if the present one is too small
   */
  async reserveConversion(group: string, bytes: number): Promise<number | undefined> {
    if (this.#space === undefined) await this.measure();
    this.#conversions.set(group, bytes);
    const space = this.#limitedSpace;
    if (space === undefined) return undefined;
    const allBytes = [...this.#conversions.values()].reduce((sum, each) => sum + each);
    const usedBytes = space.usedBytes + this.#unmeasuredBytes + this.#compactionBytes;
    const overheadBytes = overheadOf(allBytes, { ...space, quotaBytes: Number.POSITIVE_INFINITY });
    const neededBytes = (usedBytes + 2 * allBytes + overheadBytes) / shares.snapshots;
    if (neededBytes <= space.quotaBytes) return undefined;
    this.releaseConversion(group);
    return neededBytes;
  }

  releaseConversion(group: string): void {
    this.#conversions.delete(group);
  }

  /** Undefined if the quota cannot be told. A database that is larger than the assumed quota has another one. */
  get #limitedSpace(): Space | undefined {
    const space = this.#space;
    return space !== undefined && (space.isQuotaKnown || space.sizeBytes <= space.quotaBytes)
      ? space
      : undefined;
  }

  /** How much the snapshot of this group can still write. Commands and other instances do not respect its reservation. */
  bytesLeftFor(group: string): number {
    const [space, bytes] = [this.#space, this.#reserved.get(group)];
    if (space?.isQuotaKnown !== true || bytes === undefined) return Number.POSITIVE_INFINITY;
    // The measurement includes most of the overhead by now.
    return (
      space.quotaBytes -
      space.usedBytes -
      this.#unmeasuredBytes -
      this.#compactionBytes -
      overheadOf(bytes, space) / 4
    );
  }

  /** The snapshot of this group waits for space until {@link release}. */
  noteWaiting(group: string): void {
    // The reservations of other groups are estimates, and end soon.
    if (this.#reserved.size === 0) this.#waiting.add(group);
    this.#tell();
  }

  /** A snapshot is due, but is not saved before `untilMs` because of an alarm. */
  notePaused(untilMs: number): void {
    this.#pausedUntilMs = untilMs;
  }

  release(group: string): void {
    this.#reserved.delete(group);
    this.#waiting.delete(group);
  }

  /** Whether commands that add data are rejected. */
  get isFull(): boolean {
    const space = this.#space;
    if (space?.isQuotaKnown !== true) return false;
    return (
      this.#waiting.size > 0 ||
      space.usedBytes + this.#unmeasuredBytes + this.#compactionBytes >= shares.full * space.quotaBytes
    );
  }

  /** Without snapshots, the log could take the space that the operator has freed, and no compaction would free it again. */
  get #isRecovering(): boolean {
    if (this.#space === undefined || this.#parts.clock.nowMs() >= this.#pausedUntilMs) return false;
    return this.#space.usedBytes + this.#unmeasuredBytes > this.#peakBytes / 2;
  }

  #tell(): void {
    const { warnings } = this;
    for (const warning of warnings)
      if (!this.#told.includes(warning)) this.#parts.warn(`this instance ${warning}`);
    this.#told = warnings;
  }
}

function overheadOf(bytes: number, { quotaBytes }: Space): number {
  return Math.min(overheadMax.factor * bytes, overheadMax.share * quotaBytes, bytes + overheadMax.bytes);
}
