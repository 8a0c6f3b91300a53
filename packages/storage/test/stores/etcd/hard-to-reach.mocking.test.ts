// @module-tag slow
/** The client of etcd against members that are slow or have no leader, and with a gRPC package that has changed. */
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { logStart } from '../../../../cluster/src/store/format/values.ts';
import { readChunks } from '../../../../cluster/src/store/log/chunks.ts';
import { readRecords } from '../../../../cluster/src/store/log/read-log.ts';
import { openEtcdStore } from '../../../src/stores/etcd/etcd-store.ts';
import { keysOf } from '../../../src/stores/keys.ts';
import { requestMsMax } from '../../../src/stores/store.ts';

/** A member that answers every request with an error that names its address. @returns its port */
async function member(host: string, port = 0, delayMs = 0): Promise<number> {
  const headers = {
    'content-type': 'application/grpc',
    'grpc-status': 14,
    'grpc-message': `answer from ${host}`,
  };
  const server = createServer().listen(port, host);
  server.on('stream', (stream: ServerHttp2Stream) => {
    const timer = setTimeout(() => stream.closed || stream.respond(headers, { endStream: true }), delayMs);
    stream.on('error', () => undefined).on('close', () => clearTimeout(timer));
  });
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

async function storeAt(host: string, port: number) {
  const store = await openEtcdStore({ endpoints: [`http://${host}:${port}`], prefix: '/shop' });
  onTestFinished(() => store.close());
  return store;
}

// Other systems have only one loopback address.
test.runIf(process.platform === 'linux')('after a failure, the next address of a name is tried', async () => {
  const port = await member('127.0.0.2', await member('127.0.0.1'));
  const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns.promises, 'lookup').mockResolvedValue(addresses as never);
  onTestFinished(() => lookup.mockRestore());
  const store = await storeAt('localhost', port);
  const answers = new Set<unknown>();
  for (let count = 0; count < 6; count++) answers.add(await store.transact([], [{ get: 'a' }]).catch(String));
  for (const { address } of addresses) expect([...answers].join()).toContain(`answer from ${address}`);
});

test('chunks and records that have missed their deadline get more time', async () => {
  const store = await storeAt('127.0.0.1', await member('127.0.0.1', 0, requestMsMax + 500));
  const snapshot = { claim: 1, sha256: '', sizeBytes: 1, place: logStart };
  const load = () =>
    Promise.all([
      readChunks(store, keysOf('/shop'), snapshot).catch(String),
      readRecords(store, [{ key: 'a', count: 1, revision: 2 }])
        .next()
        .catch(String),
    ]);
  await load();
  expect(await load()).toEqual(Array(2).fill(expect.stringContaining('answer from')));
});

test('a gRPC package without the experimental resolver API is named', async () => {
  vi.doMock('@grpc/grpc-js', () => ({ experimental: {} }));
  onTestFinished(() => void vi.doUnmock('@grpc/grpc-js'));
  await expect(storeAt('127.0.0.1', await member('127.0.0.1'))).rejects.toMatchObject({
    code: 'ERR_MODULE_INVALID',
    message: expect.stringContaining('npm install @grpc/grpc-js@'),
  });
});
