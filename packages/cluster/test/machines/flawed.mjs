/** A counter with the flaw that its URL names: `flawed.mjs?restore throws`. */
import { defineStateMachine } from '@quorate/consensus';

const flaw = decodeURIComponent(new URL(import.meta.url).search.slice(1));
if (flaw === 'import never ends') await new Promise(() => undefined);

export default defineStateMachine({ version: 1 }, () => {
  if (flaw === 'create throws') throw new Error('no configuration');
  let count = 0;
  const add = async (number) => {
    count += number;
    return count;
  };
  const machine = {
    apply(command) {
      count += command;
      return count;
    },
    query: () => count,
    snapshot: () => count,
    restore(saved) {
      if (flaw === 'restore throws') throw new Error(`what is ${saved}?`);
      count = saved;
    },
  };
  if (flaw === 'create never ends') for (;;);
  if (flaw === 'apply is async') machine.apply = add;
  if (flaw === 'apply gives a promise') machine.apply = (command) => add(command);
  if (flaw === 'apply sets a timer that throws') {
    machine.apply = (command) => {
      setTimeout(() => {
        throw new Error(`thrown after ${command}`);
      }, 0);
      count += command;
      return count;
    };
  }
  if (flaw === 'query is async') machine.query = async () => count;
  return machine;
});
