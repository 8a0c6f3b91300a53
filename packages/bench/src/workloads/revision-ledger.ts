/**
 * Finds lost and doubled writes in a store in which each write takes the next revision and nobody else writes.
 *
 * A history shows a lost write only if somebody reads the key in time, and a watch would change the load. But a store
 * that forgets a write gives its revision away again, and one that doubles a write uses a revision that no client hears of.
 */
import type { WriteAudit } from '../result.ts';

export class RevisionLedger {
  readonly #first: number;
  /** 1 for each acknowledged revision, from the first on. Unused room takes no memory. */
  #isClaimed = new Uint8Array(2 ** 24);
  readonly #latestOfKey: Float64Array;
  readonly #lost = new Set<number>();
  #highest = 0;
  #acknowledged = 0;
  #unknown = 0;

  /** @param before the revision of the last write before the load */
  constructor(keys: number, before: number) {
    this.#first = before + 1;
    this.#latestOfKey = new Float64Array(keys);
  }

  acknowledged(key: number, revision: number): void {
    const at = revision - this.#first;
    if (at >= this.#isClaimed.length) {
      const wider = new Uint8Array(2 * at);
      wider.set(this.#isClaimed);
      this.#isClaimed = wider;
    }
    if (this.#isClaimed[at] === 0) this.#isClaimed[at] = 1;
    else this.#lost.add(revision);
    this.#acknowledged += 1;
    this.#highest = Math.max(this.#highest, revision);
    this.#latestOfKey[key] = Math.max(this.#latestOfKey[key] as number, revision);
  }

  /** A write with an unknown outcome explains one revision that nobody was told. */
  unknown(): void {
    this.#unknown += 1;
  }

  *writtenKeys(): Generator<number> {
    for (const [key, revision] of this.#latestOfKey.entries()) if (revision > 0) yield key;
  }

  /** Takes the revision that a key has after the load; 0 if it is missing. */
  found(key: number, revision: number): void {
    const latest = this.#latestOfKey[key] as number;
    if (revision < latest) this.#lost.add(latest);
  }

  /**
   * A write that took effect though it was reported as failed looks like a doubled one, and is counted as one.
   * @param after the revision of the first write after the load
   */
  audit(after: number): WriteAudit {
    let unclaimed = 0;
    for (let revision = this.#first; revision <= Math.max(this.#highest, after); revision++) {
      const isClaimed = this.#isClaimed[revision - this.#first] === 1;
      if (isClaimed && revision >= after) this.#lost.add(revision);
      if (!isClaimed && revision < after) unclaimed += 1;
    }
    const doubled = Math.max(unclaimed - this.#unknown, 0);
    return { acknowledged: this.#acknowledged, lost: this.#lost.size, doubled, contradicted: 0 };
  }
}
