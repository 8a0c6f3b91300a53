/** The ledger with other results, under the same version. */
import { defineStateMachine } from '@quorate/consensus';
import ledger from './ledger.mjs';

export default defineStateMachine({ version: ledger.version }, () => {
  const machine = ledger.create();
  return { ...machine, apply: (command, context) => [machine.apply(command, context)] };
});
