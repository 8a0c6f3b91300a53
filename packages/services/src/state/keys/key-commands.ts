/** The commands and queries for keys that came with version 2: expiry, increments, ranges and counts. */

import { optionInvalid } from '@quorate/core';
import { ttlMsMax } from '../../format/limits.ts';
import {
  type EntryRow,
  type KeyScan,
  type Page,
  type Refusal,
  refusal,
  type SharedPage,
  type Tally,
  type Write,
} from '../../format/message.ts';
import { since } from '../../format/rule-versions.ts';
import { type StoredValue, sizeOf } from '../../format/value.ts';
import { boundsOf, boundsWithin } from '../key-range.ts';
import { entryRowOf, type KeyTable, pageBytesMax, type StoredEntry } from '../key-table.ts';
import type { MachineContext } from '../machine-context.ts';
import type { Participant } from '../participant.ts';

/** So many keys are deleted in one step, which takes about a millisecond. */
const deletedAtOnce = 256;
const countedAtOnce = 10_000;

export class KeyCommands {
  readonly #context: MachineContext;
  readonly #store: KeyTable;
  readonly #participant: Participant;

  constructor(context: MachineContext, store: KeyTable, participant: Participant) {
    this.#context = context;
    this.#store = store;
    this.#participant = participant;
  }

  /** See `WallTimeUser.wakeAtMs`. */
  get wakeAtMs(): number {
    const atMs = this.#store.earliestExpiryMs;
    return atMs <= this.#context.wall.nowMs ? 0 : atMs;
  }

  wake(): void {
    this.#participant.removeExpired(deletedAtOnce);
  }

  /** The caller has checked the conditions and the locks. */
  put(key: string, value: StoredValue, ttlMs: number): number {
    const expiresAtMs = this.#expiryAfter(ttlMs);
    this.#keepUp(1);
    return this.#store.put(key, value, 0, undefined, expiresAtMs);
  }

  /** As the command `putAll`. */
  putAll(keys: readonly string[], values: readonly StoredValue[], ttlMs?: number): number | Refusal {
    const expiresAtMs = ttlMs === undefined ? undefined : this.#expiryAfter(ttlMs);
    const locked = this.#participant.checkWrites(keys);
    if (locked !== undefined) return locked;
    const store = this.#store;
    if (ttlMs !== undefined) this.#keepUp(keys.length);
    // Before the first put, because the puts need consecutive revisions.
    if (store.hasExpired) for (const key of keys) store.removeIfExpired(key);
    for (let at = 0; at < keys.length; at++)
      store.put(keys[at] as string, values[at] ?? null, 0, undefined, expiresAtMs);
    return this.#context.revision - keys.length + 1;
  }

  /** An existing key keeps its expiry or its lease. */
  increment(key: string, by: number, ttlMs: number | null): number | Refusal {
    if (typeof by !== 'number') throw optionInvalid('by', by, 'a number');
    const locked = this.#participant.checkWrites([key]);
    if (locked !== undefined) return locked;
    const entry = this.#store.get(key);
    const before = entry === undefined ? 0 : entry.value;
    if (typeof before !== 'number') return notIncremented(key, 'its value is not a number');
    const sum = before + by;
    if (!(Math.abs(sum) <= Number.MAX_SAFE_INTEGER))
      return notIncremented(key, 'the result would be outside the range of safe integers');
    if (entry === undefined && ttlMs !== null) this.put(key, sum, ttlMs);
    else this.#store.put(key, sum, entry?.lease, undefined, entry?.expiresAtMs);
    return sum;
  }

  /** Deletes the next few keys. It stops before one that a transaction has locked. */
  deletePrefix(prefix: string, after: string | null): Tally | Refusal {
    const writer = this.#participant.checkList(prefix, after);
    if (writer !== undefined) return writer;
    let [count, steps, through] = [0, 0, after];
    for (const [key] of this.#store.stored(boundsOf(prefix, after))) {
      if (steps === deletedAtOnce) return [count, through];
      const locked = this.#participant.checkWrites([key]);
      if (locked !== undefined) return steps === 0 ? locked : [count, through];
      if (this.#store.delete(key)) count += 1;
      steps += 1;
      through = key;
    }
    return [count, null];
  }

  /** Turns the `ttlMs` of a transaction's writes into times, so that a late second phase does not extend them. */
  withExpiries(writes: readonly Write[]): readonly Write[] {
    if (this.#context.version < since.wallTime || writes.every((write) => write.length < 4)) return writes;
    this.#keepUp(writes.length);
    return writes.map((write) =>
      write[3] === undefined ? write : [write[0], write[1] ?? null, 0, this.#expiryAfter(write[3])],
    );
  }

  scan(scan: KeyScan, ignoresLocks: boolean, divisor: number): Page<EntryRow> | Refusal {
    const [prefix, from, to, isReverse, keysOnly, limit] = scan;
    const bounds = boundsWithin(prefix, from, to);
    return (
      (ignoresLocks ? undefined : this.#participant.checkList(prefix, null, bounds)) ??
      this.#store.page(bounds, keysOnly ? keyRowOf : entryRowOf, {
        divisor,
        isReverse,
        limit,
        keysOnly,
        mayStopShort: true,
      })
    );
  }

  /** A page ends with the row that fills it, so only its last value can be larger than the share. */
  listShare(prefix: string, after: string | null, shards: number): SharedPage {
    const page = this.#store.page(boundsOf(prefix, after), entryRowOf, {
      divisor: shards,
      mayStopShort: true,
    });
    const last = page.rows.at(-1);
    if (last === undefined || sizeOf(last[2]) <= pageBytesMax / shards) return page;
    return { ...page, rows: [...page.rows.slice(0, -1), [last[0], last[1], null]], lacksLastValue: true };
  }

  /** While expired keys wait for their removal, it has to look at each key, and so counts only the next ones. */
  count(prefix: string, after: string | null, ignoresLocks: boolean): Tally | Refusal {
    const store = this.#store;
    const locked = ignoresLocks ? undefined : this.#participant.checkList(prefix, after);
    if (locked !== undefined) return locked;
    const bounds = boundsOf(prefix, after);
    if (!store.hasExpired) {
      this.#context.wall.answerChangesAt(store.earliestExpiryMs);
      return [store.countStored(bounds), null];
    }
    let [count, steps] = [0, 0];
    for (const [key, entry] of store.stored(bounds)) {
      if (store.isVisible(entry)) count += 1;
      if (++steps === countedAtOnce) return [count, key];
    }
    return [count, null];
  }

  /** Each write of an expiring key removes up to two that have expired, so that writers cannot outrun the removal. */
  #keepUp(writes: number): void {
    this.#participant.removeExpired(2 * writes);
  }

  #expiryAfter(ttlMs: number): number {
    if (Number.isInteger(ttlMs) && ttlMs >= 1 && ttlMs <= ttlMsMax) return this.#context.wall.startMs + ttlMs;
    throw optionInvalid('ttlMs', ttlMs, `a whole number in 1..${ttlMsMax}`);
  }
}

function keyRowOf(key: string, { revision, expiresAtMs }: StoredEntry): EntryRow {
  return expiresAtMs === undefined ? [key, revision, null] : [key, revision, null, expiresAtMs];
}

function notIncremented(key: string, why: string): Refusal {
  return refusal('ERR_CONFLICT', `the key ${JSON.stringify(key)} cannot be incremented: ${why}`, { key });
}
