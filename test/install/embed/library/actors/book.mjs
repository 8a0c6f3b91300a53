import { defineDurableActor } from 'quorate/services';

const weekMs = 7 * 86_400_000;

export default defineDurableActor({
  state: { reader: '', reminders: 0 },
  indexes: { byReader: ['reader'] },
  tasks: { remind: new URL('./remind.mjs', import.meta.url) },
  methods: {
    lend({ state, setTimer }, reader, dueMs) {
      state.reader = reader;
      setTimer('overdue', dueMs);
    },
  },
  timers: {
    overdue({ id, state, nowMs, setTimer, enqueue, send }) {
      enqueue('remind', { to: state.reader, book: id }, { reply: 'mailed' });
      send('account', state.reader).charge(50);
      setTimer('overdue', nowMs + weekMs);
    },
  },
  replies: { mailed: ({ state }) => void state.reminders++ },
});
