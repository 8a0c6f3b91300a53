// @module-tag slow
/** No statement stops a cluster with the default options. QUORATE_SQL_MB=2000 runs this on a table of 2 GB. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Cluster } from '@quorate/cluster';
import { type Lock, Locks } from '@quorate/services';
import { Database } from '@quorate/sql';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { isTurnOf } from '../../../core/test/ci-sample.ts';

const rows = 250 * Number(process.env['QUORATE_SQL_MB'] ?? 150);
/** Without pauses, even the smaller number of endless calls would hold a node of CI for longer than a lock lasts. */
const many = process.env['QUORATE_SQL_MB'] === undefined ? 20 : 60;
const patient = { timeoutMs: 600_000 };
const numbers = 'with recursive n(x) as (select 1 union all select x + 1 from n limit ?)';
const endless = [`${numbers} select count(*) from n`, [-1], patient] as const;
const directory = mkdtempSync(`${tmpdir()}/quorate-sql-`);
let cluster: Cluster;
let db: Database;
let lock: Lock;

vi.setConfig({ testTimeout: patient.timeoutMs, hookTimeout: patient.timeoutMs });

async function start(lockName: string): Promise<void> {
  cluster = await Cluster.start({ storage: { directory } });
  lock = await (await Locks.open(cluster, patient)).acquire(lockName, patient);
  db = await Database.open(cluster, 'large', patient);
}

/** @returns the limits that the calls name, and 'done' if any has finished */
async function outcomesOf(length: number, call: (at: number) => Promise<unknown>): Promise<string[]> {
  const limitOf = ({ message }: Error) => /SQL's (\w+) limit/.exec(message)?.[1] ?? message;
  return [
    ...new Set(await Promise.all(Array.from({ length }, (_, at) => call(at).then(() => 'done', limitOf)))),
  ];
}

/** After the slow statements of another test, the leader would split the next calls into several entries. */
async function runQuickStatements(): Promise<void> {
  for (let round = 0; round < 10; round++)
    await outcomesOf(100, () => db.run('delete from t where id = 0', [], patient));
}

beforeAll(async () => {
  await start('first');
  await db.run('create table t (id integer primary key, mark, body)', [], patient);
  for (let count = 0; count < rows; count += 250)
    await db.run(`${numbers} insert into t select null, 0, zeroblob(4000) from n`, [250], patient);
});

afterEach(async () => {
  const written = await db.run('update t set mark = random() where id = 1 returning mark', [], patient);
  // random() is seeded with the digest, so a replica on which another command had failed would differ here.
  for (const node of 'abc')
    expect(await db.query('select mark from t limit 2', [], { ...patient, node })).toEqual([
      { mark: written.rows[0]?.[0] },
      { mark: 0 },
    ]);
  expect(lock.signal.reason).toBeUndefined();
});

afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

test('a sort and an update of every row fail alone', async () => {
  const sort = 'select * from t order by random()';
  await expect(db.query(sort, [], patient)).rejects.toThrow(/(memory|result) limit of/);
  const texts = [sort, 'update t set mark = 1', 'update t set mark = 1 where id = 3'];
  const outcomes = await Promise.all(texts.map((text) => outcomesOf(1, () => db.run(text, [], patient))));
  expect(outcomes.join()).toMatch(/^((memory|work),){2}done$/);
});

test.runIf(isTurnOf(1))('many endless commands at once', async () => {
  expect(await outcomesOf(many, () => db.run(...endless))).toEqual(['work']);
});

test.runIf(isTurnOf(2))('many endless queries at once', async () => {
  const stops = Array.from({ length: many }, () => new AbortController());
  const codes = stops.map(({ signal }) =>
    db.query(endless[0], [-1], { ...patient, signal }).catch(({ code }) => code),
  );
  expect(await db.query('select 1 one', [], patient)).toEqual([{ one: 1 }]);
  for (const stop of stops) stop.abort();
  expect(new Set(await Promise.all(codes))).toEqual(new Set(['ERR_ABORTED']));
});

test.runIf(isTurnOf(0))('an endless command in each of many databases', async () => {
  const all = await Promise.all(
    Array.from({ length: Math.max(10, many / 2) }, (_, at) => Database.open(cluster, `db${at}`, patient)),
  );
  expect(await outcomesOf(all.length, (at) => (all[at] as Database).run(...endless))).toEqual(['work']);
});

test('large results at once', async () => {
  const large = ['select zeroblob(9000000)', [], patient] as const;
  await runQuickStatements();
  expect(await outcomesOf(10, () => db.run(...large))).toEqual(['done', 'concurrency']);
  expect(await outcomesOf(10, () => db.query(...large))).toEqual(['done']);
});

test('a cluster that stops within an entry starts again, and applies each command once', async () => {
  const count = () => db.run('update t set mark = mark + 1 where id = 4', [], patient);
  const group = await cluster.openGroup('large', { stateMachine: 'quorate-sql', ...patient });
  const committed = () => Math.max(...Object.values(group.status().nodes).map((node) => node.commitIndex));
  const isApplying = () =>
    Object.values(group.status().nodes).every(
      (node) => node.commitIndex > Math.max(before, node.appliedIndex),
    );
  await runQuickStatements();
  const before = committed();
  const calls = outcomesOf(many, (at) => (at % 2 === 0 ? count() : db.run(...endless)));
  await vi.waitUntil(isApplying, patient.timeoutMs);
  await Promise.all([cluster.stop(), calls]);
  await start('second');
  for (const node of 'abc')
    expect(await db.query('select mark from t where id = 4', [], { ...patient, node })).toEqual([
      { mark: many / 2 },
    ]);
});
