/** Decides which connection is the link to a member when there are two, and rejects a disk that has gone back in time. */
import { CodedError, type NodeId } from '@quorate/core';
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

/**
 * How far the disks of the other members have synced their logs. A disk that returns with less was restored from an image,
 * copied, or has lost writes, so it may have forgotten a vote. Only a member that has stayed up can notice that.
 */
export class SyncedPositions {
  readonly #byDisk = new Map<string, Pick<MemberGreeting, 'life' | 'synced'>>();

  note({ disk, life }: Contender, synced: number): void {
    if (synced >= (this.#byDisk.get(disk)?.synced ?? 0)) this.#byDisk.set(disk, { life, synced });
  }

  /** @throws CodedError ERR_LOG_CORRUPT */
  requireCurrent(peer: NodeId, { disk, life, syncedAtStart }: MemberGreeting): void {
    const known = this.#byDisk.get(disk);
    if (known === undefined || known.life === life || syncedAtStart >= known.synced) return;
    const line = `the disk of ${peer} holds less than it has acknowledged, because it was restored, copied or has lost writes`;
    throw new CodedError('ERR_LOG_CORRUPT', line, { node: peer });
  }
}
