/** What a restore into rows keeps, and what it leaves behind when it fails. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { type BackupProgress, Cluster, type RestoreProgress } from '@quorate/cluster';
import { afterAll, expect, test } from 'vitest';
import * as archive from '../../actors/stored-archive.ts';
import { type Carts, cartModule, onRows, open, patient, RealPostgres, Site } from '../site.ts';
import { start } from './bank.ts';

const server = await RealPostgres.start('fsync=off');
afterAll(() => server.stop());
const path = (name: string): string => join(server.folder, name);
const stored = (name: string): string => join(import.meta.dirname, '../../actors/stored-data', name);
const backup = stored('backup-0.5.0');
const countOf = async (rows: string): Promise<number> =>
  Number(await server.sql(`SELECT count(*) FROM ${rows}`));
const actorsIn = (schema: string): Promise<number> => countOf(`${schema}.actor_states WHERE id <> ''`);

test('a backup of 0.4.0 becomes rows, and comes back whole', async () => {
  const progress: RestoreProgress[] = [];
  const postgres = onRows(server, { schema: 'earlier' });
  await Cluster.restore(stored('backup-0.4.0'), { postgres, onProgress: (one) => progress.push(one) });
  expect(progress.at(-1)?.bytes).toBe(progress[0]?.totalBytes);
  await Cluster.backup(path('earlier'), { postgres });
  const storage = { directory: path('earlier-data') };
  await Cluster.restore(path('earlier'), storage);
  await using cluster = await start({ storage, stateMachines: archive.stateMachines });
  await archive.expectWhole(cluster);
});

test('actors of 0.3.0 and messages to a name without a group move in and out, although connections break', async () => {
  await using site = new Site();
  const address = await site.address(server);
  const postgres = onRows(address, { schema: 'cut' });
  address.loseAnswerTo('"states":');
  await Cluster.restore(stored('backup-0.3.0'), { postgres });
  address.loseAnswerTo('actor_scan_1');
  let attempts = 0;
  const onProgress = ({ attempt }: BackupProgress): void => {
    attempts = attempt;
  };
  await Cluster.backup(path('cut'), { postgres, onProgress });
  const { inRows } = await Cluster.restore(path('cut'), { postgres: onRows(server, { schema: 'heap' }) });
  expect({ attempts, inRows }).toEqual({ attempts: 2, inRows: ['left', 'right'] });
  const parts = [
    "states WHERE id <> ''",
    'wakes WHERE due > 0',
    'messages WHERE number > 0',
    'jobs WHERE stage = 2',
  ];
  expect(await Promise.all(parts.map((rows) => countOf(`heap.actor_${rows}`)))).toEqual([4, 2, 4, 2]);
});

test('defaults and migrations are kept, and actors with a version stay in the log unless they were converted', async () => {
  const storage = { directory: path('versions') };
  cpSync(stored('first'), storage.directory, { recursive: true });
  const notebook = new URL('../../actors/notebook-edited.mjs', import.meta.url);
  const modules = { notebook, kept: cartModule('versioned'), migrated: cartModule('migrated') };
  const cartsIn = (cluster: Cluster, name: string, release: string) =>
    open<Carts>(cluster, cartModule(release), patient, name);
  for (const release of ['first', 'priced']) {
    await using cluster = await start({ storage, stateMachines: { ...modules, cart: cartModule(release) } });
    await (await cartsIn(cluster, 'cart', release)).at(release, patient).add();
    if (release === 'first') continue;
    await (await cartsIn(cluster, 'kept', 'versioned')).at('ada', patient).add();
    await (await cartsIn(cluster, 'migrated', 'migrated')).at('ada', patient).add();
    await (await open<Carts>(cluster, notebook, patient, 'notebook')).get('log', patient);
    await cluster.backup(path('versions-in'), patient);
  }
  const stateMachines = { ...modules, cart: cartModule('migrated') };
  const [first, postgres] = [onRows(server, server.newPrefix()), onRows(server, server.newPrefix())];
  expect(await Cluster.restore(path('versions-in'), { postgres: first })).toMatchObject({
    inRows: ['notebook', 'cart', 'migrated'],
    inLog: ['kept'],
  });
  await Cluster.backup(path('versions-out'), { postgres: first, stateMachines });
  await Cluster.restore(path('versions-out'), { postgres });

  await using cluster = await start({ storage: { postgres }, stateMachines });
  const get = async (name: keyof typeof stateMachines, id: string) =>
    (await open<Carts>(cluster, stateMachines[name], patient, name)).get(id, patient);
  // This actor has never stored a price, and no present code has its default.
  expect(await get('cart', 'first')).toMatchObject({ items: 1, cents: 500 });
  expect(await get('migrated', 'ada')).toMatchObject({ items: 1, cents: 0 });
  expect(await get('kept', 'ada')).toEqual({ items: 1 });
  expect(await get('notebook', 'log')).toEqual({ notes: ['rang', new Map([[1n, new Date(2)]])], copies: 0 });
});

test('an interrupted restore is never served, and the next one removes its rows', async () => {
  const postgres = onRows(server, { schema: 'interrupted' });
  const interrupt = async (prefix: string): Promise<void> => {
    const ending = new AbortController();
    const options = {
      postgres: { ...postgres, prefix },
      signal: ending.signal,
      onProgress: () => ending.abort(),
    };
    await expect(Cluster.restore(backup, options)).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  };
  await interrupt('/app');
  expect(await actorsIn('interrupted')).toBe(2);
  await expect(start({ storage: { postgres }, stateMachines: archive.stateMachines })).rejects.toThrow(
    /restore/,
  );
  await expect(Cluster.backup(path('unfinished'), { postgres })).rejects.toThrow('is an unfinished restore');
  expect(await countOf("interrupted.actor_commits WHERE writer NOT IN ('', 'restore')")).toBe(0);
  await interrupt('/app');
  await Cluster.restore(backup, { postgres });
  await expect(Cluster.restore(backup, { postgres })).rejects.toThrow('already has data');
  await interrupt('/log');
  await Cluster.restore(backup, { postgres: { url: server.url, schema: 'interrupted', prefix: '/log' } });
  expect([
    await actorsIn('interrupted'),
    await countOf('interrupted.actor_entries WHERE collection <> 0'),
  ]).toEqual([2, 4]);
});

test('a batch counts once, and neither after a lost one nor after another restore has taken over', async () => {
  await using site = new Site();
  const { clusterId } = await Cluster.restore(backup, { postgres: onRows(server, { schema: 'batches' }) });
  const session = await site.session(server);
  const idRevision = Number(await server.sql("SELECT batches.actor_pass_1('/app')->'idRevision'"));
  const stored = Number(
    await server.sql("SELECT number FROM batches.actor_commits WHERE writer = 'restore'"),
  );
  const send = async (more: object) => {
    const batch = {
      prefix: '/app',
      idRevision,
      name: 'more',
      isOpened: true,
      wakes: [{ id: 'new', due: 7 }],
      ...more,
    };
    return (await session.query("CALL batches.actor_restore_1($1, $2, '', NULL)", [clusterId, batch])).rows[0]
      .outcome;
  };
  expect(await send({ number: stored + 2 })).toBe('lost');
  expect(await send({ number: stored + 1, idRevision: idRevision - 1 })).toBe('replaced');
  expect([await send({ number: stored + 1 }), await send({ number: stored + 1 })]).toEqual(['done', 'done']);
  expect(await countOf('batches.actor_wakes WHERE due = 7')).toBe(1);

  // The last batch vanishes while the groups of the log are written.
  await server.sql(`CREATE FUNCTION batches.lose() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN DELETE FROM batches.actor_commits WHERE writer = 'restore'; RETURN NULL; END $$;
    CREATE TRIGGER lose AFTER INSERT ON batches.keys EXECUTE FUNCTION batches.lose()`);
  const postgres = onRows(server, { schema: 'batches', prefix: '/lost' });
  await expect(Cluster.restore(backup, { postgres })).rejects.toThrow('has lost some of the rows');
  await expect(Cluster.backup(path('lost'), { postgres })).rejects.toThrow('is an unfinished restore');
});
