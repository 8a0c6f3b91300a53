/** Compares `actor_commit_1` with `commit-model.ts` after each commit. No instance runs, so the seed decides every conflict. */
import { inspect } from 'node:util';
import { seededRandom } from '@quorate/core';
import pg from 'pg';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealPostgres } from '../../../../storage/test/stores/postgres/real-postgres.ts';
import { schemaScriptFor } from '../../../src/store/format/schema-script.ts';
import { ChangeFeed } from '../../../src/store/rows/change-feed.ts';
import { bytea } from '../../../src/store/rows/contents-json.ts';
import type { Statement } from '../../../src/store/rows/link.ts';
import type { PrefixLink } from '../../../src/store/rows/prefix-link.ts';
import { PrefixRows } from '../../../src/store/rows/prefix-rows.ts';
import { settings } from '../../../src/store/rows/sql/dialect.ts';
import { parkedDueMin } from '../../../src/store/rows/sql/parking.ts';
import { type Commit, CommitModel, having, tableHead } from './commit-model.ts';
import { drawCommit, firstKinds } from './drawn-commits.ts';

const seeds = Array.from({ length: 12 }, (_, at) => at + 1);
const commitsPerSeed = 40;

let server: RealPostgres;
let session: pg.Client;
/** It only holds locks, as another commit would. */
let rival: pg.Client;
let tables: string[];
let commits = 0;

beforeAll(async () => {
  server = await RealPostgres.start('fsync=off');
  [session, rival] = [new pg.Client(server.url), new pg.Client(server.url)];
  for (const client of [session, rival]) {
    await client.connect();
    await client.query("SET default_transaction_isolation = 'read committed'");
  }
  await session.query(await schemaScriptFor('quorate'));
  // The routine inherits these from its caller.
  await session.query(settings.replaceAll('SET ', '; SET '));
  tables = (
    await server.sql("SELECT substr(tablename, 7) FROM pg_tables WHERE tablename LIKE 'actor\\_%'")
  ).split('\n');
});

afterAll(async () => {
  await Promise.all([session?.end(), rival?.end()]);
  await server?.stop();
});

async function resetTo({ tables: { kinds, entries }, sequences }: CommitModel): Promise<void> {
  const restarts = Object.keys(sequences).map(
    (name) => `SELECT setval('quorate.actor_${name}_number_seq', 1, false)`,
  );
  await session.query([...tables.map((name) => `DELETE FROM quorate.actor_${name}`), ...restarts].join(';'));
  await session.query(
    'INSERT INTO quorate.actor_kinds SELECT * FROM json_populate_recordset(NULL::quorate.actor_kinds, $1)',
    [JSON.stringify(kinds)],
  );
  // Only one of the app's definitions has a table.
  entries.push({ kind: 3, ...tableHead });
  await session.query('INSERT INTO quorate.actor_entries VALUES (0, 3, $1, $2)', [
    bytea(tableHead.key),
    bytea(tableHead.value),
  ]);
}

/** Encodes the batch as an instance does, and passes it to the routine without the admission. */
async function store({ batch, writer, delayMs, locked }: Commit) {
  let version = 0;
  const send = async ({ request, bytes }: Statement): Promise<unknown> => {
    ({ version } = request as { version: number });
    const askedMs = delayMs === 0 ? Number.MAX_SAFE_INTEGER : 0;
    const given = [{ home: 9, writer, number: ++commits }, JSON.stringify({ ...request, askedMs }), bytes];
    return (await session.query('SELECT quorate.actor_commit_1($1, $2, $3) AS lost', given)).rows[0].lost;
  };
  const link = { send } as PrefixLink;
  await rival.query('BEGIN');
  const locking = 'SELECT FROM quorate.actor_states WHERE kind = $1 AND id = ANY ($2) FOR UPDATE';
  await rival.query(locking, [batch.kind, locked.map(bytea)]);
  const lost = await new PrefixRows(link, new ChangeFeed(link))
    .commit(batch)
    .finally(() => rival.query('ROLLBACK'));
  return { lost, version };
}

