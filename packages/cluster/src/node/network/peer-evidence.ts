/**
 * What a member has learned from the others that lets it reject a peer later: how far each disk has synced its log, and
 * which cluster a recovery has replaced. A disk that returns with less was restored from an image, copied, or has lost
 * writes, so it may have forgotten a vote.
 */

import { addressesMax } from '@quorate/consensus/format/roster';
import { CodedError, type NodeId } from '@quorate/core';
import type { MemberGreeting } from './greeting.ts';

export type SyncedPosition = Pick<MemberGreeting, 'disk' | 'life' | 'synced'>;

export class PeerEvidence {
  /** The id of the cluster that this one replaces, whose members are told to stop. */
  recoveredFrom: string | undefined;
  /** The disk that has advanced least recently comes first. */
  readonly #byDisk = new Map<string, SyncedPosition>();

  get positions(): readonly SyncedPosition[] {
    return [...this.#byDisk.values()];
  }

  note({ disk, life }: Omit<SyncedPosition, 'synced'>, synced: number): void {
    const known = this.#byDisk.get(disk)?.synced ?? 0;
    if (synced < known) return;
    if (synced > known) this.#byDisk.delete(disk);
    this.#byDisk.set(disk, { disk, life, synced });
    const [oldest = ''] = this.#byDisk.keys();
    if (this.#byDisk.size > addressesMax) this.#byDisk.delete(oldest);
  }

  /**
   * Returns false if the greeting tells less than the same process has told before. Its machine may have been restored
   * together with its memory, but the greeting may also have been overtaken by a ping on another connection. Only the
   * answer to a later hello can distinguish the two.
   * @param knownAtHello for an answer, the `positions` when the hello was sent
   * @throws CodedError ERR_LOG_CORRUPT if the disk has certainly lost data
   */
  isCurrent(peer: NodeId, greeting: MemberGreeting, knownAtHello: readonly SyncedPosition[] = []): boolean {
    const { disk, life, synced, syncedAtStart } = greeting;
    const known = this.#byDisk.get(disk);
    if (known === undefined) return true;
    const startedWithLess = known.life !== life && syncedAtStart < known.synced;
    const answersWithLess = knownAtHello.some((earlier) => earlier.disk === disk && synced < earlier.synced);
    if (!startedWithLess && !answersWithLess) return synced >= known.synced;
    const line = `the disk of ${peer} holds less than it has acknowledged, because it was restored, copied or has lost writes`;
    throw new CodedError('ERR_LOG_CORRUPT', line, { node: peer });
  }
}
