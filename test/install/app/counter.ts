/** The state machine of the app. */
import { defineStateMachine } from 'quorate';

export default defineStateMachine<{ add: number }, 'value', number>({ version: 1 }, () => {
  let value = 0;
  return {
    apply(command) {
      if (command.add < 0) throw new Error('it only counts up');
      value += command.add;
      return value;
    },
    query: () => value,
    snapshot: () => value,
    restore(saved) {
      value = saved as number;
    },
  };
});
