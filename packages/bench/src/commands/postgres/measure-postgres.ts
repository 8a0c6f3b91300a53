/** Measures durable actors in the log and in rows against one transaction for each call, on the same server. */
import { randomInt } from 'node:crypto';
import { Cluster, type PostgresOptions } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { DurableActors } from '@quorate/services';
import type * as Pg from 'pg';
import { measureInstances } from '../../measurement/turn.ts';
import { withStarted, withTemporaryDirectory } from '../../platform/cleanup.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { unhurried } from '../actors/durable/measure-durable.ts';
import { type Ratio, ratioOf, takeTurns } from '../actors/durable/ratios.ts';
import { isInstalled, loadClient } from '../peers/client-packages.ts';
import { withPostgres } from '../peers/postgres-server.ts';
import counter from './counter.ts';

export const poolSize = 10;

export const postgresOperations = ['call', 'transfer'] as const;
export type PostgresOperation = (typeof postgresOperations)[number];

export interface PostgresConditions {
  /** Default: `call`. */
  readonly operation?: PostgresOperation;
  readonly counters: number;
  /** The calls in flight at each instance. */
  readonly clients: readonly number[];
  readonly instances: readonly number[];
  readonly rounds: number;
  readonly durationMs: number;
}

/** Its own rates are those of the actors in the log. */
export interface PostgresRow extends Ratio {
  readonly instances: number;
  readonly clients: number;
  readonly inRows: Ratio;
}

type Size = Readonly<Record<'instances' | 'counters', number>>;

/** How one instance of the app makes each operation. A call uses only the first counter. */
type Instance = Readonly<Record<PostgresOperation, (one: number, other: number) => Promise<unknown>>>;

/** Many counters, whose sum each operation raises by one. */
interface Counters {
  readonly instances: readonly Instance[];
  sum(): Promise<number>;
}

export function measurePostgres(conditions: PostgresConditions, onProgress: OnProgress) {
  if (!isInstalled('pg'))
    throw new CodedError('ERR_MODULE_INVALID', 'this needs one more package: npm install pg');
  // Each instance has a pool, as many connections for the rows, and up to two for the log. The rest is PostgreSQL's default.
  const connectionsMax = 100 + (2 * poolSize + 2) * Math.max(...conditions.instances);
  return withTemporaryDirectory('postgres', (directory) =>
    withPostgres(
      directory,
      async (url) => {
        const rows: PostgresRow[] = [];
        let server = '';
        for (const [at, instances] of conditions.instances.entries()) {
          const share: OnProgress = (done, note) =>
            onProgress((at + done) / conditions.instances.length, note);
          const size = { instances, counters: conditions.counters };
          const forRows = { url, prefix: `/rows-${at}`, actors: 'rows', connectionsMax: poolSize } as const;
          const measured = await withTransactions(url, size, (plain, version) => {
            server = `PostgreSQL ${version}`;
            return withActors({ url, prefix: `/log-${at}` }, size, (inLog) =>
              withActors(forRows, size, (inRows) =>
                compareCounters({ inLog, plain, inRows }, conditions, share),
              ),
            );
          });
          rows.push(...measured.map((row) => ({ instances, ...row })));
        }
        return { server, rows };
      },
      [`max_connections=${connectionsMax}`],
    ),
  );
}

async function compareCounters(
  { inLog, plain, inRows }: Readonly<Record<'inLog' | 'plain' | 'inRows', Counters>>,
  conditions: PostgresConditions,
  onProgress: OnProgress,
) {
  const { operation = 'call', counters } = conditions;
  const calls = new Map<Counters, number>();
  const load = (system: Counters, clients: number) => (durationMs: number) => {
    const call = (instance: Instance): Promise<unknown> => {
      calls.set(system, (calls.get(system) ?? 0) + 1);
      const one = randomInt(counters);
      return instance[operation](one, (one + randomInt(1, counters)) % counters);
    };
    return measureInstances(system.instances, call, { clients, durationMs });
  };
  const rows: Omit<PostgresRow, 'instances'>[] = [];
  for (const clients of conditions.clients) {
    const loads = { log: load(inLog, clients), baseline: load(plain, clients), rows: load(inRows, clients) };
    const rates = await takeTurns(loads, conditions, (done) =>
      onProgress((rows.length + done) / conditions.clients.length, `${clients} in flight`),
    );
    rows.push({ clients, ...ratioOf(rates, 'log'), inRows: ratioOf(rates, 'rows') });
  }
  for (const [system, count] of calls) {
    const sum = await system.sum();
    if (sum !== count)
      throw new CodedError('ERR_STATE_DIVERGED', `${count} calls have raised the counters by ${sum}`);
  }
  return rows;
}

