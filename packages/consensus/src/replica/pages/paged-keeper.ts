/**
 * Saves a state on disk. The order makes it safe: the changed pages become a durable snapshot, then the log names that,
 * and only then are they merged into the file of the state.
 */
import { hasCode, invariant, messageOf, type Timer } from '@quorate/core';
import type { SnapshotMeta, SnapshotPosition } from '@quorate/storage/internal';
import type { LogIndex } from '../../protocols/protocol.ts';
import { replayMsPerByte, shortReplayMs } from '../../state/replay-time.ts';
import type { SnapshotKeeperOptions } from '../snapshots/snapshot-keeper.ts';
import { SnapshotPace } from '../snapshots/snapshot-pace.ts';
import { pageFileOf, type SnapshotPlace, saveSnapshot } from '../snapshots/state-file.ts';
import type { DiskRoom } from './disk-gate.ts';
import { ImageWriter } from './image-writer.ts';
import { Images } from './images.ts';
import type { NodePages, PagedGroup } from './node-pages.ts';

export interface PagedKeeperOptions extends SnapshotKeeperOptions {
  /** False while the state is being replaced, or the replica moves to another epoch. */
  readonly isSteady: () => boolean;
  /** Hands the lead to another member, if this replica has it. */
  readonly yieldLead: () => void;
  /** Default: disk space is not limited. */
  readonly disk?: DiskRoom | undefined;
}

/** The budget for changed pages is this share of `everyBytes`, but at least these bytes. */
const budgetShare = 1 / 4;
const budgetBytesMin = 64 * 1024;
/** A start applies the commands since the snapshot again, so they count even if they all change the same page. */
const bytesPerCommand = 256;
/** As multiples of the budget: when a save stops pausing, and when commands wait for it. */
const [urgentLoad, fullLoad] = [1.5, 3];
/** The same for all groups of the node together: when the largest is saved, and when commands wait. */
const [nodeDueLoad, nodeFullLoad] = [2, 4];

export class PagedKeeper implements PagedGroup {
  readonly images: Images;
  /** Why the last save has failed, if it has. */
  failure: string | undefined;
  readonly #options: PagedKeeperOptions;
  readonly #node: NodePages;
  readonly #entryBytes: number;
  readonly #budgetBytes: number;
  #newest: SnapshotPlace | undefined;
  #lastApplied: SnapshotPlace | undefined;
  #changedAt = 0 as LogIndex;
  /** Payload bytes since the newest snapshot. */
  #bytesSince = 0;
  /** Of the pages in the last snapshot. */
  #savedPageBytes = 0;
  /** Counts the received snapshots, each of which makes a save in progress obsolete. */
  #installs = 0;
  #written: Promise<void>;
  #isWriting = false;
  /** Set while the receiver of an image holds back saves. It ends that wait, because a failed log never answers. */
  #interruptReceiver: (() => void) | undefined;
  #isWanted = false;
  #isImageWanted = false;
  #isStopped = false;
  /** Set during the pause after a failed save. */
  #retry: Timer | undefined;
  /** Set while commands wait. */
  #release: (() => void) | undefined;

  /** @param written the last write of the keeper before this one */
  constructor(options: PagedKeeperOptions, written: Promise<void>) {
    this.#options = options;
    this.#written = written;
    this.#node = options.budgets.pages;
    this.images = new Images(options.clock);
    this.#entryBytes = Math.min(options.everyBytes, options.budgetBytes ?? options.everyBytes);
    this.#budgetBytes = Math.max(budgetShare * this.#entryBytes, budgetBytesMin);
    this.#newest = options.countsFrom;
    this.#lastApplied = options.standsAt;
    // This includes the group in the scan, even if it never gets a command.
    this.#count();
  }

  get unsaved(): LogIndex | undefined {
    return this.#changedAt > (this.#newest?.index ?? 0) ? this.#changedAt : undefined;
  }

  get written(): Promise<void> {
    return this.#written;
  }

  get canSave(): boolean {
    const isBusy = this.#isWriting || this.#interruptReceiver !== undefined || this.#retry !== undefined;
    return !isBusy && this.#options.saving?.allowsSnapshots !== false && this.#steadyPlace !== undefined;
  }

  applied(place: SnapshotPlace, payloadBytes: number): void {
    this.#lastApplied = place;
    if (payloadBytes > 0) this.#changedAt = place.index;
    this.#bytesSince += payloadBytes;
  }

  countsFrom(place: SnapshotPlace): void {
    this.#newest = place;
    this.#lastApplied = place;
    this.#bytesSince = 0;
    this.#installs += 1;
    this.#node.forgetEntries(this);
    this.images.releaseAll();
    this.#hold(false);
  }

  want(): void {
    this.#isWanted = true;
    this.takeIfDue();
  }

