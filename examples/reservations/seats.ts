/** Seats that are reserved for a while: a state machine with deadlines, waiting queries, ordered state and coded errors. */
import {
  byType,
  defineStateMachine,
  NotYet,
  restoreTables,
  SnapshotMap,
  SortedMap,
  snapshotTables,
} from 'quorate';
import { Taken } from './sales.ts';

export default defineStateMachine({ version: 1 }, () => {
  const heldUntil = new SnapshotMap<string, number>();
  const byDeadline = new SortedMap<[untilMs: number, seat: string], null>();

  function hold(seat: string, untilMs: number): void {
    byDeadline.set([untilMs, seat], null);
    heldUntil.set(seat, untilMs);
  }

  function free(seat: string, notify: (topic: string) => void): boolean {
    byDeadline.delete([heldUntil.get(seat) ?? 0, seat]);
    notify(seat);
    return heldUntil.delete(seat);
  }

  return {
    apply: byType({
      hold({ seat, forMs }: { seat: string; forMs: number }, { leaseTimeMs }) {
        if (heldUntil.has(seat)) throw new Taken(`${seat} is taken`, { seat });
        hold(seat, leaseTimeMs + forMs);
      },
      release: ({ seat }: { seat: string }, { notify }) => free(seat, notify),
    }),
    wakeAtMs: () => byDeadline.first()?.[0][0],
    wake({ leaseTimeMs, notify }) {
      for (const [[, seat]] of byDeadline.range(undefined, [leaseTimeMs + 1])) free(seat, notify);
    },
    query: byType({
      whenFree: ({ seat }: { seat: string }) => (heldUntil.has(seat) ? new NotYet(seat) : true),
    }),
    snapshot: () => snapshotTables({ heldUntil }),
    restore: (saved) =>
      restoreTables(saved, { heldUntil: ([seat, untilMs]: [string, number]) => hold(seat, untilMs) }),
  };
});
