/** The third release has many accounts, so it keeps them in a `SortedMap`, and takes a cent for each deposit. */
import { defineStateMachine, SortedMap } from 'quorate';
import previous, { type Saved as SavedBefore } from './accounts-2.ts';

function migrate(saved: SavedBefore): AsyncIterable<Uint8Array> {
  const balances = new SortedMap<string, number>();
  for (const [name, cents] of saved) balances.set(name, cents);
  return balances.snapshot();
}

export default defineStateMachine<{ to: string; cents: number }, string, number>(
  { version: 3, previous, migrate },
  () => {
    const balances = new SortedMap<string, number>();
    return {
      apply({ to, cents }) {
        const balance = (balances.get(to) ?? 0) + cents - 1;
        balances.set(to, balance);
        return balance;
      },
      query: (name) => balances.get(name) ?? 0,
      snapshot: () => balances.snapshot(),
      restore: (saved) => balances.restore(saved),
    };
  },
);
