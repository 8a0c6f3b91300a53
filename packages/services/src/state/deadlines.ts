/** Deadlines in lease time, the earliest first. Equal ones are ordered by their id, alike on every replica. */
import { SortedMap } from '@quorate/consensus';

export class Deadlines<Id extends string | number> {
  readonly #ordered = new SortedMap<string, readonly [atMs: number, id: Id]>();

  /** Infinite if there is none. */
  get earliestMs(): number {
    return this.#ordered.first()?.[1][0] ?? Number.POSITIVE_INFINITY;
  }

  add(atMs: number, id: Id): void {
    this.#ordered.set(keyOf(atMs, id), [atMs, id]);
  }

  delete(atMs: number, id: Id): void {
    this.#ordered.delete(keyOf(atMs, id));
  }

  dueAt(nowMs: number): Id[] {
    return Array.from(this.#ordered.range(undefined, keyOf(nowMs + 1, '')), ([, [, id]]) => id);
  }
}

function keyOf(atMs: number, id: string | number): string {
  return `${String(atMs).padStart(16, '0')} ${id}`;
}
