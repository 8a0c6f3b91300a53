/** The client of etcd, where it needs no etcd. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { inspect } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { EtcdClient } from '../../../src/stores/etcd/etcd-client.ts';

/** Sends a request to a member that accepts connections and says nothing, like a frozen process. */
async function callSilentMember(scheme: string) {
  const server = createServer((peer) => {
    peer.on('error', () => undefined);
    onTestFinished(() => void peer.destroy());
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = await EtcdClient.open({ endpoints: [`${scheme}://127.0.0.1:${port}`] });
  onTestFinished(() => client.close());
  const created = new Promise<Socket>((resolve) => {
    const listener = (message: unknown): void => resolve((message as { socket: Socket }).socket);
    subscribe('net.client.socket', listener);
    onTestFinished(() => void unsubscribe('net.client.socket', listener));
  });
  const failure = client.call('KV/Range', { key: 'a' }, 60_000).catch((error: unknown) => error);
  return { client, failure, socket: await created };
}

describe.each(['http', 'https'])('over %s', (scheme) => {
  test.each([
    ['close', 'connecting'],
    ['close', 'in its handshake'],
    ['moveOn', 'connecting'],
    ['moveOn', 'in its handshake'],
  ] as const)('%s destroys a socket that is %s', async (leave, phase) => {
    const { client, failure, socket } = await callSilentMember(scheme);
    if (phase === 'in its handshake') {
      await once(socket, 'connect');
      await new Promise(setImmediate);
    }
    client[leave]();
    expect(socket.destroyed).toBe(true);
    expect(await failure).toMatchObject({ code: leave === 'close' ? 'ERR_STOPPED' : 'ERR_NO_QUORUM' });
  });
});

test('a password that was given as passwordFile is not in the error', async () => {
  const options = { endpoints: ['http://127.0.0.1:2379'], user: 'shop', passwordFile: 'hunter2' };
  const error = inspect(await EtcdClient.open(options).catch((thrown: unknown) => thrown));
  expect(error).toContain('cannot read passwordFile: ENOENT');
  expect(error).not.toContain('hunter2');
});
