/** A byte stream over a connected socket of any kind: Unix, TCP or TLS. */
import type { Socket } from 'node:net';
import { systemClock } from '../async/clock.ts';
import type { ByteStream, ByteStreamEvents } from './byte-stream.ts';

/** Node reports a write only when all of it is sent, so larger writes would hide the progress of a slow reader. */
const sliceBytes = 2 ** 20;

export class SocketStream implements ByteStream {
  readonly isRemote: boolean;
  readonly #socket: Socket;
  #events: ByteStreamEvents | undefined;
  /** Slices that were not yet passed to the socket, from `#next` on. */
  #queue: (Uint8Array | undefined)[] = [];
  #next = 0;
  #queuedBytes = 0;
  #reason = 'the other end closed the connection';

  constructor(socket: Socket) {
    this.#socket = socket;
    this.isRemote = socket.remotePort !== undefined;
    // A socket with `onread` buffers nothing, so it must not read before `start`.
    socket.pause();
    socket.on('error', (error) => {
      this.#reason = error.message;
    });
    // A half-closed socket would otherwise stay open until its unsent bytes are read, which may be never.
    socket.on('end', () => socket.destroy());
    socket.on('close', () => this.#closed());
  }

  get unsentBytes(): number {
    return this.#queuedBytes + this.#socket.writableLength;
  }

  start(events: ByteStreamEvents): void {
    this.#events = events;
    this.#socket.on('data', (bytes: Buffer) => this.received(bytes));
    this.#socket.resume();
    if (this.#socket.destroyed) systemClock.defer(() => this.#closed());
  }

  /** Passes on bytes that were read. The creator of a socket with `onread` calls this, as it emits no `data`. */
  received(bytes: Uint8Array): void {
    this.#events?.onBytes(bytes);
  }

  write(bytes: Uint8Array): void {
    if (this.#socket.destroyed) return;
    if (this.#queuedBytes === 0 && this.#socket.writableLength + bytes.length <= sliceBytes) {
      this.#socket.write(bytes, this.#written);
      return;
    }
    for (let at = 0; at < bytes.length; at += sliceBytes)
      this.#queue.push(bytes.subarray(at, at + sliceBytes));
    this.#queuedBytes += bytes.length;
    this.#feed();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  close(): void {
    this.#events = undefined;
    this.#queue = [];
    this.#next = 0;
    this.#queuedBytes = 0;
    this.#socket.destroy();
  }

  readonly #written = (): void => {
    if (this.#socket.destroyed) return;
    if (this.#queuedBytes > 0) this.#feed();
    this.#events?.onSent();
  };

  #feed(): void {
    while (this.#socket.writableLength < sliceBytes) {
      const slice = this.#queue[this.#next];
      if (slice === undefined) break;
      this.#queue[this.#next++] = undefined;
      this.#queuedBytes -= slice.length;
      this.#socket.write(slice, this.#written);
    }
    if (this.#next * 2 < this.#queue.length) return;
    this.#queue = this.#queue.slice(this.#next);
    this.#next = 0;
  }

  #closed(): void {
    const events = this.#events;
    this.close();
    events?.onClosed(this.#reason);
  }
}

/** The codes for a failed TLS handshake differ between versions of Node, but those of the operating system do not. */
export function isOfNetwork({ code = '' }: NodeJS.ErrnoException): boolean {
  return /^E(?!RR_|PROTO$)[A-Z_]+$/.test(code) || code === 'ERR_SOCKET_CONNECTION_TIMEOUT';
}
