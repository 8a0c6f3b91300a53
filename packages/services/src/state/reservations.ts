/**
 * Keeps a stream of transactions from starving the calls that wait for its locks. Locks overlap, so a key that many read, or a
 * prefix under which many write, may never be free. For a short time after a call has run into them, no new ones are granted.
 */

import { type Refusal, refusal } from '../format/message.ts';
import type { Access } from './key-locks.ts';
import type { MachineContext } from './machine-context.ts';

/** A key is reserved for a write, and a prefix for a list. */
type Purpose = 'write' | 'list';

export type ReservationRow = readonly [purpose: Purpose, name: string, untilMs: number];

/** The longest that an abandoned call can delay other calls. */
const reservedMs = 1_000;

export class Reservations {
  readonly #context: MachineContext;
  /** Each with its end in lease time, the earliest first. */
  readonly #reserved = { write: new Map<string, number>(), list: new Map<string, number>() };

  constructor(context: MachineContext) {
    this.#context = context;
  }

  reserve(purpose: Purpose, name: string): void {
    this.release(purpose, [name]);
    this.add([purpose, name, this.#context.entry.leaseTimeMs + reservedMs]);
  }

  release(purpose: Purpose, names: readonly string[]): void {
    if (this.#isEmpty()) return;
    const reserved = this.#current(purpose);
    for (const name of names) reserved.delete(name);
  }

  /** Undefined if a prepare may take these locks. */
  check({ reads, writes }: Access): Refusal | undefined {
    if (this.#isEmpty()) return undefined;
    const keys = this.#current('write');
    for (const [key] of reads.keys) if (keys.has(key)) return reservedFor('write', key);
    for (const prefix of new Set(reads.ranges.map(([listed]) => listed)))
      for (const key of keys.keys()) if (key.startsWith(prefix)) return reservedFor('write', key);
    for (const prefix of this.#current('list').keys())
      if (writes.some(([key]) => key.startsWith(prefix))) return reservedFor('list', prefix);
    return undefined;
  }

  rows(): readonly ReservationRow[] {
    return (['write', 'list'] as const).flatMap((purpose) =>
      Array.from(this.#reserved[purpose], ([name, untilMs]) => [purpose, name, untilMs] as const),
    );
  }

  add([purpose, name, untilMs]: ReservationRow): void {
    this.#reserved[purpose].set(name, untilMs);
  }

  #isEmpty(): boolean {
    return this.#reserved.write.size + this.#reserved.list.size === 0;
  }

  #current(purpose: Purpose): Map<string, number> {
    const reserved = this.#reserved[purpose];
    for (const [name, untilMs] of reserved) {
      if (untilMs > this.#context.entry.leaseTimeMs) break;
      reserved.delete(name);
    }
    return reserved;
  }
}

function reservedFor(purpose: Purpose, key: string): Refusal {
  return refusal('ERR_CONFLICT', `another call waits to ${purpose} ${JSON.stringify(key)}`, { key });
}
