/** The cases of the fallback that a real server cannot be made to show on demand. */
import { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import { preferTls } from '../../../src/stores/postgres/prefer-tls.ts';

function linkThat(connect: () => Promise<unknown>) {
  const client = { connect: vi.fn(connect), query: vi.fn(), end: vi.fn(), on: vi.fn() };
  return { client, socket: new Socket() };
}

test.each([
  ['ECONNRESET', 'Client network socket disconnected before secure TLS connection was established'],
  ['57P03', 'the database system is starting up'],
  ['53300', 'too many connections for role "shop"'],
  [undefined, 'no answer for 5000 ms'],
])('the outage %s does not lead to plain text', async (code, message) => {
  const plain = linkThat(async () => undefined);
  const encrypted = linkThat(() => Promise.reject(Object.assign(new Error(message), { code })));
  await expect(preferTls(encrypted, plain).client.connect()).rejects.toThrow(message);
  expect(plain.client.connect).not.toHaveBeenCalled();
});

test('a connection that was closed meanwhile opens no other', async () => {
  const plain = linkThat(async () => undefined);
  const encrypted = linkThat(() => Promise.reject(new Error('The server does not support SSL connections')));
  const { client, socket } = preferTls(encrypted, plain);
  const connecting = client.connect();
  socket.destroy();
  await expect(connecting).rejects.toThrow('does not support SSL');
  expect(plain.client.connect).not.toHaveBeenCalled();
});

test.each([
  ['S\x15\x03\x03', 1],
  ['Ecould not fork', 0],
])('after the answer %j, plain text is tried %i times', async (answer, times) => {
  const plain = linkThat(async () => undefined);
  const encrypted = linkThat(async () => {
    encrypted.socket.emit('data', Buffer.from(answer));
    throw new Error('There was an error establishing an SSL connection');
  });
  await Promise.allSettled([preferTls(encrypted, plain).client.connect()]);
  expect(plain.client.connect).toHaveBeenCalledTimes(times);
});
