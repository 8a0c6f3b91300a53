/** The accepting end of connections: checks the hello of each guest, links it to the runtime, and limits them all. */
import type { NodeRuntime } from '../actor/node-runtime.ts';
import type { NodeId } from '../brand.ts';
import { callApart } from '../call-apart.ts';
import type { Timer } from '../clock.ts';
import { CodedError, type ErrorCode } from '../coded-error.ts';
import { atDeadline } from '../deadline.ts';
import type { ByteStream } from './byte-stream.ts';
import {
  bufferedBytesMaxDefault,
  buffersFull,
  Connection,
  type ConnectionLimits,
  closedBecause,
} from './connection.ts';
import {
  checkDestination,
  checkGuest,
  decodeHello,
  encodeHello,
  encodeRejection,
  helloTimeoutMs,
} from './hello.ts';

export interface LinkAcceptorOptions extends ConnectionLimits {
  readonly runtime: NodeRuntime;
  readonly clusterId: string;
  onLinked?(peer: NodeId): void;
  /** Called once for each `onLinked`, also at `close()`, and before the `onLinked` of a link that replaces this one. */
  onUnlinked?(peer: NodeId, reason: string): void;
}

const handshakesMax = 256;
const guestsMax = 1_000;
/** A rejected dialler retries every second, so each cause is logged only this often. */
const warningPauseMs = 60_000;

/** Links guests to a runtime, each under the name in its hello. A new link of one name replaces the old one. */
export class LinkAcceptor {
  readonly #options: LinkAcceptorOptions;
  /** Connections without a link, oldest first, with their deadlines. */
  readonly #handshakes = new Map<Connection, Timer>();
  readonly #guests = new Map<NodeId, Connection>();
  readonly #warnedAtMs = new Map<ErrorCode, number>();
  #isClosed = false;

  constructor(options: LinkAcceptorOptions) {
    this.#options = options;
  }

  /** Takes over a stream that a dialler has opened. */
  accept(stream: ByteStream): void {
    if (this.#isClosed) {
      stream.close();
      return;
    }
    if (this.#handshakes.size >= handshakesMax) {
      const [oldest] = this.#handshakes.keys();
      oldest?.close(new CodedError('ERR_OVERLOADED', `${handshakesMax} connections have sent no hello`));
    }
    const { runtime, silenceMs } = this.#options;
    let peer: NodeId | undefined;
    const connection: Connection = new Connection({
      runtime,
      stream,
      silenceMs,
      throttles: true,
      onFirstFrame: (frame) => {
        peer = this.#admit(connection, frame);
        if (peer !== undefined) this.#link(connection, peer);
      },
      onBuffered: () => this.#limitBuffers(),
      onClosed: (cause) => this.#closed(connection, peer, cause),
    });
    const late = (): void =>
      connection.close(new CodedError('ERR_ASK_TIMEOUT', `no valid hello within ${helloTimeoutMs} ms`));
    this.#handshakes.set(connection, atDeadline(runtime.clock, helloTimeoutMs, late));
  }

  /** Closes all connections, and those that are passed to `accept` later. */
  close(): void {
    this.#isClosed = true;
    const cause = closedBecause('the node no longer accepts guests');
    for (const connection of [...this.#handshakes.keys(), ...this.#guests.values()]) connection.close(cause);
  }

  /** Returns the name of the guest, or sends a rejection. */
  #admit(connection: Connection, frame: Uint8Array): NodeId | undefined {
    const { runtime, clusterId } = this.#options;
    try {
      const hello = decodeHello(frame);
      checkGuest(hello);
      checkDestination(hello, { name: runtime.node, clusterId });
      if (this.#guests.size < guestsMax || this.#guests.has(hello.name)) return hello.name;
      throw new CodedError('ERR_OVERLOADED', `node ${runtime.node} already has ${guestsMax} guests`);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      this.#warn(error, undefined);
      // Closing now could drop the rejection. The dialler closes when it has read it, or else the deadline does.
      connection.send(encodeRejection(error));
      return undefined;
    }
  }

  #link(connection: Connection, peer: NodeId): void {
    const { runtime, clusterId, onLinked } = this.#options;
    this.#guests.get(peer)?.close(closedBecause('replaced by a new link'));
    // The listener of that closure may have closed the acceptor.
    if (!this.#endHandshake(connection)) return;
    this.#guests.set(peer, connection);
    connection.send(encodeHello({ role: 'member', name: runtime.node, peer, clusterId }));
    connection.link(peer, { isGuest: true });
    callApart(onLinked, peer);
  }

  #endHandshake(connection: Connection): boolean {
    this.#handshakes.get(connection)?.cancel();
    return this.#handshakes.delete(connection);
  }

  #closed(connection: Connection, peer: NodeId | undefined, cause: CodedError): void {
    if (cause.code !== 'ERR_STOPPED') this.#warn(cause, peer);
    if (this.#endHandshake(connection) || peer === undefined) return;
    this.#guests.delete(peer);
    callApart(this.#options.onUnlinked, peer, cause.message);
  }

  #limitBuffers(): void {
    const { bufferedBytesMax = bufferedBytesMaxDefault } = this.#options;
    let total = 0;
    let fullest: Connection | undefined;
    for (const connection of this.#guests.values()) {
      total += connection.bufferedBytes;
      if (connection.bufferedBytes > (fullest?.bufferedBytes ?? 0)) fullest = connection;
    }
    if (total > bufferedBytesMax) fullest?.closeSoon(buffersFull(bufferedBytesMax));
  }

  #warn({ code, message }: CodedError, peer: NodeId | undefined): void {
    const { clock, log } = this.#options.runtime;
    const nowMs = clock.nowMs();
    if (nowMs < (this.#warnedAtMs.get(code) ?? -Infinity) + warningPauseMs) return;
    this.#warnedAtMs.set(code, nowMs);
    const what = peer === undefined ? 'rejected a connection' : `closed the connection of ${peer}`;
    log.warn(`${what}: ${message}`, { code });
  }
}
