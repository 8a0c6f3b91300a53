/** An email address, which is the id of this actor, and which belongs to at most one user. */
import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const Taken = defineRejection('TAKEN');

export default defineDurableActor({
  state: { user: '' },
  methods: {
    claim({ state }, user: string) {
      if (state.user !== '' && state.user !== user) throw new Taken('This address is taken.');
      state.user = user;
    },
    release({ state, remove }, user: string) {
      if (state.user === '' || state.user === user) remove();
    },
  },
});
