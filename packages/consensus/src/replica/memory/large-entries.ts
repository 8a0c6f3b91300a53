/**
 * Frees large entries when the protocol has forgotten them. Left to V8, every few of them cause a full collection.
 *
 * Freeing empties every view of a buffer. So an entry is freed only if it came from another node, whose large messages
 * have a buffer each, and when all byte arrays of its message are entries that were forgotten.
 */
import { smallBytesMax } from '@quorate/core/internal';
import type { Entry, LogIndex } from '../../protocols/protocol.ts';

const remoteProposals = new WeakSet<Uint8Array>();

/** For the payload of a client on another node. A client on this node still holds its payload for retries. */
export function noteRemoteProposal(payload: Uint8Array): void {
  if (payload.byteLength > smallBytesMax) remoteProposals.add(payload);
}

/** Those of one epoch. */
export class LargeEntries {
  /** One payload of each buffer, and the index of the last entry in that buffer. */
  #entries: { readonly payload: Uint8Array; readonly index: number }[] = [];

  /** @param wire the peer's message that is being handled, if any */
  persisted(entries: readonly Entry[], wire: unknown): void {
    const large = entries.find(isLarge)?.payload;
    if (large === undefined) return;
    const inMessage = remoteProposals.delete(large) ? [large] : byteArraysIn(wire);
    if (inMessage.length === entries.length && entries.every(({ payload }, at) => payload === inMessage[at]))
      this.#entries.push({ payload: large, index: Math.max(...entries.map(({ index }) => index)) });
  }

  /** Forgets the entries up to `index`. @returns their payloads */
  takeUpTo(index: LogIndex): readonly Uint8Array[] {
    const taken = this.#entries.filter((entry) => entry.index <= index);
    this.#entries = this.#entries.filter((entry) => entry.index > index);
    return taken.map(({ payload }) => payload);
  }
}

function isLarge({ payload }: Entry): boolean {
  return payload.byteLength > smallBytesMax;
}

function byteArraysIn(wire: unknown): readonly Uint8Array[] {
  if (wire instanceof Uint8Array) return [wire];
  return Array.isArray(wire) ? wire.flatMap(byteArraysIn) : [];
}
