/** The second release counts in cents, because 0.1 + 0.2 euros were not 0.3. */
import { defineStateMachine } from 'quorate';
import previous, { type Saved as SavedBefore } from './accounts-1.ts';

export type Saved = [name: string, cents: number][];

export default defineStateMachine<{ to: string; cents: number }, string, number>(
  {
    version: 2,
    previous,
    migrate: (saved: SavedBefore): Saved => saved.map(([name, euros]) => [name, Math.round(100 * euros)]),
  },
  () => {
    let balances = new Map<string, number>();
    return {
      apply({ to, cents }) {
        const balance = (balances.get(to) ?? 0) + cents;
        balances.set(to, balance);
        return balance;
      },
      query: (name) => balances.get(name) ?? 0,
      snapshot: (): Saved => [...balances],
      restore(saved) {
        balances = new Map(saved as Saved);
      },
    };
  },
);
