/** Chooses how a replica's state is saved. A group that began without a state machine may get one on disk later. */
import type { LogIndex } from '../protocols/protocol.ts';
import { PagedKeeper, type PagedKeeperOptions } from './pages/paged-keeper.ts';
import { SnapshotKeeper } from './snapshots/snapshot-keeper.ts';
import type { SnapshotPlace } from './snapshots/state-file.ts';

export class Keeper {
  readonly #options: PagedKeeperOptions;
  readonly #inMemory: SnapshotKeeper;
  #onDisk: PagedKeeper | undefined;
  #standsAt: SnapshotPlace | undefined;
  #isStopped = false;
  /** The completion of an image that arrived while the state was still in memory. */
  #firstImage: Promise<unknown> | undefined;

  constructor(options: PagedKeeperOptions) {
    this.#options = options;
    this.#inMemory = new SnapshotKeeper(options);
    this.#standsAt = options.standsAt;
  }

  /** Undefined unless the state is on disk. */
  get onDisk(): PagedKeeper | undefined {
    if (this.#options.state.pages === undefined) return undefined;
    if (this.#onDisk === undefined) {
      const { newest: countsFrom, written: saved } = this.#inMemory;
      const written = this.#firstImage?.then(() => saved) ?? saved;
      this.#inMemory.stop();
      this.#onDisk = new PagedKeeper({ ...this.#options, countsFrom, standsAt: this.#standsAt }, written);
      if (this.#isStopped) this.#onDisk.stop();
    }
    return this.#onDisk;
  }

  get #present(): PagedKeeper | SnapshotKeeper {
    return this.#onDisk ?? this.onDisk ?? this.#inMemory;
  }

  /** For a state on disk this is 0, because its pages tell its size. */
  get storedBytes(): number {
    return this.#options.state.pages === undefined ? this.#inMemory.storedBytes : 0;
  }

  get unsaved(): LogIndex | undefined {
    return this.#present.unsaved;
  }

  get written(): Promise<void> {
    return this.#present.written;
  }

  /** A conversion can move the state to disk during the task, and its first save would remove the image. */
  beforeFirstSave(task: () => Promise<void>): Promise<void> {
    const done = task();
    this.#firstImage = done.catch(() => undefined);
    return done;
  }

  applied(place: SnapshotPlace, payloadBytes: number): void {
    this.#standsAt = place;
    this.#present.applied(place, payloadBytes);
  }

  countsFrom(place: SnapshotPlace): void {
    this.#standsAt = place;
    this.#present.countsFrom(place);
  }

  want(): void {
    this.#present.want();
  }

  takeIfDue(): void {
    this.#present.takeIfDue();
  }

  takeLast(): Promise<void> {
    return this.#present.takeLast();
  }

  prune(oldestNeeded: SnapshotPlace): void {
    this.#inMemory.prune(oldestNeeded);
  }

  stop(): void {
    this.#isStopped = true;
    this.#present.stop();
  }
}
