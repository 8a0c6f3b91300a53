/** An actor whose handlers take as long as they are told to. */
import { appendFileSync } from 'node:fs';
import { defineDurableActor } from '@quorate/services';

const block = (/** @type {number} */ ms) =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export default defineDurableActor({
  state: { ground: 0 },
  methods: {
    order({ send }, name, count, ms) {
      for (let to = 0; to < count; to++) Object(send('account', `${name}${to}`)).grind(ms);
    },
    supply({ send }, to, count, ms, file = '') {
      for (let left = count; left > 0; left--) Object(send('account', to)).grind(ms, file);
    },
    /** The file counts its runs, including those without effect. */
    grind({ state }, ms, file = '') {
      if (file !== '') appendFileSync(file, 'x');
      block(ms);
      state.ground += 1;
    },
  },
});
