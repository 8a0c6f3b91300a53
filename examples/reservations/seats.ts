/** Seats that are reserved for a while: a state machine with deadlines, waiting queries, ordered state and coded errors. */
import { defineStateMachine, NotYet, SortedMap } from 'quorate';
import { Taken } from './sales.ts';

export default defineStateMachine<{ seat: string; forMs: number }, { whenFree: string }, void, true>(
  { version: 1 },
  () => {
    const reservedUntil = new SortedMap<string, number>();
    return {
      apply({ seat, forMs }, { leaseTimeMs }) {
        if (reservedUntil.has(seat)) throw new Taken(`${seat} is taken`, { seat });
        reservedUntil.set(seat, leaseTimeMs + forMs);
      },
      wakeAtMs: () => Math.min(...Array.from(reservedUntil, ([, untilMs]) => untilMs)),
      wake({ leaseTimeMs, notify }) {
        for (const [seat, untilMs] of reservedUntil) {
          if (untilMs > leaseTimeMs) continue;
          reservedUntil.delete(seat);
          notify(seat);
        }
      },
      query: ({ whenFree: seat }) => (reservedUntil.has(seat) ? new NotYet(seat) : true),
      snapshot: () => reservedUntil.snapshot(),
      restore: (saved) => reservedUntil.restore(saved),
    };
  },
);
