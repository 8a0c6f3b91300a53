/** The ledger, with a query `exit` that ends the node's thread once it has been answered. */
import { defineStateMachine } from '@quorate/consensus';
import ledger from '../../../cluster/test/machines/ledger.mjs';

export default defineStateMachine({ version: 1 }, (...given) => {
  const machine = ledger.create(...given);
  const exit = () => void setTimeout(() => process.exit(1), 200);
  return { ...machine, query: (query) => (query === 'exit' ? exit() : machine.query(query)) };
});
