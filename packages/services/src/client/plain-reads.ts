/**
 * What one run of a transaction's function reads through `kv` instead of `t`, as a shared helper does. If the function then
 * writes such a key with `t`, the write may rest on that read, so a change since then has to be a conflict.
 *
 * Only the function's own calls count. Otherwise a page that polls a key would make an unrelated transaction fail.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { KeyEntry } from './entry.ts';
import { isInRange, type KeyRange, partOf } from './key-range.ts';
import type { ServiceGroup } from './service-group.ts';

const enclosing = new AsyncLocalStorage<PlainReads>();
let running = 0;

/** The part of a range that a list has passed. A key in it that the list did not yield was absent. */
interface Listed {
  range: KeyRange | undefined;
  readonly beganAt: number;
}

export class PlainReads {
  readonly #root: ServiceGroup;
  /** Those of the function that has begun this transaction. For it, all of this one's calls are made through `kv`. */
  outer: PlainReads | undefined;
  /** The first revision that the function has seen of each key, which is 0 for an absent one. */
  #revisions: Map<string, number> | undefined;
  #listed: Listed[] | undefined;
  /** When each key was last withdrawn. The time is the number of withdrawals so far. */
  #withdrawnAt: Map<string, number> | undefined;
  /** The same for the prefixes that it has deleted. */
  #clearedAt: Map<string, number> | undefined;
  #now = 0;
  #isRunning = false;

  /** Those of the function that has led to the calling code, while it runs on the store of `root`. */
  static of(root: ServiceGroup): PlainReads | undefined {
    const reads = running === 0 ? undefined : enclosing.getStore();
    if (reads === undefined) return undefined;
    return reads.#isRunning && reads.#root === root ? reads : undefined;
  }

  constructor(root: ServiceGroup) {
    this.#root = root;
    this.outer = PlainReads.of(root);
  }

  /** Calls the function. {@link end} has to follow. */
  run<Given, Result>(work: (given: Given) => Result, given: Given): Result {
    this.#isRunning = true;
    running += 1;
    return enclosing.run(this, work, given);
  }

  end(): void {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    // Transactions that each begin the next without awaiting it would form an endless chain.
    this.outer = undefined;
    // Before Node 24, an enabled storage slows every promise of the app.
    if (--running === 0) enclosing.disable();
  }

  get hasAny(): boolean {
    return this.#revisions !== undefined || this.#listed !== undefined;
  }

  /** The revision that the key must still have if the function writes it. */
  revisionOf(key: string): number | undefined {
    const wasAbsent = ({ range, beganAt }: Listed): boolean =>
      range !== undefined && isInRange(key, range) && this.#counts(key, beganAt);
    return this.#revisions?.get(key) ?? (this.#listed?.some(wasAbsent) ? 0 : undefined);
  }

  /** Has to precede the read. @returns a function that takes its answers */
  beginRead(): (key: string, revision?: number) => void {
    const beganAt = this.#now;
    const noteOuter = this.outer?.beginRead();
    return (key, revision = 0) => {
      noteOuter?.(key, revision);
      if (!this.#isRunning || this.#revisions?.has(key) || !this.#counts(key, beganAt)) return;
      this.#revisions ??= new Map();
      this.#revisions.set(key, revision);
    };
  }

  async *listing<Entry extends KeyEntry>(
    range: KeyRange,
    entries: AsyncIterable<Entry>,
  ): AsyncGenerator<Entry> {
    const note = this.beginRead();
    const listed: Listed = { range: undefined, beganAt: this.#now };
    this.#listed ??= [];
    this.#listed.push(listed);
    let count = 0;
    for await (const entry of this.outer?.listing(range, entries) ?? entries) {
      note(entry.key, entry.revision);
      if (this.#isRunning) listed.range = partOf(range, entry.key);
      count += 1;
      yield entry;
    }
    if (this.#isRunning && count < range.limit) listed.range = range;
  }

  /** For a write through `kv`. It withdraws the reads before it, and those that overlap it. */
  writing<Result>(key: string, write: Promise<Result>): Promise<Result> {
    this.withdraw(key);
    return write.finally(() => this.withdraw(key));
  }

  /** Like {@link writing}, for the deletion of all keys with a prefix. */
  clearing<Result>(prefix: string, write: Promise<Result>): Promise<Result> {
    const withdraw = (): void => {
      for (const key of this.#revisions?.keys() ?? [])
        if (key.startsWith(prefix)) this.#revisions?.delete(key);
      this.#clearedAt ??= new Map();
      this.#clearedAt.set(prefix, ++this.#now);
    };
    withdraw();
    return (this.outer?.clearing(prefix, write) ?? write).finally(withdraw);
  }

  /** The function has written the key outside its transaction, with which it would conflict in every run. */
  withdraw(key: string): void {
    this.outer?.withdraw(key);
    this.#revisions?.delete(key);
    this.#withdrawnAt ??= new Map();
    this.#withdrawnAt.set(key, ++this.#now);
  }

  #counts(key: string, beganAt: number): boolean {
    for (const [prefix, at] of this.#clearedAt ?? [])
      if (beganAt < at && key.startsWith(prefix)) return false;
    return beganAt >= (this.#withdrawnAt?.get(key) ?? 0);
  }
}
