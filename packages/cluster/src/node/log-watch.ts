/**
 * Finds out whether the log of a node could carry a quorum: its syncs have to end in time, and its files have to exist.
 * It adds nothing to a write, and leaves the disk of an idle node alone until somebody asks.
 */
import { type Clock, CodedError } from '@quorate/core';
import type { WriteAheadLog } from '@quorate/storage';

export interface LogWatchParts {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly log: Pick<
    WriteAheadLog,
    'latestSyncsMs' | 'writingForMs' | 'syncedPosition' | 'syncAgain' | 'isRemoved'
  >;
  readonly directory: string;
  readonly missingFiles: () => Promise<readonly string[]>;
  /** The maximum election timeout. No candidate can wait longer for a vote to become durable. */
  readonly syncMsMax: number;
  /** Stops all replicas of the node permanently. */
  readonly fail: (error: CodedError) => void;
}

/** How often a node that writes looks for its log, if nobody asks. */
const lookEveryMs = 10_000;

export class LogWatch {
  readonly #parts: LogWatchParts;
  #looked: { readonly atMs: number; readonly position: number };
  #triedAtMs = Number.NEGATIVE_INFINITY;
  /** Shared by all who ask meanwhile, so that calls to a hung disk do not pile up. */
  #looking: Promise<void> | undefined;
  #searching: Promise<void> | undefined;
  #missing: readonly string[] = [];
  #hasFailed = false;

  constructor(parts: LogWatchParts) {
    this.#parts = parts;
    this.#looked = { atMs: parts.clock.nowMs(), position: parts.log.syncedPosition };
  }

  /** The reasons why this node must not count towards a quorum. */
  problems(): string[] {
    return [this.#slowness(), this.#loss()].filter((problem) => problem !== undefined);
  }

  /** The node keeps running without these files, because it may hold the only copy of their data. */
  #loss(): string | undefined {
    const [first, ...others] = this.#missing;
    if (first === undefined) return undefined;
    const more = others.length === 0 ? '' : ` and ${others.length} more`;
    return `has lost files that it needs to restart (${first}${more}). Take a backup while it runs, then start it on an empty directory and run quorate replace`;
  }

  /** One slow sync does not count, because a pause of the thread or the machine looks the same. */
  #slowness(): string | undefined {
    const { log, syncMsMax } = this.#parts;
    const [before, last] = log.latestSyncsMs;
    if (last <= syncMsMax || Math.max(before, log.writingForMs) <= syncMsMax) return undefined;
    return `has a slow disk: its syncs take ${Math.round(last)} ms, and an election allows ${syncMsMax} ms. Reduce the load, or use a faster disk`;
  }

  /** Without writes, only a trial can confirm or clear a slow sync. @returns undefined if none is due */
  trySync(): Promise<void> | undefined {
    const { clock, log, syncMsMax } = this.#parts;
    const [, last] = log.latestSyncsMs;
    // The pause between two trials keeps frequent questions from delaying every write.
    if (last <= syncMsMax || this.#hasFailed || clock.nowMs() < this.#triedAtMs + last + syncMsMax)
      return undefined;
    this.#triedAtMs = clock.nowMs();
    return new Promise((resolve) => log.syncAgain(resolve));
  }

  /** To be called periodically. */
  review(): void {
    const { clock, log } = this.#parts;
    if (log.syncedPosition !== this.#looked.position && clock.nowMs() >= this.#looked.atMs + lookEveryMs)
      void this.requireFile();
  }

  /** Writes to a deleted file succeed, but a restart would lose them, so the node must stop acknowledging. */
  requireFile(): Promise<void> {
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  /** Like `requireFile`, but also looks for the files that only a start reads. */
  examine(): Promise<unknown> {
    this.#searching ??= this.#search().finally(() => {
      this.#searching = undefined;
    });
    return Promise.all([this.requireFile(), this.#searching]);
  }

  async #search(): Promise<void> {
    this.#missing = await this.#parts.missingFiles();
  }

  async #look(): Promise<void> {
    const { clock, log, directory, fail } = this.#parts;
    this.#looked = { atMs: clock.nowMs(), position: log.syncedPosition };
    if (!(await log.isRemoved()) || this.#hasFailed) return;
    this.#hasFailed = true;
    const line = `the log in ${directory} was deleted, moved or replaced by a copy while the node was running`;
    fail(new CodedError('ERR_DISK_FAILED', line, { errno: 'ENOENT', path: directory }));
  }
}
