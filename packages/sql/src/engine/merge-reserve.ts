/**
 * FTS5 merges its segments within some ordinary write, and can stop only between two terms. If that write failed at its
 * limit, the same merge would be due in every later one. So the long calls into FTS5 are paid from a reserve.
 */
import { invariant } from '@quorate/core';
import type { Callback, Exports, Signature } from './binary.ts';
import { budgets, fullTextWorkMax } from './limits.ts';

interface Engine {
  readonly c: Exports;
  readonly heap: Buffer;
  workLeft: number;
  pointerTo(signature: Signature, run: Callback): number;
}

/** The methods of `sqlite3_module` in which FTS5 may flush, with their offsets. */
const methods = {
  xUpdate: [52, 'iiii:i'],
  xSync: [60, 'i:i'],
  xSavepoint: [80, 'ii:i'],
  xRelease: [84, 'ii:i'],
} as const;
/** SQLite's struct `Module` begins with pointers to its methods and its name, and the name follows it. */
const moduleBytes = 24;

export class MergeReserve {
  /** What is left for the running command. */
  work = 0;
  readonly #engine: Engine;
  /** Set during a call into FTS5. */
  #workAtCall: number | undefined;

  /** @param engine has a connection, and has read no data yet, which could imitate the struct */
  constructor(engine: Engine) {
    this.#engine = engine;
    const { heap, c } = engine;
    let name = heap.indexOf('fts5\0');
    while (name >= 0 && heap.readInt32LE(name - moduleBytes + 4) !== name)
      name = heap.indexOf('fts5\0', name + 1);
    invariant(name >= 0, 'Module has the known layout');
    const table = heap.readInt32LE(name - moduleBytes);
    for (const [offset, signature] of Object.values(methods)) {
      const method = c.__indirect_function_table.get(heap.readInt32LE(table + offset));
      const paid = engine.pointerTo(signature, (...values) => this.#pay(() => method(...values)));
      heap.writeInt32LE(paid, table + offset);
    }
  }

  /** The memory that a merge may use, if one is running. */
  get memoryBytes(): number {
    const isLong =
      this.#workAtCall !== undefined && this.#workAtCall - this.#engine.workLeft > fullTextWorkMax;
    return isLong ? budgets.indivisible.memoryBytes : 0;
  }

  #pay(call: () => unknown): unknown {
    const engine = this.#engine;
    if (this.work === 0 || this.#workAtCall !== undefined) return call();
    engine.workLeft += this.work;
    this.#workAtCall = engine.workLeft;
    const result = call();
    const excess = Math.max(0, this.#workAtCall - engine.workLeft - fullTextWorkMax);
    this.#workAtCall = undefined;
    this.work = Math.max(0, this.work - excess);
    engine.workLeft -= this.work;
    return result;
  }
}
