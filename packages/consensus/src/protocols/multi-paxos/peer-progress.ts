/** What a leader knows of one acceptor: what is under way to it, what it has learned, and whether it is there. */
import type { NodeId } from '@quorate/core';
import type { CatchUpRate } from '../leadership/flow-control.ts';
import { newPeerActivity, type PeerActivity } from '../leadership/recently-active.ts';
import { nextSlot, noSlot, type Slot } from './ballot.ts';

/** What the slowest link that is expected carries in a heartbeat. An accept of twice this size is large. */
export const slowBytesAHeartbeat: number = 16 << 10;

/** One accept that the acceptor has not acknowledged. */
export interface Flight {
  first: Slot;
  readonly last: Slot;
  readonly bytes: number;
  readonly firstSentAtMs: number;
  sentAtMs: number;
  /** How often it was sent again. */
  copies: number;
}

export interface PeerProgress extends PeerActivity {
  readonly node: NodeId;
  readonly ordinal: number;
  /** The first slot not sent yet. */
  next: Slot;
  /** Ascending, at most `appendsInFlightMax`. */
  readonly flights: Flight[];
  /** How long the last large accept took from its first sending to its acknowledgement. */
  largeTookMs: number;
  readonly rate: CatchUpRate;
  /** Its last request for chosen values. */
  pages: PageWindow;
  /** When it last refused this ballot for a higher one: it is there, and follows somebody else. */
  refusedMs: number;
  /** Up to where it last said to know what is chosen. This can go back when it restarts. */
  learnedUpTo: Slot;
}

export interface PageWindow {
  readonly first: Slot;
  /** For all pages in flight together. */
  readonly bytesMax: number;
  /** When the request was first answered, and when last. */
  readonly askedAtMs: number;
  readonly answeredAtMs: number;
  /** From the previous request to this one, not counting repetitions. */
  readonly tookMs: number;
  /** The last slot of each page in flight. */
  readonly ends: Slot[];
}

export function newPeerProgress(peer: {
  readonly node: NodeId;
  readonly ordinal: number;
  readonly next: Slot;
  readonly nowMs: number;
}): PeerProgress {
  const { node, ordinal, next, nowMs } = peer;
  return {
    ...newPeerActivity(nowMs),
    node,
    ordinal,
    next,
    refusedMs: Number.NEGATIVE_INFINITY,
    flights: [],
    largeTookMs: 0,
    rate: { bytes: 0, atMs: nowMs },
    pages: { first: noSlot, bytesMax: 0, askedAtMs: nowMs, answeredAtMs: nowMs, tookMs: 0, ends: [] },
    learnedUpTo: noSlot,
  };
}

/** The first slot that this leader sends it as a proposal: it has to learn everything before that. */
export function firstUnderWay(peer: PeerProgress): Slot {
  return peer.flights[0]?.first ?? peer.next;
}

/** `peer` has accepted this range, so it is not under way any more. */
export function noteAccepted(
  peer: PeerProgress,
  range: { readonly first: Slot; readonly last: Slot },
  nowMs: number,
): void {
  dropFlights(peer, (flight) => {
    if (flight.first < range.first || flight.last > range.last) return false;
    if (flight.bytes >= 2 * slowBytesAHeartbeat) peer.largeTookMs = nowMs - flight.firstSentAtMs;
    return true;
  });
}

/** `peer` knows every slot up to `chosenUpTo` to be chosen, so nothing up to there has to be sent. */
export function noteLearned(peer: PeerProgress, chosenUpTo: Slot): void {
  peer.learnedUpTo = chosenUpTo;
  dropFlights(peer, (flight) => flight.last <= chosenUpTo);
  if (peer.next <= chosenUpTo) peer.next = nextSlot(chosenUpTo);
}

export function dropFlights(peer: PeerProgress, isDone: (flight: Flight) => boolean): void {
  const { flights } = peer;
  let kept = 0;
  for (const flight of flights) {
    if (isDone(flight)) continue;
    flights[kept] = flight;
    kept += 1;
  }
  flights.length = kept;
}