  /** Provides an image that `helps`. If the state cannot give one yet, the exchange is told when to ask again. */
  prepareImage(helps: (position: SnapshotPosition) => boolean): boolean {
    const { group, state } = this.#options;
    const [latest, place] = [this.images.latest(), this.#steadyPlace];
    if (latest !== undefined && helps(latest)) return true;
    const isPossible = place !== undefined && helps({ group, ...place });
    if (isPossible) this.images.add({ group, ...place }, state.image());
    else this.#isImageWanted = true;
    return isPossible;
  }

  /** Begins or resumes to store an image. A copy that was received earlier, but never installed, makes room first. */
  async receive(image: SnapshotMeta, transfer: number): Promise<ImageWriter> {
    const {
      group,
      snapshots,
      state: { folder },
    } = this.#options;
    invariant(folder !== undefined, 'the state is on disk');
    await this.betweenSaves(async () => {
      await folder.removeUnused(this.#newest && (await pageFileOf(snapshots, { group, ...this.#newest })));
    }).catch((error: unknown) => {
      // The image is about to replace the damaged snapshot.
      if (!hasCode(error, 'ERR_LOG_CORRUPT')) throw error;
    });
    return ImageWriter.open({ snapshots, folder, image, transfer });
  }

  /**
   * Runs the task while the log durably names the newest snapshot and no save is in progress, or not at all after a stop.
   * A save removes every file but its own, so it must not overlap with the completion of an image.
   */
  async betweenSaves(task: () => Promise<void>): Promise<void> {
    if (this.#isStopped) return;
    try {
      await new Promise<void>((resolve, reject) => {
        this.#interruptReceiver = resolve;
        this.#written.then(() => this.#options.log.append([], resolve)).catch(reject);
      });
      if (!this.#isStopped) await task();
    } finally {
      this.#interruptReceiver = undefined;
      this.takeIfDue();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#interruptReceiver?.();
    this.#retry?.cancel();
    this.#node.leave(this);
    this.images.releaseAll();
  }

  takeIfDue(): void {
    if (this.#isStopped) return;
    const { state, replica, disk } = this.#options;
    disk?.review();
    const load = this.#count();
    const nodeLoad = this.#node.unsavedBytes / this.#budgetBytes;
    const isFull = load >= fullLoad || (load > 0 && nodeLoad >= nodeFullLoad);
    const isNeeded = this.#isWanted || state.isSnapshotOutdated || state.pages?.hasSecondCopy === true;
    if ((load >= 1 || isFull || isNeeded || this.#isShortOfDisk || this.#isDueByTime) && this.canSave)
      this.save();
    else if (nodeLoad >= nodeDueLoad) this.#node.saveLargest();
    this.#hold(isFull && (this.#isWriting || this.#retry !== undefined) && this.#place !== undefined);
    if (!this.#isImageWanted) return;
    this.#isImageWanted = false;
    replica.exchange.taken();
  }

  save(): void {
    const { clock, state, pauseMs } = this.#options;
    const isUrgent = (): boolean =>
      this.#isStopped || this.#release !== undefined || this.#count() >= urgentLoad;
    this.#isWriting = true;
    this.#isWanted = false;
    this.#node.saving += 1;
    this.#written = this.#tryToWrite(new SnapshotPace({ clock, state, isUrgent })).then((isDone) => {
      this.#isWriting = false;
      this.#node.saving -= 1;
      if (!isDone && !this.#isStopped)
        this.#retry = clock.after(pauseMs, () => {
          this.#retry = undefined;
          this.want();
        });
      this.takeIfDue();
    });
  }

  async takeLast(): Promise<void> {
    await this.#written;
    if (this.unsaved !== undefined) await this.#tryToWrite(undefined);
  }

  compact(place: SnapshotPlace): void {
    this.#options.replica.compacted(place);
  }

  async scan(first: number): Promise<number | undefined> {
    // Damage has stopped the replica by the time the scan rejects.
    return this.#isStopped ? undefined : this.#options.state.pages?.scan(first).catch(() => undefined);
  }

  /** Resolves when the log durably names the snapshot. One that was written again in its place has its record already. */
  name(place: SnapshotPlace): Promise<void> {
    const { group, log } = this.#options;
    const record = { type: 'snapshot', group, ...place, replaces: 'earlier-snapshot' } as const;
    const records = place.index === this.#newest?.index ? [] : [record];
    this.#newest = place;
    return new Promise((resolve) => log.append(records, resolve));
  }

  /**
   * A save takes twice the space of its pages, so saves get smaller as the disk fills. At the limit, another save gives back
   * the space of a large snapshot, such as that of a deletion.
   */
  get #isShortOfDisk(): boolean {
    const { state, disk } = this.#options;
    if (disk === undefined) return false;
    if (this.#savedPageBytes > Math.max(budgetBytesMin, disk.growthBytes)) return true;
    return (state.pages?.unmergedBytes ?? 0) > Math.max(budgetBytesMin, disk.growthBytes / 4);
  }

  /** Rows that wait on the heap are in no page yet, so the last save also serves as an estimate. */
  get #isDueByTime(): boolean {
    const { state } = this.#options;
    const bytes = Math.max(this.#savedPageBytes, state.pages?.unmergedBytes ?? 0);
    return state.isSlowToReplay || state.unsavedMs > Math.max(shortReplayMs, replayMsPerByte * bytes);
  }

  get #place(): SnapshotPlace | undefined {
    const { state } = this.#options;
    const isWhole = state.pages !== undefined && !state.isMigrating && !state.isWithinEntry;
    return isWhole && this.#lastApplied?.index === state.appliedIndex ? this.#lastApplied : undefined;
  }

  get #steadyPlace(): SnapshotPlace | undefined {
    return !this.#isStopped && this.#options.isSteady() ? this.#place : undefined;
  }

  /** Tells the node what is unsaved. @returns that, as a multiple of the budget */
  #count(): number {
    const { pages, unsavedCommands } = this.#options.state;
    const entryBytes = Math.ceil((this.#bytesSince / this.#entryBytes) * this.#budgetBytes);
    const pageBytes = pages?.unmergedBytes ?? 0;
    // In a bulk load, the entries hold the same data in memory a second time.
    const heldBytes = pageBytes + Math.min(pageBytes, this.#bytesSince);
    const bytes = Math.max(heldBytes, entryBytes, unsavedCommands * bytesPerCommand);
    this.#node.count(this, bytes);
    return bytes / this.#budgetBytes;
  }

  /** Bounds the changed pages in memory while the disk is slow or full. */
  #hold(isHeld: boolean): void {
    if (!isHeld) {
      this.#release?.();
      this.#release = undefined;
    } else if (this.#release === undefined) {
      this.#options.replica.applyQueue.holdUntil(
        new Promise<void>((resolve) => {
          this.#release = resolve;
        }),
      );
    }
  }

  /** @param pace undefined for the last save. @returns false if it has to be repeated */
  async #tryToWrite(pace: SnapshotPace | undefined): Promise<boolean> {
    const { group, warn } = this.#options;
    const [place, installs] = [this.#place, this.#installs];
    const isObsolete = (): boolean => installs !== this.#installs || (this.#isStopped && pace !== undefined);
    try {
      if (place !== undefined) await this.#write(place, pace, isObsolete);
      this.failure = undefined;
      return true;
    } catch (error) {
      if (isObsolete()) return true;
      if (this.failure === undefined)
        warn(`the database of group ${group} could not be saved; its changes stay in the log`, error);
      this.failure = messageOf(error);
      // The log may still work, so nothing else would depose a leader that applies no more commands.
      if (this.#release !== undefined && !this.#isStopped) this.#options.yieldLead();
      return false;
    }
  }

  async #write(
    place: SnapshotPlace,
    pace: SnapshotPace | undefined,
    isObsolete: () => boolean,
  ): Promise<void> {
    const { group, state, snapshots } = this.#options;
    const [changes, bytes, previous] = [state.changes(), this.#bytesSince, this.#newest];
    const { unsavedMs } = state;
    this.#savedPageBytes = state.pages?.unmergedBytes ?? 0;
    state.noteSaving();
    await this.#written;
    await saveSnapshot(snapshots, { group, ...place }, changes.chunks, pace);
    if (isObsolete()) return;
    this.#bytesSince -= bytes;
    await this.name(place);
    state.unsavedMs = Math.max(0, state.unsavedMs - unsavedMs);
    if (!isObsolete() && place.index !== previous?.index) this.#keepEntries(place, bytes, previous);
    await snapshots.prune({ group, ...place });
    await changes.merge((merged) => {
      // Each piece makes room, so commands wait for the whole merge only if the disk has just failed.
      if (this.#release !== undefined && this.failure === undefined) this.takeIfDue();
      return pace?.appended(merged, { sync: async () => undefined });
    });
  }

  #keepEntries(end: SnapshotPlace, bytes: number, previous: SnapshotPlace | undefined): void {
    const hasPeers = this.#options.state.epoch.members.length > 1 || this.images.latest() !== undefined;
    if (hasPeers) this.#options.log.keepLast(this.#options.everyBytes);
    if (hasPeers && !this.#isStopped) this.#node.keepEntries({ group: this, end, bytes }, this.#entryBytes);
    else if (previous !== undefined) this.compact(previous);
    if (!hasPeers) this.#options.replica.releaseEntries(end);
  }
}
