/** One change can wake thousands of watches, and each decodes a copy. They share time slices, so that the event loop keeps running. */
import { TimeSlices } from '@quorate/consensus/state/time-slices';
import type { Clock } from '@quorate/core';

const byClock = new WeakMap<Clock, DeliverySlices>();

export class DeliverySlices {
  readonly #slices: TimeSlices;
  #last: Promise<unknown> = Promise.resolve();

  static of(clock: Clock): DeliverySlices {
    const slices = byClock.get(clock) ?? new DeliverySlices(clock);
    byClock.set(clock, slices);
    return slices;
  }

  private constructor(clock: Clock) {
    this.#slices = new TimeSlices(clock);
  }

  /** Deliveries run in order, with microtasks between them, so the time that their consumers take counts too. */
  run<T>(deliver: () => T): Promise<T> {
    const result = this.#last.then(() => this.#slices.pause()).then(deliver);
    this.#last = result.then(ignore, ignore);
    return result;
  }
}

function ignore(): void {}
