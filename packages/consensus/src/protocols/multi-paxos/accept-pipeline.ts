/**
 * The accept pipeline: how a leader's proposals travel to the acceptors.
 *
 * Several accepts are under way to each acceptor, each for its own range of slots. The acceptor acknowledges ranges,
 * so if a message is lost, only that range is sent again, and nothing else waits for it: slots are chosen in any
 * order.
 */
import { isWindowOpen, notePiece, pieceBytes, piecesInFlight } from '../leadership/flow-control.ts';
import { silentForMs } from '../leadership/recently-active.ts';
import type { Entry, PageLimits } from '../protocol.ts';
import { nextSlot, type Slot } from './ballot.ts';
import type { Accept } from './message.ts';
import { entriesPerMessageMax } from './message-codec.ts';
import {
  dropFlights,
  type Flight,
  firstUnderWay,
  type PeerProgress,
  slowBytesAHeartbeat,
} from './peer-progress.ts';
import type { SlotLog } from './slot-log.ts';
import type { Leading, MultiPaxosState } from './state.ts';

/** So many full accepts, by their bytes, may be under way to one acceptor. */
const fullAcceptsInFlightMax = 2;

/** So much is received and written within a heartbeat, even by a slow machine. */
const bytesAHeartbeat = 256 << 10;

/** What an entry costs in a message besides its payload, roughly. */
const entryOverheadBytes = 16;

/** What an entry weighs against `appendBytesMax`. */
export function entryBytes(entry: Entry): number {
  return entry.payload.byteLength + entryOverheadBytes;
}

/** The entries from `first` on, up to the first gap, as many as one message may carry; at least one if there is one. */
export function takeBatch(
  log: SlotLog,
  range: { readonly first: Slot; readonly last: Slot },
  limits: PageLimits,
): Entry[] {
  const batch: Entry[] = [];
  let bytes = 0;
  for (let slot = range.first; slot <= range.last; slot = nextSlot(slot)) {
    const entry = log.get(slot);
    if (entry === undefined || batch.length === limits.entriesMax) break;
    bytes += entryBytes(entry);
    if (batch.length > 0 && bytes > limits.bytesMax) break;
    batch.push(entry);
  }
  return batch;
}

/** What one message may hold for a receiver that is catching up. */
export function pieceLimits(state: MultiPaxosState, bytes: number): PageLimits {
  return {
    bytesMax: Math.min(state.options.appendBytesMax, bytes),
    entriesMax: entriesPerMessageMax,
  };
}

/** Sends each acceptor what it was not sent yet, as far as its window allows. */
export function pump(state: MultiPaxosState, leading: Leading, only?: PeerProgress): void {
  if (only !== undefined) {
    pumpPeer(state, leading, only, undefined);
    return;
  }
  // Peers mostly need the same slots: then they get the same message, which is built once.
  let shared: Accept | undefined;
  for (const peer of leading.peers.values()) shared = pumpPeer(state, leading, peer, shared);
}

/** Sends the spare followers what was held back, if this member leads. */
export function releaseSpare(state: MultiPaxosState): void {
  const { proposer } = state;
  if (proposer.phase === 'leading' && proposer.spare.release()) pump(state, proposer);
}

/** See `SpareFollowers.proposed`. */
export function keepsUp(state: MultiPaxosState, { peers, spare, ownWrites, lastProposed }: Leading): boolean {
  for (const peer of peers.values()) {
    if (peer.isGone || needsSnapshot(state, peer)) return false;
    if (peer.next <= lastProposed && !spare.holdsBack(peer.node)) return false;
    if (firstUnderWay(peer) <= state.chosenUpTo && !spare.has(peer.node)) return false;
  }
  return (ownWrites[0]?.first ?? Number.POSITIVE_INFINITY) > state.chosenUpTo;
}

function pumpPeer(
  state: MultiPaxosState,
  leading: Leading,
  peer: PeerProgress,
  shared: Accept | undefined,
): Accept | undefined {
  if (leading.spare.holdsBack(peer.node)) return shared;
  let last = shared;
  skipForgotten(state, peer);
  // Heartbeats find out whether a silent peer is back. Until then accepts would only pile up on its link.
  const isBehind = peer.flights.length > 0 || needsSnapshot(state, peer);
  if (isBehind && isSilent(state, peer)) return last;
  let bytesInFlight = 0;
  for (const { bytes } of peer.flights) bytesInFlight += bytes;
  while (peer.next <= leading.lastProposed) {
    const { limits, inFlightMax } = limitsFor(state, peer);
    const underWay = { messages: peer.flights.length, bytes: bytesInFlight };
    const bytesMax = inFlightMax * limits.bytesMax;
    if (!isWindowOpen(underWay, { messagesMax: state.options.appendsInFlightMax, bytesMax })) break;
    if (last?.entries[0]?.index !== peer.next) {
      const range = { first: peer.next, last: leading.lastProposed };
      last = acceptOf(state, leading, takeBatch(state.log, range, limits));
    }
    const batchEnd = (peer.next + last.entries.length - 1) as Slot;
    state.outbox.send(peer.node, last);
    let bytes = 0;
    for (const entry of last.entries) bytes += entryBytes(entry);
    if (peer.next <= state.chosenUpTo) notePiece(peer.rate, bytes, state.nowMs, state.options.heartbeatMs);
    const sentAtMs = state.nowMs;
    if (batchEnd < state.chosenUpTo) state.backlogSentAtMs = sentAtMs;
    peer.flights.push({
      first: peer.next,
      last: batchEnd,
      bytes,
      firstSentAtMs: sentAtMs,
      sentAtMs,
      copies: 0,
    });
    bytesInFlight += bytes;
    peer.next = nextSlot(batchEnd);
  }
  return last;
}

