/** Each row of the table of fail-overs in docs/reference/stores.md, on real servers. */
import { once } from 'node:events';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs, Kv } from '@quorate/services';
import { expect, test } from 'vitest';
import { addressOf } from '../../../storage/test/stores/postgres/address.ts';
import {
  eventually,
  patient,
  RealPostgres,
  urlOf,
} from '../../../storage/test/stores/postgres/real-postgres.ts';
import { Writers } from '../etcd/instances.ts';
import { expectStopped, newToken, startInstance, stateMachine } from './instances.ts';

const brief = { timeoutMs: 1_000 };
const breaksIn = (server: RealPostgres) => server.sql("SELECT standing->'breaks' FROM quorate.prefixes");

async function caughtUp(standby: RealPostgres, primary: RealPostgres): Promise<void> {
  const place = await primary.sql('SELECT pg_current_wal_flush_lsn()');
  await eventually(async () =>
    expect(await standby.sql(`SELECT pg_last_wal_replay_lsn() >= '${place}'`)).toBe('t'),
  );
}

async function makeSynchronous(primary: RealPostgres): Promise<void> {
  await primary.set('synchronous_standby_names', '*');
  await eventually(async () =>
    expect(await primary.sql('SELECT sync_state FROM pg_stat_replication')).toBe('sync'),
  );
}

test('nothing is lost in a crash, at an address that leads to a replica, or in a synchronous fail-over', async () => {
  await using primary = await RealPostgres.start('synchronous_commit=off');
  await using standby = await primary.startStandby();
  const address = await addressOf(primary);
  const first = await startInstance(urlOf(address));
  await eventually(() =>
    expect(first.warnings).toEqual([expect.stringContaining('only asynchronous standbys')]),
  );
  const writers = new Writers([first]);
  await writers.progress();
  await primary.restart('synchronous_commit=off');
  await writers.progress();

  await makeSynchronous(primary);
  const second = await startInstance(urlOf(address));
  address.leadTo(standby);
  await eventually(() => expect(second.query('size', brief)).rejects.toThrow('use the URL of the primary'));
  address.leadTo(primary);
  await writers.progress();

  await primary.crash();
  await standby.promote();
  const promotedAtMs = performance.now();
  address.leadTo(standby);
  await writers.progress();
  expect(performance.now() - promotedAtMs).toSatisfy((ms: number) => ms > 3_000 && ms < 10_000);
  await writers.expectKeptIn(second);
  expect(second.warnings.join()).not.toContain('asynchronous');
  expect([writers.errors, await breaksIn(standby)]).toEqual([[], '[]']);
});

const orderModule = new URL('./order.mjs', import.meta.url);
const stateMachines = { order: orderModule, stock: orderModule };

async function startShop(url: string) {
  const cluster = await startInstance(url, { stateMachines });
  const jobs = await Jobs.open(cluster, { concurrency: 1, ttlMs: 2_000, ...patient });
  const { default: definition } = await import(orderModule.href);
  type Shop = DurableActors<{ steps: unknown[]; taken: string[] }, { place(actor: unknown): void }>;
  const open = (name: string): Promise<Shop> =>
    DurableActors.open(cluster, name, definition, { jobs, ...patient });
  return { cluster, orders: await open('order'), stock: await open('stock') };
}

test('after a fail-over that loses writes, all instances stop, tokens rise, and actors, messages and jobs agree', async () => {
  await using primary = await RealPostgres.start();
  const [replication, address] = [await addressOf(primary), await addressOf(primary)];
  await using standby = await primary.startStandby(replication);
  const before = await startShop(urlOf(address));
  const unaware = await addressOf(primary);
  const bystander = await startInstance(urlOf(unaware), { stateMachines });
  const place = (shop: typeof before, name: string) =>
    Promise.all(Array.from({ length: 20 }, (_, at) => shop.orders.at(`${name}${at}`, patient).place()));
  await place(before, 'kept');
  await caughtUp(standby, primary);
  unaware.leadTo(undefined);
  // The standby ends up with orders at every stage.
  await place(before, 'busy');
  replication.leadTo(undefined);
  await place(before, 'lost');
  const lostToken = await newToken(before.cluster);
  await primary.crash();
  await standby.promote();
  for (const one of [unaware, address]) one.leadTo(standby);
  await Promise.all([before.cluster, bystander].map(expectStopped));
  expect(await bystander.health()).toMatchObject({ status: 'unavailable' });
  await Promise.all([before.cluster.stop(), bystander.stop()]);

  const after = await startShop(urlOf(address));
  expect(after.cluster.warnings).toEqual([expect.stringContaining('has lost acknowledged writes')]);
  const kv = await Kv.open(after.cluster, patient);
  const change = kv.watch('', patient)[Symbol.asyncIterator]().next();
  await kv.get('first', patient);
  await kv.put('first', 1, patient);
  expect((await change).value).toMatchObject({ key: 'first' });
  expect(await newToken(after.cluster)).toBeGreaterThan(lostToken);
  await place(after, 'new');
  await eventually(async () => {
    const steps = new Map<string, unknown[]>();
    for await (const { id, state } of after.orders.list('', patient)) steps.set(id, state.steps);
    const { taken = [] } = (await after.stock.get('tea', patient)) ?? {};
    expect(steps).toEqual(new Map(taken.map((id, at) => [id, ['placed', at + 1, 'shipped']])));
    expect(['kept', 'lost', 'new'].map((name) => taken.filter((id) => id.startsWith(name)).length)).toEqual([
      20, 0, 20,
    ]);
    expect(taken).toHaveLength(steps.size);
  });

  // A replay has to pass the break as the instances did, or it would differ from their marks.
  await after.cluster.stop();
  const folder = join(standby.folder, 'backup');
  expect(await Cluster.backup(folder, { postgres: standby.url, stateMachine, stateMachines })).toMatchObject({
    groups: 4,
  });
});

