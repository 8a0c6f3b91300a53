/** The handlers of one life of an actor whose promises have not settled. */
import type { Letter } from './actor-context.ts';

/** A handler that answers no message, such as a timer's. It is late if it began while the actor was stopping. */
export interface Callback {
  readonly isLate: boolean;
}

type Work = Letter | Callback;

export class WorkInProgress {
  readonly #open = new Set<Work>();
  #lateCount = 0;
  #waiters: { readonly awaited: Set<Work>; readonly done: () => void }[] = [];

  get size(): number {
    return this.#open.size;
  }

  get hasOnlyLate(): boolean {
    return this.#open.size === this.#lateCount;
  }

  has(work: Work): boolean {
    return this.#open.has(work);
  }

  add(work: Work): void {
    this.#open.add(work);
    if (isLate(work)) this.#lateCount++;
  }

  /** Returns whether it was in progress. */
  delete(work: Work): boolean {
    if (!this.#open.delete(work)) return false;
    if (isLate(work)) this.#lateCount--;
    if (this.#waiters.length === 0) return true;
    for (const { awaited, done } of this.#waiters) if (awaited.delete(work) && awaited.size === 0) done();
    this.#waiters = this.#waiters.filter(({ awaited }) => awaited.size > 0);
    return true;
  }

  /** Calls `done` when all that is in progress now has ended. */
  whenSettled(done: () => void): void {
    if (this.#open.size === 0) done();
    else this.#waiters.push({ awaited: new Set(this.#open), done });
  }

  /** Gives up all work, and returns its messages. */
  takeLetters(): Letter[] {
    const all = [...this.#open];
    for (const work of all) this.delete(work);
    return all.filter((work) => 'ask' in work);
  }
}

function isLate(work: Work): boolean {
  return 'isLate' in work && work.isLate;
}
