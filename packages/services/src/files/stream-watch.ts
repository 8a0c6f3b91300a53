/**
 * Notices that the app has abandoned a stream without destroying it, and frees what is behind the stream.
 *
 * A stream counts as abandoned when it has been idle for `idleTimeoutMs`, when the other end of its pipe is gone and it
 * has been idle for `ttlMs`, or when it has been garbage collected.
 */
import { whenAborted } from '@quorate/core/internal';
import type { Call } from '../client/call.ts';
import { type IdleLimits, IdleTimer } from './idle-timer.ts';

export interface WatchedStream {
  /** Whether it was piped, and every stream at the other end has been destroyed. */
  readonly hasLostPeers: boolean;
  /** Whether the app listens for errors. */
  readonly hasErrorHandler: boolean;
  destroy(error: Error): unknown;
}

/** The upload or download behind a stream. It must not refer to the stream, which could then never be collected. */
export interface Transfer {
  /** Releases the lease and the buffers. The app may still come back to the stream. */
  abandon(hasLostPeers: boolean): void;
  dispose(): void;
}

export class StreamWatch implements Disposable {
  readonly idle: IdleTimer;
  readonly #stream: WeakRef<WatchedStream>;
  readonly #transfer: Transfer;
  readonly #call: Call;
  readonly #limits: IdleLimits;
  /** The app may refer to the stream only through its listeners, while it waits for a deadline or an abort. */
  #keptAlive: WatchedStream | undefined;
  #hasTimedOut = false;
  #stopListening: (() => void) | undefined;

  constructor(stream: WatchedStream, transfer: Transfer, call: Call, limits: IdleLimits) {
    this.#stream = new WeakRef(stream);
    this.#keptAlive = stream;
    this.#transfer = transfer;
    this.#call = call;
    this.#limits = limits;
    this.idle = new IdleTimer(limits, (idleMs) => this.#onIdle(idleMs));
  }

  /** Separate from the constructor, because a call that is already aborted destroys the stream immediately. */
  start(): void {
    this.#stopListening = whenAborted(this.#call.signal, () => this.#onAborted());
  }

  [Symbol.dispose](): void {
    this.idle[Symbol.dispose]();
    this.#stopListening?.();
  }

  #onIdle(idleMs: number): void {
    const { ttlMs, idleTimeoutMs } = this.#limits;
    const stream = this.#keptAlive ?? this.#stream.deref();
    if (stream === undefined) return this.#end();
    this.#hasTimedOut = idleMs >= idleTimeoutMs;
    const isAbandoned = this.#hasTimedOut || (idleMs >= ttlMs && stream.hasLostPeers);
    const mayBeAborted = Number.isFinite(this.#call.deadlineMs) || this.#call.callersSignal !== undefined;
    this.#keptAlive = !isAbandoned && (idleMs < ttlMs || mayBeAborted) ? stream : undefined;
    if (isAbandoned) this.#transfer.abandon(stream.hasLostPeers);
  }

  #onAborted(): void {
    const stream = this.#stream.deref();
    if (stream === undefined) return this.#end();
    // An unhandled error would end the process. If the stream is ever used again, it fails then.
    if ((this.#hasTimedOut || stream.hasLostPeers) && !stream.hasErrorHandler) return this.#end();
    stream.destroy(this.#call.signal.reason);
  }

  #end(): void {
    this[Symbol.dispose]();
    this.#transfer.dispose();
  }
}