function instanceOf(pool: Pg.Pool): Instance {
  const inTransaction = async (work: (client: Pg.PoolClient) => Promise<void>): Promise<void> => {
    const client = await pool.connect();
    try {
      await client.query('BEGIN');
      await work(client);
      await client.query('COMMIT');
    } finally {
      client.release();
    }
  };
  return {
    call: (id) =>
      inTransaction(async (client) => {
        const { rows } = await client.query('SELECT count FROM counters WHERE id = $1 FOR UPDATE', [id]);
        await client.query('UPDATE counters SET count = $2 WHERE id = $1', [id, rows[0].count + 1]);
      }),
    transfer: (from, to) =>
      inTransaction(async (client) => {
        // The rows are locked in order, or two transfers could deadlock.
        for (const id of from < to ? [from, to] : [to, from])
          await client.query('UPDATE counters SET count = count + $2 WHERE id = $1', [
            id,
            id === to ? 2 : -1,
          ]);
      }),
  };
}

function withTransactions<T>(
  url: string,
  { instances, counters }: Size,
  work: (system: Counters, version: string) => Promise<T>,
): Promise<T> {
  const { Pool } = loadClient<typeof Pg>('pg');
  // The calls report the failure of a connection.
  const newPool = (): Pg.Pool =>
    new Pool({ connectionString: url, max: poolSize }).on('error', () => undefined);
  const pool = newPool();
  const pools = [pool, ...Array.from({ length: instances - 1 }, newPool)];
  const ask = async (text: string): Promise<string> => (await pool.query(text)).rows[0].value;
  const sum = async (): Promise<number> => Number(await ask('SELECT sum(count) AS value FROM counters'));
  return withStarted(
    Promise.resolve(pools),
    async () => void (await Promise.all(pools.map((one) => one.end()))),
    async () => {
      await pool.query(`DROP TABLE IF EXISTS counters; CREATE TABLE counters (id int PRIMARY KEY, count int NOT NULL);
        INSERT INTO counters SELECT id, 0 FROM generate_series(0, ${counters - 1}) id; ANALYZE counters`);
      return work(
        { instances: pools.map(instanceOf), sum },
        await ask("SELECT split_part(current_setting('server_version'), ' ', 1) AS value"),
      );
    },
  );
}

type Actors = Awaited<ReturnType<typeof openActors>>;

function openActors(cluster: Cluster) {
  return DurableActors.open(cluster, 'home', counter, unhurried);
}

function withActors<T>(
  postgres: PostgresOptions,
  { instances, counters }: Size,
  work: (system: Counters) => Promise<T>,
  started: readonly Actors[] = [],
): Promise<T> {
  const stateMachines = { home: new URL('./counter.js', import.meta.url) };
  return withStarted(
    Cluster.start({ storage: { postgres }, stateMachines }),
    (cluster) => cluster.stop(),
    async (cluster) => {
      const last = await openActors(cluster);
      const all = [...started, last];
      if (all.length < instances) return withActors(postgres, { instances, counters }, work, all);
      await Promise.all(Array.from({ length: counters }, (_, id) => last.at(String(id), unhurried).add()));
      return work({
        instances: all.map((actors) => ({
          call: (id) => actors.at(String(id), unhurried).add(),
          transfer: (from, to) => actors.transact([String(from), String(to)], unhurried).transfer(),
        })),
        async sum() {
          let sum = -counters;
          for await (const { state } of last.list('', unhurried)) sum += state.count;
          return sum;
        },
      });
    },
  );
}
