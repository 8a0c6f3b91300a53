/** The processes of `app.mjs`: three members and a restricted client, or three instances on PostgreSQL. Each way has a PostgreSQL for the app's own table and the inbox. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { namedSecretOf, newKeyId, newSecret } from '@quorate/core/internal';
import pg from 'pg';
import { withPostgres } from '../../../bench/dist/commands/peers/postgres-server.js';
import { withTemporaryDirectory } from '../../../bench/dist/platform/cleanup.js';
import { freePorts } from '../../../bench/dist/platform/free-ports.js';
import { Child } from '../../../cli/test/network/child.ts';
import { until } from '../../../cli/test/network/until.ts';
import type { Found, Kind } from './ledger.ts';

interface Calls {
  prepare(): undefined;
  /** @returns whether it has run a job with a name */
  round(id: number): boolean;
  /** With `isLost`, it only acknowledges the write. */
  write(kind: Kind, id: number, isLost: boolean): undefined;
  /** Fails unless a write beyond the client's rights is denied. */
  trespass(): undefined;
  /** @param rounds those whose named job is looked up */
  read(rounds: readonly number[]): Found;
  /** Removes the keys of these orders and the named jobs of these rounds. @returns those that were there */
  takeOut(orders: readonly number[], rounds: readonly number[]): Pick<Found, 'keys' | 'jobs'>;
  starve(durationMs: number): undefined;
  backUp(folder: string): undefined;
  leader(): string | undefined;
  problems(): string[];
  measure(): Record<string, number>;
}

interface Settings {
  readonly role: 'server' | 'client';
  /** For `Cluster.start`. */
  readonly options?: object;
  /** For `Cluster.connect`. */
  readonly client?: object;
  /** The app's own PostgreSQL, and the option `inbox`. */
  readonly database?: { readonly url: string; readonly inbox: true | object };
}

/** What differs between the ways to run. */
export interface Site {
  readonly processes: Readonly<Record<string, Settings>>;
  readonly dataDirectory: string;
  /** @returns the figures from PostgreSQL */
  measure(): Promise<Record<string, number>>;
  /** @returns the settings of the process that serves it */
  restore(backup: string): Promise<Settings>;
}

export type App = Child<Calls>;
export const servers = ['a', 'b', 'c'];

export function withMembers<T>(directory: string, work: (site: Site) => Promise<T>): Promise<T> {
  return withDatabase(async (url) => work(await membersIn(directory, url)));
}

/** An inbox belongs to one cluster, so the restored one gets its own. */
function restoredOn(storage: object, url: string): Settings {
  return {
    role: 'server',
    options: { storage },
    database: { url, inbox: { url, schema: 'restored_inbox' } },
  };
}

async function membersIn(directory: string, url: string): Promise<Site> {
  const ports = await freePorts(servers.length);
  const nodes = Object.fromEntries(servers.map((name, at) => [name, `127.0.0.1:${ports[at]}`]));
  const [secret, key, clientsFile] = [newSecret(), newKeyId(), join(directory, 'clients.json')];
  const web = { name: 'web', credentials: [key], write: ['@services', 'orders', 'payers'] };
  writeFileSync(clientsFile, JSON.stringify([web]));
  const client = { nodes, secret: namedSecretOf(secret, key), timeoutMs: 120_000 };
  const dataDirectory = join(directory, 'data');
  const member = (here: string): Settings => ({
    role: 'server',
    options: { nodes, here, secret, clientsFile, storage: { directory: join(dataDirectory, here) } },
    client,
    database: { url, inbox: { url } },
  });
  return {
    processes: {
      ...Object.fromEntries(servers.map((name) => [name, member(name)])),
      web: { role: 'client', client },
    },
    dataDirectory,
    measure: () => measureInbox(url),
    async restore(backup) {
      const storage = { directory: join(directory, 'restored') };
      await Cluster.restore(backup, storage);
      return restoredOn(storage, url);
    },
  };
}

async function query(url: string, text: string): Promise<Record<string, number>[]> {
  const client = new pg.Client(url);
  await client.connect();
  const { rows } = await client.query(text).finally(() => client.end());
  return rows;
}

/** No call is in flight during a sample, so an entry is one that was left behind. */
async function measureInbox(url: string): Promise<Record<string, number>> {
  const text = `SELECT count(*)::int AS "rows: inbox",
    pg_total_relation_size('quorate_inbox.entries')::float / 2 ^ 20 AS "table: inbox" FROM quorate_inbox.entries`;
  return (await query(url, text))[0] ?? {};
}

/** The rows of a view are entries of its actors, like those of an index. The number of tickets is constant. */
const ticketRows = `(SELECT count(*)::int FROM quorate.actor_entries JOIN quorate.actor_kinds USING (kind)
  WHERE name = 'tickets') AS "rows: view and indexes"`;

const liveRows = `SELECT (
  (SELECT sum(length(key) + length(value)) FROM quorate.keys) + (SELECT sum(pg_column_size(puts)) FROM quorate.commits)
)::float / 2 ^ 20 AS "disk: live rows"`;

