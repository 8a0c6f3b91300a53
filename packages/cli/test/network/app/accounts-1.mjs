/** Version 1 of the app's state machine: a balance in euros. */
import { defineStateMachine } from 'quorate';

export default defineStateMachine({ version: 1 }, () => {
  let euros = 0;
  return {
    apply(command) {
      euros += command.euros;
      return euros;
    },
    query: () => euros,
    digest: () => euros,
    snapshot: () => euros,
    restore(saved) {
      euros = saved;
    },
  };
});
