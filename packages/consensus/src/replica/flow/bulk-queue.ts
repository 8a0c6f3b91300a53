/**
 * Keeps large batches out of a leader's log until its links have room for them.
 *
 * Entries commit in order, so a lease renewal cannot overtake a backlog in the log. It can overtake one that waits here.
 */
import { invariant, messageOf, type NodeId } from '@quorate/core';
import type { Epoch } from '../../format/epoch.ts';
import { isBatch, payloadIdentity } from '../../format/payload.ts';
import { askToRetry, batchKey, isFrom, type Requester, reject, type WaitingClients } from '../clients.ts';
import type { Proposals } from '../proposals.ts';

/** A batch up to this size waits only for earlier batches of its own session. */
const smallBytesMax = 4_096;
/** The log may be ahead of the links by this many windows, which take about half a second. */
const windowsAheadMax = 8;

export interface BulkQueueParts {
  readonly proposals: Pick<Proposals, 'receive'>;
  readonly clients: Pick<WaitingClients, 'isExpected'>;
  readonly epoch: () => Pick<Epoch, 'members' | 'acceptQuorum'>;
  /** Undefined for a member without a paced link. */
  readonly windowBytesTo: (member: NodeId) => number | undefined;
  readonly waitingBytesMax: number;
}

interface Batch {
  readonly requester: Requester;
  readonly session: number;
  readonly payload: Uint8Array;
  readonly version: number | undefined;
}

export class BulkQueue {
  readonly #parts: BulkQueueParts;
  /** The sizes of the large batches that were passed on, by key, until they are applied. */
  readonly #proposed = new Map<string, number>();
  /** By key, the oldest first. */
  readonly #waiting = new Map<string, Batch>();
  readonly #countBySession = new Map<number, number>();
  #waitingBytes = 0;

  constructor(parts: BulkQueueParts) {
    this.#parts = parts;
  }

  /** Passes the payload to `Proposals.receive`, now or when its turn has come. */
  receive(requester: Requester, payload: Uint8Array, version?: number): void {
    const { proposals, clients, waitingBytesMax } = this.#parts;
    const isSmall = payload.byteLength <= smallBytesMax;
    const isFree = this.#waiting.size === 0 && (isSmall || this.#aheadBytesMax() === Infinity);
    if (isFree || !isBatch(payload)) return proposals.receive(requester, payload, version);
    let header: ReturnType<typeof payloadIdentity>;
    try {
      header = payloadIdentity(payload);
    } catch (error) {
      return reject(requester, 'ERR_FRAME_INVALID', messageOf(error));
    }
    invariant('batch' in header, 'a batch has the header of a batch');
    const { session } = header;
    const key = batchKey(header);
    if (clients.isExpected(key) || (isSmall && !this.#countBySession.has(session)))
      return proposals.receive(requester, payload, version);
    // A retry takes the place of the copy that waits.
    const earlier = this.#waiting.get(key);
    if (earlier !== undefined) this.#count(earlier, -1);
    else if (this.#waitingBytes > waitingBytesMax)
      return askToRetry(requester, 'ERR_OVERLOADED', 'too many bytes wait to be replicated', undefined);
    const batch = { requester, session, payload, version };
    this.#waiting.set(key, batch);
    this.#count(batch, 1);
    this.advance();
  }

  /** Passes on the batches that have room. After the lead is lost, all of them have, and their clients are redirected. */
  advance(): void {
    for (const [key, batch] of this.#waiting) {
      const { requester, payload, version } = batch;
      if (payload.byteLength > smallBytesMax) {
        if (this.#aheadBytes() >= this.#aheadBytesMax()) return;
        this.#proposed.set(key, payload.byteLength);
      }
      this.#remove(key, batch);
      this.#parts.proposals.receive(requester, payload, version);
    }
  }

  guestLeft(guest: NodeId): void {
    for (const [key, batch] of this.#waiting) if (isFrom(guest, batch.requester)) this.#remove(key, batch);
  }

  #aheadBytes(): number {
    let bytes = 0;
    for (const [key, size] of this.#proposed) {
      if (this.#parts.clients.isExpected(key)) bytes += size;
      else this.#proposed.delete(key);
    }
    return bytes;
  }

  /** The slowest link that the fastest quorum needs decides. */
  #aheadBytesMax(): number {
    const { members, acceptQuorum } = this.#parts.epoch();
    const followersNeeded = acceptQuorum === undefined ? members.length >> 1 : acceptQuorum - 1;
    const windows = members.flatMap((member) => this.#parts.windowBytesTo(member) ?? []);
    return windowsAheadMax * (windows.sort((one, other) => other - one)[followersNeeded - 1] ?? Infinity);
  }

  #remove(key: string, batch: Batch): void {
    this.#waiting.delete(key);
    this.#count(batch, -1);
  }

  #count({ session, payload }: Batch, change: 1 | -1): void {
    this.#waitingBytes += change * payload.byteLength;
    const count = (this.#countBySession.get(session) ?? 0) + change;
    if (count === 0) this.#countBySession.delete(session);
    else this.#countBySession.set(session, count);
  }
}
