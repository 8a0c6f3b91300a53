/** The record of all writes of a seed. Each has an id of its own, so it can be checked at any later time. */

export interface Write<Kind extends string = string> {
  readonly kind: Kind;
  readonly id: string;
  /** Counts all writes, and determines the size and lifetime of this one. */
  readonly number: number;
  readonly release: number;
  readonly startedMs: number;
  /** Undefined while the write may or may not have taken effect. */
  acknowledgedMs: number | undefined;
  /** What the call has returned, if that cannot be predicted. */
  result?: unknown;
  /** It was made while the right clocks were no majority, so its lifetime may count from a later one. */
  mayExpireLate?: true;
  /** Its loss was announced, so a repetition may take effect again. */
  isGivenUp?: true;
}

export class Ledger {
  /** Includes those that were given up later. */
  acknowledged = 0;
  #writes: Write[] = [];
  #count = 0;

  get writes(): readonly Write[] {
    return this.#writes;
  }

  begin<Kind extends string>(kind: Kind, release: number, startedMs: number): Write<Kind> {
    const number = ++this.#count;
    const write = { kind, id: `${kind}-${number}`, number, release, startedMs, acknowledgedMs: undefined };
    this.#writes.push(write);
    return write;
  }

  acknowledge(write: Write, nowMs: number): void {
    write.acknowledgedMs = nowMs;
    this.acknowledged += 1;
  }

  /** The writes that were not acknowledged before `sinceMs`. */
  since(sinceMs: number): readonly Write[] {
    return this.#writes.filter(({ acknowledgedMs = sinceMs }) => acknowledgedMs >= sinceMs);
  }

  /** Accepts a loss that a command has announced. The write must still be either whole or absent. */
  giveUp(write: Write): void {
    write.acknowledgedMs = undefined;
    write.isGivenUp = true;
  }

  /** Accepts damage that a command has announced. */
  forget(write: Write): void {
    this.#writes = this.#writes.filter((other) => other !== write);
  }
}
