/**
 * Which waiters for locks have shown that they are alive, as replicated state.
 *
 * When the lease of a holder expires, its waiters may have died too, for example in a crash loop. Each of them would be granted
 * the lock in turn, and keep it until its own lease expires. So their leases are called, and those that do not answer in time
 * are passed over until they do. A lease that has never attended, such as one of an earlier release, counts as present.
 */
import { NotYet } from '@quorate/consensus';
import { SavedMap } from '../../collections/saved-map.ts';
import { Deadlines } from '../deadlines.ts';
import type { MachineContext } from '../machine-context.ts';

const answerWithinMs = 500;

/** A number: it was called, and has until this lease time to answer. */
type Presence = 'present' | 'absent' | number;

export type RollCallRow = readonly [lease: number, presence: Presence];

export class RollCall {
  readonly #context: MachineContext;
  readonly #leases = new SavedMap<number, Presence>();
  readonly #deadlines = new Deadlines<number>();

  constructor(context: MachineContext) {
    this.#context = context;
  }

  get wakeAtMs(): number {
    return this.#deadlines.earliestMs;
  }

  presenceOf(lease: number): Presence {
    return this.#leases.get(lease) ?? 'present';
  }

  call(lease: number): void {
    if (this.#leases.get(lease) !== 'present') return;
    this.add([lease, this.#context.entry.leaseTimeMs + answerWithinMs]);
    this.#context.entry.notify(topicOf(lease));
  }

  untilCalled(lease: number): true | NotYet {
    return this.presenceOf(lease) !== 'present' || new NotYet(topicOf(lease));
  }

  /** @returns the leases that count as absent from now on */
  markAbsent(): readonly number[] {
    const late = this.#deadlines.dueAt(this.#context.entry.leaseTimeMs);
    for (const lease of late) this.add([lease, 'absent']);
    return late;
  }

  forget(lease: number): void {
    const presence = this.#leases.get(lease);
    if (typeof presence === 'number') this.#deadlines.delete(presence, lease);
    this.#leases.delete(lease);
  }

  /** As of this call. */
  rows(): Iterable<RollCallRow> {
    return this.#leases.rows((presence, lease) => [[lease, presence] as const]);
  }

  add([lease, presence]: RollCallRow): void {
    this.forget(lease);
    this.#leases.set(lease, presence);
    if (typeof presence === 'number') this.#deadlines.add(presence, lease);
  }
}

function topicOf(lease: number): string {
  return `roll-call/${lease}`;
}
