/** Hundreds of thousands of accounts: a state that takes long to save. */
import { defineStateMachine, SnapshotMap } from '@quorate/consensus';

export default defineStateMachine({ version: 1 }, () => {
  const accounts = new SnapshotMap();
  return {
    /** Adds one to each of `count` accounts, from `first` on. */
    apply({ first, count }) {
      for (let at = first; at < first + count; at++) {
        const name = `account ${at}`;
        accounts.set(name, (accounts.get(name) ?? 0) + 1);
      }
      return accounts.size;
    },
    query: () => [...accounts].reduce((sum, [, balance]) => sum + balance, 0),
    snapshot: () => accounts.snapshot(),
    restore: (saved) => accounts.restore(saved),
  };
});
