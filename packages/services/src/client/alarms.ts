/**
 * Timers that no answer of the cluster can overtake.
 *
 * After the event loop was blocked, Node may deliver a message before it runs the timers that are overdue. A holder has to
 * learn that its lease is lost before its thread sees any consequence of that, such as the next grant of its lock. So the
 * clients of the services call `ringOverdue` before they pass on an answer.
 */
import type { Clock, Timer } from '@quorate/core';
import { LinkedList } from '../collections/linked-list.ts';
import { onePer } from '../collections/one-per.ts';

interface Alarm {
  readonly overdueAtMs: number;
  readonly ring: () => void;
}

export class Alarms {
  readonly #clock: Clock;
  readonly #alarms = new LinkedList<Alarm>();
  /** No alarm is overdue before this time. Cancelling does not raise it, which keeps that cheap. */
  #earliestMs = Number.POSITIVE_INFINITY;

  /** All services of a thread share a clock, and so their alarms. */
  static readonly of = onePer((clock: Clock) => new Alarms(clock));

  private constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** As `Clock.after`, but `run` is also called before any answer that is delivered more than `overdueInMs` from now. */
  after(delayMs: number, overdueInMs: number, run: () => void): Timer {
    const ring = (): void => {
      timer.cancel();
      if (this.#alarms.remove(link)) run();
    };
    const overdueAtMs = this.#clock.nowMs() + overdueInMs;
    const link = this.#alarms.add({ overdueAtMs, ring });
    const timer = this.#clock.after(delayMs, ring);
    this.#earliestMs = Math.min(this.#earliestMs, overdueAtMs);
    return {
      cancel: () => {
        timer.cancel();
        this.#alarms.remove(link);
      },
    };
  }

  ringOverdue(): void {
    if (this.#alarms.size === 0) return;
    const nowMs = this.#clock.nowMs();
    if (nowMs < this.#earliestMs) return;
    this.#earliestMs = Number.POSITIVE_INFINITY;
    for (const { overdueAtMs, ring } of this.#alarms.items()) {
      if (overdueAtMs <= nowMs) ring();
      else this.#earliestMs = Math.min(this.#earliestMs, overdueAtMs);
    }
  }
}
