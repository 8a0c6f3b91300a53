/** An actor with everything that can be shown. Tests run it under several names. */
import { collection, defineDurableActor } from '@quorate/services';

/** @type {(board: any, text: unknown) => number} */
function post({ state, collections }, text) {
  collections.lines.set(++state.count, text);
  collections.marks.set(['mark', state.count], true);
  return state.count;
}

export default defineDurableActor({
  state: { count: 0, outcome: '' },
  collections: { lines: collection(), marks: collection() },
  tasks: { mail: new URL('../../actors/job-id.mjs', import.meta.url) },
  timers: { post: (board) => void post(board, 'timer') },
  methods: {
    post,
    fill(board, count, text) {
      for (let at = 0; at < count; at++) post(board, text);
    },
    put: ({ collections }, key, text) => collections.lines.set(key, text),
    clear: ({ collections }) => collections.lines.clear(),
    postAt: ({ setTimer }, atMs) => setTimer('post', atMs),
    remove: ({ remove }) => remove(),
    fail() {
      throw new Error('refused（for now）');
    },
    tell({ send }, name, id, method, count = 1) {
      for (let at = 0; at < count; at++) Object(send(name, id))[method](at);
    },
    ask: ({ send }, name, id, method) => Object(send(name, id, { reply: 'answered' }))[method](''),
    order({ enqueue }, count) {
      for (let at = 0; at < count; at++) enqueue('mail', at, { reply: 'answered' });
    },
  },
  replies: {
    answered({ state }, outcome) {
      state.outcome = outcome.ok ? String(outcome.value) : String(outcome.error.code);
    },
  },
});
