/** Counts the watches of a handler, because each holds memory in a process that may also run a replica. */
import { CodedError, systemClock } from '@quorate/core';
import { RareWarnings } from '@quorate/core/internal';
import { Problem } from './problems.ts';

export class WatchLimit {
  readonly #max: number;
  readonly #warnings: RareWarnings;
  readonly #byCaller = new Map<string, number>();
  #count = 0;

  constructor(max: number, report: (error: unknown) => void) {
    this.#max = max;
    this.#warnings = new RareWarnings(systemClock, (line) => report(new CodedError('ERR_OVERLOADED', line)));
  }

  /** Counts a watch until `ended` aborts. @throws Problem */
  take(caller: string, ended: AbortSignal): void {
    const isFull = this.#count >= this.#max;
    if (isFull || (this.#byCaller.get(caller) ?? 0) >= this.#max / 10) {
      const cause = isFull ? 'the handler holds' : `the caller ${JSON.stringify(caller)} holds a tenth of`;
      this.#warnings.warn('watchesMax', `a watch was refused, because ${cause} watchesMax (${this.#max})`);
      throw new Problem(429, 'ERR_OVERLOADED', 'Too much is being watched. Try again later.');
    }
    this.#add(caller, 1);
    ended.addEventListener('abort', () => this.#add(caller, -1));
  }

  #add(caller: string, more: number): void {
    this.#count += more;
    const own = (this.#byCaller.get(caller) ?? 0) + more;
    if (own === 0) this.#byCaller.delete(caller);
    else this.#byCaller.set(caller, own);
  }
}
