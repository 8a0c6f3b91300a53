/** An instance of the audit. Each of its transactions records its calls in the table `truth`, and ends as a seed says. */
import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { embed } from '@quorate/web/embed';
import pg from 'pg';
import { seededRandom } from '../../../../core/src/random.ts';
import echo from './actors/echo.ts';
import ledger from './actors/ledger.ts';
import order from './actors/order.ts';

export interface InstancePlan {
  readonly url: string;
  readonly actors: 'rows' | 'log';
  readonly seed: number;
  readonly workers: number;
  /** The previous release has no inbox, so its transactions send only with SQL. */
  readonly hasInbox: boolean;
}

const { url, actors, seed, workers, hasInbox }: InstancePlan = JSON.parse(process.argv[2] as string);
const app = await embed({
  actors: { ledger },
  workflows: { order },
  tasks: { echo },
  jobs: { threads: false },
  storage: { postgres: { url, actors } },
  startTimeoutMs: 60_000,
  ...(hasInbox && { inbox: true }),
}).open();
const pool = new pg.Pool({ connectionString: url }).on('error', () => undefined);
pool.on('connect', (client) => client.on('error', () => undefined));
const random = seededRandom(seed);
const pick = <Item>(...items: Item[]): Item => items[random.below(items.length)] as Item;
let tokens = 0;
let isOver = false;

async function transact(client: pg.PoolClient): Promise<void> {
  const id = `r${random.below(6)}`;
  const way = pick('READ COMMITTED', 'READ COMMITTED', 'SERIALIZABLE');
  await client.query(`BEGIN ISOLATION LEVEL ${way}; SET LOCAL lock_timeout = 300`);
  const later = hasInbox ? await app.afterCommit(client) : undefined;
  const sent: { kind: string; token: string }[] = [];
  for (let left = 1 + random.below(5); left > 0; left--) {
    const token = `${seed}/${++tokens}`;
    const kind = later ? pick('add', 'add', 'send', 'append', 'job', 'refuse') : 'send';
    const isUndone = random.chance(0.15);
    if (isUndone) await client.query('SAVEPOINT part');
    if (kind === 'send')
      await client.query("SELECT quorate_inbox.send('ledger', $1, 'add', $2)", [id, JSON.stringify([token])]);
    else if (kind === 'add' || kind === 'refuse') await later?.actors.ledger.at(id)[kind](token);
    else if (kind === 'job') await later?.jobs.enqueue(app.tasks.echo, token, { id: token });
    else {
      await later?.workflows.order.at(id).start(id);
      await later?.workflows.order.at(id).append('lines', token);
    }
    if (isUndone) await client.query('ROLLBACK TO part');
    else sent.push({ kind, token });
  }
  if (random.chance(0.2)) await client.query('SET CONSTRAINTS ALL IMMEDIATE');
  await sleep(random.below(20));
  // The lock comes after the calls, so only their commit can put them in order.
  await client.query(
    `WITH turn AS (UPDATE turns SET number = number + 1 WHERE id = $1 RETURNING number)
    INSERT INTO truth SELECT $1, number, at, one->>'kind', one->>'token', $3, $4
    FROM turn, json_array_elements($2) WITH ORDINALITY x (one, at)`,
    [id, JSON.stringify(sent), way, seed],
  );
  const ending = pick('COMMIT', 'COMMIT', 'COMMIT', 'COMMIT', 'ROLLBACK', 'PREPARE');
  if (ending === 'PREPARE') {
    const name = `'${seed}/${tokens}/${id}'`;
    await client.query(`PREPARE TRANSACTION ${name}`);
    await client.query(`${pick('COMMIT', 'COMMIT', 'ROLLBACK')} PREPARED ${name}`);
  } else await client.query(ending);
  if (later !== undefined && random.chance(0.2)) void noteDelivered(later, id, sent).catch(() => undefined);
}

/** What was missing after `delivered` must not be in `truth`. */
async function noteDelivered(
  later: { delivered(): Promise<void> },
  id: string,
  sent: { kind: string; token: string }[],
) {
  await later.delivered();
  const seen = (await app.actors.ledger.get(id))?.tokens ?? [];
  for (const { kind, token } of sent)
    if (kind === 'refuse' || (kind === 'add' && !seen.includes(token)))
      appendFileSync('missing', `${token}\n`);
}

async function work(): Promise<void> {
  for (; !isOver; await sleep(random.below(40))) {
    const client = await pool.connect().catch(() => undefined);
    if (client === undefined) continue;
    await transact(client).then(
      () => client.release(),
      () => client.query('ROLLBACK').then(() => client.release(), client.release),
    );
  }
}

const working = Promise.all(Array.from({ length: workers }, work));
process.on('message', async () => {
  isOver = true;
  await working;
  process.send?.('idle');
});
process.on('disconnect', () => process.exit());
process.send?.('ready');
