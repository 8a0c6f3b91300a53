/** Servers of PostgreSQL and pgbouncer on loopback in a temporary folder, and what an operator does to them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import {
  type Member,
  type Server,
  startMember,
} from '../../../../bench/dist/commands/peers/member-processes.js';
import {
  planPostgres,
  postgresPassword,
  postgresServerIn,
  runTool,
} from '../../../../bench/dist/commands/peers/postgres-server.js';
import { freePorts } from '../../../../bench/dist/platform/free-ports.js';
import { createImage, unpackImage } from './data-image.ts';

export { eventually } from '../../../../core/test/eventually.ts';
export { patient } from '../etcd/real-etcd.ts';

/** Of the role `shop`, which owns the database `shop` and has no further rights. */
export const password = 'opensesame';

export function urlOf(
  { port }: { readonly port: number },
  { user = 'shop', database = 'shop' } = {},
): string {
  return `postgres://${user}:${password}@127.0.0.1:${port}/${database}?sslmode=disable`;
}

/** The defaults of the role are the least suitable ones. Each further database would add 300 files to every server. */
const setup = [
  `CREATE ROLE shop LOGIN PASSWORD '${password}'`,
  'ALTER ROLE shop SET synchronous_commit = off',
  'ALTER ROLE shop SET default_transaction_isolation = serializable',
  'ALTER DATABASE postgres RENAME TO shop',
  'ALTER DATABASE shop OWNER TO shop',
  'ALTER DATABASE template0 IS_TEMPLATE false',
  'DROP DATABASE template0',
];
let image: Promise<Buffer> | undefined;

export class RealPostgres implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'quorate-postgres-'));
  readonly data = join(this.folder, 'data');
  readonly port: number;
  readonly log: string[] = [];
  readonly #server: Server = postgresServerIn(this.folder);
  readonly #poolers: Member[] = [];
  #member: Member | undefined;
  #prefixes = 0;

  private constructor(port: number) {
    this.port = port;
  }

  /** All servers of one version have the same system identifier. */
  static start(...settings: string[]): Promise<RealPostgres> {
    return RealPostgres.#with(async (server) => {
      image ??= createImage(setup);
      await unpackImage(server.#server, await image);
      await server.restart(...settings);
    });
  }

  static async #with(prepare: (server: RealPostgres) => Promise<void>): Promise<RealPostgres> {
    const [port = 0] = await freePorts(1);
    const server = new RealPostgres(port);
    await prepare(server).catch(async (error: unknown) => {
      await server.stop();
      throw error;
    });
    return server;
  }

  get url(): string {
    return urlOf(this);
  }

  /** Options with a prefix that has not been used. */
  newPrefix(): { readonly url: string; readonly prefix: string } {
    return { url: this.url, prefix: `/app-${++this.#prefixes}` };
  }

  /** @param via the address through which it follows this server */
  startStandby(via: { readonly port: number } = this): Promise<RealPostgres> {
    return RealPostgres.#with(async (standby) => {
      const flags = [`--pgdata=${standby.data}`, '--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
      await runTool(standby.#server, 'pg_basebackup', ...loginAt(via), ...flags);
      await standby.restart();
    });
  }

  /** pgbouncer in transaction mode. It gives each transaction another of its server connections, and resets that. */
  async startPooler(): Promise<{ readonly port: number }> {
    const [port = 0] = await freePorts(1);
    const file = join(this.folder, `pooler-${port}`);
    writeFileSync(`${file}.users`, `"shop" "${password}"\n`);
    const lines = [
      ...['[databases]', `shop = host=127.0.0.1 port=${this.port}`, '[pgbouncer]', 'listen_addr = 127.0.0.1'],
      ...[
        `listen_port = ${port}`,
        'unix_socket_dir =',
        'auth_type = scram-sha-256',
        `auth_file = ${file}.users`,
      ],
      ...[
        'pool_mode = transaction',
        'default_pool_size = 2',
        'server_round_robin = 1',
        'server_login_retry = 1',
        'server_reset_query_always = 1',
      ],
    ];
    writeFileSync(file, `${lines.join('\n')}\n`);
    const env = { PATH: `${this.#server.env['PATH']}:/usr/sbin` };
    const program = {
      ...this.#server,
      name: 'pgbouncer',
      command: 'pgbouncer',
      env,
      readyText: 'process up',
    };
    const pooler = startMember({ ...program, stopSignal: 'SIGKILL' }, { clientUrl: '', args: [file] });
    this.#poolers.push(pooler);
    await pooler.ready;
    return { port };
  }

  /** Starts the server, after a crash if it is running. */
  async restart(...settings: string[]): Promise<void> {
    await this.crash();
    const plan = planPostgres(this.data, this.port, ['wal_keep_size=256MB', ...settings]);
    this.#member = startMember(this.#server, plan, (line) => this.log.push(line));
    await this.#member.ready;
  }

  async crash(): Promise<void> {
    await this.#member?.stop();
  }

  /** Runs the statements in one session of the superuser. @returns their rows, as `psql -At` prints them */
  async sql(...texts: string[]): Promise<string> {
    const client = new pg.Client({
      connectionString: `postgres://postgres:${postgresPassword}@127.0.0.1:${this.port}/shop?sslmode=disable`,
      types: { getTypeParser: () => String },
    });
    await client.on('error', () => undefined).connect();
    try {
      const results = [];
      for (const text of texts) results.push(await client.query({ text, rowMode: 'array' }));
      return results
        .flat()
        .flatMap(({ rows }) => rows.map((row) => row.join('|')))
        .join('\n')
        .trim();
    } finally {
      await client.end();
    }
  }

  async set(name: string, value: string): Promise<void> {
    await this.sql(`ALTER SYSTEM SET ${name} = '${value}'`, 'SELECT pg_reload_conf()');
  }

  async promote(): Promise<void> {
    await this.sql('SELECT pg_promote()');
  }

  /** Runs a client program of PostgreSQL against this server. */
  tool(program: string, ...args: string[]): Promise<string> {
    return this.run(program, ...loginAt(this), ...args);
  }

  /** Runs a program as the owner of the server's files. */
  run(program: string, ...args: string[]): Promise<string> {
    return runTool(this.#server, program, ...args);
  }

  async stop(): Promise<void> {
    await Promise.all([this.crash(), ...this.#poolers.map((pooler) => pooler.stop())]);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

function loginAt({ port }: { readonly port: number }): string[] {
  return ['--host=127.0.0.1', `--port=${port}`, '--username=postgres'];
}
