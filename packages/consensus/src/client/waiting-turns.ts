/**
 * Schedules the queries that use `wait`. While a replica keeps such a query, it costs the client only a timer. Only a
 * limited number are in flight at a time, because all of them are due after a leader change and would otherwise delay
 * every command for seconds.
 */
import type { Clock, Timer } from '@quorate/core';
import { waitRenewalMs } from '../format/message.ts';

const underWayMax = 512;

export class WaitingTurns<Query> {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #send: (query: Query) => void;
  /** Each query is in one of these three. */
  readonly #due = new Set<Query>();
  readonly #underWay = new Set<Query>();
  readonly #kept = new Map<Query, Timer>();

  constructor(clock: Pick<Clock, 'after'>, send: (query: Query) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Whether some query waits for its turn. */
  get isCrowded(): boolean {
    return this.#due.size > 0;
  }

  /** Those that a replica keeps. */
  kept(): readonly Query[] {
    return [...this.#kept.keys()];
  }

  /** Queues the query behind all that are already due. */
  enqueue(query: Query): void {
    this.delete(query);
    this.#due.add(query);
    this.#sendDue();
  }

  /** A replica keeps it, so it is not sent before its renewal. */
  keep(query: Query): void {
    this.delete(query);
    this.#kept.set(
      query,
      this.#clock.after(waitRenewalMs, () => this.enqueue(query)),
    );
  }

  delete(query: Query): void {
    this.#kept.get(query)?.cancel();
    this.#kept.delete(query);
    this.#due.delete(query);
    if (this.#underWay.delete(query)) this.#sendDue();
  }

  /** Removes and returns the queries that are not in flight. */
  takeIdle(): readonly Query[] {
    const idle = [...this.#due, ...this.#kept.keys()];
    for (const query of idle) this.delete(query);
    return idle;
  }

  /** Sends many at a time, so that they share a frame. */
  #sendDue(): void {
    if (this.#underWay.size > underWayMax / 2) return;
    for (const query of this.#due) {
      if (this.#underWay.size === underWayMax) return;
      this.#due.delete(query);
      this.#underWay.add(query);
      this.#send(query);
    }
  }
}
