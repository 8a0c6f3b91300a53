// @module-tag slow
/** The data of the services through a backup, a restore and a split, and through the loss of a majority. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { recover } from '@quorate/cluster/maintenance/move/recover';
import { split } from '@quorate/cluster/maintenance/move/split';
import { AvailableKv, Files, Kv, Locks } from '@quorate/services';
import { expect } from 'vitest';
import { patient, Site, until } from '../../../cluster/test/addresses/site.ts';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { platform } from '../../../cluster/test/platforms/test-platform.ts';

const names = ['a', 'b', 'c'];
const keys = Array.from({ length: 12 }, (_, at) => `key-${at}`);
const long = { timeout: 600_000 };
const dataLost = { code: 'ERR_DATA_LOST' };

async function fill(cluster: Cluster, replicas: number): Promise<Kv> {
  const kv = await Kv.open(cluster, { shards: 3, replicas, ...patient });
  const files = await Files.open(cluster, { replicas, ...patient });
  await Promise.all(
    keys.flatMap((key) => [kv.put(key, key, patient), files.writeFile(`/${key}`, key, patient)]),
  );
  return kv;
}

async function tokenOf(cluster: Cluster, name: string): Promise<number> {
  const lock = await (await Locks.open(cluster, patient)).acquire(name, patient);
  await lock.release(patient);
  return lock.token;
}

const stopAll = (clusters: readonly Cluster[]) => Promise.all(clusters.map((cluster) => cluster.stop()));

test(
  'a backup of machines is restored and split, and does not mix with the original',
  long,
  async (context) => {
    const site = await Site.of(names, context);
    const path = (name: string): string => join(site.folder, name);
    const old = await Promise.all(names.map((name) => site.start(name)));
    const client = await site.connect();
    await fill(client, 2);
    await (await AvailableKv.open(client, patient)).put('cart', 7, patient);
    await client.backup(path('friday'), patient);
    const token = await tokenOf(client, 'lock');
    await stopAll([client, ...old.slice(0, 2)]);

    await Cluster.restore(path('friday'), platform.on({ directory: path('restored') }));
    await split(path('restored'), path('out'), platform.system);
    const [a] = await Promise.all([site.start('a', {}, 'out/a'), site.start('b', {}, 'out/b')]);
    await site.logged(/^\[out\/a\] a: no link to c .* expected cluster \S+, but reached cluster/);
    await stopAll(old);
    await Promise.all([(await site.start('c', {}, 'out/c')).ready(patient), a.ready(patient)]);

    const [kv, files] = [await Kv.open(a, patient), await Files.open(a, patient)];
    for (const key of keys) {
      expect((await kv.get(key, patient))?.value).toBe(key);
      expect(String(await files.readFile(`/${key}`, patient))).toBe(key);
    }
    expect((await (await AvailableKv.open(a, patient)).get('cart', patient)).values).toEqual([7]);
    expect(await tokenOf(a, 'lock')).toBeGreaterThan(token);
  },
);

test(
  'a survivor that lags becomes a cluster, which names what it lacks, stops former members and grows',
  long,
  async (context) => {
    const site = await Site.of(names, context);
    const path = (name: string): string => join(site.folder, name);
    const [a, b, c] = await Promise.all([site.start('a'), site.start('b'), site.start('c')]);
    await Promise.all([a, b, c].map((member) => member.ready(patient)));
    const before = await fill(a, 2);
    await before.rebalance(patient);
    const shards = await before.shards(patient);
    const isOnA = (key: string): boolean => shards[before.shardOf(key)]?.members.includes('a') === true;
    const [kept, lost] = [keys.filter(isOnA), keys.filter((key) => !isOnA(key))];
    const lostGroups = shards.filter(({ members }) => !members.includes('a')).map(({ group }) => group);
    expect(lostGroups).toHaveLength(1);
    // The other two are a majority, so the latest entries may not have reached a yet.
    const onA = { ...patient, node: 'a' };
    await a.query('size', onA);
    for (const name of ['quorate-services', 'quorate-files'])
      await (await a.openGroup(name, { stateMachine: 'quorate-services', ...patient })).query(['size'], onA);
    await a.stop();
    // The shard of this name is the one that b and c share, so it can grant a token that a never sees.
    const token = await tokenOf(b, lost[0] as string);
    await stopAll([b, c]);
    // A slow write leaves an extra copy, so the placement alone does not decide which blocks a lacks.
    const block = createHash('sha256').update('key-0').digest('hex');
    for (const file of platform.files.below(path('a')))
      if (file.endsWith(block)) await platform.files.remove(file);

    const stateMachine = new URL('../../../cluster/test/machines/ledger.mjs', import.meta.url);
    const plan = await recover(
      path('a'),
      path('new'),
      platform.on({ stateMachine, confirm: async () => undefined }),
    );
    expect(plan).toMatchObject({ member: 'a', formerMembers: ['b', 'c'], lostGroups });
    expect(plan.lostFiles).toContain('/key-0');
    await expect(site.start('a')).rejects.toThrow(/was recovered into/);
    const survivor = await site.start('a', {}, 'new');
    const former = await site.start('b');
    await site.logged(
      /^\[b\] b: b belongs to cluster \w+, which was replaced by `quorate recover`. It must not serve/,
    );
    await until('b has failed', () => former.status().nodes['b']?.role === 'failed');
    await former.stop();
    await expect(site.start('b')).rejects.toMatchObject({ code: 'ERR_FOREIGN_DATA' });

    await platform.files.rename(path('b'), path('b.old'));
    await platform.files.remove(path('c'));
    const joiners = await Promise.all([site.start('b'), site.start('c')]);
    await survivor.reconfigure({ members: names }, patient);
    const [kv, files] = [await Kv.open(survivor, patient), await Files.open(survivor, patient)];
    await kv.rebalance(patient);
    expect((await kv.shards(patient)).map(({ members }) => members.length)).toEqual([2, 2, 2]);
    for (const key of kept) expect((await kv.get(key, patient))?.value).toBe(key);
    await expect(kv.get(lost[0] as string, patient)).rejects.toMatchObject(dataLost);
    await expect(kv.put(lost[0] as string, 1, patient)).rejects.toMatchObject(dataLost);
    for (const key of keys) {
      const reading = files.readFile(`/${key}`, patient);
      if (plan.lostFiles.includes(`/${key}`)) await expect(reading).rejects.toMatchObject(dataLost);
      else expect(String(await reading)).toBe(key);
    }

    const cluster = joiners[0];
    await cluster.removeGroup(lostGroups[0] as string, patient);
    const client = await site.connect();
    expect(await (await Kv.open(client, patient)).get(lost[0] as string, patient)).toBeUndefined();
    expect(await tokenOf(client, lost[0] as string)).toBeGreaterThan(token);
  },
);

test('each service of a client that reaches no member says so at its deadline', {
  ...long,
  realInCi: true,
}, async (context) => {
  const site = await Site.of(['a'], context);
  const member = await site.start('a');
  const client = await site.connect();
  const kv = await Kv.open(client, patient);
  const locks = await Locks.open(client, patient);
  const files = await Files.open(client, patient);
  const available = await AvailableKv.open(client, patient);
  await member.stop();
  await until('the link has ended', () => client.status().nodes['a']?.role === 'unreachable');

  const brief = { timeoutMs: 200 };
  for (const call of [
    () => kv.get('key', brief),
    () => kv.put('key', 1, brief),
    () => kv.transact((t) => t.get('key'), brief),
    () => locks.acquire('lock', brief),
    () => files.readFile('/file', brief),
    () => files.writeFile('/file', 'text', brief),
    () => available.get('key', brief),
  ])
    await expect.soft(call(), String(call)).rejects.toThrow('this client reaches no member');
});
