/** What the caller of a logged call receives, once it is known which changes have counted. */
import { fromStored, type StoredValue } from '../../format/value.ts';
import { actorCommandKind, runAgain } from '../message.ts';
import type { LoggedCall, LoggedKeyedCall } from './effects.ts';
import { firstOutcomeOf, type KnownKeys } from './key-rules.ts';

/** @param stored whether each change of its entry has counted. @throws the failure of the call, or `runAgain` */
export function outcomeOf(
  stored: readonly boolean[],
  { 1: change = -1, 2: outcome }: LoggedCall | LoggedKeyedCall,
): StoredValue {
  if (stored[change] !== true) throw runAgain;
  if (Array.isArray(outcome))
    throw { message: outcome[0], code: outcome[1], details: fromStored(outcome[2]) };
  return outcome as StoredValue;
}

/** As `outcomeOf`. @param known the keys after the entry */
export function keyedOutcomeOf(
  stored: readonly boolean[],
  known: KnownKeys,
  call: LoggedKeyedCall,
): StoredValue {
  const first = stored[call[1]] === true ? firstOutcomeOf(known, call) : undefined;
  if (first !== undefined) return outcomeOf(stored, [actorCommandKind.call, call[1], first]);
  // Its change has not counted, or the key has expired since the proposer saw it.
  if (call[2] === null) throw runAgain;
  return outcomeOf(stored, call);
}
