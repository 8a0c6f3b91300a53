/** Knows which seats are taken, and keeps the latest changes for those who follow them. */
import { defineStateMachine, NotYet } from 'quorate';

type Change = { seat: string; isTaken: boolean };
type Update = { id: number; event: 'change'; data: Change } | { id: number; event: 'reset'; data: string[] };

export default defineStateMachine<Change, { after: number }, void, Update[]>({ version: 1 }, () => {
  let state = { taken: new Set<string>(), lastId: 0, history: [] as Update[] };

  return {
    apply(change, { notify }) {
      if (change.isTaken) state.taken.add(change.seat);
      else state.taken.delete(change.seat);
      state.history.push({ id: ++state.lastId, event: 'change', data: change });
      if (state.history.length > 1_000) state.history.shift();
      notify('changes');
    },
    query({ after }) {
      const missed = state.lastId - after;
      if (missed === 0) return new NotYet('changes');
      if (missed > 0 && missed <= state.history.length) return state.history.slice(-missed);
      return [{ id: state.lastId, event: 'reset', data: [...state.taken] }];
    },
    snapshot: () => state,
    restore(saved) {
      state = saved as typeof state;
    },
  };
});
