/** Byte streams over Unix sockets. A listener and a stream keep their thread alive until they are closed. */
import { connect, createServer, type Socket } from 'node:net';
import { systemClock } from '../clock.ts';
import type { ByteStream, ByteStreamEvents } from './byte-stream.ts';

/** The size of `sun_path`, less its terminator. Node 20 silently cuts a longer path, and binds to what is left. */
const pathBytesMax = process.platform === 'linux' ? 107 : 103;

/** Node reports a write only when all of it is sent, so larger writes would hide the progress of a slow reader. */
const sliceBytes = 2 ** 20;

/**
 * Listens at `path`, which must not exist. `close` stops listening and removes the path; accepted streams stay open.
 * @throws (by rejecting) Node's error, with a `code` such as `EADDRINUSE`
 */
export function listenAt(path: string, onStream: (stream: ByteStream) => void): Promise<{ close(): void }> {
  return new Promise((resolve, reject) => {
    checkLength(path);
    const server = createServer((socket) => onStream(new SocketStream(socket)));
    // The listener stays, because a later error is a failed accept, which only concerns that one dialler.
    server.on('error', reject);
    // Without `exclusive`, a worker of `node:cluster` would ask its primary to listen.
    server.listen({ path, exclusive: true }, () => resolve({ close: () => void server.close() }));
  });
}

/** @throws (by rejecting) Node's error, with a `code` such as `ENOENT` or `ECONNREFUSED` */
export function connectTo(path: string): Promise<ByteStream> {
  return new Promise((resolve, reject) => {
    checkLength(path);
    const socket = connect({ path }, () => resolve(new SocketStream(socket)));
    socket.once('error', reject);
  });
}

function checkLength(path: string): void {
  if (process.platform === 'win32' || Buffer.byteLength(path) <= pathBytesMax) return;
  const error = new Error(`ENAMETOOLONG: the path of a socket may have ${pathBytesMax} bytes: ${path}`);
  throw Object.assign(error, { code: 'ENAMETOOLONG', path });
}

class SocketStream implements ByteStream {
  readonly #socket: Socket;
  #events: ByteStreamEvents | undefined;
  /** Slices that were not yet passed to the socket, from `#next` on. */
  #queue: (Uint8Array | undefined)[] = [];
  #next = 0;
  #queuedBytes = 0;
  #reason = 'the other end closed the connection';

  constructor(socket: Socket) {
    this.#socket = socket;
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
    this.#socket.on('data', (bytes: Buffer) => this.#events?.onBytes(bytes));
    if (this.#socket.destroyed) systemClock.defer(() => this.#closed());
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
