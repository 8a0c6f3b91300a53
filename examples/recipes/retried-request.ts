/** A route that a client can call again after it has lost the response. */
import { hasCode } from 'quorate';
import { Overpaid } from './actors/account.ts';
import { quorate } from './quorate.ts';

export async function pay(reader: string, cents: number, headers: Headers) {
  const idempotencyKey = headers.get('idempotency-key');
  if (idempotencyKey === null || !Number.isInteger(cents) || cents < 1) return { status: 400 };
  const { actors } = await quorate.open();
  try {
    const owed = await actors.account.at(reader, { idempotencyKey }).pay(cents);
    return { status: 200, owed };
  } catch (error) {
    const overpaid = Overpaid.from(error);
    if (overpaid) return { status: 400, excess: overpaid.details.excess };
    if (hasCode(error, 'ERR_OPTION_INVALID')) return { status: 400 };
    if (hasCode(error, 'ERR_CONFLICT')) return { status: 422 };
    throw error;
  }
}
