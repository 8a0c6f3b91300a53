// @module-tag slow
/** `Cluster.start` with `storage.etcd`, as far as that needs no etcd. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { expect, test } from 'vitest';

const storage = { etcd: { endpoints: ['http://127.0.0.1:1'], prefix: '/shop' } };

test.each<Omit<ClusterOptions, 'storage'>>([
  { nodes: 3 },
  { algorithm: 'raft' },
  { groups: 2 },
  { electionTimeoutMs: [100, 200] },
  { segmentBytes: 4_096 },
  { listen: '127.0.0.1:7400' },
])('%j is rejected with the reason', async (options) => {
  await expect(Cluster.start({ storage, ...options })).rejects.toMatchObject({
    code: 'ERR_OPTION_INVALID',
    message: expect.stringMatching(
      `^${Object.keys(options)} is not available with storage.etcd or storage.postgres: .`,
    ),
  });
});

test('etcd cannot be combined with a directory', async () => {
  await expect(Cluster.start({ storage: { ...storage, directory: './data' } })).rejects.toThrow(
    'storage.directory',
  );
});

test('a start that gets no answer from etcd can be aborted, and fails with the endpoint', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const options = { storage: { etcd: { endpoints: [endpoint], prefix: '/shop' } } };
  const aborting = new AbortController();
  server.once('connection', () => aborting.abort());
  await expect(Cluster.start({ ...options, signal: aborting.signal })).rejects.toMatchObject({
    code: 'ERR_ABORTED',
  });
  const starting = Cluster.start({ ...options, startTimeoutMs: 1_000 });
  await expect(starting.finally(() => server.close())).rejects.toMatchObject({
    code: 'ERR_NO_QUORUM',
    message: expect.stringContaining(endpoint),
  });
});
