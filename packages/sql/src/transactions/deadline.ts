/** The deadline and the signal of a call that consists of several. */
import { type Clock, CodedError } from '@quorate/core';
import { abortedBy, throwWithCaller, whenAborted } from '@quorate/core/internal';
import type { DatabaseGroup } from '../database-group.ts';

export class Deadline {
  readonly #controller = new AbortController();
  /** Its reason is the error of the call. */
  readonly signal: AbortSignal = this.#controller.signal;
  readonly clear: () => void;
  readonly #clock: Clock;
  readonly #atMs: number;

  /** @param late the message of `SQLITE_BUSY` */
  constructor(
    { clock, stopped }: DatabaseGroup,
    timeoutMs: number,
    signal: AbortSignal | undefined,
    late: string,
  ) {
    this.#clock = clock;
    this.#atMs = clock.nowMs() + timeoutMs;
    const timer = clock.after(Math.max(0, timeoutMs), () =>
      this.abort(new CodedError('ERR_COMMAND_FAILED', late, { code: 'SQLITE_BUSY' })),
    );
    const listeners = [
      whenAborted(stopped, () => this.abort(stopped.reason)),
      signal && whenAborted(signal, () => this.abort(abortedBy(signal))),
    ];
    this.clear = () => {
      timer.cancel();
      for (const remove of listeners) remove?.();
    };
  }

  get leftMs(): number {
    return Math.max(1, this.#atMs - this.#clock.nowMs());
  }

  abort(reason: unknown): void {
    this.#controller.abort(reason);
  }

  /** Rejects as soon as the call ends. The work itself continues. */
  race<T>(work: Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const stopListening = whenAborted(this.signal, () => reject(this.signal.reason));
      work.then(resolve, reject).finally(stopListening);
    }).catch(throwWithCaller);
  }
}