test('a restored dump that no instance confirms is a break, which a backup does not record', async () => {
  await using server = await RealPostgres.start();
  const first = await startInstance(server.url);
  await first.propose('kept', patient);
  const dump = join(server.folder, 'dump');
  await server.tool('pg_dump', '--format=custom', `--file=${dump}`, 'shop');
  const lostToken = await newToken(first);
  await first.stop();
  await server.tool('pg_restore', '--clean', '--dbname=shop', dump);
  await Cluster.backup(join(server.folder, 'backup'), { postgres: server.url, stateMachine });
  expect(await breaksIn(server)).toBe('[]');
  const second = await startInstance(server.url);
  await eventually(() =>
    expect(second.warnings).toContainEqual(expect.stringContaining('may have lost acknowledged writes')),
  );
  expect(await second.query('all', patient)).toEqual([['kept', 1]]);
  expect(await newToken(second)).toBeGreaterThan(lostToken);
});

test('a restore of only the rows is a break too', async () => {
  await using server = await RealPostgres.start();
  const first = await startInstance(server.url);
  await first.propose('kept', patient);
  const dump = join(server.folder, 'dump');
  await server.tool('pg_dump', '--format=custom', `--file=${dump}`, 'shop');
  const lostToken = await newToken(first);
  await first.stop();
  await server.sql('TRUNCATE quorate.keys, quorate.commits, quorate.prefixes');
  await server.tool('pg_restore', '--data-only', '--dbname=shop', dump);
  const second = await startInstance(server.url);
  expect(await newToken(second)).toBeGreaterThan(lostToken);
  expect(await breaksIn(server)).not.toBe('[]');
});

test('an instance serves no mixed state if the database is restored in the middle of its load', async () => {
  await using server = await RealPostgres.start();
  const names = Array.from({ length: 24 }, (_, at) => `photos/${at}`);
  const first = await startInstance(server.url);
  const fill = async (byte: number): Promise<void> => {
    const kv = await Kv.open(first, patient);
    for (const name of names) await kv.put(name, new Uint8Array(250_000).fill(byte), patient);
  };
  const bytesIn = async (cluster: Cluster): Promise<unknown[]> => {
    const kv = await Kv.open(cluster);
    return Promise.all(names.map(async (name) => (await kv.get<Uint8Array>(name, patient))?.value.at(-1)));
  };
  await fill(1);
  const dump = join(server.folder, 'dump');
  await server.tool('pg_dump', '--format=custom', `--file=${dump}`, 'shop');
  await fill(2);
  await first.stop();

  const address = await addressOf(server);
  const held = address.holdAfter(2_000_000);
  const loading = startInstance(urlOf(address)).then(bytesIn);
  const outcome = expect(loading).rejects.toMatchObject({ code: 'ERR_STATE_DIVERGED' });
  const release = await held;
  await server.tool('pg_restore', '--clean', '--dbname=shop', dump);
  release();
  await outcome;
  expect(await bytesIn(await startInstance(server.url))).toEqual(names.map(() => 1));
});

test('a restarted thread notices that a disk image was put back', async () => {
  await using server = await RealPostgres.start();
  const address = await addressOf(server);
  const instance = await startInstance(urlOf(address));
  const image = join(server.folder, 'image');
  await server.tool('pg_basebackup', `--pgdata=${image}`, '--checkpoint=fast', '--no-sync');
  const lostToken = await newToken(instance);
  address.leadTo(undefined);
  await Promise.all([once(instance, 'node-down'), instance.query('exit', { consistency: 'eventual' })]);
  await server.crash();
  await server.run('rm', '-r', server.data);
  await server.run('mv', image, server.data);
  await server.restart();
  address.leadTo(server);
  await expectStopped(instance);
  expect(await newToken(await startInstance(server.url))).toBeGreaterThan(lostToken);
});

test('a primary that lacks its synchronous standby stops answering reads, and acknowledges no cancelled wait', async () => {
  await using primary = await RealPostgres.start();
  const replication = await addressOf(primary);
  await using standby = await primary.startStandby(replication);
  await makeSynchronous(primary);
  const instance = await startInstance(primary.url);
  replication.leadTo(undefined);
  const cutAtMs = performance.now();
  let readAtMs = cutAtMs;
  while (
    await instance.query('size', brief).then(
      () => true,
      () => false,
    )
  )
    readAtMs = performance.now();
  expect(readAtMs - cutAtMs).toBeLessThan(3_000);

  await primary.sql('SET synchronous_commit = local', 'ALTER ROLE shop SET statement_timeout = 300');
  await primary.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop'");
  await eventually(() =>
    expect(instance.propose('alone', brief)).rejects.toThrow('not confirmed by the synchronous standby'),
  );
  await expect(instance.query('size', brief)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
  replication.leadTo(primary);
  await standby.restart();
  await instance.propose('together', patient);
});
