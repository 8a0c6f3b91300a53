/** A stable address on loopback in front of a server, as a managed service has one. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

type Target = { readonly port: number } | undefined;

export interface Address extends Disposable {
  readonly port: number;
  /** Ends all connections, and leads new ones to `target`. Without one they are refused. */
  leadTo(target: Target): void;
  /** As `leadTo`, but the open connections stay where they are. */
  leadNewTo(target: Target): void;
  /** Ends the next connection that sends this text, once the server has answered it. */
  loseAnswerTo(text: string): void;
  /** Holds back the answers on the next connection that sends this text. It resolves as `holdAfter` does. */
  holdAnswerTo(text: string): Promise<() => void>;
  /** Holds back the server's answers once so many bytes have passed. It then resolves with the function that ends that. */
  holdAfter(bytes: number): Promise<() => void>;
  /** How many packets with this text, or with all of these, the clients have sent during the work. */
  countSent(text: string | readonly string[], work: () => Promise<unknown>): Promise<number>;
}

/** It is closed after the test. */
export async function addressOf(first: Target): Promise<Address> {
  const address = await openAddress(first);
  onTestFinished(() => address[Symbol.dispose]());
  return address;
}

/** @param delayMs is added to all that the server sends */
export async function openAddress(first: Target, delayMs = 0): Promise<Address> {
  let target = first;
  let awaited: { readonly text: string; act(near: Socket, far: Socket): void } | undefined;
  const sockets = new Set<Socket>();
  let onAnswer = (_near: Socket, _bytes: number): void => undefined;
  let onSent = (_chunk: Buffer): void => undefined;
  const server = createServer({ noDelay: true }, (near) => {
    if (target === undefined) return void near.destroy();
    const far = connect({ port: target.port, host: '127.0.0.1', noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on('error', () => undefined);
      from.on('close', () => sockets.delete(from) && to.end());
    }
    near.on('data', (chunk) => {
      far.write(chunk);
      onSent(chunk);
      if (awaited === undefined || !chunk.includes(awaited.text)) return;
      awaited.act(near, far);
      awaited = undefined;
    });
    far.on('data', (chunk) => {
      if (delayMs === 0) near.write(chunk);
      else setTimeout(() => near.write(chunk), delayMs);
      onAnswer(near, chunk.length);
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const leadTo = (next: Target): void => {
    target = next;
    for (const socket of sockets) socket.destroy();
  };
  const holdAfter: Address['holdAfter'] = (limitBytes) =>
    new Promise((resolve) => {
      let passedBytes = 0;
      onAnswer = (near, bytes) => {
        passedBytes += bytes;
        if (passedBytes < limitBytes) return;
        onAnswer = () => undefined;
        near.cork();
        resolve(() => near.uncork());
      };
    });
  return {
    port: (server.address() as AddressInfo).port,
    leadTo,
    holdAfter,
    async countSent(text, work) {
      let count = 0;
      onSent = (chunk) => {
        if ([text].flat().every((one) => chunk.includes(one))) count++;
      };
      await work();
      return count;
    },
    leadNewTo(next) {
      target = next;
    },
    loseAnswerTo(text) {
      awaited = { text, act: (near, far) => far.prependListener('data', () => near.destroy()) };
    },
    holdAnswerTo: (text) =>
      new Promise((resolve) => {
        const act = (near: Socket): void => {
          near.cork();
          resolve(() => near.uncork());
        };
        awaited = { text, act };
      }),
    [Symbol.dispose]() {
      leadTo(undefined);
      server.close();
    },
  };
}
