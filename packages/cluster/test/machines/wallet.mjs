/** Keeps its balance in a variable of the module, which all its groups on a node would share. */
import { defineStateMachine } from '@quorate/consensus';

let balance = 0;

export default defineStateMachine({ version: 1 }, () => ({
  apply(amount) {
    balance += amount;
  },
  query: () => balance,
  snapshot: () => balance,
  restore(saved) {
    balance = saved;
  },
}));
