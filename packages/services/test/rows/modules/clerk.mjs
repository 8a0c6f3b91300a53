/** An actor that sends messages, enqueues jobs and keeps collections. */
import { existsSync } from 'node:fs';
import { collection, defineDurableActor } from '@quorate/services';
import { runProgram } from '../../actors/collection-program.mjs';

const block = (/** @type {number} */ ms) =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
/** It is slow until the file exists. */
const linger = (/** @type {string} */ file) => block(existsSync(file) ? 0 : 70);
const lines = /** @type {typeof collection<number, string>} */ (collection);

export default defineDurableActor({
  state: {
    heard: /** @type {unknown[]} */ ([]),
    counts: /** @type {Record<string, number>} */ ({}),
    turns: 0,
    isOpen: false,
    awaited: '',
  },
  collections: { one: lines(), other: lines() },
  tasks: { echo: new URL('../../actors/job-id.mjs', import.meta.url) },
  timers: {
    linger: ({ state }) => linger(state.awaited),
    trim({ id, collections, setTimer, nowMs, send }) {
      if (collections.one.prune({ keep: 3 })) setTimer('trim', nowMs);
      else Object(send('account', id)).hear([...collections.one.range()].map(([key]) => key));
    },
  },
  replies: {
    answered: ({ state }, reply) => void state.heard.push(reply),
  },
  methods: {
    /** Each message has the sender's id and its count of messages. */
    post({ id, state, send }, name, to, method, count = 1, options = {}) {
      for (let left = count; left > 0; left--) Object(send(name, to, options))[method]([id, state.turns++]);
    },
    broadcast({ send }, method, count, word = null, name = 'listener') {
      for (let to = 0; to < count; to++) Object(send('account', `${name}${to}`))[method](word);
    },
    linger: (_, file) => linger(file),
    lingerLater({ state, nowMs, setTimer }, file) {
      state.awaited = file;
      setTimer('linger', nowMs);
    },
    hear: ({ state }, word) => state.heard.push(word),
    /** Unlike `hear`, it keeps the state small. A message out of order spoils the count of its sender. */
    count({ state: { counts } }, [from, turn]) {
      counts[from] = (counts[from] ?? 0) === turn ? turn + 1 : -1;
    },
    ponder({ state }, word) {
      block(120);
      state.heard.push(word);
    },
    knock({ state }, word) {
      if (!state.isOpen) throw Object.assign(new Error('closed'), { code: 'CLOSED' });
      state.heard.push(word);
    },
    open({ state }) {
      state.isOpen = true;
    },
    /** The actor never comes to exist. */
    bounce({ send, remove }, word) {
      Object(send('account', 'wall')).hear(word);
      remove();
    },
    order({ enqueue }, input, count = 1) {
      for (let context = 0; context < count; context++)
        enqueue('echo', input, { reply: 'answered', context });
    },
    orderWith: ({ enqueue }, input, options) => enqueue('echo', input, { ...options, reply: 'answered' }),
    orderUnawaited: ({ enqueue }, bytes) => enqueue('echo', 'x'.repeat(bytes)),
    regret({ id, send, enqueue, collections }) {
      Object(send('account', id)).hear('regretted');
      enqueue('echo', 'regretted', { reply: 'answered' });
      collections.one.set(1, 'regretted');
      throw new Error('changed its mind');
    },
    fill({ collections }, from, count, bytes = 1) {
      for (let key = from; key < from + count; key++) collections.one.set(key, 'x'.repeat(bytes));
      return collections.one.size;
    },
    /** It ignores errors, which must not let a run with missing entries count. */
    pick({ collections }, count, stride) {
      let bytes = 0;
      for (let at = 0; at < count; at++)
        try {
          bytes += collections.one.get(at * stride)?.length ?? 0;
        } catch {}
      return bytes;
    },
    all: ({ collections: { one, other } }) => ({ one: [...one.range()], other: [...other.range()] }),
    trim: ({ setTimer, nowMs }) => setTimer('trim', nowMs),
    clear: ({ collections }) => collections.one.clear(),
    close: ({ remove }) => remove(),
    run({ state, collections: { one, other } }, program, ms, fails) {
      block(ms);
      const seen = runProgram(program, [one, other]);
      if (fails) throw new Error('changed its mind');
      return { turn: state.turns++, seen };
    },
  },
});
