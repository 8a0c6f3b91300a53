/**
 * Flow control: how much a leader may have under way to one peer. A slow peer then costs a bounded amount of memory, on
 * both sides, and one that comes back after a while does not keep the leader from serving the others.
 * [RaftThesis §10.2.1]
 *
 * Messages are large or small, so both their number and their bytes are limited. A peer that lacks what is committed
 * already is catching up. Usually nobody waits for its answers, but everybody waits while the leader encodes a message for
 * it: so it gets few pieces at a time. They start small, and grow while its link and its disk keep up.
 */

export interface Window {
  readonly messagesMax: number;
  /** The last message may exceed it, or a large entry would never be sent. */
  readonly bytesMax: number;
}

/** Whether one more message may be sent. */
export function isWindowOpen(
  underWay: { readonly messages: number; readonly bytes: number },
  { messagesMax, bytesMax }: Window,
): boolean {
  return underWay.messages < messagesMax && underWay.bytes < bytesMax;
}

/** What a message to a peer that is catching up may hold at first, and on a slow link. */
export const pieceBytesMin: number = 128 << 10;

const piecesInFlightMax = 6;

/** The bytes that were recently sent to a peer that is catching up. They fade within about two heartbeats. */
export interface CatchUpRate {
  bytes: number;
  atMs: number;
}

export function notePiece(rate: CatchUpRate, bytes: number, nowMs: number, heartbeatMs: number): void {
  rate.bytes = recentBytes(rate, nowMs, heartbeatMs) + bytes;
  rate.atMs = nowMs;
}

/**
 * What the next piece may hold. A piece is sent only when an earlier one was answered, so this is what the link and the
 * disk take in two thirds of a heartbeat. Groups that share a link therefore get smaller pieces.
 */
export function pieceBytes(rate: CatchUpRate, nowMs: number, heartbeatMs: number): number {
  return Math.max(pieceBytesMin, Math.floor(recentBytes(rate, nowMs, heartbeatMs) / 3));
}

/**
 * How many pieces may be in flight: two, and more once they would exceed `appendBytesMax`. Otherwise that limit and the
 * round trip would cap the rate of a fast link.
 */
export function piecesInFlight(bytes: number, appendBytesMax: number): number {
  const needed = Math.floor((2 * bytes) / Math.max(appendBytesMax, pieceBytesMin));
  return Math.min(Math.max(2, needed), piecesInFlightMax);
}

function recentBytes({ bytes, atMs }: CatchUpRate, nowMs: number, heartbeatMs: number): number {
  return bytes * Math.exp((atMs - nowMs) / (2 * heartbeatMs));
}

/**
 * What may be in flight to a peer that asks for pages. It asks again after a heartbeat without an answer, so a page should
 * take less than that.
 * @param tookMs between its last two requests
 */
export function pageBytes(previousBytes: number, tookMs: number, heartbeatMs: number): number {
  const shareOfTarget = tookMs / (0.9 * heartbeatMs);
  return Math.max(pieceBytesMin, Math.floor(previousBytes / Math.max(0.5, shareOfTarget)));
}
