/** Measures the inbox and pg-boss in turns, on the same server and in the same kind of transaction. */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { CodedError } from '@quorate/core';
import { DurableActors, Jobs } from '@quorate/services';
import type { AfterCommit } from '@quorate/web/embed';
import type * as Pg from 'pg';
import { measureTurn } from '../../measurement/turn.ts';
import { withStarted, withTemporaryDirectory } from '../../platform/cleanup.ts';
import type { OnProgress } from '../../platform/progress.ts';
import { unhurried } from '../actors/durable/measure-durable.ts';
import { type Load, type Ratio, ratioOf, takeTurns } from '../actors/durable/ratios.ts';
import { isInstalled, loadClient, locate, versionOf } from '../peers/client-packages.ts';
import { withPostgres } from '../peers/postgres-server.ts';
import counter from '../postgres/counter.ts';

export interface InboxConditions {
  readonly clients: readonly number[];
  readonly calls: readonly number[];
  readonly rounds: number;
  readonly durationMs: number;
}

export interface InboxRow extends Readonly<Record<'stored' | 'byActors' | 'asJobs', Ratio>> {
  readonly clients: number;
  readonly calls: number;
}

interface Sender {
  /** @returns what sends one call in the client's transaction */
  join(client: Pg.PoolClient): Promise<() => Promise<unknown>>;
  /** Resolves when all calls that were sent until `sending` has ended are handled. */
  handle?(sending: Promise<unknown>): Promise<void>;
}

/** What is used of pg-boss. */
interface Boss {
  start(): Promise<unknown>;
  stop(): Promise<void>;
  createQueue(name: string): Promise<void>;
  send(name: string, data: object, options: object): Promise<unknown>;
  fetch(name: string, options: { batchSize: number }): Promise<{ id: string }[]>;
  complete(name: string, ids: string[]): Promise<unknown>;
}

type Senders = Readonly<Record<'stored' | 'byActors' | 'asJobs', Sender>>;

const counters = 10_000;
const lookMs = 5;

export async function measureInbox(conditions: InboxConditions, onProgress: OnProgress) {
  if (!isInstalled('pg') || !isInstalled('pg-boss'))
    throw new CodedError('ERR_MODULE_INVALID', 'this needs two more packages: npm install pg pg-boss');
  const { Pool } = loadClient<typeof Pg>('pg');
  const rows = await withTemporaryDirectory('inbox', (directory) =>
    withPostgres(directory, (url) =>
      withStarted(
        Promise.resolve(new Pool({ connectionString: url, max: 70 }).on('error', () => undefined)),
        (pool) => pool.end(),
        (pool) =>
          withBoss(url, (boss) =>
            withInbox(url, pool, (inbox) => compare(pool, boss, inbox, conditions, onProgress)),
          ),
      ),
    ),
  );
  return { peer: `pg-boss ${versionOf('pg-boss')}`, rows };
}

async function compare(
  pool: Pg.Pool,
  boss: Readonly<Record<'stored' | 'handled', Sender>>,
  inbox: Senders,
  conditions: InboxConditions,
  onProgress: OnProgress,
): Promise<InboxRow[]> {
  await pool.query('CREATE TABLE invoices (number bigserial PRIMARY KEY)');
  const sizes = conditions.clients.flatMap((clients) =>
    conditions.calls.map((calls) => ({ clients, calls })),
  );
  const rows: InboxRow[] = [];
  for (const size of sizes) {
    const load = (sender: Sender): Load => loadOf(pool, sender, size);
    const share = (half: number) => (done: number) =>
      onProgress((rows.length + (half + done) / 2) / sizes.length, `${size.clients} in flight`);
    const stored = await takeTurns(
      { own: load(inbox.stored), baseline: load(boss.stored) },
      conditions,
      share(0),
    );
    const loads = { actors: load(inbox.byActors), baseline: load(boss.handled), jobs: load(inbox.asJobs) };
    const handled = await takeTurns(loads, conditions, share(1));
    rows.push({
      ...size,
      stored: ratioOf(stored, 'own'),
      byActors: ratioOf(handled, 'actors'),
      asJobs: ratioOf(handled, 'jobs'),
    });
  }
  return rows;
}