/** Claims the wakes and the lanes that are not parked, as a poll does, and parks the lanes whose first message is odd. */
async function claimAll(model: CommitModel): Promise<void> {
  const { wakes, lanes } = model.tables;
  for (const row of [...wakes, ...lanes])
    if (row.due < parkedDueMin) Object.assign(row, { claimer: 'poller', due: row.due + 7 });
  for (const lane of lanes) if ((model.messagesIn(lane)[0]?.number ?? 0) % 2 === 1) lane.due = parkedDueMin;
  for (const name of ['wakes', 'lanes'])
    await session.query(
      `UPDATE quorate.actor_${name} SET claimer = 'poller', due = due + 7 WHERE due < ${parkedDueMin}`,
    );
  await session.query(`UPDATE quorate.actor_lanes SET due = ${parkedDueMin} WHERE first % 2 = 1`);
}

/** Records the next commit of a writer, as `actor_commit_1` does. */
async function noteCommit({ tables }: CommitModel, home: number, writer: string): Promise<void> {
  const number = tables.commits.filter(having({ home, writer })).length + 1;
  tables.commits.push({ home, writer, number });
  await session.query('INSERT INTO quorate.actor_commits VALUES ($1, $2, $3)', [home, writer, number]);
  if (number > 1) return;
  tables.writers.push({ home, writer });
  await session.query('INSERT INTO quorate.actor_writers VALUES ($1, $2)', [home, writer]);
}

/** Keeps the places in the queues alive, and sets them apart from those that the next commit takes. */
async function ageTurns({ tables: { turns } }: CommitModel): Promise<void> {
  for (const turn of turns) turn.since = 'earlier';
  await session.query("UPDATE quorate.actor_turns SET since = '2000-06-01', until = now() + interval '10 s'");
}

function decoded(column: string, value: unknown): unknown {
  if (column === 'due') return Math.min(value as number, parkedDueMin);
  if (typeof value !== 'string') return value;
  if (column === 'since') return value.startsWith('2000') ? 'earlier' : 'now';
  if (column === 'lane') return value.replaceAll('-', '');
  return value.startsWith('\\x') ? Buffer.from(value.slice(2), 'hex').toString('latin1') : value;
}

/** The model has neither the hashes of fields nor the server's clock, which ends the turns. */
const leftOut: Readonly<Record<string, string>> = { defaults: 'field_hash', turns: 'until' };

async function storedRows(): Promise<Record<string, readonly object[]>> {
  // The proofs of the commits are no data of the actors.
  const lists = tables
    .filter((name) => name !== 'commits' && name !== 'writers')
    .map(
      (name) =>
        `'${name}', ARRAY(SELECT to_jsonb(t) - '{${leftOut[name] ?? ''}}'::text[] FROM quorate.actor_${name} t)`,
    );
  const { rows } = await session.query({
    name: 'tables',
    text: `SELECT json_build_object(${lists.join()})::text AS json`,
  });
  return JSON.parse(rows[0].json, decoded);
}

/** One line for each row, in order. */
function linesOf(rows: Record<string, readonly object[]>): string[] {
  return Object.entries(rows)
    .flatMap(([name, table]) => table.map((row) => `${name} ${JSON.stringify(row, Object.keys(row).sort())}`))
    .sort();
}

test.for(seeds)('each change counts wholly or not at all, with seed %i', async (seed) => {
  const [model, random] = [new CommitModel(firstKinds()), seededRandom(seed)];
  await resetTo(model);
  for (let step = 1; step <= commitsPerSeed; step++) {
    if (random.chance(0.2)) await claimAll(model);
    for (const { kind } of model.tables.kinds.filter(having({ name: '' })))
      if (random.chance(0.3)) await noteCommit(model, kind, random.chance(0.5) ? 'one' : 'two');
    await ageTurns(model);
    const commit = drawCommit(model, random, step * 10_000);
    const { lost, version } = await store(commit);
    const described = `commit ${step}: ${inspect(commit, { depth: null, breakLength: 200 })}\n`;
    expect(new Set(lost), described).toEqual(new Set(model.store(commit, version)));
    expect(linesOf(await storedRows()), described).toEqual(linesOf(model.rows));
  }
});
