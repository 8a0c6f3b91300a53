/** What replicas decide about idempotency keys. A proposer may lag behind the log, so it has no say in either rule. */
import { encodeValue } from '@quorate/core';
import { fromStored, type StoredValue } from '../../format/value.ts';
import { keyReused } from '../message.ts';
import { isHolder } from '../transactions.ts';
import type { AddedKey, Failure, LoggedKeyedCall } from './effects.ts';
import type { Answer, IdempotencyKeys } from './pages/idempotency-keys.ts';

export type KnownKeys = Pick<IdempotencyKeys, 'get'>;

/** Undefined while the group has not reached `version`, whose entries have to be replayed without it. */
export type KeysFrom = (version: number) => KnownKeys | undefined;

/**
 * If so, the whole change is void. Its tag does not show that: a call that only enqueues leaves the tag unchanged, and
 * the tag of an absent actor recurs.
 * @param nowMs the time by which keys are deleted
 */
export function mayRepeatKey(
  keys: IdempotencyKeys,
  id: string,
  added: readonly AddedKey[],
  nowMs: number,
): boolean {
  return added.some(
    ({ 0: key, 4: expiresAtMs }) => keys.has(id, key) || (expiresAtMs !== undefined && expiresAtMs <= nowMs),
  );
}

/**
 * A stored rejection has this in front of its fingerprint. A release that lacks rejections would therefore take the key
 * for that of another call, and never report a success. Backups and moves copy such an answer like any other.
 */
const rejectionMark = '!';

/** The result of such an answer is the MessagePack of this. It is a stored format. */
export type KeptRejection = Failure;

export function answerOfRejection(fingerprint: string, rejection: KeptRejection): Answer {
  return { fingerprint: rejectionMark + fingerprint, result: encodeValue(rejection) };
}

/** The result or rejection that is stored with this key, or undefined if none is. @throws if it belongs to another call */
export function firstOutcomeOf(
  keys: KnownKeys,
  { 3: id, 4: key, 5: fingerprint }: LoggedKeyedCall,
): StoredValue | KeptRejection | undefined {
  const answer = keys.get(id, key);
  if (answer === undefined || answer.fingerprint === fingerprint) return answer?.result;
  if (answer.fingerprint === rejectionMark + fingerprint) return fromStored<KeptRejection>(answer.result);
  const message = isHolder(id)
    ? `the transaction had no effect: a key names one transaction, and the idempotency key ${JSON.stringify(key)} was used with another name, other arguments, other ids or another order of ids`
    : `the call had no effect: its idempotency key was used for another method or other arguments. The key is ${JSON.stringify(key)}, and the actor ${JSON.stringify(id)}`;
  throw { code: keyReused, message };
}