function loadOf(
  pool: Pg.Pool,
  sender: Sender,
  { clients, calls }: Record<'clients' | 'calls', number>,
): Load {
  return async (durationMs) => {
    const beganMs = performance.now();
    let sent = 0;
    const transact = async (): Promise<void> => {
      const client = await pool.connect();
      try {
        await client.query('BEGIN');
        await client.query('INSERT INTO invoices DEFAULT VALUES');
        const send = await sender.join(client);
        for (let call = 0; call < calls; call++) await send();
        await client.query('COMMIT');
        sent += calls;
      } finally {
        client.release();
      }
    };
    const sending = measureTurn(transact, clients, durationMs);
    await Promise.all([sending, sender.handle?.(sending)]);
    return (1_000 * sent) / (performance.now() - beganMs);
  };
}

async function withBoss<T>(
  url: string,
  work: (senders: Record<'stored' | 'handled', Sender>) => Promise<T>,
): Promise<T> {
  const exported = await import(pathToFileURL(locate('pg-boss') as string).href);
  const boss: Boss = new (exported.PgBoss ?? exported.default)(url).on('error', () => undefined);
  const joining = (queue: string) => async (client: Pg.PoolClient) => {
    const db = { executeSql: (text: string, values: unknown[]) => client.query(text, values) };
    return () => boss.send(queue, { id: randomInt(counters) }, { db });
  };
  async function handle(sending: Promise<unknown>): Promise<void> {
    let isSent = false;
    const end = (): void => {
      isSent = true;
    };
    sending.then(end, end);
    for (;;) {
      const isLast: boolean = isSent;
      const ids = (await boss.fetch('handled', { batchSize: 500 })).map(({ id }) => id);
      if (ids.length > 0) await boss.complete('handled', ids);
      else if (isLast) return;
      else await sleep(lookMs);
    }
  }
  return withStarted(
    boss.start(),
    () => boss.stop(),
    async () => {
      for (const queue of ['stored', 'handled']) await boss.createQueue(queue);
      return work({ stored: { join: joining('stored') }, handled: { join: joining('handled'), handle } });
    },
  );
}

/** It opens the parts that `embed` would, which needs an app's folder. */
function withInbox<T>(url: string, pool: Pg.Pool, work: (senders: Senders) => Promise<T>): Promise<T> {
  const storage = { postgres: { url, actors: 'rows' } } as const;
  const stateMachines = { home: new URL('../postgres/counter.js', import.meta.url) };
  const empty = new URL('./empty-task.js', import.meta.url);
  return withStarted(
    Cluster.start({ storage, stateMachines }),
    (cluster) => cluster.stop(),
    async (cluster) => {
      const { Inbox } = await import('@quorate/web/embed/inbox/inbox');
      const home = await DurableActors.open(cluster, 'home', counter, unhurried);
      await using jobs = await Jobs.open(cluster, { ...unhurried, threads: false, concurrency: 500 });
      const app = { cluster, jobs, actors: { home }, workflows: {}, tasks: { empty } };
      const open = (schema: string) =>
        Inbox.open(app, { inbox: { schema }, cluster: { storage } }, cluster.stopped);
      const [stored, handled] = [await open('stored'), await open('handled')];
      // A closed inbox still stores calls.
      await stored.close();
      const joining = (inbox: typeof stored, asJob: boolean) => async (client: Pg.PoolClient) => {
        const later = (await inbox.afterCommit(client)) as AfterCommit<typeof app.actors>;
        return () =>
          asJob
            ? later.jobs.enqueue(empty, { id: randomInt(counters) })
            : later.actors.home.at(String(randomInt(counters))).add();
      };
      async function handle(sending: Promise<unknown>): Promise<void> {
        await sending;
        while ((await pool.query('SELECT FROM handled.entries LIMIT 1')).rowCount !== 0) await sleep(lookMs);
        while ((await jobs.queues(unhurried)).some(({ waiting, running }) => waiting + running > 0))
          await sleep(lookMs);
      }
      return await work({
        stored: { join: joining(stored, true) },
        byActors: { join: joining(handled, false), handle },
        asJobs: { join: joining(handled, true), handle },
      });
    },
  );
}
