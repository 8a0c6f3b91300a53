/** One process of the app. `deployment.ts` declares its `Settings` and its `Calls`. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Kv } from '@quorate/services';
import { Database } from '@quorate/sql';
import pg from 'pg';
import { useUpDescriptors } from '../shortage/descriptors.mjs';
import { measureProcess } from './gauges.mjs';
import { openInvoices } from './invoices.mjs';
import { loadOptions, namesJob, openLoad, patient, smallLogs } from './load.mjs';
import { openViews } from './views.mjs';

process.on('disconnect', () => process.exit(1));
const { role, release, options, client, database, isLeaking, isShort } = JSON.parse(
  readFileSync(process.argv[2], 'utf8'),
);
const accountUrl = new URL(`./account-${release}.mjs`, import.meta.url);
const { default: account } = await import(accountUrl);
const accountCount = 8;
const hasDirectory = options?.storage.directory !== undefined;
const write = ({ event }, message) => console.log(JSON.stringify({ at: new Date(), event, message }));
const log = { debug() {}, info: write, warn: write, error: (_, text) => write({ event: 'error' }, text) };

const cluster =
  role === 'client'
    ? await Cluster.connect({ ...client, log })
    : await Cluster.start({
        ...loadOptions,
        ...(hasDirectory && { ...smallLogs, electionTimeoutMs: [1_500, 3_000] }),
        ...options,
        stateMachines: { ...loadOptions.stateMachines, payers: accountUrl, payees: accountUrl },
        log,
      });
let invoices;
process.on('SIGTERM', async () => {
  await invoices?.close();
  await cluster.stop();
  process.exit(0);
});
await cluster.ready(patient);
const kv = await Kv.open(cluster, patient);
const db = await Database.open(cluster, 'orders', patient);
await db.run('create table if not exists orders (id integer primary key)', [], patient);
const payers = await DurableActors.open(cluster, 'payers', account, patient);
const payees = role === 'client' ? undefined : await DurableActors.open(cluster, 'payees', account, patient);
const pool = database && new pg.Pool({ connectionString: database.url, max: 4, idleTimeoutMillis: 0 });
const { actors: home, viewSchema = 'quorate_views' } = options?.storage.postgres ?? {};
const views = home === 'rows' ? openViews(pool, viewSchema) : undefined;
// The leases outlast a pause, but the next round does not wait long for those of a killed process.
const load =
  role === 'server'
    ? await openLoad(cluster, {
        ttlMs: 20_000,
        hasFiles: hasDirectory,
        client,
        isLeaking,
        namedJobBytes: 16,
        views,
      })
    : undefined;
if (role === 'server') {
  const settings = { inbox: database.inbox, cluster: options };
  invoices = await openInvoices(pool, { cluster, jobs: load.jobs, payers }, settings, patient);
}

async function passDatabase(name) {
  const scratch = await Database.open(cluster, name, patient);
  await scratch.run('create table if not exists one as select ? as name', [name], patient);
  assert.deepEqual(await scratch.query('select name from one', [], patient), [{ name }]);
  await cluster.removeGroup(name, patient);
}

async function readAccounts(actors) {
  const found = { ids: [], euros: 0, invoices: [], bills: 0 };
  for await (const { id, state } of actors.list('account/', patient)) {
    found.euros += state.cents / 100;
    for await (const [payment] of actors.entries(id, 'payments', patient)) found.ids.push(payment);
    found.bills += state.bills;
    for await (const [invoice] of actors.entries(id, 'invoices', patient)) found.invoices.push(invoice);
  }
  return found;
}

/** @returns the payers for whom a query or the view differs from a scan. No call may be in flight. */
async function comparePayers() {
  const scanned = [];
  for await (const { id, state } of payers.list('', patient)) scanned.push({ id, state });
  scanned.sort((one, other) => one.state.cents - other.state.cents);
  const { actors } = await payers.query('byCents', {}, patient);
  const misplaced = (actors.length > scanned.length ? actors : scanned)
    .filter((_, at) => !isDeepStrictEqual(actors[at], scanned[at]))
    .map(({ id }) => id);
  return { misplaced, misshown: (await views?.misshownPayers(scanned)) ?? [] };
}

const writes = {
  key: (id) => kv.put(`orders/${id}`, id, patient),
  row: (id) => db.run('insert into orders values (?)', [id], patient),
  payment(id) {
    const ids = [id, id + 1].map((one) => `account/${one % accountCount}`);
    return id % 3 === 0 ? payers.transact(ids, patient).payFor(id) : payers.at(ids[0], patient).pay(id);
  },
  invoice: (id) => invoices.write(id, `account/${id % accountCount}`),
};

const calls = {
  async prepare() {
    await pool.query('create table invoices (id integer primary key)');
    await Promise.all([load.prepare(), views?.prepare()]);
    const tell = (turn) =>
      turn % 11 === 0 && write({ event: 'progress' }, `Filling the histories: ${turn / 11}/10`);
    if (!isShort) await load.fill(tell, false);
  },
  async round(id) {
    await load.round(id);
    if (id % 5 === 2) await invoices.runJob();
    if (id % 5 === 0) await payers.at('slow', patient).ponder();
    if (id % 5 === 1) await passDatabase(`scratch-${id}`);
    return namesJob(id);
  },
  async write(kind, id, isLost) {
    if (!isLost) await writes[kind](id);
  },
  trespass: () =>
    assert.rejects(
      async () => (await Database.open(cluster, 'notes', patient)).run('delete from notes', [], patient),
      { code: 'ERR_NOT_ALLOWED' },
    ),
  async read(rounds) {
    const keys = [];
    for await (const { value } of kv.list('orders/', patient)) keys.push(value);
    const rows = (await db.query('select id from orders', [], patient)).map(({ id }) => id);
    const [jobs, lostFiles] = [await load.completedJobs(rounds), await load.lostFiles(!isShort)];
    return {
      keys,
      rows,
      jobs,
      lostFiles,
      invoices: await invoices.read(),
      paid: await readAccounts(payers),
      ...(await comparePayers()),
      received: await readAccounts(payees),
    };
  },
  async takeOut(orders, rounds) {
    const entries = await Promise.all(orders.map((id) => kv.get(`orders/${id}`, patient)));
    const jobs = await load.completedJobs(rounds);
    await Promise.all([...orders.map((id) => kv.delete(`orders/${id}`, patient)), load.removeJobs(jobs)]);
    return { keys: entries.flatMap((entry) => entry?.value ?? []), jobs };
  },
  async starve(durationMs) {
    const free = useUpDescriptors();
    await sleep(durationMs);
    free();
  },
  backUp: async (folder) => void (await cluster.backup(folder, patient)),
  leader: () => cluster.status().leader,
  problems: async () => (await cluster.health({ timeoutMs: 10_000 })).problems,
  async measure() {
    // A node keeps an engine of 8 MiB for ten seconds after a transaction. Slow rounds would let it come and go.
    await load?.runTransaction();
    return measureProcess(/node \w+|disk|handlers/);
  },
};

process.on('message', async ({ id, name, given }) => {
  try {
    process.send({ id, result: await calls[name](...given) });
  } catch (error) {
    write({ event: 'call-failed' }, `${name}: ${error.stack}`);
    process.send({ id, error: { code: error.details?.code ?? error.code, message: error.message } });
  }
});
write({ event: 'ready' }, 'ready');
