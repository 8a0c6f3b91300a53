/** The actor of `write-lanes.mjs`, both as a sender and as the receiver. */
import { defineDurableActor } from '@quorate/services';

export const senders = ['a', 'b', 'c', 'd', 'e', 'f'];

export default defineDurableActor({
  state: { got: /** @type {string[]} */ ([]) },
  methods: {
    post({ id, send }) {
      for (const number of [1, 2]) Object(send('receiver', 'one')).note(`${id}${number}`);
    },
    note: ({ state }, /** @type {string} */ text) => void state.got.push(text),
  },
});
