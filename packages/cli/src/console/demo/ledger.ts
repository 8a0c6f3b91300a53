/** The state machine of the demo, which runs in the nodes' threads. It records which numbered writes were applied. */
import { defineStateMachine, type StateMachine } from '@quorate/consensus';
import { NumberSet, type Run } from './number-set.ts';

export interface Ledger {
  readonly applied: readonly Run[];
  /** How often a write was applied that had been applied before. */
  readonly duplicated: number;
}

export function createLedger(): StateMachine<number, 'ledger', null, Ledger> {
  let applied = new NumberSet();
  let duplicated = 0;
  const ledger = (): Ledger => ({ applied: applied.runs, duplicated });
  return {
    apply(write) {
      if (!applied.add(write)) duplicated += 1;
      return null;
    },
    query: ledger,
    snapshot: ledger,
    restore(saved) {
      applied = new NumberSet((saved as Ledger).applied);
      duplicated = (saved as Ledger).duplicated;
    },
  };
}

export default defineStateMachine<number, 'ledger', null, Ledger>({ version: 1 }, createLedger);
