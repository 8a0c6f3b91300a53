/**
 * An app that runs a member, or connects as a client. The test calls its functions by messages; `app-calls.ts` has their
 * types. It is copied into each release, so that `quorate` is that release.
 */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { Cluster } from 'quorate';
import { DurableActors, Files, Jobs, Kv, Locks } from 'quorate/services';
import { Database } from 'quorate/sql';
import order from './orders.mjs';
import tally from './tally.mjs';
import { openTrips } from './trips.mjs';

process.once('disconnect', () => process.exit(1));

const {
  options,
  usesCents,
  kv: kvOptions,
  files: filesOptions,
  ttlMs,
} = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const patient = { timeoutMs: 120_000 };

const print = (level) => (fields, message) =>
  console.log(JSON.stringify({ time: new Date(), level, ...fields, message }));
const log = { debug() {}, info: print('info'), warn: print('warn'), error: print('error') };

const cluster =
  options.here === undefined
    ? await Cluster.connect({ ...options, ...patient, log })
    : await Cluster.start({
        ...options,
        stateMachine: pathToFileURL(options.stateMachine),
        stateMachines: Object.fromEntries(
          Object.entries(options.stateMachines).map(([name, path]) => [name, pathToFileURL(path)]),
        ),
        log,
      });
// A member on a blank disk waits here until it has been given a vote.
await cluster.ready();
const kv = await Kv.open(cluster, { ...kvOptions, ...patient });
const files = await Files.open(cluster, { ...filesOptions, blockBytes: 32_768, ...patient });
const locks = await Locks.open(cluster, { ttlMs, ...patient });
const actors = await DurableActors.open(cluster, 'tally', tally, patient);
const db = await Database.open(cluster, 'marks', patient);
await db.run(
  'create table if not exists marks (chance default (random()), at default current_timestamp)',
  [],
  patient,
);
const heldLocks = new Map();
/** They are opened at their first use, because only one test needs their groups. */
let orders;
let trips;
const openOrders = (jobs) => DurableActors.open(cluster, 'orders', order, { ...patient, jobs });

/** Up to three blocks, each of which names the value. */
const contentOf = (value) => Buffer.alloc(100 + ((value * 7_919) % 90_000), `${value};`);

const functions = {
  get: async (key, call) => kv.get(key, call),
  put: (key, value, call) => kv.put(key, value, call),
  async transact(operations, call) {
    const seen = await kv.transact(async (t) => {
      const done = [];
      for (const { f, key, value } of operations) {
        const list = (await t.get(key))?.value ?? [];
        if (f === 'append') t.put(key, [...list, value]);
        done.push({ f, key, value: f === 'append' ? value : list });
      }
      return done;
    }, call);
    return { seen, shards: new Set(operations.map(({ key }) => kv.shardOf(key))).size };
  },

  async acquire(name, call) {
    const lock = await locks.acquire(name, call);
    heldLocks.set(`${name} ${lock.token}`, lock);
    return lock.token;
  },
  async getHolding(name, token, key, call) {
    const count = (await kv.get(key, call))?.value ?? 0;
    return { count, isHeld: !heldLocks.get(`${name} ${token}`).signal.aborted };
  },
  async putFenced(name, token, key, value, call) {
    // Only the name and the token are passed, so that the cluster has to reject a stale holder, and not this process.
    const fenced = { ...call, lock: { name, token } };
    await (key.includes(name) ? kv.put(key, value, fenced) : kv.transact((t) => t.put(key, value), fenced));
  },
  release(name, token, call) {
    const lock = heldLocks.get(`${name} ${token}`);
    heldLocks.delete(`${name} ${token}`);
    return lock.release(call);
  },

  writeFile: async (path, value, call) => void (await files.writeFile(path, contentOf(value), call)),
  async readFile(path, call) {
    let content;
    try {
      content = await files.readFile(path, call);
    } catch (error) {
      if (error.code === 'ERR_NOT_FOUND') return undefined;
      throw error;
    }
    const value = Number.parseInt(content.toString('latin1', 0, 20), 10);
    if (!content.equals(contentOf(value))) throw new Error(`${path} has content that was never written`);
    return value;
  },
  lackingBlocks: async (call) => (await files.check(call)).lacking.length,

  deposit: async (call) =>
    usesCents ? (await cluster.propose({ cents: 100 }, call)) / 100 : cluster.propose({ euros: 1 }, call),
  balance: async (call) =>
    usesCents ? (await cluster.query('cents', call)) / 100 : cluster.query('euros', call),

  raiseTally: async (kind, call) =>
    kind === 'actor'
      ? actors.at('one', call).raise()
      : (await db.run('insert into marks default values', [], call)).lastId,
  raiseInTransaction: (call) =>
    db.transaction(async (tx) => {
      const [row] = await tx.query('select count(*) + 1 next from marks');
      return (await tx.run('insert into marks (rowid) values (:next)', row)).lastId;
    }, call),
  /** Uses a table of its own, because the load accounts for every row of `marks`. */
  countInTransaction: (call) =>
    db.transaction(async (tx) => {
      await tx.run('create table if not exists transactions (number)');
      await tx.run('insert into transactions select count(*) + 1 from transactions');
      return (await tx.query('select max(number) number from transactions'))[0].number;
    }, call),
  readTally: async (kind, call) =>
    kind === 'actor'
      ? ((await actors.get('one', call))?.count ?? 0)
      : (await db.query('select count(*) count from marks', [], call))[0].count,
  async placeOrder(call) {
    orders ??= openOrders();
    return (await orders).at('one', call).place();
  },
  declineOrder: async (call) => (await orders).at('one', call).decline(),
  async leadOrders(member, call) {
    await (
      await cluster.openGroup('orders', { ...call, stateMachine: 'orders', version: 2 ** 30 })
    ).transferLeadership(member, call);
  },
  async shipOrder(id, call) {
    const jobs = await Jobs.open(cluster, { ...patient, threads: false });
    const relaying = await openOrders(jobs);
    try {
      await relaying.at(id, call).ship();
      for await (const { count } of relaying.watch(id, call)) if (count !== 0) return count;
    } finally {
      await relaying.close();
      await jobs.close();
    }
  },
  async lookAtOrder(id, call) {
    const opened = await orders;
    const outcomes = await Promise.allSettled([opened.read(id, {}, call), opened.pending(id, call)]);
    return outcomes.map(({ value, reason }) => value ?? reason.code);
  },
  async travel(id, options, call) {
    trips ??= openTrips(cluster, { ...patient, ...options });
    const run = (await trips).at(id, call);
    await run.start();
    return run.result();
  },
  trace: async () => (await import('./tracing.mjs')).spanNames(),

  health: (call) => cluster.health(call),
  status: async () => cluster.status(),
};

const running = new Set();
process.on('message', ({ id, name, given }) => {
  const answered = functions[name](...given).then(
    (result) => process.send({ id, result }),
    ({ code, message, stack }) => process.send({ id, error: { code, message: code ? message : stack } }),
  );
  running.add(answered);
  void answered.then(() => running.delete(answered));
});
process.once('SIGTERM', async () => {
  await Promise.all(running);
  await Promise.all([actors.close(), locks.close(), files.close(), kv.close()]).catch(() => undefined);
  await cluster.stop();
  process.channel.unref();
});
log.info({ event: 'ready' }, 'ready');