/** Limits for the next message, and how many full ones may be in flight. A peer that lacks chosen slots is catching up. */
function limitsFor(state: MultiPaxosState, peer: PeerProgress): { limits: PageLimits; inFlightMax: number } {
  const { appendBytesMax, heartbeatMs } = state.options;
  if (peer.next > state.chosenUpTo)
    return { limits: pieceLimits(state, appendBytesMax), inFlightMax: fullAcceptsInFlightMax };
  const bytes = pieceBytes(peer.rate, state.nowMs, heartbeatMs);
  return { limits: pieceLimits(state, bytes), inFlightMax: piecesInFlight(bytes, appendBytesMax) };
}

/** Sends again what may be lost by now. */
export function retransmit(state: MultiPaxosState, leading: Leading): void {
  for (const peer of leading.peers.values()) {
    skipForgotten(state, peer);
    // Heartbeats find out whether a silent peer is back. Until then copies would only pile up in memory.
    if (isSilent(state, peer)) continue;
    for (const flight of peer.flights) {
      if (state.nowMs - flight.sentAtMs < acceptCopyAfterMs(state, peer, flight)) continue;
      flight.sentAtMs = state.nowMs;
      flight.copies += 1;
      if (peer.next <= state.chosenUpTo) state.backlogSentAtMs = state.nowMs;
      state.outbox.send(peer.node, acceptOf(state, leading, state.log.range(flight.first, flight.last)));
    }
  }
}

/**
 * How long to wait for an answer before a message is sent again: one heartbeat, for it may be lost. A large message
 * may also still be read or written, and copies would only delay that. So the wait doubles with each copy, up to the
 * time that so many bytes can take.
 */
export function copyAfterMs(
  { heartbeatMs }: { readonly heartbeatMs: number },
  { bytes, copies }: { readonly bytes: number; readonly copies: number },
): number {
  return heartbeatMs * Math.min(2 ** copies, 1 + bytes / bytesAHeartbeat);
}

/**
 * Like {@link copyAfterMs}, but allows for a slow link. There, copies of large accepts would fill the link and delay
 * the later ones, which would then be copied too. So a large accept gets twice the time that the last one took.
 */
function acceptCopyAfterMs({ options }: MultiPaxosState, peer: PeerProgress, flight: Flight): number {
  const expectedMs = Math.max(2 * peer.largeTookMs, options.heartbeatMs * 2 ** flight.copies);
  const longestMs = options.heartbeatMs * Math.floor(flight.bytes / slowBytesAHeartbeat);
  return Math.max(copyAfterMs(options, flight), Math.min(expectedMs, longestMs));
}

/**
 * Slots that are forgotten here are chosen, and not sent any more: a learner that lacks them asks, and gets a
 * snapshot. That may also hold later chosen slots, so such a learner is left to ask for those too.
 */
function skipForgotten(state: MultiPaxosState, peer: PeerProgress): void {
  const skipUpTo = needsSnapshot(state, peer) ? state.chosenUpTo : state.log.forgottenUpTo;
  if (peer.next <= skipUpTo) peer.next = nextSlot(skipUpTo);
  const oldest = peer.flights[0];
  if (oldest === undefined || oldest.first > skipUpTo) return;
  dropFlights(peer, (flight) => flight.last <= skipUpTo);
  for (const flight of peer.flights) {
    if (flight.first <= skipUpTo) flight.first = nextSlot(skipUpTo);
  }
}

function needsSnapshot(state: MultiPaxosState, peer: PeerProgress): boolean {
  return peer.learnedUpTo < state.log.forgottenUpTo;
}

function isSilent(state: MultiPaxosState, peer: PeerProgress): boolean {
  return silentForMs(peer, state.nowMs) >= state.options.electionTimeoutMs[0];
}

function acceptOf(state: MultiPaxosState, leading: Leading, entries: readonly Entry[]): Accept {
  return { type: 'accept', ballot: leading.ballot, chosenUpTo: state.chosenUpTo, entries };
}
