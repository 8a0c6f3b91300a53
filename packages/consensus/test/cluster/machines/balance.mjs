/**
 * Adds up amounts. Its URL says how, always under version 1.
 * `factor`: what an amount is multiplied by. `from`: the position from which on that is done.
 */
import { defineStateMachine } from '@quorate/consensus';

const asked = new URL(import.meta.url).searchParams;
const [factor, from] = [Number(asked.get('factor') ?? 1), Number(asked.get('from') ?? 0)];

export default defineStateMachine({ version: 1 }, () => {
  let balance = 0;
  return {
    apply(amount, { position }) {
      balance += position >= from ? factor * amount : amount;
      return balance;
    },
    query: () => balance,
    snapshot: () => balance,
    restore(saved) {
      balance = saved;
    },
  };
});
