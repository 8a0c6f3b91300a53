/** A route that a client can call again after it has lost the response. */
import type { IncomingHttpHeaders } from 'node:http';
import { type GroupSource, hasCode } from 'quorate';
import { DurableActors } from 'quorate/services';
import debt from './debt.ts';

export async function paymentRoute(cluster: GroupSource) {
  const debts = await DurableActors.open(cluster, 'debt', debt);

  return async (reader: string, cents: number, headers: IncomingHttpHeaders) => {
    const idempotencyKey = headers['idempotency-key'];
    if (idempotencyKey === undefined || !Number.isInteger(cents) || cents < 1) return { status: 400 };
    try {
      const { isBooked, owed } = await debts.at(reader, { idempotencyKey }).pay(cents);
      return { status: isBooked ? 200 : 400, owed };
    } catch (error) {
      if (hasCode(error, 'ERR_OPTION_INVALID')) return { status: 400 };
      if (hasCode(error, 'ERR_CONFLICT')) return { status: 422 };
      throw error;
    }
  };
}
