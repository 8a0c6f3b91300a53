/** Measures how long an upload or a reader has been waiting for the app. Time spent waiting for the cluster does not count. */
import { type Clock, CodedError, type Timer } from '@quorate/core';

export interface IdleLimits {
  readonly clock: Clock;
  readonly ttlMs: number;
  readonly idleTimeoutMs: number;
}

export class IdleTimer implements Disposable {
  readonly #limits: IdleLimits;
  readonly #onIdle: (idleMs: number) => void;
  #activeAtMs: number;
  #pending = 0;
  #timer: Timer;

  /** @param onIdle called periodically while no work is pending */
  constructor(limits: IdleLimits, onIdle: (idleMs: number) => void) {
    this.#limits = limits;
    this.#onIdle = onIdle;
    this.#activeAtMs = limits.clock.nowMs();
    this.#timer = this.#schedule();
  }

  noteActivity(): void {
    this.#activeAtMs = this.#limits.clock.nowMs();
  }

  /** The time until `work` settles is not idle. */
  async during<T>(work: Promise<T>): Promise<T> {
    this.#pending += 1;
    try {
      return await work;
    } finally {
      this.#pending -= 1;
      this.noteActivity();
    }
  }

  [Symbol.dispose](): void {
    this.#timer.cancel();
  }

  #schedule(): Timer {
    const { clock, ttlMs, idleTimeoutMs } = this.#limits;
    return clock.after(Math.min(ttlMs, idleTimeoutMs) / 4, () => {
      this.#timer = this.#schedule();
      if (this.#pending === 0) this.#onIdle(clock.nowMs() - this.#activeAtMs);
    });
  }
}

export function uploadTimedOut({ idleTimeoutMs }: IdleLimits): CodedError {
  const line = `the upload received no data for ${idleTimeoutMs} ms, and the file is unchanged; raise idleTimeoutMs to allow longer pauses`;
  return new CodedError('ERR_LEASE_EXPIRED', line, { option: 'idleTimeoutMs', idleTimeoutMs });
}
