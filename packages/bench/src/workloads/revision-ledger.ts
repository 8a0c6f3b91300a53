/**
 * Finds lost and doubled writes in a store in which each put takes the next revision of its shard, and nobody else writes.
 *
 * A history shows a lost write only if somebody reads the key in time, and a watch would change the load. But a store
 * that forgets a write gives its revision away again, and one that doubles a write uses a revision that no client hears of.
 */
import { addAudits } from '../measurement/account.ts';
import type { WriteAudit } from '../measurement/result.ts';

export class RevisionLedger {
  readonly #shards: readonly ShardLedger[];
  readonly #shardOf: (key: number) => number;
  /** -1 until it is needed. Hashing a key at every write would be measured as the store's time. */
  readonly #shardOfKey: Int16Array;
  readonly #latestOfKey: Float64Array;

  /** @param before by shard, the revision of the last write before the load */
  constructor(keys: number, before: readonly number[], shardOf: (key: number) => number) {
    this.#shards = before.map((revision) => new ShardLedger(revision, Math.ceil(2 ** 24 / before.length)));
    this.#shardOf = shardOf;
    this.#shardOfKey = new Int16Array(keys).fill(-1);
    this.#latestOfKey = new Float64Array(keys);
  }

  acknowledged(key: number, revision: number): void {
    this.#ledgerOf(key).acknowledged(revision);
    this.#latestOfKey[key] = Math.max(this.#latestOfKey[key] as number, revision);
  }

  unknown(key: number): void {
    this.#ledgerOf(key).unknown();
  }

  *writtenKeys(): Generator<number> {
    for (const [key, revision] of this.#latestOfKey.entries()) if (revision > 0) yield key;
  }

  /** Takes the revision that a key has after the load; 0 if it is missing. */
  found(key: number, revision: number): void {
    const latest = this.#latestOfKey[key] as number;
    if (revision < latest) this.#ledgerOf(key).lost(latest);
  }

  /** @param after by shard, the revision of the first write after the load */
  audit(after: readonly number[]): WriteAudit {
    return this.#shards.map((ledger, shard) => ledger.audit(after[shard] as number)).reduce(addAudits);
  }

  #ledgerOf(key: number): ShardLedger {
    if (this.#shardOfKey[key] === -1) this.#shardOfKey[key] = this.#shardOf(key);
    return this.#shards[this.#shardOfKey[key] as number] as ShardLedger;
  }
}

class ShardLedger {
  readonly #first: number;
  /** 1 for each acknowledged revision, from the first on. Unused room takes no memory. */
  #isClaimed: Uint8Array;
  readonly #lost = new Set<number>();
  #highest = 0;
  #acknowledged = 0;
  #unknown = 0;

  /** @param before the revision of the last write before the load */
  constructor(before: number, room: number) {
    this.#first = before + 1;
    this.#isClaimed = new Uint8Array(room);
  }

  acknowledged(revision: number): void {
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
  }

  /** A write with an unknown outcome explains one revision that nobody was told. */
  unknown(): void {
    this.#unknown += 1;
  }

  lost(revision: number): void {
    this.#lost.add(revision);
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
