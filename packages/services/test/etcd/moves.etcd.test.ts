/** Moving into a real etcd and out of it. The code of the guide is from here. */
import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { AvailableKv, Files, Kv, Locks } from '@quorate/services';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { patient, RealEtcd } from '../../../storage/test/stores/etcd/real-etcd.ts';
import { machine, otherApp, startInstance, Writers } from './instances.ts';

let server: RealEtcd;
beforeAll(async () => {
  server = await RealEtcd.start();
});
afterAll(() => server?.stop());

const stateMachine = machine('ledger');
const newFolder = (): string => mkdtempSync(join(server.folder, 'folder-'));

async function tokenOf(cluster: Cluster, name: string): Promise<number> {
  return (await (await Locks.open(cluster, { ttlMs: 2_000, ...patient })).acquire(name, patient)).token;
}

test('data moves in, and out under load: nothing acknowledged is lost, and tokens keep increasing', async () => {
  const [etcd, inFolder, outFolder, directory] = [server.newPrefix(), newFolder(), newFolder(), newFolder()];
  await using onDisks = await Cluster.start({ nodes: 1, stateMachine, storage: { directory: newFolder() } });
  await onDisks.propose('embedded', patient);
  await (await Kv.open(onDisks, patient)).put('large', 'x'.repeat(700_000), patient);
  const tokens = [await tokenOf(onDisks, 'invoices')];

  await onDisks.backup(inFolder);
  await onDisks.stop();
  await Cluster.restore(inFolder, { etcd });

  await expect(Cluster.restore(inFolder, { etcd })).rejects.toMatchObject({ code: 'ERR_FOREIGN_DATA' });
  const often = { snapshotEveryBytes: 2 ** 16 };
  const [cluster, other] = await Promise.all([startInstance(etcd, often), startInstance(etcd, often)]);
  // The lock is in the backup, so this also needs its lease to expire.
  tokens.push(await tokenOf(other, 'invoices'));
  const writers = new Writers([cluster, other], { fillBytes: 2_000, timeoutMs: 2_000 });
  await writers.progress(100);

  await cluster.backup(outFolder, { close: true });
  await Cluster.restore(outFolder, { directory });

  await expect(other.propose('too late')).rejects.toThrow();
  await expect(startInstance(etcd)).rejects.toMatchObject({ code: 'ERR_FOREIGN_DATA' });
  await using after = await Cluster.start({ stateMachine, storage: { directory } });
  await writers.expectKeptIn(after);
  expect(await after.query({ id: 'embedded' }, patient)).toBe(1);
  expect((await (await Kv.open(after, patient)).get('large', patient))?.value).toHaveLength(700_000);
  tokens.push(await tokenOf(after, 'invoices'));
  expect(tokens).toEqual([...new Set(tokens)].sort((one, another) => one - another));
});

test('data that began on etcd, with shards and a state machine added later, restores to three members', async () => {
  const [etcd, folder, directory] = [server.newPrefix(), newFolder(), newFolder()];
  const keys = [...'abcdefgh'];
  {
    await using first = await Cluster.start({ storage: { etcd } });
    const kv = await Kv.open(first, { shards: 2, ...patient });
    for (const key of keys) await kv.put(key, key, patient);
  }
  const second = await startInstance(etcd);
  await second.propose('born on etcd', patient);
  await second.stop();

  await Cluster.backup(folder, { etcd, stateMachine, close: true });

  await Cluster.restore(folder, { directory });
  await using cluster = await Cluster.start({ stateMachine, storage: { directory } });
  expect(cluster.status().members).toEqual(['a', 'b', 'c']);
  await cluster.propose('moved', patient);
  expect(await cluster.query('size', patient)).toBe(2);
  const kv = await Kv.open(cluster, { shards: 2, ...patient });
  for (const key of keys) expect(await kv.get(key, patient)).toMatchObject({ value: key });
});

test('a backup that cannot succeed leaves the folder empty and the prefix open', async () => {
  const [etcd, folder] = [server.newPrefix(), newFolder()];
  const cluster = await startInstance(etcd);
  await cluster.propose('one', patient);
  await server.marked(etcd);
  const aborting = new AbortController();
  const onProgress = ({ phase }: { phase: string }): void => void (phase === 'groups' && aborting.abort());
  for (const [code, options] of [
    ['ERR_STATE_DIVERGED', { stateMachine: otherApp }],
    ['ERR_FOREIGN_DATA', {}],
    ['ERR_MODULE_INVALID', { stateMachine: machine('throws-at-load') }],
    ['ERR_ASK_TIMEOUT', { stateMachine, timeoutMs: 1 }],
    ['ERR_ABORTED', { stateMachine, onProgress, signal: aborting.signal }],
    ['ERR_NOT_FOUND', { etcd: server.newPrefix() }],
  ] as const) {
    await expect(Cluster.backup(folder, { etcd, close: true, ...options })).rejects.toMatchObject({ code });
    expect(readdirSync(folder)).toEqual([]);
  }
  await cluster.propose('two', patient);
});

test.each([
  [
    'quorate-blocks',
    async (cluster: Cluster) =>
      (await Files.open(cluster, patient)).writeFile('/a', Buffer.alloc(1e6), patient),
  ],
  [
    'quorate-available',
    async (cluster: Cluster) => (await AvailableKv.open(cluster, patient)).put('a', 1, patient),
  ],
])('a backup with data of %s is rejected before etcd is touched', async (actor, use) => {
  const [etcd, folder] = [server.newPrefix(), newFolder()];
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  await use(cluster);
  await cluster.backup(folder);
  await expect(Cluster.restore(folder, { etcd })).rejects.toMatchObject({
    code: 'ERR_OPTION_INVALID',
    message: expect.stringContaining(actor),
  });
  expect(await server.keysUnder(`${etcd.prefix}/`)).toEqual([]);
});

test('a backup whose AvailableKv has no keys moves in, as every backup of members with addresses has one', async () => {
  const [etcd, folder] = [server.newPrefix(), newFolder()];
  await using onDisks = await Cluster.start({ nodes: 1, storage: 'memory' });
  await AvailableKv.open(onDisks, patient);
  await (await Kv.open(onDisks, patient)).put('a', 1, patient);
  await onDisks.backup(folder);

  await Cluster.restore(folder, { etcd });
  await using moved = await Cluster.start({ storage: { etcd } });
  expect(await (await Kv.open(moved, patient)).get('a', patient)).toMatchObject({ value: 1 });
});
