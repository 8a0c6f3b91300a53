/** The first release: balances in euros. The file stays as it was released, for as long as any data needs it. */
import { defineStateMachine } from 'quorate';

export type Saved = [name: string, euros: number][];

export default defineStateMachine<{ to: string; euros: number }, string, number>({ version: 1 }, () => {
  let balances = new Map<string, number>();
  return {
    apply({ to, euros }) {
      const balance = (balances.get(to) ?? 0) + euros;
      balances.set(to, balance);
      return balance;
    },
    query: (name) => balances.get(name) ?? 0,
    snapshot: (): Saved => [...balances],
    restore(saved) {
      balances = new Map(saved as Saved);
    },
  };
});
