/** An actor with messages, jobs and a collection. With the query `shut`, its messages and its timer keep waiting. */
import { collection, defineDurableActor } from '@quorate/services';

const isShut = import.meta.url.endsWith('?shut');

export default defineDurableActor({
  state: { owed: 0, jobs: /** @type {string[]} */ ([]) },
  collections: { lines: collection() },
  tasks: { mail: new URL('../../actors/job-id.mjs', import.meta.url) },
  idempotencyTtlMs: 100 * 365 * 86_400_000,
  methods: {
    charge({ state, send }) {
      Object(send('account', 'journal')).record(++state.owed);
      return state.owed;
    },
    record({ id, collections: { lines } }, line) {
      if (isShut && id === 'journal') throw new Error('the journal is shut');
      lines.set(lines.size, line);
    },
    mail: ({ enqueue }) => void enqueue('mail', null, { reply: 'mailed' }),
    remind: ({ nowMs, setTimer }) => setTimer('fee', nowMs),
  },
  timers: {
    fee({ state }) {
      if (isShut) throw new Error('the till is shut');
      state.owed += 100;
    },
  },
  replies: { mailed: ({ state }, reply) => void state.jobs.push(Object(reply).value[1]) },
});
