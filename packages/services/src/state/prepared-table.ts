/** The transactions that a shard has prepared: by their id, and in the order in which they become overdue. */
import { type Link, LinkedList } from '../collections/linked-list.ts';
import { RenewedMap } from '../collections/renewed-map.ts';
import type { TransactionId } from '../format/message.ts';
import type { Access } from './key-locks.ts';

/** Its fields are a stored format. */
export interface Prepared extends Access {
  readonly id: TransactionId;
  /** Of this shard, at the prepare. */
  readonly revision: number;
  /** At home: the other shards that take part. */
  readonly others: readonly number[];
  /** At home: it is applied and holds no locks, and the record stays until the others have finished. */
  isCommitted: boolean;
  /** Null once it is overdue. */
  dueAtMs: number | null;
}

export class PreparedTable {
  /** By home, and then by number. */
  readonly #links = new Map<number, RenewedMap<number, Link<Prepared>>>();
  /** Both the oldest first. */
  readonly #overdue = new LinkedList<Prepared>();
  readonly #notOverdue = new LinkedList<Prepared>();

  get size(): number {
    return this.#overdue.size + this.#notOverdue.size;
  }

  /** The next to become overdue. */
  get nextDue(): Prepared | undefined {
    return this.#notOverdue.first;
  }

  get(id: TransactionId): Prepared | undefined {
    return this.#links.get(id[0])?.get(id[1])?.item;
  }

  hasAnyOf(home: number): boolean {
    return (this.#links.get(home)?.size ?? 0) > 0;
  }

  add(prepared: Prepared): void {
    const { id } = prepared;
    if (!this.#links.has(id[0])) this.#links.set(id[0], new RenewedMap());
    this.#links.get(id[0])?.set(id[1], this.#listOf(prepared).add(prepared));
  }

  delete(id: TransactionId): void {
    const ofHome = this.#links.get(id[0]);
    const link = ofHome?.get(id[1]);
    if (link?.item === undefined) return;
    this.#listOf(link.item).remove(link);
    ofHome?.delete(id[1]);
  }

  markOverdue(prepared: Prepared): void {
    this.delete(prepared.id);
    prepared.dueAtMs = null;
    this.add(prepared);
  }

  /** Those that were prepared after the revision, the oldest first. */
  overdueAfter(after: number): Prepared[] {
    return this.#overdue.items(({ revision }) => revision > after);
  }

  /** The oldest first. */
  all(): Prepared[] {
    return [...this.#overdue.items(), ...this.#notOverdue.items()];
  }

  #listOf({ dueAtMs }: Prepared): LinkedList<Prepared> {
    return dueAtMs === null ? this.#overdue : this.#notOverdue;
  }
}
