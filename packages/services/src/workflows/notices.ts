/** The notices and rounds that a run has received, and the code that waits for others. */
import { fromPayload, type Payload } from './run-format.ts';
import type { Scope, Waiter } from './scope.ts';

const rereadsMax = 1_000;

/** A round and a notice differ in their first letter, even if the notice has a name like `message #0`. */
const keyOf = (name: string, isRound: boolean): string => (isRound ? 'r' : 'n') + name;

export class Notices {
  readonly #values = new Map<string, Payload>();
  readonly #waiters = new Map<string, Set<Waiter>>();
  /** The number of waiters for each key that are shown. */
  readonly #shown = new Map<string, number>();
  /** How often in a row the code has got each notice, since it last had to wait. */
  readonly #rereads = new Map<string, number>();

  get hasWaiters(): boolean {
    return this.#waiters.size > 0;
  }

  *awaited(): Generator<string> {
    for (const key of this.#shown.keys()) yield key.slice(1);
  }

  set(name: string, isRound: boolean, notice: Payload): void {
    const key = keyOf(name, isRound);
    this.#values.set(key, notice);
    for (const waiter of this.#waiters.get(key) ?? []) {
      this.drop(waiter);
      waiter.resolve(notice);
    }
  }

  /** @throws Error if a loop keeps reading the same notice */
  get(name: string, isRound: boolean, scope: Scope): Promise<unknown> {
    const key = keyOf(name, isRound);
    // Such a loop would block the event loop of every worker forever. Branches that ask side by side count once.
    const rereads = (this.#rereads.get(key) ?? 0) + 1;
    if (rereads > rereadsMax)
      throw new Error(
        `a loop keeps getting the notice ${JSON.stringify(name)}, which is set once and never consumed. Read each round with waitForRound and its own number`,
      );
    return new Promise<Payload>((resolve) => {
      if (this.#values.has(key)) return resolve(this.#values.get(key));
      const waiter = { key, resolve, scope, isShown: true };
      scope.waiters.add(waiter);
      this.#shown.set(key, (this.#shown.get(key) ?? 0) + 1);
      this.#waiters.set(key, (this.#waiters.get(key) ?? new Set<Waiter>()).add(waiter));
    }).then((notice) => {
      this.#rereads.set(key, rereads);
      return fromPayload(notice);
    });
  }

  hide(waiter: Waiter): void {
    if (!waiter.isShown) return;
    waiter.isShown = false;
    const count = this.#shown.get(waiter.key) ?? 0;
    if (count > 1) this.#shown.set(waiter.key, count - 1);
    else this.#shown.delete(waiter.key);
  }

  drop(waiter: Waiter): void {
    this.hide(waiter);
    waiter.scope.waiters.delete(waiter);
    const waiters = this.#waiters.get(waiter.key);
    waiters?.delete(waiter);
    if (waiters?.size === 0) this.#waiters.delete(waiter.key);
  }

  /** For when the code has run as far as it can. */
  noteWaiting(): void {
    this.#rereads.clear();
  }
}
