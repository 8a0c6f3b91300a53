/** Version 2 keeps cents, and still serves the callers of version 1. */
import { defineStateMachine } from 'quorate';
import previous from './accounts-1.mjs';

export default defineStateMachine(
  { version: 2, previous, migrate: (euros) => 100 * euros, servesPrevious: true },
  () => {
    let cents = 0;
    return {
      apply(command) {
        cents += 'euros' in command ? 100 * command.euros : command.cents;
        return 'euros' in command ? cents / 100 : cents;
      },
      query: (unit) => (unit === 'euros' ? cents / 100 : cents),
      digest: () => cents,
      snapshot: () => cents,
      restore(saved) {
        cents = saved;
      },
    };
  },
);
