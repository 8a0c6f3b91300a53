// @module-tag slow
/** The column `right` of the table: what a named client can do with `read` on everything, and what it cannot. */
import { isDeepStrictEqual } from 'node:util';
import { clientSecretOf } from '@quorate/core/internal';
import { World } from '@quorate/simulation/internal';
import { databaseService } from '@quorate/sql/internal';
import { expect, test } from 'vitest';
import { builtInServices } from '../../src/internal.ts';
import { type App, machines, modules, openServices, patient } from './app.ts';
import { table } from './table.ts';
import { type Context, type Row, valueFor } from './trials.ts';

const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';
const clients = [{ name: 'report', credentials: ['client-secret'], read: ['*'] }];

/** These calls concern the caller's own process or a store, so no member decides about them. */
const localLines = ['starts and stops', 'etcd', 'jobs with threads: false'];
const localCalls = /^(ActorSystem|ActorRef)\.|^Cluster\.(inspect|spawn)$/;

/** No right allows administration, and a cleanup needs the right of the call that it undoes. */
const rows = new Map(
  table
    .flatMap(([line, some]) =>
      line === 'administration' || localLines.includes(line) ? [] : Object.entries<Row>(some),
    )
    .filter(([name, row]) => !localCalls.test(name) && !row.isCleanup),
);

async function startMemberAndReader(world: World): Promise<[App, App]> {
  const spawnOn = (name: string) =>
    world.machine(name).spawn({ modules, services: [...builtInServices, databaseService] });
  const start = async (here: string) => {
    const process = spawnOn(here);
    const clientsFile = '/clients.json';
    const file = await process.platform.fileSystem.open(clientsFile, 'create');
    await file.write([Buffer.from(JSON.stringify(clients))], 0);
    await file.close();
    const cluster = await process.start({
      nodes,
      here,
      secret,
      clientsFile,
      storage: { directory: '/data' },
      ...machines,
    });
    await cluster.ready(patient);
    return { world, spawn: () => spawnOn(here), process, ...(await openServices(cluster, 3)) };
  };
  const [member] = await Promise.all([start('a'), start('b'), start('c')]);
  await member.db.run('create table t (id, bytes)', [], patient);
  const process = spawnOn('host');
  const cluster = await process.connect({ nodes, secret: clientSecretOf(secret), ...patient });
  return [member, { world, spawn: () => spawnOn('host'), process, ...(await openServices(cluster)) }];
}

function contextOf(app: App, member: App, id: string): Context {
  return {
    ...app,
    id,
    value: valueFor(id),
    options: <Own extends object>(own?: Own) => ({ ...(own as Own) }),
    changing: (argument) => argument,
    andChange: (call) => call(),
    meanwhile: (change) => app.world.sleep(200).then(() => change(contextOf(member, member, id))),
  };
}

async function tryRows(world: World): Promise<void> {
  const [member, reader] = await startMemberAndReader(world);
  let count = 0;
  const outcomeOf = async (row: Row): Promise<unknown> => {
    const id = `id${++count}x`;
    const given = await row.given?.(contextOf(member, member, id));
    return row.call(contextOf(reader, member, id), given).then(
      (result) => result === true || isDeepStrictEqual(result, valueFor(id)),
      (error) => `${error.code}: ${error.message}`,
    );
  };
  for (const [name, row] of rows)
    if (row.right === 'read') expect.soft(await outcomeOf(row), name).toBe(true);
  for (const text of ['pragma foreign_keys', 'pragma user_version', 'pragma integrity_check'])
    expect.soft((await reader.db.execute(text)).rows, text).toEqual((await member.db.run(text)).rows);
  const metrics = Object.values((await reader.cluster.metrics()).nodes);
  expect.soft(metrics.map(({ deniedRequests }) => deniedRequests)).toEqual([0, 0, 0]);
  for (const [name, row] of rows)
    if (row.right === undefined) expect.soft(String(await outcomeOf(row)), name).toMatch(/^ERR_NOT_ALLOWED/);
}

test('a reader makes the calls that need `read` without a denial, and is denied the others', () => {
  const world = new World({ seed: 1 });
  return world.complete('the calls', tryRows(world), 600_000).finally(() => world.end());
});
