// @module-tag slow
/**
 * The TLS transport on loopback: who gets a stream, and what an unauthenticated peer can cost.
 *
 * `QUORATE_FUZZ_MUTATIONS=10000 npx vitest run tls-transport` damages so many handshakes at each stage.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { promisify } from 'node:util';
import { seededRandom } from '@quorate/core';
import { type Access, clientSecretOf, newSecret, tlsTransport } from '@quorate/core/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { mutated } from '../wire/fuzzing.ts';
import { Authority } from './authority.ts';

const secret = newSecret();
const { signal } = new AbortController();
const mutations = Number(process.env['QUORATE_FUZZ_MUTATIONS'] ?? 200);

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function listener(secrets = [secret]) {
  const probe = createServer();
  const port = await portOf(probe);
  await once(probe.close(), 'close');
  const admitted: Access[] = [];
  const rejections: string[] = [];
  const address = `127.0.0.1:${port}`;
  const listening = await tlsTransport(secrets).listen(address, {
    signal,
    onStream(stream, access) {
      admitted.push(access);
      stream.start({ onBytes: () => undefined, onSent: () => undefined, onClosed: () => undefined });
    },
    onRejected: ({ message }) => rejections.push(message),
  });
  onTestFinished(() => listening.close());
  return { port, address, admitted, rejections };
}

const dial = async (address: string, key = secret): Promise<void> =>
  (await tlsTransport([key]).connect(address, signal)).close();
const closed = (socket: Socket) =>
  new Promise((resolve) =>
    socket
      .on('error', () => undefined)
      .resume()
      .once('close', resolve),
  );

test('the key decides about the access, and a wrong one is rejected at both ends', async () => {
  const older = newSecret();
  const { address, admitted, rejections } = await listener([secret, older]);
  for (const key of [secret, clientSecretOf(secret), older, clientSecretOf(older)]) {
    const { length } = admitted;
    const stream = await tlsTransport([key]).connect(address, signal);
    await vi.waitUntil(() => admitted.length > length, 30_000);
    stream.close();
  }
  expect(admitted).toEqual(['full', 'client', 'full', 'client']);
  await expect(dial(address, newSecret())).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
  await vi.waitUntil(() => rejections.length > 0, 30_000);
  expect(rejections).toEqual([
    expect.stringContaining('127.0.0.1 is not authenticated: it has a different secret'),
  ]);
});

test('a server with a trusted certificate and without the key is not taken for a member', async () => {
  const { ca, key, cert } = new Authority('public').issue('server');
  const port = await portOf(createTlsServer({ key, cert }, (socket) => void closed(socket)));
  const folder = mkdtempSync(join(tmpdir(), 'quorate-tls-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'ca.pem'), ca);
  const program = `
    import { once } from 'node:events';
    import { connect } from 'node:tls';
    import { tlsTransport } from '@quorate/core/internal';
    const plain = connect({ host: '127.0.0.1', port: ${port}, checkServerIdentity: () => undefined });
    await once(plain, 'secureConnect');
    const dialled = tlsTransport(['${secret}']).connect('127.0.0.1:${port}', new AbortController().signal);
    console.log(plain.authorized, await dialled.then(() => 'connected', (error) => error.code));
    process.exit();`;
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem') };
  const options = { env, cwd: import.meta.dirname };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '-e', program],
    options,
  );
  expect(stdout.replaceAll(/\p{Cc}\[\d+m/gu, '')).toBe('true ERR_NOT_ALLOWED\n');
});

test('an unauthenticated peer gets 4 KiB, 5 s, and one of 256 places', async () => {
  const { port, address, rejections } = await listener();
  const talker = connect(port, '127.0.0.1');
  // The header of a record of 16 KiB, for whose end TLS would wait.
  talker.write(Buffer.concat([Buffer.from([22, 3, 1, 0x40, 0]), Buffer.alloc(4_100)]));
  await closed(talker);
  expect(rejections.splice(0)).toEqual([expect.stringContaining('longer than 4096 bytes')]);

  const silent: Promise<unknown>[] = [];
  const sinceMs = performance.now();
  for (let count = 0; count < 256; count++) {
    const socket = connect(port, '127.0.0.1');
    silent.push(closed(socket));
    await once(socket, 'connect');
  }
  await dial(address);
  await silent[0];
  expect(rejections[0]).toContain('256 connections');
  await Promise.all(silent);
  expect(performance.now() - sinceMs).toBeGreaterThan(4_900);
  expect(rejections.at(-1)).toContain('within 5000 ms');
});

const stages = [
  ["the dialler's hello", 'there', 0],
  ["the listener's answer", 'back', 0],
  ["the dialler's proof", 'there', 1],
] as const;

test.for(stages)(
  'damage to %s ends the connection, and nothing else',
  { timeout: 120_000 + 50 * mutations },
  async ([stage, damagedWay, flight]) => {
    const { port, address, admitted } = await listener();
    const random = seededRandom(1).fork(stage);
    let ended: Promise<unknown> = Promise.resolve();
    const relay = createServer({ noDelay: true }, (near) => {
      const far = connect({ port, host: '127.0.0.1', noDelay: true });
      // Only the two ends close the connection: after the damage, the relay merely stops writing.
      ended = Promise.all([closed(near), closed(far)]);
      for (const [from, to, way] of [
        [near, far, 'there'],
        [far, near, 'back'],
      ] as const) {
        let flights = 0;
        from.on('data', (bytes: Buffer) => {
          if (way === damagedWay && flights++ === flight) to.end(mutated(bytes, [bytes], random));
          else if (to.writable) to.write(bytes);
        });
        from.once('close', () => to.end());
      }
    });
    const relayed = `127.0.0.1:${await portOf(relay)}`;
    const transport = tlsTransport([clientSecretOf(secret)]);
    let baseline = 0;
    for (let mutation = 0; mutation < mutations; mutation++) {
      if (mutation === 100) baseline = process.memoryUsage().rss;
      await transport.connect(relayed, signal).then(
        (stream) =>
          stream.start({ onBytes: () => undefined, onSent: () => undefined, onClosed: () => undefined }),
        (error) => expect(error.code).toMatch(/^(ERR_NOT_ALLOWED|ECONNRESET|EPIPE)$/),
      );
      await ended;
    }
    // A few bytes are not authenticated, such as the version of a record, so some damage goes unnoticed.
    expect(admitted.length).toBeLessThan(mutations / 5);
    expect(admitted).not.toContain('full');
    expect(process.memoryUsage().rss - baseline).toBeLessThan(200 * 2 ** 20);
    await dial(address);
  },
);
