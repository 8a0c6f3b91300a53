/** Sends the queued frames of a connection in pieces, as far as its window allows. The lanes take turns. */

import type { Clock } from '../async/clock.ts';
import { CodedError } from '../errors/coded-error.ts';
import { laneOf } from '../link/paced-link.ts';
import { decodeControlFrame, encodeControlFrame, frameTypes } from '../wire/frame.ts';
import { finite } from '../wire/schema.ts';
import { DelayTarget } from './delay-target.ts';
import { LaneActivity } from './lane-activity.ts';
import { SendWindow } from './send-window.ts';

/** Small messages may exceed the window by this much, so that they do not wait for bulk data to make room. */
const reserveBytes = 16 * 1024;
const admittedBytesMax = 64 * 1024;
const keyLingerMsMax = 1_000;

interface Queued {
  rest: Uint8Array;
  readonly key: string | undefined;
  readonly queuedAtMs: number;
  next?: Queued;
}

/** A piece without a receipt. Its bytes include the whole frames that were written since the piece before. */
interface Flight {
  readonly bytes: number;
  readonly sentAtMs: number;
  readonly inFlight: number;
  /** Empty for a piece that only asks for a receipt. */
  readonly lane: string;
  readonly completes: readonly Queued[];
}

/** The lanes pause while the pieces in flight drain, and then while an empty piece is timed. */
interface Probe {
  phase: 'draining' | 'timing';
  /** The receipt of this piece ends the phase. */
  awaited: Flight | undefined;
  /** What small messages have used of their reserve. */
  writtenBytes: number;
}

export class LaneSender {
  readonly activity = new LaneActivity();
  readonly #clock: Clock;
  readonly #write: (bytes: Uint8Array) => void;
  readonly #window = new SendWindow();
  readonly #target = new DelayTarget();
  /** The lanes with unsent bytes, in the order of their turns. */
  readonly #queues = new Map<string, { first: Queued; last: Queued }>();
  /** By lane, the number of frames that have not arrived. */
  readonly #inTransit = new Map<string, number>();
  readonly #keysInTransit = new Set<string>();
  /** The keys of frames that have just arrived, and until when they still count. */
  readonly #lingeringKeys = new Map<string, number>();
  readonly #flights: Flight[] = [];
  #inFlight = 0;
  #bytesSincePiece = 0;
  #queuedBytes = 0;
  #probe: Probe | undefined;

