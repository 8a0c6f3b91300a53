/** An actor whose handlers go wrong only on a state that no call should ever meet. */
import { appendFileSync } from 'node:fs';
import { defineDurableActor } from '@quorate/services';

const block = (/** @type {number} */ ms) =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export default defineDurableActor({
  state: { cents: 0, step: 0, cart: /** @type {{ total: number } | null} */ ({ total: 7 }) },
  transactions: {
    steps: (all) => all.map(({ state }) => state.step),
    follow([one, model]) {
      one.state.step = model.state.step;
      return [one.state.step];
    },
    requireStep([one, other]) {
      if (other.state.step === 0) throw new Error('no step');
      return [one.state.step, other.state.step];
    },
  },
  methods: {
    set: ({ state }, step) => void Object.assign(state, { step }),
    hang({ state }) {
      if (state.step === 0) block(Infinity);
      return state.step;
    },
    step: ({ state }) => state.step,
    exit: ({ state }) => state.step || process.exit(1),
    /** The file counts its runs, including those without effect. */
    linger({ state }, file) {
      if (state.step === 0) block(400);
      appendFileSync(file, `${state.step}`);
    },
    checkout({ state }) {
      const { total } = /** @type {{ total: number }} */ (state.cart);
      state.cart = null;
      return total;
    },
    pay({ state }) {
      if (state.cents++ > 0) throw new Error('paid already');
      return 'paid';
    },
  },
});
