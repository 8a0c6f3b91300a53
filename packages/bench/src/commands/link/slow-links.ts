/** Relays on loopback that delay each direction of a connection, and can limit its rate. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { systemClock } from '@quorate/core';
import { placeOf } from '@quorate/core/internal';
import { median } from '../../measurement/samples.ts';

export interface LinkShape {
  /** In each direction. */
  readonly delayMs: number;
  readonly bytesPerSecond: number | undefined;
}

/** Like a router, a relay queues only so much for a limited rate. Beyond that the bytes stay with the sender. */
const queueMs = 20;
const pings = 15;

export class SlowLinks {
  readonly #shape: LinkShape;
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(shape: LinkShape) {
    this.#shape = shape;
  }

  /** Resolves with an address that leads to `target`. */
  relayTo(target: string): Promise<string> {
    return this.#serve((near) => {
      const far = this.#own(connect({ ...placeOf(target), noDelay: true }));
      this.#forward(near, far);
      this.#forward(far, near);
    });
  }

  /** The median time of one byte through a relay and back. */
  async measureRoundTripMs(): Promise<number> {
    const relayed = await this.relayTo(await this.#serve((echo) => echo.pipe(echo)));
    const socket = this.#own(connect({ ...placeOf(relayed), noDelay: true }));
    const times: number[] = [];
    while (times.length < pings) {
      const beganMs = systemClock.nowMs();
      socket.write('.');
      await once(socket, 'data');
      times.push(systemClock.nowMs() - beganMs);
    }
    return median(times);
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #serve(onSocket: (socket: Socket) => void): Promise<string> {
    const server = createServer({ noDelay: true }, (socket) => onSocket(this.#own(socket)));
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** An error needs no handling, because `close` follows it. */
  #own(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket));
  }

  #forward(from: Socket, to: Socket): void {
    const { delayMs, bytesPerSecond = Number.POSITIVE_INFINITY } = this.#shape;
    const queue: { readonly dueMs: number; readonly bytes: Buffer }[] = [];
    let idleAtMs = 0;
    const deliver = (): void => {
      const nowMs = systemClock.nowMs();
      const due = queue.findIndex(({ dueMs }) => dueMs > nowMs);
      for (const { bytes } of queue.splice(0, due < 0 ? queue.length : due)) to.write(bytes);
      if (queue[0] !== undefined) systemClock.after(queue[0].dueMs - nowMs, deliver);
    };
    from.on('close', () => to.destroy());
    from.on('data', (bytes: Buffer) => {
      const nowMs = systemClock.nowMs();
      idleAtMs = Math.max(idleAtMs, nowMs) + (1_000 * bytes.length) / bytesPerSecond;
      if (queue.push({ dueMs: idleAtMs + delayMs, bytes }) === 1) deliver();
      if (idleAtMs - nowMs <= queueMs) return;
      from.pause();
      systemClock.after(idleAtMs - nowMs - queueMs, () => from.resume());
    });
  }
}
