/** The dialling end of a connection: keeps a runtime linked to one peer, and retries with a back-off. */
import type { NodeRuntime } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import { callApart } from '../call-apart.ts';
import type { Timer } from '../clock.ts';
import { CodedError } from '../coded-error.ts';
import { atDeadline } from '../deadline.ts';
import type { ByteStream } from './byte-stream.ts';
import {
  bufferedBytesMaxDefault,
  buffersFull,
  Connection,
  type ConnectionLimits,
  closedBecause,
} from './connection.ts';
import { checkDestination, decodeAnswer, encodeHello, type Hello, helloTimeoutMs } from './hello.ts';

export interface LinkDiallerOptions extends ConnectionLimits {
  readonly runtime: NodeRuntime;
  /** The name under which the peer links this end. It may differ from `runtime.node`. */
  readonly self: NodeId;
  readonly peer: NodeId;
  /** Undefined accepts any cluster. */
  readonly clusterId: string | undefined;
  connect(): Promise<ByteStream>;
  onLinked(): void;
  onUnlinked(reason: string): void;
  /**
   * An attempt has failed, with the error of `connect` or with a CodedError: `ERR_INCOMPATIBLE`, `ERR_FOREIGN_DATA`,
   * `ERR_NOT_ALLOWED` or `ERR_OVERLOADED` for a rejection, `ERR_FRAME_INVALID`, `ERR_ASK_TIMEOUT`, or `ERR_STOPPED` if the
   * other end closed the stream during the handshake.
   */
  onFailed?(error: unknown): void;
}

const backOffMsMin = 50;
const backOffMsMax = 1_000;

/** One call of `connect`, and the connection that came of it. */
interface Attempt {
  connection?: Connection;
  isLinked: boolean;
}

/**
 * Dials at once, and again after each failure or lost link. If the runtime itself drops the link, because it has stopped
 * or was given another link to the peer, the dialler waits for `dialNow`.
 */
export class LinkDialler {
  readonly #options: LinkDiallerOptions;
  readonly #hello: Hello;
  #attempt: Attempt | undefined;
  /** The deadline of the handshake, or the back-off. */
  #timer: Timer | undefined;
  #backOffMs = backOffMsMin;
  #isClosed = false;

  constructor(options: LinkDiallerOptions) {
    this.#options = options;
    this.#hello = { role: 'guest', name: options.self, peer: options.peer, clusterId: options.clusterId };
    this.#dial();
  }

  /** Resets the back-off, and dials unless there is a link or an attempt in progress. */
  dialNow(): void {
    this.#backOffMs = backOffMsMin;
    if (this.#attempt === undefined && !this.#isClosed) this.#dial();
  }

  /** Stops dialling and detaches the link, if it is still this dialler's. No callback follows. */
  close(): void {
    this.#isClosed = true;
    this.#endAttempt(closedBecause('the dialler was closed'));
  }

  #dial(): void {
    const { runtime, peer } = this.#options;
    const attempt: Attempt = { isLinked: false };
    this.#attempt = attempt;
    this.#timer?.cancel();
    this.#timer = atDeadline(runtime.clock, helloTimeoutMs, () => {
      const line = `node ${peer} did not answer within ${helloTimeoutMs} ms`;
      this.#failed(attempt, new CodedError('ERR_ASK_TIMEOUT', line, { timeoutMs: helloTimeoutMs }));
    });
    new Promise<ByteStream>((resolve) => resolve(this.#options.connect())).then(
      (stream) => (attempt === this.#attempt ? this.#greet(attempt, stream) : stream.close()),
      (error) => this.#failed(attempt, error),
    );
  }

  #greet(attempt: Attempt, stream: ByteStream): void {
    const { runtime, silenceMs, bufferedBytesMax = bufferedBytesMaxDefault } = this.#options;
    const connection: Connection = new Connection({
      runtime,
      stream,
      silenceMs,
      throttles: false,
      onFirstFrame: (frame) => this.#answered(attempt, connection, frame),
      onBuffered: () => {
        if (connection.bufferedBytes > bufferedBytesMax) connection.closeSoon(buffersFull(bufferedBytesMax));
      },
      onClosed: (cause) => (attempt.isLinked ? this.#lost(attempt, cause) : this.#failed(attempt, cause)),
    });
    attempt.connection = connection;
    connection.send(encodeHello(this.#hello));
  }

  #answered(attempt: Attempt, connection: Connection, frame: Uint8Array): void {
    try {
      checkDestination(this.#hello, decodeAnswer(frame));
    } catch (error) {
      this.#failed(attempt, error);
      return;
    }
    this.#timer?.cancel();
    this.#backOffMs = backOffMsMin;
    attempt.isLinked = true;
    connection.link(this.#options.peer, { isGuest: false });
    callApart(() => this.#options.onLinked());
  }

  #failed(attempt: Attempt, error: unknown): void {
    if (attempt !== this.#attempt) return;
    this.#endAttempt(closedBecause('the attempt has failed'));
    this.#dialLater();
    callApart(() => this.#options.onFailed?.(error));
  }

  #lost(attempt: Attempt, cause: CodedError): void {
    if (attempt !== this.#attempt) return;
    this.#endAttempt(cause);
    if (!attempt.connection?.wasDropped) this.#dialLater();
    callApart(() => this.#options.onUnlinked(cause.message));
  }

  #endAttempt(cause: CodedError): void {
    const connection = this.#attempt?.connection;
    this.#attempt = undefined;
    this.#timer?.cancel();
    connection?.close(cause);
  }

  #dialLater(): void {
    this.#timer = this.#options.runtime.clock.after(this.#backOffMs, () => this.#dial());
    this.#backOffMs = Math.min(this.#backOffMs * 2, backOffMsMax);
  }
}
