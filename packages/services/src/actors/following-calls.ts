/**
 * A keyed call can follow another of its actor that is still in flight. It then runs only behind that one in the same entry,
 * so that it cannot count without it, and otherwise fails without effect.
 *
 * It travels under a method of its own, because earlier releases would ignore a further field. It keeps its fingerprint.
 */
import { type AnyCall, isKeyed, type KeyedCall } from './message.ts';
import { isTransaction } from './transactions.ts';

export const followingMethod = 'quorate.follow';

/**
 * A follower waits no longer for the call before it. Behind slow handlers, it would outlast the claim of its entry, which
 * would then be in doubt although nothing has failed.
 */
export const followMsMax = 1_000;

/** It has no ticket, because the outcome of a slow handler commits in a later entry. */
export function following(formerKey: string, [kind, id, method, args, , ...rest]: KeyedCall): KeyedCall {
  return [kind, id, followingMethod, [formerKey, method, ...args], 0, ...rest];
}

/** Undoes `following`. Undefined for any other call, and for an invalid one, which fails as an unknown method. */
export function followerIn(
  call: AnyCall,
): { readonly formerKey: string; readonly call: KeyedCall } | undefined {
  if (call[2] !== followingMethod || !isKeyed(call) || !Array.isArray(call[3])) return undefined;
  const [kind, id, , [formerKey, method, ...args], , ...rest] = call;
  if (typeof formerKey !== 'string' || typeof method !== 'string' || isTransaction(method)) return undefined;
  return { formerKey, call: [kind, id, method, args, 0, ...rest] };
}
