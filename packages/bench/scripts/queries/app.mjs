/** A process that is measured. Each message names a step and its arguments, and gets the result and the CPU time in µs. */
import assert from 'node:assert/strict';
import { Cluster } from '@quorate/cluster';
import { DurableActors } from '@quorate/services';
import pg from 'pg';

const patient = { timeoutMs: 600_000 };
const draw = (count) => Math.floor(Math.random() * count);
const idOf = (number) => `t${number}`;
const anyOwner = () => `u${draw(10)}`;
let [cluster, tickets, table, size] = [];

const set = (number, fields) => tickets.at(idOf(number), patient).set(fields);
const operations = {
  create: (at) => set(at, { owner: `u${at % 10}`, rank: draw(1e9), note: 'n'.repeat(100) }),
  call: () => set(draw(size), { rank: draw(1e9) }),
  get: () => tickets.get(idOf(draw(size)), patient),
  async page() {
    const range = { prefix: [anyOwner(), true], from: draw(5e8), limit: 20 };
    assert.equal((await tickets.query('byOwner', range, patient)).actors.length, 20);
  },
  async select() {
    const text = `SELECT * FROM tickets WHERE owner = $1 AND is_open AND rank >= $2 ORDER BY rank, id LIMIT 20`;
    assert.equal((await table.query({ name: 'page', text, values: [anyOwner(), draw(5e8)] })).rowCount, 20);
  },
};

const steps = {
  async start(options, release, actors) {
    const module = new URL(`./tickets.mjs?${release}`, import.meta.url);
    size = actors;
    cluster = await Cluster.start({
      ...options,
      stateMachines: { tickets: module },
      startTimeoutMs: 120_000,
    });
    tickets = await DurableActors.open(cluster, 'tickets', (await import(module)).default, patient);
  },

  async startTable(url, actors) {
    table = new pg.Client(url);
    await table.connect();
    await table.query(`CREATE TABLE tickets (id text PRIMARY KEY, owner text, is_open boolean, rank int, note text);
      INSERT INTO tickets SELECT 't' || g, 'u' || g % 10, true, random() * 1e9, repeat('n', 100) FROM generate_series(1, ${actors}) g;
      CREATE INDEX ON tickets (owner, is_open, rank, id); ANALYZE tickets`);
  },

  async repeat(operation, count, inFlight) {
    let next = 0;
    const loop = async () => {
      while (next < count) await operations[operation](next++);
    };
    await Promise.all(Array.from({ length: inFlight }, loop));
  },

  /** Each owner has one ticket, which no call of the measurement changes. */
  async addOwners(count) {
    await Promise.all(Array.from({ length: count }, (_, at) => set(size + at, { owner: `owner ${at}` })));
  },

  async watchOwners(count) {
    const watch = async (_, at) => {
      const live = tickets.watchQuery('byOwner', { prefix: [`owner ${at}`, true], limit: 20 });
      const pages = live[Symbol.asyncIterator]();
      assert.equal((await pages.next()).value.actors.length, 1);
      pages.next().catch(() => undefined);
    };
    await Promise.all(Array.from({ length: count }, watch));
  },

  /** Calls an actor ten times a second until the index is ready, or has passed so many actors. It notes the peak memory in each tenth. */
  async awaitBackfill(enough) {
    const seen = { calls: 0, slowestCallMs: 0, peakMb: {}, firstScanned: undefined, scanned: 0 };
    for (let isReady = false; !isReady && seen.scanned < enough; seen.calls++) {
      const startMs = performance.now();
      await operations.call();
      seen.slowestCallMs = Math.max(seen.slowestCallMs, Math.round(performance.now() - startMs));
      const tenth = Math.floor((10 * seen.scanned) / size);
      seen.peakMb[tenth] = Math.max(seen.peakMb[tenth] ?? 0, Math.round(process.memoryUsage.rss() / 1e6));
      isReady = await tickets
        .query('byOwner', { limit: 0 }, { timeoutMs: 100 })
        .then(Boolean, ({ message }) => {
          const scanned = /(\d+) actors so far/.exec(message)?.[1];
          if (scanned !== undefined) seen.firstScanned ??= Number(scanned);
          seen.scanned = Number(scanned ?? seen.scanned);
          return false;
        });
    }
    return seen;
  },

  /** Counts the entries of all owners, in slices of ranks that are small enough for `countUpTo`. */
  async countEntries() {
    const slices = Math.ceil(size / 50_000);
    let total = 0;
    for (let owner = 0; owner < 10; owner++) {
      for (let at = 0; at < slices; at++) {
        const [from, to] = [at, at + 1].map((one) => (one * 1e9) / slices);
        const range = { prefix: [`u${owner}`, true], from, to, limit: 0, countUpTo: 10_000 };
        total += (await tickets.query('byOwner', range, patient)).count;
      }
    }
    return total;
  },

  async stop() {
    await tickets?.close();
    await cluster?.stop();
    await table?.end();
  },
};

process.on('disconnect', () => process.exit());
process.on('message', async ([step, ...given]) => {
  const before = process.cpuUsage();
  const result = await steps[step](...given);
  const { user, system } = process.cpuUsage(before);
  process.send({ result, cpu: user + system });
});
