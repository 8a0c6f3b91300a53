/** The handlers of one life of an actor whose promises have not settled. */
import type { QueuedMessage } from './actor-context.ts';

export interface Work {
  /** Undefined for a handler that answers no message, such as a timer's. */
  readonly letter: QueuedMessage | undefined;
  readonly promise: Promise<unknown> | undefined;
  /** Whether it is a callback that began while the actor was stopping. */
  readonly isLate: boolean;
  /** Its index in the list, or -1 when it has ended. A `Set` would make an async ask a tenth slower. */
  at: number;
}

export class WorkInProgress {
  readonly #open: Work[] = [];
  #lateCount = 0;
  #letterCount = 0;
  #waiters: { readonly awaited: Set<Work>; readonly done: () => void }[] = [];

  get size(): number {
    return this.#open.length;
  }

  get hasOnlyLate(): boolean {
    return this.#open.length === this.#lateCount;
  }

  get hasLetters(): boolean {
    return this.#letterCount > 0;
  }

  get letters(): QueuedMessage[] {
    return this.#open.flatMap(({ letter }) => letter ?? []);
  }

  begin(letter: QueuedMessage | undefined, promise?: Promise<unknown>, isLate = false): Work {
    const work = { letter, promise, isLate, at: this.#open.length };
    this.#open.push(work);
    if (isLate) this.#lateCount++;
    if (letter !== undefined) this.#letterCount++;
    return work;
  }

  /** Returns whether it was in progress. */
  end(work: Work): boolean {
    if (work.at < 0) return false;
    const last = this.#open.pop() as Work;
    if (last !== work) this.#open[work.at] = last;
    last.at = work.at;
    work.at = -1;
    if (work.isLate) this.#lateCount--;
    if (work.letter !== undefined) this.#letterCount--;
    if (this.#waiters.length === 0) return true;
    for (const { awaited, done } of this.#waiters) if (awaited.delete(work) && awaited.size === 0) done();
    this.#waiters = this.#waiters.filter(({ awaited }) => awaited.size > 0);
    return true;
  }

  /** Calls `done` when the messages that are in progress now have ended. */
  whenAnswered(done: () => void): void {
    const awaited = new Set(this.#open.filter(({ letter }) => letter !== undefined));
    if (awaited.size === 0) done();
    else this.#waiters.push({ awaited, done });
  }

  /** Gives up all work. */
  takeAll(): Work[] {
    const all = [...this.#open];
    for (const work of all) this.end(work);
    return all;
  }
}
