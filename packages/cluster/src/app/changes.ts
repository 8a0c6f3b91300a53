/** Lets code wait for a condition that is checked again whenever something has happened. */
import type { Clock } from '@quorate/core';
import { delayMsMax, whenAborted } from '@quorate/core/internal';

export class Changes {
  readonly #clock: Clock;
  readonly #stopped: AbortSignal;
  readonly #waiting = new Set<() => void>();

  constructor(clock: Clock, stopped: AbortSignal) {
    this.#clock = clock;
    this.#stopped = stopped;
    whenAborted(stopped, () => this.happened());
  }

  happened(): void {
    for (const check of [...this.#waiting]) check();
  }

  /** Resolves when the condition holds, the time is over, the signal aborts, or everything stops. Never rejects. */
  until(holds: () => boolean, withinMs?: number, signal?: AbortSignal): Promise<void> {
    const isOver = (): boolean => holds() || this.#stopped.aborted || signal?.aborted === true;
    if (isOver() || (withinMs !== undefined && withinMs <= 0)) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        this.#waiting.delete(check);
        timer?.cancel();
        stopListening?.();
        resolve();
      };
      const check = (): void => {
        if (isOver()) end();
      };
      const timer =
        withinMs === undefined ? undefined : this.#clock.after(Math.min(withinMs, delayMsMax), end);
      const stopListening = signal && whenAborted(signal, end);
      this.#waiting.add(check);
    });
  }
}
