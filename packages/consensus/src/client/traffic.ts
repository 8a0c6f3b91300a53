/** Counts the calls that an app's clients have sent and had answered, in all groups. */
import type { Clock } from '@quorate/core';
import { Meter } from './meter.ts';

/** Records a call that ends now. */
export type CallMeter = (beganAtMs: number) => void;

export class Traffic {
  readonly #clock: Clock;
  readonly commands: Meter;
  readonly reads: Meter;
  /** The calls of durable actors, by definition and method. Each is recorded once, with its waits and repetitions. */
  readonly actorCalls = new Map<string, Map<string, Meter>>();
  commandsInFlight = 0;
  /** The commands and reads of actors that are rows, which no client sends. */
  rowCallsInFlight = 0;
  elections = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.commands = new Meter(clock.nowMs());
    this.reads = new Meter(clock.nowMs());
  }

  meterOfCalls(definition: string, method: string): CallMeter {
    const byMethod = this.actorCalls.get(definition) ?? new Map<string, Meter>();
    const meter = byMethod.get(method) ?? new Meter(this.#clock.nowMs());
    this.actorCalls.set(definition, byMethod.set(method, meter));
    return (beganAtMs) => {
      const nowMs = this.#clock.nowMs();
      meter.record(nowMs, Math.max(0, nowMs - beganAtMs), 1);
    };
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