/** The tables of actors, if there are any, have a figure of their own, so that the snapshots of the log hide no leak. */
async function measureRows(url: string): Promise<Record<string, number>> {
  const tables = await query(url, "SELECT tablename AS name FROM pg_tables WHERE tablename LIKE 'actor%'");
  const sizes = tables.map(
    ({ name }) => `(SELECT coalesce(sum(pg_column_size(t.*)), 0) FROM quorate.${name} t)`,
  );
  const liveActors =
    sizes.length === 0
      ? ''
      : `, (${sizes.join(' + ')})::float / 2 ^ 20 AS "actors: live rows", ${ticketRows}`;
  return (await query(url, liveRows + liveActors))[0] ?? {};
}

export function withInstances<T>(way: 'postgres' | 'rows', work: (site: Site) => Promise<T>): Promise<T> {
  const home = way === 'rows' ? { actors: way } : {};
  const siteOn = (url: string, folder: string): Site => ({
    processes: Object.fromEntries(
      servers.map((name) => [
        name,
        {
          role: 'server',
          options: { storage: { postgres: { url, ...home } } },
          database: { url, inbox: true },
        },
      ]),
    ),
    // PostgreSQL's own log is left out: it grows up to `max_wal_size`, whatever Quorate does.
    dataDirectory: join(folder, 'data', 'base'),
    measure: async () => ({ ...(await measureRows(url)), ...(await measureInbox(url)) }),
    async restore(backup) {
      const storage = { postgres: { url, prefix: '/restored', viewSchema: 'restored_views', ...home } };
      await Cluster.restore(backup, storage);
      return restoredOn(storage, url);
    },
  });
  return withDatabase((url, folder) => work(siteOn(url, folder)));
}

function withDatabase<T>(work: (url: string, folder: string) => Promise<T>): Promise<T> {
  return withTemporaryDirectory('postgres', (folder) =>
    withPostgres(folder, async (url) => {
      // Frequent vacuums keep the files smaller, and leave less free space in which a leak could hide.
      await query(url, "ALTER SYSTEM SET autovacuum_naptime = '5s'");
      await query(url, 'SELECT pg_reload_conf()');
      return work(url, folder);
    }),
  );
}

/** Makes a call that must succeed. */
export async function ask<Name extends keyof Calls>(
  app: App,
  name: Name,
  ...given: Parameters<Calls[Name]>
): Promise<ReturnType<Calls[Name]>> {
  const answer = await app.call(name, ...given);
  if (!answer.ok) throw new Error(`${name} failed with ${answer.code}: ${answer.message}`);
  return answer.result;
}

export interface RunParts {
  readonly isShort: boolean;
  readonly isLeaking: boolean;
  report(line: string): void;
}

export class Deployment {
  /** The release of the processes that start from now on. */
  release: 1 | 2 = 1;
  /** What the processes have logged as errors. A crashed node restarts with an empty heap, which would hide a leak. */
  readonly errors: string[] = [];
  readonly #apps = new Map<string, App>();
  readonly #site: Site;
  readonly #folder: string;
  readonly #run: RunParts;

  /** @param folder receives the settings and the log of each process */
  constructor(site: Site, folder: string, run: RunParts) {
    this.#site = site;
    this.#folder = folder;
    this.#run = run;
    process.prependListener('exit', () => void this.kill());
  }

  get names(): string[] {
    return Object.keys(this.#site.processes);
  }

  app(name: string): App {
    const app = this.#apps.get(name);
    if (app === undefined) throw new Error(`${name} has not been started`);
    return app;
  }

  /** Takes turns among the processes that serve. */
  async pick(turn: number, names = this.names): Promise<App> {
    for (;;) {
      const serving = names.map((name) => this.app(name)).filter(({ isServing }) => isServing);
      const app = serving[turn % serving.length];
      if (app !== undefined) return app;
      await until('a process', () => !names.some((name) => this.app(name).isServing) && 'none serves');
    }
  }

  async start(name: string, settings = this.#site.processes[name]): Promise<App> {
    const file = join(this.#folder, `${name}.json`);
    const { isLeaking, isShort, report } = this.#run;
    writeFileSync(file, JSON.stringify({ ...settings, release: this.release, isLeaking, isShort }));
    const node = [process.execPath, join(import.meta.dirname, 'app.mjs'), file];
    // With a low limit, the descriptors are quickly used up.
    const limited = ['sh', '-c', 'ulimit -n 1024; exec "$@"', 'sh', ...node];
    const app: App = new Child(limited, join(this.#folder, `${name}.log`), ({ event, message = '' }) => {
      if (event === 'progress') report(message);
      if (event !== 'error') return;
      this.errors.push(message);
      report(`Error on ${name}: ${message}`);
    });
    this.#apps.set(name, app);
    // Nothing handles this rejection, so it ends the run at once.
    void app.ended.then((code) => {
      if (!app.isEnding) throw new Error(`${name} has ended by itself with code ${code}:\n${app.tail}`);
    });
    await until(`the start of ${name}`, () => !app.isServing && `its log ends with\n${app.tail}`);
    return app;
  }

  async stop(name: string): Promise<void> {
    const app = this.app(name);
    const code = await app.end('SIGTERM');
    if (code !== 0) throw new Error(`${name} has stopped with code ${code}:\n${app.tail}`);
  }

  async kill(names = [...this.#apps.keys()]): Promise<void> {
    await Promise.all(names.map((name) => this.app(name).end('SIGKILL')));
  }

  async untilHealthy(): Promise<void> {
    for (const name of servers)
      await until(
        `the health of ${name}`,
        async () => (await ask(this.app(name), 'problems')).join('; '),
        500,
      );
  }
}
