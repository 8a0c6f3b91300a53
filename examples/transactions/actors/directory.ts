import { defineRejection } from 'quorate';
import { defineDurableActor } from 'quorate/services';

export const Refused = defineRejection('REFUSED');

/** A user has the id of their address in `other`, and an address that of its user. */
export default defineDurableActor({
  state: { other: '' },
  methods: {},
  transactions: {
    setAddress([user, next, former]) {
      if (user.state.other !== (former?.id ?? '')) throw new Refused('The address has changed meanwhile.');
      if (next.state.other !== '') throw new Refused('This address is taken.');
      former?.remove();
      user.state.other = next.id;
      next.state.other = user.id;
    },
  },
});
