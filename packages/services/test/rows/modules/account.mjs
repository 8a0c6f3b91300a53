/** An actor with a method for each rule of calls, keys and timers. */
import { defineDurableActor } from '@quorate/services';

const block = (/** @type {number} */ ms) =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export default defineDurableActor({
  state: { owed: 0, note: /** @type {unknown} */ (''), rung: /** @type {number[]} */ ([]), nextMs: 0 },
  timers: {
    ring: ({ state, nowMs }) => void state.rung.push(nowMs),
    vanish: ({ remove }) => remove(),
    slow({ state, nowMs }) {
      block(200);
      state.rung.push(nowMs);
    },
    picky({ state, nowMs }) {
      state.rung.push(nowMs);
      if (state.owed === 0) throw new Error('nothing is owed');
    },
    tick({ state, setTimer }) {
      if (++state.owed < 2_500) setTimer('tick', ++state.nextMs);
    },
    runaway({ state, nowMs, setTimer }) {
      if (state.owed === 0) setTimer('runaway', state.nextMs);
      else state.rung.push(nowMs);
    },
    stuck: ({ state }) => block(state.owed === 0 ? Infinity : 0),
  },
  methods: {
    charge: ({ state }, amount = 1) => (state.owed += amount),
    look: ({ state }) => state,
    time: ({ nowMs }) => nowMs,
    note({ state }, note) {
      state.note = note;
      return note;
    },
    fill({ state }, bytes) {
      state.note = 'x'.repeat(bytes);
    },
    refuse({ state, setTimer }) {
      setTimer('ring', 0);
      if (++state.owed === 1)
        throw Object.assign(new Error('no credit'), { code: 'NO_CREDIT', details: { at: new Date(5) } });
    },
    close({ remove }) {
      remove();
      return Math.random();
    },
    set({ state, nowMs, setTimer }, timer, inMs) {
      state.nextMs = nowMs + inMs;
      setTimer(timer, inMs === null ? null : state.nextMs);
      return state.nextMs;
    },
    work({ state }, ms) {
      block(ms);
      return ++state.owed;
    },
    span(_, ms) {
      const beganAtMs = Date.now();
      block(ms);
      return { beganAtMs, endedAtMs: Date.now() };
    },
    hang(_, how) {
      while (how === 'looping');
      if (how === 'waiting') block(Infinity);
    },
    bare({ state }) {
      state.note ||= Object.create(null);
      return Object.getPrototypeOf(state.note);
    },
  },
});
