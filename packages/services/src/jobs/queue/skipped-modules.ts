/** The modules that a worker could not load. It leaves their enqueued jobs to other workers, for longer after each failure. */

import type { Clock } from '@quorate/core';
import { backoffMs } from '@quorate/core/internal';

const delayMs = { first: 250, max: 30_000 };
/** The limit of `workExcept`. */
const modulesMax = 1_000;

export class SkippedModules {
  readonly #clock: Clock;
  readonly #warn: (line: string, error: string) => void;
  readonly #skips = new Map<string, { readonly count: number; readonly untilMs: number }>();

  constructor(clock: Clock, warn: (line: string, error: string) => void) {
    this.#clock = clock;
    this.#warn = warn;
  }

  get current(): string[] {
    if (this.#skips.size === 0) return [];
    const nowMs = this.#clock.nowMs();
    return [...this.#skips]
      .flatMap(([module, { untilMs }]) => (untilMs > nowMs ? [module] : []))
      .slice(0, modulesMax);
  }

  add(module: string, error: string): void {
    const nowMs = this.#clock.nowMs();
    for (const [other, { untilMs }] of this.#skips)
      if (nowMs - untilMs > 2 * delayMs.max) this.#skips.delete(other);
    const last = this.#skips.get(module);
    // Several threads fail together.
    if (last !== undefined && last.untilMs > nowMs) return;
    const count = last?.count ?? 0;
    const forMs = backoffMs([delayMs.first, delayMs.max], count);
    this.#skips.set(module, { count: count + 1, untilMs: nowMs + forMs });
    this.#warn(
      `this worker cannot load the task ${module}, and leaves its enqueued jobs to other workers for ${forMs} ms`,
      error,
    );
  }
}
