/** Byte streams over TLS 1.3 with a pre-shared key, which authenticates both ends. No certificate is accepted. */
import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { connect, createServer, type Server, type TLSSocket } from 'node:tls';
import { whenAborted } from '../abort-signal.ts';
import { systemClock, type Timer } from '../clock.ts';
import { CodedError, messageOf } from '../coded-error.ts';
import { pause } from '../concurrency.ts';
import { invariant } from '../invariant.ts';
import type { ByteStream } from './byte-stream.ts';
import { handshakesMax, helloBytesMax, helloTimeoutMs } from './hello.ts';
import { clientSecretOf, type SharedKey, sharedKeyOf } from './secret.ts';
import { SocketStream } from './socket-stream.ts';
import { parseTcpAddress, type TcpAddress } from './tcp-address.ts';
import type { ListenOptions, Transport } from './transport.ts';

/** Node's pre-shared keys work only with suites that hash by SHA-256. */
const protocol = { minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256:PSK' } as const;
/** TLS reads the socket without emitting events, so the bytes of a handshake are polled. */
const pollMs = 50;
const lookupRetryMs = 500;

/** @param secrets the first is used to dial; a listener accepts all of them, and their client secrets */
export function tlsTransport(secrets: readonly string[]): Transport {
  const [first] = secrets;
  invariant(first !== undefined, 'there is a secret');
  const key = sharedKeyOf(first);
  return {
    connect: (address, signal) => dial(placeOf(address), key, signal),
    async listen(address, options) {
      const keys = secrets.flatMap((secret) => [secret, clientSecretOf(secret)]).map(sharedKeyOf);
      const listener = new TlsListener(keys, options);
      await listener.bind(address);
      return listener;
    },
  };
}

function placeOf(address: string): TcpAddress {
  const place = parseTcpAddress(address);
  invariant(place !== undefined, 'an address is checked before it is used');
  return place;
}

/** Nothing is written before `secureConnect`, because a write would hide the alert for a wrong key. */
function dial(place: TcpAddress, { identity, psk }: SharedKey, signal: AbortSignal): Promise<ByteStream> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const socket = connect({
      ...place,
      ...protocol,
      // Otherwise any server with a certificate of a trusted authority would be accepted, without the key.
      ca: [],
      rejectUnauthorized: true,
      checkServerIdentity: () => undefined,
      pskCallback: () => ({ identity, psk }),
    });
    const fail = (error: unknown): void => {
      stopWatching();
      socket.destroy();
      reject(error);
    };
    const stopWatching = whenAborted(signal, () => fail(signal.reason));
    socket.on('error', (error) => fail(isOfNetwork(error) ? error : wrongSecret(error)));
    socket.once('secureConnect', () => {
      // This is the only sign that the server has proved the key.
      if (!socket.isSessionReused()) return fail(wrongSecret(undefined));
      stopWatching();
      socket.setNoDelay(true);
      resolve(new SocketStream(socket));
    });
  });
}

/** The codes for a failed handshake differ between versions of Node, but those of the operating system do not. */
function isOfNetwork({ code = '' }: NodeJS.ErrnoException): boolean {
  return /^E(?!RR_|PROTO$)[A-Z_]+$/.test(code) || code === 'ERR_SOCKET_CONNECTION_TIMEOUT';
}

function wrongSecret(cause: unknown): CodedError {
  const line = 'the TLS handshake failed: the other end has a different secret, or is not a Quorate member';
  return new CodedError('ERR_NOT_ALLOWED', line, {}, { cause });
}

class TlsListener {
  readonly #server: Server;
  readonly #options: ListenOptions;
  /** The address is kept, because a socket has lost it by the time that it reports a failed handshake. */
  readonly #chosen = new WeakMap<
    Socket,
    { readonly key: SharedKey | undefined; readonly from: string | undefined }
  >();
  /** The unauthenticated connections by their two ends, oldest first. */
  readonly #pending = new Map<string, { readonly socket: Socket; polls: number }>();
  #poll: Timer | undefined;

