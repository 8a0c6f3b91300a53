/** Counts the calls that an app's clients have sent and had answered, in all groups. It is updated once per batch. */
import type { Clock } from '@quorate/core';
import { Meter } from './meter.ts';

export class Traffic {
  readonly #clock: Clock;
  readonly commands: Meter;
  readonly reads: Meter;
  commandsInFlight = 0;
  elections = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.commands = new Meter(clock.nowMs());
    this.reads = new Meter(clock.nowMs());
  }

  /** For a batch that is sent now. @returns a function to call with the number of its calls that were answered */
  sending(kind: 'commands' | 'reads'): (count: number) => void {
    const sentMs = this.#clock.nowMs();
    return (count) => {
      const nowMs = this.#clock.nowMs();
      this[kind].record(nowMs, nowMs - sentMs, count);
    };
  }
}
