/** A notebook whose notes were strings, and are objects now. */
import { collection, defineDurableActor } from 'quorate/services';

type Note = { text: string; tags: string[] };
const asNote = (stored: string | Note): Note =>
  typeof stored === 'string' ? { text: stored, tags: [] } : stored;

export default defineDurableActor({
  state: { last: 0, rewriteFrom: null as number | null },
  migrations: [(state) => ({ ...state, rewriteFrom: 0 })],
  collections: { notes: collection<number, string | Note>() },
  methods: {
    add({ state, collections: { notes } }, text: string, tags: string[] = []) {
      notes.set(++state.last, { text, tags });
    },
    read({ collections: { notes } }, key: number) {
      const stored = notes.get(key);
      return stored === undefined ? null : asNote(stored);
    },
    startRewrite: ({ nowMs, setTimer }) => setTimer('rewrite', nowMs),
  },
  timers: {
    rewrite({ state, collections: { notes }, nowMs, setTimer }) {
      if (state.rewriteFrom === null) return;
      let count = 0;
      for (const [key, stored] of notes.range(state.rewriteFrom)) {
        if (++count > 200) {
          state.rewriteFrom = key;
          setTimer('rewrite', nowMs + 100);
          return;
        }
        notes.set(key, asNote(stored));
      }
      state.rewriteFrom = null;
    },
  },
});