  constructor(keys: readonly SharedKey[], options: ListenOptions) {
    this.#options = options;
    this.#server = createServer({
      ...protocol,
      secureOptions: constants.SSL_OP_NO_TICKET,
      pskCallback: (socket, identity) => {
        const key = keys.find((one) => one.identity === identity);
        this.#chosen.set(socket, { key, from: socket.remoteAddress });
        return key?.psk ?? null;
      },
    });
    this.#server.prependListener('connection', (socket: Socket) => this.#arrived(socket));
    this.#server.on('secureConnection', (socket) => this.#authenticated(socket));
    this.#server.on('tlsClientError', (error, socket) => {
      // A probe of the port, such as that of a load balancer, connects and closes without a word.
      if (!isOfNetwork(error)) this.#reject(socket, 'it has a different secret, or does not speak TLS 1.3');
      socket.destroy();
    });
    // After the start, an error is a failed accept, which only concerns that one dialler.
    this.#server.on('error', () => undefined);
  }

  /** The name of a new pod or container may resolve only after a while, so a failed lookup is retried. */
  async bind(address: string): Promise<void> {
    const { signal } = this.#options;
    for (;;) {
      const error = await this.#tryToBind(placeOf(address));
      if (error === undefined) return;
      if (error.syscall === 'getaddrinfo') await pause(systemClock, lookupRetryMs, signal);
      if (error.syscall === 'getaddrinfo' && !signal.aborted) continue;
      const advice =
        error.code === 'EADDRINUSE'
          ? 'another process uses this port'
          : 'set the option listen to an address of this machine, such as 0.0.0.0 with the same port';
      const line = `cannot listen on ${address} (${messageOf(error)}): ${advice}`;
      throw new CodedError('ERR_LISTEN_FAILED', line, { address }, { cause: error });
    }
  }

  close(): void {
    this.#server.close();
    this.#poll?.cancel();
    for (const { socket } of this.#pending.values()) socket.destroy();
    this.#pending.clear();
  }

  #tryToBind(place: TcpAddress): Promise<NodeJS.ErrnoException | undefined> {
    const server = this.#server;
    return new Promise((resolve) => {
      const end = (error?: Error): void => {
        server.off('error', end).off('listening', end);
        resolve(error);
      };
      server.once('error', end).once('listening', end);
      // Without `exclusive`, a worker of `node:cluster` would ask its primary to listen.
      server.listen({ ...place, exclusive: true });
    });
  }

  #arrived(socket: Socket): void {
    const [oldest] = this.#pending.values();
    if (oldest !== undefined && this.#pending.size >= handshakesMax)
      this.#reject(oldest.socket, `${handshakesMax} connections have not completed their handshake`);
    const ends = endsOf(socket);
    // Connections that were reset before they were accepted have no addresses, so they share one key.
    this.#pending.get(ends)?.socket.destroy();
    this.#pending.set(ends, { socket, polls: 0 });
    socket.once('close', () => {
      if (this.#pending.get(ends)?.socket === socket) this.#pending.delete(ends);
    });
    this.#poll ??= systemClock.after(pollMs, () => this.#checkPending());
  }

  /** Time is counted in polls, so that a thread that was paused does not blame the diallers. */
  #checkPending(): void {
    for (const pending of this.#pending.values()) {
      pending.polls += 1;
      if (pending.socket.bytesRead > helloBytesMax)
        this.#reject(pending.socket, `its handshake is longer than ${helloBytesMax} bytes`);
      else if (pending.polls * pollMs >= helloTimeoutMs)
        this.#reject(pending.socket, `it did not complete the handshake within ${helloTimeoutMs} ms`);
    }
    this.#poll = this.#pending.size === 0 ? undefined : systemClock.after(pollMs, () => this.#checkPending());
  }

  #authenticated(socket: TLSSocket): void {
    const key = this.#chosen.get(socket)?.key;
    if (key === undefined || !socket.isSessionReused())
      return this.#reject(socket, 'it has not proved a secret');
    this.#pending.delete(endsOf(socket));
    socket.setNoDelay(true);
    this.#options.onStream(new SocketStream(socket), key.access);
  }

  #reject(socket: Socket, why: string): void {
    const from = socket.remoteAddress ?? this.#chosen.get(socket)?.from ?? 'the other end';
    this.#pending.delete(endsOf(socket));
    socket.destroy();
    this.#options.onRejected(
      new CodedError('ERR_NOT_ALLOWED', `${from} is not authenticated: ${why}`, { why }),
    );
  }
}

/** A TLS socket has no public reference to its TCP socket, but both have the same addresses. */
function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
