/**
 * Measures the CPU time of queries across actors, in a built checkout on Linux with PostgreSQL:
 * `node packages/bench/scripts/queries/main.mjs pages|live|scale [log|rows] [actors]`. It exits with 1 if a goal is missed.
 */
import assert from 'node:assert/strict';
import pg from 'pg';
import { compare, report, withPlaces } from './apps.mjs';

const few = 1_000;
const liveQueries = 2_000;

async function filled(place, release, actors) {
  const app = await place.start(release, actors);
  await app.ask('repeat', 'create', actors, 4_096);
  return app;
}

/** In rows, the actors beyond the first thousand are copies of those, each with a rank of its own. */
async function fillWithoutIndex(place, storage, actors) {
  const app = await filled(place, 'plain', storage === 'log' ? actors : few);
  await app.ask('stop');
  await app.kill();
  if (storage === 'log') return;
  const session = new pg.Client(place.url);
  await session.connect();
  try {
    // In MessagePack, 0xce begins a number of four bytes.
    const state = `substr(state, 1, position('rank' IN state) + 3) || decode('ce', 'hex')
      || int4send(floor(random() * 1e9)::int) || substr(state, position('note' IN state) - 1)`;
    await session.query(`INSERT INTO quorate.actor_states SELECT version, tag, revision, kind, migrations,
      convert_to('t' || g * ${few} + substr(convert_from(id, 'UTF8'), 2)::int, 'UTF8'), timers, ${state}
      FROM generate_series(1, ${actors / few - 1}) g, quorate.actor_states WHERE substr(id, 1, 1) = 't'`);
  } finally {
    await session.end();
  }
}

const parts = {
  async pages(newPlace, storages, actors = 10_000) {
    const place = await newPlace('rows');
    const table = place.spawn();
    await table.ask('startTable', place.url, actors);
    for (const storage of storages) {
      const app = await filled(await newPlace(storage), 'indexed', actors);
      const cases = [
        [table, 'select'],
        [app, 'page'],
        [app, 'get'],
      ];
      const [baseline, page, get] = await compare(cases, 1_000, 1);
      report(`${storage}, a page of 20 over a table's`, page, baseline, storage === 'log' ? 3.2 : 10);
      report(`${storage}, one actor by its id over that page`, get, baseline);
      await app.kill();
    }
  },

  async live(newPlace, storages, actors = few) {
    for (const storage of storages) {
      const apps = [];
      for (const watched of [liveQueries, 0]) {
        const app = await filled(await newPlace(storage), 'indexed', actors);
        await app.ask('addOwners', liveQueries);
        await app.ask('watchOwners', watched);
        apps.push([app, 'call']);
      }
      for (const [count, inFlight] of [
        [3_000, 64],
        [200, 1],
      ]) {
        const what = `${storage}, a call with ${liveQueries} live queries over one with none, ${inFlight} in flight`;
        report(what, ...(await compare(apps, count, inFlight)), 2);
      }
      for (const [app] of apps) await app.kill();
    }
  },

  async scale(newPlace, storages, actors = 1_000_000) {
    for (const storage of storages) {
      const place = await newPlace(storage);
      await fillWithoutIndex(place, storage, actors);
      const killed = await place.start('indexed', actors);
      const before = await killed.ask('awaitBackfill', actors / 4);
      await killed.kill();
      const large = await place.start('indexed', actors);
      const after = await large.ask('awaitBackfill', 2 * actors);
      const cpu = [before, after].reduce((sum, one) => sum + one.cpu + one.databaseCpu, 0) / actors;
      console.log(`${storage}, backfill: ${Math.round(cpu)} µs for each actor`);
      console.log(
        `  before the kill: ${JSON.stringify(before.result)}\n  after it: ${JSON.stringify(after.result)}`,
      );
      assert(after.result.firstScanned >= before.result.scanned, 'the scan continues where it was killed');
      assert.equal((await large.ask('countEntries')).result, actors);

      const small = await filled(await newPlace(storage), 'indexed', few);
      for (const [operation, count, inFlight] of [
        ['call', 4_000, 64],
        ['page', 700, 1],
      ]) {
        const cases = [large, small].map((app) => [app, operation]);
        const what = `${storage}, a ${operation} among ${actors} actors over one among ${few}`;
        report(what, ...(await compare(cases, count, inFlight)), 2);
      }
      for (const app of [large, small]) await app.kill();
    }
  },
};

const [part, storage, actors] = process.argv.slice(2);
assert(Object.hasOwn(parts, part), `the first argument is one of ${Object.keys(parts).join(', ')}`);
assert([undefined, 'log', 'rows'].includes(storage), 'the second argument is log or rows');
assert(
  actors === undefined || (actors > 0 && actors % few === 0),
  `the third argument is a multiple of ${few}`,
);
await withPlaces((newPlace) =>
  parts[part](newPlace, storage ? [storage] : ['log', 'rows'], actors && Number(actors)),
);
