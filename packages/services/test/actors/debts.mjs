/** An actor that rejects calls. Stored data was written with it, so its rejections must not change. */
import { defineRejection } from '@quorate/core';
import { defineDurableActor } from '@quorate/services';

const Overpaid = defineRejection('OVERPAID');

export default defineDurableActor({
  state: { owed: 0 },
  idempotencyTtlMs: 90 * 365 * 86_400_000,
  methods: {
    charge: ({ state }, /** @type {number} */ cents) => (state.owed += cents),
    pay({ state, setTimer }, /** @type {number} */ cents) {
      state.owed -= cents;
      if (state.owed >= 0) return state.owed;
      setTimer('fine', 0);
      // Each run has other details, so equal errors come from one run.
      throw new Overpaid('That is too much: é😀', {
        excess: BigInt(-state.owed),
        at: new Date(5),
        run: Math.random(),
      });
    },
    validate({ state }) {
      if (state.owed === 0)
        throw Object.assign(new Error('invalid'), { issues: [{ path: ['cents'], message: 'no' }] });
    },
    fail({ state }) {
      if (state.owed === 0) throw Object.assign(new Error('a bug'), { code: 'OVERPAID' });
      return state.owed;
    },
    close: ({ remove }) => remove(),
  },
  timers: {
    fine({ state }) {
      state.owed += 1_000;
    },
  },
});
