/** An actor whose handlers take as long as they are told to. */
import { defineDurableActor } from '@quorate/services';

const block = (/** @type {number} */ ms) =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export default defineDurableActor({
  state: { ground: 0 },
  methods: {
    order({ send }, name, count, ms) {
      for (let to = 0; to < count; to++) Object(send('account', `${name}${to}`)).grind(ms);
    },
    grind({ state }, ms) {
      block(ms);
      state.ground += 1;
    },
  },
});
