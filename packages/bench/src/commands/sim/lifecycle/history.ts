/** An account repeats its payments in collections. Its state says what they must hold, which each handler checks. */
import { isDeepStrictEqual } from 'node:util';
import { type CollectionOwner, collection } from '@quorate/services';

export const historyCollections = {
  /** Every payment, by its number. */
  history: collection<number, string>(),
  /** The latest few, with the newest first. It is cleared now and then. */
  latest: collection<[rank: number, payment: string], Uint8Array>(),
};

type Collections = CollectionOwner<typeof historyCollections>['collections'];

const latestMax = 4;
const clearedEvery = 11;
/** Some values take several pages. */
const receiptOf = (payment: string, number: number): Uint8Array =>
  new Uint8Array(Buffer.alloc(number % 5 === 0 ? 9_000 : 300, payment));

/** @param payments all of the account, ending with the new one */
export function recordLast({ history, latest }: Collections, payments: readonly string[]): void {
  const number = payments.length - 1;
  const payment = payments[number] as string;
  history.set(number, payment);
  if (number % clearedEvery === 0) latest.clear();
  latest.set([-1 - number, payment], receiptOf(payment, number));
  for (const [key] of latest.range([latestMax - 1 - number])) latest.delete(key);
}

/** @returns what is wrong, if anything */
export function mismatchOf(
  { history, latest }: Collections,
  payments: readonly string[],
): string | undefined {
  const all = [...payments.entries()];
  const kept = all.slice(-Math.min(latestMax, ((all.length - 1) % clearedEvery) + 1)).reverse();
  if (history.size !== all.length || !isDeepStrictEqual([...history.range()], all))
    return `a history with the size ${history.size} does not hold the ${all.length} payments of its account`;
  const expected = kept.map(([number, payment]) => [[-1 - number, payment], receiptOf(payment, number)]);
  if (latest.size !== kept.length || !isDeepStrictEqual([...latest.range()], expected))
    return `the latest payments are wrong after ${all.length}`;
  return undefined;
}
