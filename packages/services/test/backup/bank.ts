/** Accounts over shards, between which transfers move money: every state of one moment has the same sum. */
import { hasCode } from '@quorate/core';
import type { Kv } from '@quorate/services';

export const accounts = Array.from({ length: 8 }, (_, at) => `account/${at}`);
export const total = 100 * accounts.length;

type Store = Pick<Kv, 'transact'>;

export function openAccounts(kv: Store): Promise<void> {
  const fill = (t: Parameters<Parameters<Store['transact']>[0]>[0]): void => {
    for (const account of accounts) t.put(account, 100);
  };
  return kv.transact(fill, { timeoutMs: 60_000 });
}

/** Teller `number` of four has two accounts of its own, so that no conflict leaves the shards idle. */
export async function keepTransferring(kv: Store, number: number, isOver: () => boolean): Promise<number> {
  const [from, to] = [accounts[2 * number] as string, accounts[2 * number + 1] as string];
  let transfers = 0;
  while (!isOver()) {
    try {
      await kv.transact(async (t) => {
        const [one, other] = await Promise.all([t.get<number>(from), t.get<number>(to)]);
        t.put(from, (one?.value ?? Number.NaN) - 1);
        t.put(to, (other?.value ?? Number.NaN) + 1);
      });
      transfers += 1;
    } catch (error) {
      // Faults make transfers fail, which keeps the sum too. A closed store rejects at once, so retrying would never yield.
      if (hasCode(error, 'ERR_STOPPED')) break;
    }
  }
  return transfers;
}
