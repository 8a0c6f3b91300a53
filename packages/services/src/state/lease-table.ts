/** The leases in the replicated state, each with its deadline in lease time. */
import { SortedMap } from '@quorate/consensus';
import { type Refusal, refusal } from '../format/message.ts';
import { Deadlines } from './deadlines.ts';
import type { MachineContext } from './machine-context.ts';

type Terms = readonly [ttlMs: number, endsAtMs: number];
export type LeaseRow = readonly [lease: number, terms: Terms];

export class LeaseTable {
  readonly #context: MachineContext;
  readonly #leases = new SortedMap<number, Terms>();
  readonly #deadlines = new Deadlines<number>();

  constructor(context: MachineContext) {
    this.#context = context;
  }

  get wakeAtMs(): number {
    return this.#deadlines.earliestMs;
  }

  /** @returns the id of the new lease, which no other has or will have */
  grant(ttlMs: number): number {
    const lease = this.#context.nextRevision();
    this.#begin(lease, ttlMs);
    return lease;
  }

  renew(lease: number): Refusal | undefined {
    const terms = this.#leases.get(lease);
    if (terms === undefined) return leaseEnded(lease);
    this.end(lease);
    this.#begin(lease, terms[0]);
    return undefined;
  }

  /** Undefined if the lease lasts, or none is asked for. */
  check(lease: number | undefined): Refusal | undefined {
    return lease === undefined || this.#leases.has(lease) ? undefined : leaseEnded(lease);
  }

  checkAll(leases: readonly number[] | undefined): Refusal | undefined {
    return this.check(leases?.find((lease) => !this.#leases.has(lease)));
  }

  due(): readonly number[] {
    return this.#deadlines.dueAt(this.#context.entry.leaseTimeMs);
  }

  end(lease: number): void {
    const terms = this.#leases.get(lease);
    if (terms === undefined) return;
    this.#leases.delete(lease);
    this.#deadlines.delete(terms[1], lease);
  }

  rows(): Iterable<LeaseRow> {
    return this.#leases.range();
  }

  add([lease, terms]: LeaseRow): void {
    this.#leases.set(lease, terms);
    this.#deadlines.add(terms[1], lease);
  }

  #begin(lease: number, ttlMs: number): void {
    this.add([lease, [ttlMs, this.#context.entry.leaseTimeMs + ttlMs]]);
  }
}

export function leaseEnded(lease: number): Refusal {
  return refusal('ERR_LEASE_EXPIRED', `lease ${lease} has expired, or was revoked`, { lease });
}
