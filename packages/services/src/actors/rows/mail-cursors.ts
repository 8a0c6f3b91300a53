/**
 * Where the loads of one definition begin to search for the lanes of a receiver. Deleted lanes stay in the index for as long
 * as anybody holds a snapshot, and a search from its start would pass all of them.
 *
 * A cursor is only a hint. Whatever this instance commits later has a higher number than all that it has seen, and every
 * other lane is claimed by some poll, which says where it is, or is parked behind one that is.
 */

import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import type { MailCursor } from '@quorate/cluster/store/format/row-contents';

/** The receivers that were loaded in some seconds, and the highest number that these loads have found. */
interface Period {
  readonly numbers: Map<string, number>;
  readonly beganAtMs: number;
  highest: number;
}

const period = { ms: 10_000, receiversMax: 8_192 };
/** Lanes of other instances that were in flight during a load, which would otherwise wait for their own instance or a poll. */
const numbersMargin = 64;

export class MailCursors {
  readonly #clock: Pick<RowHost['clock'], 'nowMs'>;
  #current: Period;
  #previous: Period;
  /** For a receiver that was loaded in neither period. */
  #floor = 0;

  constructor(clock: Pick<RowHost['clock'], 'nowMs'>) {
    this.#clock = clock;
    this.#current = this.#newPeriod();
    this.#previous = this.#newPeriod();
  }

  /** @param known where lanes of the actor are known to be */
  of(id: string, known?: MailCursor): MailCursor {
    const reached = this.#current.numbers.get(id) ?? this.#previous.numbers.get(id) ?? this.#floor;
    return earlierOf({ number: reached - numbersMargin, retryMs: null }, known);
  }

  noteLoaded(id: string, { number }: MailCursor): void {
    if (number === null) return;
    const { numbers, beganAtMs } = this.#current;
    if (numbers.size >= period.receiversMax || this.#clock.nowMs() - beganAtMs >= period.ms) {
      this.#floor = this.#previous.highest;
      this.#previous = this.#current;
      this.#current = this.#newPeriod();
    }
    this.#current.numbers.set(id, number);
    this.#current.highest = Math.max(this.#current.highest, number);
  }

  #newPeriod(): Period {
    return { numbers: new Map(), beganAtMs: this.#clock.nowMs(), highest: 0 };
  }
}

/** The cursor that finds what either of the two finds. */
export function earlierOf(one: MailCursor, other: MailCursor | undefined): MailCursor {
  if (other === undefined) return one;
  return { number: least(one.number, other.number), retryMs: least(one.retryMs, other.retryMs) };
}

function least(one: number | null, other: number | null): number | null {
  return one === null || other === null ? (one ?? other) : Math.min(one, other);
}
