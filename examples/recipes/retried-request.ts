/** A route that a client can call again after it has lost the response. */
import type { IncomingHttpHeaders } from 'node:http';
import { type GroupSource, hasCode } from 'quorate';
import { DurableActors } from 'quorate/services';
import account, { Overpaid } from '../library/account.ts';

export async function paymentRoute(cluster: GroupSource) {
  const accounts = await DurableActors.open(cluster, 'account', account);

  return async (reader: string, cents: number, headers: IncomingHttpHeaders) => {
    const idempotencyKey = headers['idempotency-key'];
    if (idempotencyKey === undefined || !Number.isInteger(cents) || cents < 1) return { status: 400 };
    try {
      const owed = await accounts.at(reader, { idempotencyKey }).pay(cents);
      return { status: 200, owed };
    } catch (error) {
      const overpaid = Overpaid.from(error);
      if (overpaid) return { status: 400, excess: overpaid.details.excess };
      if (hasCode(error, 'ERR_OPTION_INVALID')) return { status: 400 };
      if (hasCode(error, 'ERR_CONFLICT')) return { status: 422 };
      throw error;
    }
  };
}
