/** A queue of events in virtual time. Those of the same moment come out in the order in which they were added. */
interface Scheduled<T> {
  readonly atMs: number;
  readonly what: T;
}

/** Far more events than any cluster has within a millisecond. */
const takenPerMsMax = 10_000;

export class EventQueue<T> {
  /** The soonest event is the last element. */
  readonly #queue: Scheduled<T>[] = [];
  #thisMs = 0;
  #takenThisMs = 0;

  add(atMs: number, what: T): void {
    let low = 0;
    let high = this.#queue.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = this.#queue[middle];
      if (other !== undefined && other.atMs > atMs) low = middle + 1;
      else high = middle;
    }
    this.#queue.splice(low, 0, { atMs, what });
  }

  /**
   * Takes the next event that is due at `atMs` or before.
   *
   * @throws Error when events cause others without end, so that a faulty protocol cannot hang a test
   */
  take(atMs: number): Scheduled<T> | undefined {
    const next = this.#queue.at(-1);
    if (next === undefined || next.atMs > atMs) return undefined;
    const ms = Math.floor(next.atMs);
    this.#takenThisMs = ms === this.#thisMs ? this.#takenThisMs + 1 : 0;
    this.#thisMs = ms;
    if (this.#takenThisMs > takenPerMsMax)
      throw new Error(`too many messages without time advancing, at ${ms} ms`);
    return this.#queue.pop();
  }
}
