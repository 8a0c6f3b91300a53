import { defineDurableActor } from '@quorate/services';

export default defineDurableActor({
  state: { count: 0, notes: /** @type {string[]} */ ([]) },
  methods: {
    add: ({ state }, /** @type {number} */ count) => (state.count += count),
    note: ({ state }, /** @type {string} */ text) => state.notes.push(text),
    start: ({ state }, /** @type {string} */ text) => state.notes.push(text),
    /** It sends `start`, to a workflow or to another actor. */
    launch({ state, send }, /** @type {string} */ name, /** @type {unknown[]} */ ...args) {
      state.count += 1;
      Object(send(name, 'launched')).start(...args);
    },
    refuse() {
      throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT' });
    },
  },
});
