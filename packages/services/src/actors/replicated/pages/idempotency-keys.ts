/** The answers to calls with an idempotency key. They are rows of the group, so they outlast the removal of their actor. */
import { ownCopyOf, type StoredValue } from '../../../format/value.ts';
import type { AddedKey } from '../effects.ts';
import { type Bytes, beyond, fromU64, textKey, u64 } from './bytes.ts';
import { area, packFields, unpackFields } from './rows.ts';
import type { Tree } from './tree.ts';

/** Together with the longest id and a time, it fits into a key of the tree. */
export const idempotencyKeyBytesMax = 256;

// These numbers decide the state after each entry, so they change only with `newestEffectsVersion`.
/** Deadlines are rounded up to a multiple of this, so that the keys of a busy group share their wakes. */
const roundMs = 1_000;
/** What one wake dates or deletes at most. Each key may lie on another page. */
const [sweepKeys, sweepBytes] = [256, 256 * 1_024];

export interface Answer {
  readonly fingerprint: string;
  readonly result: StoredValue;
}

export class IdempotencyKeys {
  readonly #tree: Tree;
  /** These two follow from the rows, and spare each entry a search. */
  #nextExpiryMs: number;
  #hasUndated: boolean;

  constructor(tree: Tree) {
    this.#tree = tree;
    const [first] = this.#rowsIn(area.keyExpiry);
    this.#nextExpiryMs = first === undefined ? Number.POSITIVE_INFINITY : fromU64(first[0], 1);
    this.#hasUndated = this.#rowsIn(area.undatedKey).next().done !== true;
  }

  /** When `sweep` has work, provided that the clocks agree. */
  get dueAtMs(): number {
    return this.#hasUndated ? 1 : this.#nextExpiryMs;
  }

  has(id: string, key: string): boolean {
    return this.#tree.has(area.keyAnswer + nameOfKey(id, key));
  }

  /** A key counts until its row is deleted, so no answer depends on the time. */
  get(id: string, key: string): Answer | undefined {
    const row = this.#tree.get(area.keyAnswer + nameOfKey(id, key));
    if (row === undefined) return undefined;
    const [fingerprint, result] = unpackFields(row) as [string, StoredValue];
    return { fingerprint, result: ownCopyOf(result) };
  }

  /** Every key in its stored form. One without a deadline has its lifetime as a negative expiry. */
  *all(): Generator<{ id: Bytes; key: Bytes; expires: number; answer: Bytes }> {
    const keyOf = (name: Bytes, expires: number) => {
      const [id, key] = name.split(beyond) as [Bytes, Bytes];
      return { id, key, expires, answer: this.#tree.get(area.keyAnswer + name) as Bytes };
    };
    for (const [place] of this.#rowsIn(area.keyExpiry)) yield keyOf(place.slice(1 + 8), fromU64(place, 1));
    for (const [place, ttl] of this.#rowsIn(area.undatedKey)) yield keyOf(place.slice(1), -fromU64(ttl, 0));
  }

  /** @param nowMs undefined while the clocks disagree, because one that is behind would shorten the life of the keys */
  add(id: string, added: readonly AddedKey[], nowMs: number | undefined): void {
    // Wakes alone could fall behind the calls of a busy group.
    if (nowMs !== undefined) this.#expire(nowMs, added.length);
    for (const [key, fingerprint, result, ttlMs] of added) {
      const name = nameOfKey(id, key);
      this.#tree.set(area.keyAnswer + name, packFields([fingerprint, result]));
      if (nowMs !== undefined) this.#schedule(name, nowMs + ttlMs);
      else {
        this.#tree.set(area.undatedKey + name, u64(ttlMs));
        this.#hasUndated = true;
      }
    }
  }

  /** Deletes some expired keys, and gives a deadline to some that lack one. @param nowMs a time on which the clocks agree */
  sweep(nowMs: number): void {
    this.#expire(nowMs, sweepKeys);
    if (!this.#hasUndated) return;
    const undated: [Bytes, Bytes][] = [];
    for (const row of this.#rowsIn(area.undatedKey)) if (undated.push(row) > sweepKeys) break;
    this.#hasUndated = undated.length > sweepKeys;
    for (const [place, ttl] of undated.slice(0, sweepKeys)) {
      this.#tree.delete(place);
      this.#schedule(place.slice(1), nowMs + fromU64(ttl, 0));
    }
  }

  #schedule(name: Bytes, earliestMs: number): void {
    const atMs = Math.ceil(earliestMs / roundMs) * roundMs;
    this.#tree.set(area.keyExpiry + u64(atMs) + name, '');
    this.#nextExpiryMs = Math.min(this.#nextExpiryMs, atMs);
  }

  #expire(nowMs: number, keysMax: number): void {
    if (this.#nextExpiryMs > nowMs) return;
    let [keys, bytes] = [0, 0];
    for (const [place] of this.#rowsIn(area.keyExpiry)) {
      this.#nextExpiryMs = fromU64(place, 1);
      if (this.#nextExpiryMs > nowMs || keys++ >= keysMax || bytes >= sweepBytes) return;
      const answer = area.keyAnswer + place.slice(1 + 8);
      bytes += this.#tree.get(answer)?.length ?? 0;
      this.#tree.delete(answer);
      this.#tree.delete(place);
    }
    this.#nextExpiryMs = Number.POSITIVE_INFINITY;
  }

  #rowsIn(prefix: Bytes): ReturnType<Tree['range']> {
    return this.#tree.range(prefix, prefix + beyond);
  }
}

/** It is unique within a group. */
export function nameOfKey(id: string, key: string): Bytes {
  return textKey(id) + beyond + textKey(key);
}
