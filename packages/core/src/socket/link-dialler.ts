/** The dialling end of a connection: keeps a runtime linked to one peer, and retries with a back-off. */

import type { NodeRuntime } from '../actor/node-runtime.ts';
import { backoffMs } from '../async/backoff.ts';
import { callApart } from '../async/call-apart.ts';
import type { Timer } from '../async/clock.ts';
import { atDeadline } from '../async/deadline.ts';
import type { NodeId } from '../brand.ts';
import { CodedError } from '../errors/coded-error.ts';
import type { ByteStream } from './byte-stream.ts';
import {
  bufferedBytesMaxDefault,
  buffersFull,
  Connection,
  type ConnectionLimits,
  closedBecause,
  type LinkTerms,
} from './connection.ts';
import {
  answerBytesMax,
  checkDestination,
  decodeAnswer,
  encodeHello,
  type Hello,
  helloTimeoutMs,
} from './hello.ts';

export interface LinkDiallerOptions extends ConnectionLimits {
  readonly runtime: NodeRuntime;
  /** The name under which the peer links this end. It may differ from `runtime.node`. */
  readonly self: NodeId;
  /** Undefined accepts any node. */
  readonly peer: NodeId | undefined;
  /** Undefined accepts any cluster. */
  readonly clusterId: string | undefined;
  /** Default: `guest`. */
  readonly role?: string;
  /** The `about` of the next hello. */
  about?(): unknown;
  /** Asked before each attempt. While it is false, the dialler waits for `dialNow`. */
  isWanted?(): boolean;
  /** @param signal aborts when the attempt has ended */
  connect(signal: AbortSignal): Promise<ByteStream>;
  /**
   * Decides about an answer from the right destination. Without terms no link is made, and the dialler asks again after
   * its back-off. @throws CodedError to reject the answer
   */
  admit?(answer: Hello): LinkTerms | undefined;
  onLinked?(): void;
  onUnlinked?(reason: string): void;
  /**
   * An attempt has failed, with the error of `connect` or with a CodedError: `ERR_INCOMPATIBLE`, `ERR_FOREIGN_DATA`,
   * `ERR_NOT_ALLOWED` or `ERR_OVERLOADED` for a rejection, `ERR_FRAME_INVALID`, `ERR_ASK_TIMEOUT`, or `ERR_STOPPED` if the
   * other end closed the stream during the handshake.
   */
  onFailed?(error: unknown): void;
}

const redialMs = [50, 1_000] as const;

/** One call of `connect`, and the connection that came of it. */
interface Attempt {
  readonly ending: AbortController;
  connection?: Connection;
  isLinked: boolean;
  /** Why this end has rejected the answer. */
  rejection?: CodedError;
}

/**
 * Dials at once, and again after each failure or lost link. If the runtime itself drops the link, because it has stopped
 * or was given another link to the peer, the dialler waits for `dialNow`.
 */
export class LinkDialler {
  readonly #options: LinkDiallerOptions;
  #attempt: Attempt | undefined;
  /** The deadline of the handshake, or the back-off. */
  #timer: Timer | undefined;
  #failures = 0;
  #isClosed = false;

  constructor(options: LinkDiallerOptions) {
    this.#options = options;
    this.#dial();
  }

  /** Resets the back-off, and dials unless there is a link or an attempt in progress. */
  dialNow(): void {
    this.#failures = 0;
    if (this.#attempt === undefined && !this.#isClosed) this.#dial();
  }

  /** Stops dialling and detaches the link, if it is still this dialler's. No callback follows. */
  close(): void {
    this.#isClosed = true;
    this.#endAttempt(closedBecause('the dialler was closed'));
  }

  #dial(): void {
    const { runtime, peer, isWanted } = this.#options;
    this.#timer?.cancel();
    if (isWanted?.() === false) return;
    const attempt: Attempt = { ending: new AbortController(), isLinked: false };
    this.#attempt = attempt;
    this.#timer = atDeadline(runtime.clock, helloTimeoutMs, () => {
      const line = `${peer === undefined ? 'the node' : `node ${peer}`} did not answer within ${helloTimeoutMs} ms`;
      this.#failed(attempt, new CodedError('ERR_ASK_TIMEOUT', line, { timeoutMs: helloTimeoutMs }));
    });
    new Promise<ByteStream>((resolve) => resolve(this.#options.connect(attempt.ending.signal))).then(
      (stream) => (attempt === this.#attempt ? this.#greet(attempt, stream) : stream.close()),
      (error) => this.#failed(attempt, error),
    );
  }

  #greet(attempt: Attempt, stream: ByteStream): void {
    const { runtime, silenceMs, bufferedBytesMax = bufferedBytesMaxDefault } = this.#options;
    const { role = 'guest', self: name, peer, clusterId, about } = this.#options;
    const hello: Hello = { role, name, peer, clusterId, paces: stream.isRemote, about: about?.() };
    const connection: Connection = new Connection({
      runtime,
      stream,
      silenceMs,
      firstFrameBytesMax: answerBytesMax,
      onFirstFrame: (frame) => this.#answered(attempt, { connection, hello }, frame),
      onBuffered: () => {
        if (connection.bufferedBytes > bufferedBytesMax) connection.closeSoon(buffersFull(bufferedBytesMax));
      },
      onClosed: (cause) => (attempt.isLinked ? this.#lost(attempt, cause) : this.#failed(attempt, cause)),
    });
    attempt.connection = connection;
    connection.send(encodeHello(hello));
  }

  #answered(attempt: Attempt, sent: { connection: Connection; hello: Hello }, frame: Uint8Array): void {
    const { admit = () => ({ isGuest: false }), onLinked } = this.#options;
    let answer: Hello;
    let terms: LinkTerms | undefined;
    try {
      answer = decodeAnswer(frame);
      checkDestination(sent.hello, answer);
    } catch (error) {
      return this.#failed(attempt, error);
    }
    try {
      terms = admit(answer);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      attempt.rejection = error;
      return sent.connection.reject(error);
    }
    // `admit` may have closed this dialler.
    if (attempt !== this.#attempt) return;
    if (terms === undefined) {
      this.#endAttempt(closedBecause('only the answer was needed'));
      return this.#dialLater();
    }
    this.#timer?.cancel();
    this.#failures = 0;
    attempt.isLinked = true;
    sent.connection.link(answer.name, terms, sent.hello.paces && answer.paces);
    callApart(onLinked);
  }

  #failed(attempt: Attempt, error: unknown): void {
    if (attempt !== this.#attempt) return;
    this.#endAttempt(closedBecause('the attempt has failed'));
    this.#dialLater();
    callApart(() => this.#options.onFailed?.(attempt.rejection ?? error));
  }

  #lost(attempt: Attempt, cause: CodedError): void {
    if (attempt !== this.#attempt) return;
    this.#endAttempt(cause);
    if (!attempt.connection?.wasDropped) this.#dialLater();
    callApart(() => this.#options.onUnlinked?.(cause.message));
  }

  #endAttempt(cause: CodedError): void {
    const { connection, ending } = this.#attempt ?? {};
    this.#attempt = undefined;
    if (connection === undefined) ending?.abort(cause);
    this.#timer?.cancel();
    connection?.close(cause);
  }

  #dialLater(): void {
    this.#timer = this.#options.runtime.clock.after(backoffMs(redialMs, this.#failures++), () =>
      this.#dial(),
    );
  }
}
