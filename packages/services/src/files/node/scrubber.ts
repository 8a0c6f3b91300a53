/**
 * Verifies the blocks of a node gradually, to find corruption in blocks that are never read. The date says which folder is
 * due, so nothing has to be stored and a restart does not start over.
 */
import type { Clock } from '@quorate/core';

const folderCount = 256;

export class Scrubber {
  readonly #clock: Clock;
  readonly #scrub: (folder: string) => Promise<void>;
  #doneThroughMs: number;
  #isRunning = false;

  constructor(clock: Clock, scrub: (folder: string) => Promise<void>) {
    this.#clock = clock;
    this.#scrub = scrub;
    this.#doneThroughMs = clock.wallMs();
  }

  /** Scrubs the folders that have become due since the last call. Never rejects. */
  async goOn(everyMs: number): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    const stepAt = (timeMs: number): number => Math.floor((timeMs / everyMs) * folderCount);
    const done = stepAt(this.#doneThroughMs);
    this.#doneThroughMs = this.#clock.wallMs();
    const due = stepAt(this.#doneThroughMs);
    for (let step = Math.max(done, due - folderCount) + 1; step <= due; step++) {
      // A folder that cannot be read now is tried again in the next pass.
      await this.#scrub((step % folderCount).toString(16).padStart(2, '0')).catch(() => undefined);
    }
    this.#isRunning = false;
  }
}
