/** What replicas decide about idempotency keys. A proposer may lag behind the log, so it has no say in either rule. */
import type { StoredValue } from '../../format/value.ts';
import { keyReused } from '../message.ts';
import type { AddedKey, LoggedKeyedCall } from './effects.ts';
import type { IdempotencyKeys } from './pages/idempotency-keys.ts';

export type KnownKeys = Pick<IdempotencyKeys, 'get'>;

/**
 * If so, the whole change is void. Its tag does not show that: a call that only enqueues leaves the tag unchanged, and
 * the tag of an absent actor recurs.
 */
export function addsExistingKey(keys: IdempotencyKeys, id: string, added: readonly AddedKey[]): boolean {
  return added.some(([key]) => keys.has(id, key));
}

/** The result of the first call with this key, or undefined if none has succeeded. @throws if that was another call */
export function firstResultOf(
  keys: KnownKeys,
  { 3: id, 4: key, 5: fingerprint }: LoggedKeyedCall,
): StoredValue | undefined {
  const answer = keys.get(id, key);
  if (answer === undefined || answer.fingerprint === fingerprint) return answer?.result;
  throw {
    code: keyReused,
    message: `the call had no effect: its idempotency key was used for another method or other arguments. The key is ${JSON.stringify(key)}, and the actor ${JSON.stringify(id)}`,
  };
}
