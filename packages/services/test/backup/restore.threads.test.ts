// @module-tag slow
/** The services on a cluster that was restored. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { Files, Kv, Locks, Names } from '@quorate/services';
import { expect } from 'vitest';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { platform } from '../../../cluster/test/platforms/test-platform.ts';
import { startCluster, temporaryDirectory } from '../../../cluster/test/running-cluster.ts';
import { accounts, keepTransferring, openAccounts, total } from './bank.ts';

const timeoutMs = 30_000;

async function startRestored(backup: string, options: Partial<ClusterOptions> = {}): Promise<Cluster> {
  const directory = temporaryDirectory();
  await Cluster.restore(backup, platform.on({ directory }));
  return startCluster({ storage: { directory }, ...options });
}

test('a bank and its files, backed up from memory under load while a node dies, are whole', async () => {
  const root = temporaryDirectory();
  const content = Buffer.from(Array.from({ length: 700_000 }, (_, at) => at % 251));
  {
    await using cluster = await startCluster({ algorithm: 'multi-paxos', nodes: 4, storage: 'memory' });
    await using kv = await Kv.open(cluster, { shards: 4, timeoutMs });
    await using files = await Files.open(cluster, { timeoutMs });
    await files.writeFile('/large', content);
    await openAccounts(kv);
    let isOver = false;
    const tellers = [0, 1, 2, 3].map((number) => keepTransferring(kv, number, () => isOver));
    while ((await kv.get('account/0', { timeoutMs }))?.value === 100);
    const backup = cluster.backup(join(root, 'bank'), { timeoutMs });
    await cluster.faults.kill('b');
    await backup.finally(() => {
      isOver = true;
    });
    await Promise.all(tellers);
  }
  await using cluster = await startRestored(join(root, 'bank'));
  await using kv = await Kv.open(cluster, { timeoutMs });
  await using files = await Files.open(cluster, { timeoutMs });
  const read = (t: Pick<Kv, 'get'>) =>
    Promise.all(accounts.map(async (key) => (await t.get<number>(key))?.value ?? 0));
  const balances = await kv.transact(read, { timeoutMs });
  expect(balances[0]).toBeLessThan(100);
  expect(balances.reduce((sum, balance) => sum + balance)).toBe(total);
  expect(content.equals(await files.readFile('/large'))).toBe(true);
  expect((await files.check({ repair: true })).lacking).toEqual([]);
});

test('no token, lease, revision or cursor comes back, whichever backup is restored, and however often', async () => {
  const root = temporaryDirectory();
  let highest = 0;
  let cursor: string | undefined;
  const use = async (cluster: Cluster): Promise<void> => {
    await using kv = await Kv.open(cluster, { shards: 2, timeoutMs });
    await using locks = await Locks.open(cluster, { timeoutMs });
    if (cursor !== undefined) {
      const stale = kv.watch('', { from: cursor })[Symbol.asyncIterator]();
      await expect(stale.next()).rejects.toMatchObject({ code: 'ERR_COMPACTED' });
    }
    const changes = kv.watch('')[Symbol.asyncIterator]();
    const revision = await kv.put('key', 1, { timeoutMs });
    cursor = (await changes.next()).value.cursor;
    await changes.return?.();
    await using lease = await kv.lease({ ttlMs: timeoutMs, timeoutMs });
    await using lock = await locks.acquire('lock', { timeoutMs });
    const numbers = [revision, lock.token];
    expect(Math.min(...numbers, Number(lease.id))).toBeGreaterThan(highest);
    highest = Math.max(...numbers, Number(lease.id));
  };
  {
    await using cluster = await startCluster({ nodes: 1, storage: 'memory' });
    await cluster.backup(join(root, 'before the services'));
    await using kv = await Kv.open(cluster, { shards: 2, timeoutMs });
    await kv.put('key', 0, { timeoutMs });
    await cluster.backup(join(root, 'used'));
    await use(cluster);
  }
  for (const [at, backup] of ['used', 'used', 'of a restored one', 'before the services'].entries()) {
    await using cluster = await startRestored(join(root, backup));
    if (at === 0) await cluster.backup(join(root, 'of a restored one'));
    await use(cluster);
  }
});

test('a backup of format 1, and a cluster that was restored from it, open', {
  onlyReal: 'it opens stored fixtures',
}, async () => {
  const root = temporaryDirectory();
  const stored = join(import.meta.dirname, 'stored-data');
  const [fresh, kept] = [join(root, 'fresh'), join(root, 'kept')];
  await Cluster.restore(join(stored, 'backup-1'), platform.on({ directory: fresh, countFrom: 2 ** 50 }));
  cpSync(join(stored, 'restored-1'), kept, { recursive: true });
  for (const [directory, later] of [
    [fresh, undefined],
    [kept, 5],
  ] as const) {
    await using cluster = await startCluster({ nodes: 1, storage: { directory } });
    await using kv = await Kv.open(cluster, { timeoutMs });
    await using files = await Files.open(cluster, { replicas: 1, timeoutMs });
    const values = await Promise.all(
      ['one', 'two', 'three', 'later'].map(async (key) => (await kv.get(key))?.value),
    );
    expect(values).toEqual([3, 3, 5, later]);
    expect(await files.readFile('/note', 'utf8')).toBe('kept');
    expect(await kv.put('next', 1)).toBeGreaterThan(2 ** 50);
    // Its cursors have 16 digits.
    const { value: first } = await kv.watch('', { initial: true })[Symbol.asyncIterator]().next();
    const { value: second } = await kv.watch('', { from: first.cursor })[Symbol.asyncIterator]().next();
    expect(second.key > first.key).toBe(true);
  }
});

test('a sequencer is accepted after a restore with the highest countFrom', { realInCi: true }, async () => {
  const root = temporaryDirectory();
  {
    await using cluster = await startCluster({ nodes: 1, storage: 'memory' });
    await using _names = await Names.open(cluster, { timeoutMs });
    await cluster.backup(join(root, 'names'), { timeoutMs });
  }
  const directory = join(root, 'restored-names');
  await Cluster.restore(join(root, 'names'), platform.on({ directory, countFrom: 2 ** 52 }));
  await using cluster = await startCluster({ storage: { directory } });
  await using names = await Names.open(cluster, { timeoutMs });
  const { token, sequencer } = await names.lock('/primary', { timeoutMs });
  expect([token > 2 ** 52, await names.check(sequencer, { timeoutMs })]).toEqual([true, true]);
  await expect(names.check(`exclusive:${2 ** 53}:/primary`)).rejects.toThrow(/option sequencer/);
});
