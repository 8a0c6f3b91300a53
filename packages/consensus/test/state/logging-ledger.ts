/**
 * A state machine that logs with `randomUUIDv7` and `Temporal`, and keeps a random trace id on which no result depends.
 * `logging-ledger-0.9.0.json` has a log that 0.9.0 has applied to it on Node 26, with the results and the hash.
 * `level-7.json` continues that log with a command at level 7, which fails, and has the snapshot after it.
 */
import crypto from 'node:crypto';

export function createLoggingLedger() {
  let state = { cents: 0, trace: '' };
  return {
    apply(cents: number) {
      Reflect.get(crypto, 'randomUUIDv7')();
      // So many reads would move the clock of `Date`, if the two shared their count.
      for (let read = 0; read < 10_000; read++) Reflect.get(globalThis, 'Temporal')?.Now.instant();
      state = { cents: state.cents + cents, trace: crypto.randomBytes(8).toString('hex') };
      return [state.cents, Date.now()];
    },
    query: () => state.cents,
    digest: () => state.cents,
    snapshot: () => state,
    restore(saved: typeof state) {
      state = saved;
    },
  };
}
