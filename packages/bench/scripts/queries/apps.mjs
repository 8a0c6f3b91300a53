/** Starts the processes of `app.mjs`, and measures their CPU time together with that of their connections to PostgreSQL. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { withPostgres } from '../../dist/commands/peers/postgres-server.js';
import { median } from '../../dist/measurement/samples.js';

/** @param work gets a function that creates a place: a database, and a directory for the log */
export async function withPlaces(work) {
  const folders = ['log', 'postgres'].map((name) => mkdtempSync(join(tmpdir(), `quorate-queries-${name}-`)));
  const children = [];
  const serve = async (serverUrl) => {
    const admin = new pg.Client(serverUrl);
    await admin.connect();
    let count = 0;
    try {
      await work(async (storage) => {
        const database = `place${count++}`;
        await admin.query(`CREATE DATABASE ${database}`);
        const url = serverUrl.replace('/postgres?', `/${database}?`);
        const options =
          storage === 'log'
            ? { nodes: 1, storage: { directory: join(folders[0], database) } }
            : { storage: { postgres: { url, actors: 'rows' } } };
        return placeOf({ url, options, children, databaseCpu: meterOf(admin, database) });
      });
    } finally {
      await Promise.all(children.map(kill));
      await admin.end();
    }
  };
  try {
    await withPostgres(folders[1], serve, ['autovacuum=off', 'max_wal_size=4GB']);
  } finally {
    for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 20 });
  }
}

async function kill(child) {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

/** A connection that has ended keeps the time at which it was last seen. */
function meterOf(admin, database) {
  const byPid = new Map();
  return async () => {
    const { rows } = await admin.query('SELECT pid FROM pg_stat_activity WHERE datname = $1', [database]);
    for (const { pid } of rows) {
      try {
        byPid.set(pid, Number.parseInt(readFileSync(`/proc/${pid}/schedstat`, 'utf8'), 10) / 1_000);
      } catch {
        // It has ended since it was listed.
      }
    }
    return [...byPid.values()].reduce((sum, one) => sum + one, 0);
  };
}

function placeOf({ url, options, children, databaseCpu }) {
  function spawn(module = new URL('./app.mjs', import.meta.url), forkOptions = {}) {
    const child = fork(module, forkOptions);
    children.push(child);
    const ended = once(child, 'exit').then(([code]) => ({ failure: `the app has exited with ${code}` }));
    async function ask(...step) {
      const before = await databaseCpu();
      child.send(step);
      const answer = await Promise.race([once(child, 'message').then(([first]) => first), ended]);
      if (answer.failure) throw new Error(answer.failure);
      return { ...answer, databaseCpu: (await databaseCpu()) - before };
    }
    return { ask, kill: () => kill(child) };
  }
  async function start(release, actors) {
    const app = spawn();
    await app.ask('start', options, release, actors);
    return app;
  }
  return { url, options, spawn, start };
}

/** The apps take turns, after a round that warms them up. @returns for each the medians of one operation, in µs */
export async function compare(cases, count, inFlight, rounds = 5) {
  const samples = cases.map(() => []);
  for (let round = 0; round <= rounds; round++) {
    for (const [at, [app, operation]] of cases.entries()) {
      const answer = await app.ask('repeat', operation, round === 0 ? 3 * count : count, inFlight);
      if (round > 0) samples[at].push(answer);
    }
  }
  return samples.map((all) => ({
    total: median(all.map(({ cpu, databaseCpu }) => cpu + databaseCpu)) / count,
    database: median(all.map(({ databaseCpu }) => databaseCpu)) / count,
  }));
}

/** Makes the exit code 1 if the ratio is above `ratioMax`. */
export function report(what, own, baseline, ratioMax) {
  const shown = ({ total, database }) => `${Math.round(total)} µs (${Math.round(database)} in PostgreSQL)`;
  const ratio = own.total / baseline.total;
  const goal = ratioMax === undefined ? '' : `; the goal is at most ${ratioMax}`;
  console.log(`${what}: ${shown(own)} over ${shown(baseline)} = ${ratio.toFixed(2)}${goal}`);
  if (ratio > ratioMax) process.exitCode = 1;
}
