/** Alarms in lease time. A command `{ name, afterMs }` sets one; a query tells which are set and which have rung. */
import { defineStateMachine } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => {
  let state = { set: [], rung: [] };
  return {
    apply({ name, afterMs }, { leaseTimeMs }) {
      state.set.push({ name, atMs: leaseTimeMs + afterMs });
      state.set.sort((one, other) => one.atMs - other.atMs);
      return leaseTimeMs;
    },
    wakeAtMs: () => state.set[0]?.atMs,
    wake({ leaseTimeMs }) {
      while (state.set[0]?.atMs <= leaseTimeMs) state.rung.push(state.set.shift());
    },
    query: () => state,
    digest: () => JSON.stringify(state),
    snapshot: () => state,
    restore(saved) {
      state = saved;
    },
  };
});