  constructor(clock: Clock, write: (bytes: Uint8Array) => void) {
    this.#clock = clock;
    this.#write = write;
    // This measures the round trip before any data queues.
    this.#announce('', 0, []);
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  windowBytes(): number {
    if (this.#flights.length === 0) this.#window.restartIfIdle(this.#clock.nowMs());
    return this.#window.bytes;
  }

  admits(from: string, to: string, bytes: number, batchedBytes: number): boolean {
    if (bytes > Math.min(admittedBytesMax, this.#window.pieceBytes)) return false;
    if (this.#inFlight + batchedBytes + bytes > this.#window.bytes + reserveBytes) return false;
    if (this.#probe !== undefined && this.#probe.writtenBytes + batchedBytes + bytes > reserveBytes)
      return false;
    return this.#queues.size === 0 || !this.#queues.has(laneOf(from, to));
  }

  carries(lane: string, key: string): boolean {
    const name = `${lane}/${key}`;
    return (
      this.#keysInTransit.has(name) || this.#clock.nowMs() < (this.#lingeringKeys.get(name) ?? -Infinity)
    );
  }

  /** Counts a frame that was written as a whole. */
  wrote(bytes: number): void {
    this.#inFlight += bytes;
    this.#bytesSincePiece += bytes;
    if (this.#probe !== undefined) this.#probe.writtenBytes += bytes;
    if (this.#bytesSincePiece >= this.#window.bytes / 2) this.#announce('', 0, []);
  }

  enqueue(lane: string, frame: Uint8Array, key: string | undefined): void {
    const nowMs = this.#clock.nowMs();
    const queued: Queued = { rest: frame, key: key && `${lane}/${key}`, queuedAtMs: nowMs };
    if (queued.key !== undefined) this.#keysInTransit.add(queued.key);
    const queue = this.#queues.get(lane);
    if (queue !== undefined) queue.last.next = queued;
    this.#queues.set(lane, { first: queue?.first ?? queued, last: queued });
    const count = this.#inTransit.get(lane) ?? 0;
    if (count === 0) this.activity.began(lane, nowMs);
    this.#inTransit.set(lane, count + 1);
    this.#queuedBytes += frame.length;
    if (this.#flights.length === 0) this.#window.restartIfIdle(nowMs);
    this.#pump();
  }

  /** The oldest piece has arrived. @throws CodedError `ERR_FRAME_INVALID` if none is in flight */
  received(receipt: Uint8Array): void {
    const readAtMs = finite(decodeControlFrame(frameTypes.receipt, receipt), 'receipt');
    const flight = this.#flights.shift();
    if (flight === undefined) throw new CodedError('ERR_FRAME_INVALID', 'frame: a receipt without a piece');
    const nowMs = this.#clock.nowMs();
    this.#inFlight -= flight.bytes;
    const tookMs = nowMs - flight.sentAtMs;
    this.#target.measured(tookMs, nowMs, this.#probe?.phase === 'timing' && this.#probe.awaited === flight);
    this.#window.received(flight, readAtMs, nowMs, this.#target.ms);
    this.#advanceProbe(flight, tookMs);
    this.activity.moved(nowMs);
    if (flight.completes.length > 0) this.#arrived(flight, nowMs);
    this.#pump();
  }

  #advanceProbe(received: Flight, tookMs: number): void {
    if (this.#probe === undefined) {
      // Without a backlog the window holds nothing back, and a probe would only delay calls.
      if (this.#queues.size === 0 || !this.#target.isProbeDue(tookMs, this.#clock.wallMs())) return;
      this.#probe = { phase: 'draining', awaited: this.#flights.at(-1) ?? received, writtenBytes: 0 };
    }
    if (this.#probe.awaited !== received) return;
    if (this.#probe.phase === 'draining') {
      this.#announce('', 0, []);
      this.#probe.phase = 'timing';
      this.#probe.awaited = this.#flights.at(-1);
    } else {
      this.#probe = undefined;
      this.#window.drained();
    }
  }

  #arrived({ lane, completes }: Flight, nowMs: number): void {
    for (const [key, untilMs] of this.#lingeringKeys) if (untilMs <= nowMs) this.#lingeringKeys.delete(key);
    for (const { key, queuedAtMs } of completes) {
      if (key === undefined) continue;
      this.#keysInTransit.delete(key);
      // The sender's timeout has run out in transit, but the receiver has had no time to answer yet.
      this.#lingeringKeys.set(key, nowMs + Math.min(keyLingerMsMax, nowMs - queuedAtMs));
    }
    const left = (this.#inTransit.get(lane) ?? 0) - completes.length;
    if (left > 0) this.#inTransit.set(lane, left);
    else {
      this.#inTransit.delete(lane);
      this.activity.ended(lane, nowMs);
    }
  }

  #pump(): void {
    if (this.#probe !== undefined) return;
    // A lane that is put back comes up again in this loop, after the others.
    for (const [lane, { first, last }] of this.#queues) {
      // One piece may always be in flight, so that small messages cannot starve the lanes.
      if (this.#inFlight >= this.#window.bytes && this.#flights.some((flight) => flight.lane !== '')) return;
      const { parts, length, completes, next } = cutPiece(first, this.#window.pieceBytes);
      this.#queues.delete(lane);
      if (next !== undefined) this.#queues.set(lane, { first: next, last });
      this.#queuedBytes -= length;
      this.#announce(lane, length, completes);
      for (const part of parts.length > 2 ? [Buffer.concat(parts)] : parts) this.#write(part);
    }
  }

  #announce(lane: string, length: number, completes: readonly Queued[]): void {
    const bytes = this.#bytesSincePiece + length;
    this.#bytesSincePiece = 0;
    this.#inFlight += length;
    this.#flights.push({ bytes, sentAtMs: this.#clock.nowMs(), inFlight: this.#inFlight, lane, completes });
    this.#write(encodeControlFrame(frameTypes.piece, [lane, length, this.#queues.has(lane)]));
  }
}

/** Takes up to `bytesMax` from the frames that begin with `first`. */
function cutPiece(first: Queued, bytesMax: number) {
  const parts: Uint8Array[] = [];
  const completes: Queued[] = [];
  let length = 0;
  let next: Queued | undefined = first;
  while (next !== undefined && length < bytesMax) {
    const part = next.rest.subarray(0, bytesMax - length);
    parts.push(part);
    length += part.length;
    next.rest = next.rest.subarray(part.length);
    if (next.rest.length > 0) break;
    completes.push(next);
    next = next.next;
  }
  return { parts, length, completes, next };
}
