/** Decides which connection is the link to a member when there are two. */
import type { NodeId } from '@quorate/core';
import type { MemberGreeting } from './greeting.ts';

/** A connection to a member whose handshake has got as far as its greeting. */
export interface Contender extends Pick<MemberGreeting, 'disk' | 'life'> {
  /** Whether this end has dialled it. */
  readonly isDialled: boolean;
}

export interface Rivalry {
  readonly self: NodeId;
  readonly peer: NodeId;
  /** The disk that has the peer's vote, if it is known. */
  readonly namedDisk: string | undefined;
}

/**
 * Both ends of a pair may dial at once, and both keep the connection that the smaller name has dialled. Of two processes
 * with one name, the one on the named disk wins, and else the one that answers at the member's address. That way all
 * members choose the same one.
 */
export function replaces(next: Contender, linked: Contender, { self, peer, namedDisk }: Rivalry): boolean {
  if (next.life === linked.life) return next.isDialled === linked.isDialled || next.isDialled === self < peer;
  if ((next.disk === namedDisk) !== (linked.disk === namedDisk)) return next.disk === namedDisk;
  return next.isDialled;
}
