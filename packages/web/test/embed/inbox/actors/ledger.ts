import { defineRejection } from '@quorate/cluster';
import { defineDurableActor } from '@quorate/services';

export const Closed = defineRejection<{ token: unknown }>('CLOSED');

export default defineDurableActor({
  state: { tokens: [] as unknown[], isClosed: false, isBroken: false },
  methods: {
    add({ state }, token: unknown) {
      if (state.isClosed) throw new Closed('the ledger is closed', { token });
      // Only a rejection is final, although this has a code too.
      if (state.isBroken) throw Object.assign(new Error('broken \0 \ud800'), { code: 'EPIPE' });
      state.tokens.push(token);
    },
    set({ state }, flag: 'isClosed' | 'isBroken', value: boolean) {
      state[flag] = value;
    },
    refuse(_, token: unknown) {
      throw new Closed('it is refused', { token });
    },
  },
  transactions: { swap: () => undefined },
});
