// @module-tag slow
/** Long SQL in real threads. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Cluster } from '@quorate/cluster';
import { Database, kyselyDialect } from '@quorate/sql';
import * as kysely from 'kysely';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';

const patient = { timeoutMs: 120_000 };
const numbers = 'with recursive n(x) as (select 1 union all select x + 1 from n limit ?)';
const endless = [`${numbers} select count(*) from n`, [-1]] as const;
const directory = mkdtempSync(`${tmpdir()}/quorate-sql-`);
let cluster: Cluster;
let db: Database;

vi.setConfig({ testTimeout: patient.timeoutMs, hookTimeout: patient.timeoutMs });

interface Report {
  readonly workers: readonly Report[];
}

/** The threads that the node has started, apart from that of its disk. */
const sideThreads = () =>
  (process.report.getReport() as Report).workers.flatMap(({ workers }) => workers).length - 1;
const untilThreads = (count: number) =>
  expect.poll(sideThreads, { timeout: 30_000, interval: 200 }).toBe(count);

beforeAll(async () => {
  cluster = await Cluster.start({ nodes: ['a'], storage: { directory }, snapshotEveryBytes: 2 ** 20 });
  db = await Database.open(cluster, 'shop', patient);
});

afterAll(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

test('a thread starts only for a long read, and ends at a deadline, a signal or a break', async () => {
  for await (const row of db.stream('select 1 one', [], patient))
    expect([row, sideThreads()]).toEqual([{ one: 1 }, 0]);

  await expect(db.query(...endless, { timeoutMs: 3_000 })).rejects.toMatchObject({
    details: { code: 'SQLITE_LIMIT', details: { limit: 'time' } },
  });
  await untilThreads(0);

  const stop = new AbortController();
  const reading = db.query(...endless, { ...patient, signal: stop.signal });
  await untilThreads(1);
  stop.abort();
  await expect(reading).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  await untilThreads(0);

  for await (const { x } of db.stream(`${numbers} select x from n`, [-1], patient)) if (x === 20_000) break;
  await untilThreads(0);
});

test('removing a database ends its threads', async () => {
  const doomed = await Database.open(cluster, 'doomed', patient);
  const reading = doomed.query(...endless, patient).catch(() => 'failed');
  await untilThreads(1);
  const writing = doomed.run(...endless, { limits: { work: 100 } }).catch(() => 'failed');
  await untilThreads(2);
  await cluster.removeGroup('doomed', patient);
  await untilThreads(0);
  expect([await reading, await writing]).toEqual(['failed', 'failed']);
});

test('a stream of Kysely exceeds the limit of a result and sees one moment, and idle threads end', async () => {
  const fill = `${numbers} insert into t select 0, zeroblob(3000) from n`;
  await db.batch([['create table t (mark, pad)'], [fill, 6_000]], patient);
  await expect(db.query('select * from t', [], patient)).rejects.toThrow(/result limit .* use stream/);
  const orm = new kysely.Kysely<{ t: { mark: number } }>({ dialect: kyselyDialect(db, kysely, patient) });
  const marks: number[] = [];
  for await (const { mark } of orm.selectFrom('t').selectAll().stream()) {
    // The second write waits until the pages of the first are in the file.
    if (marks.push(mark) === 1)
      for (const next of [1, 2]) await db.run('update t set mark = ?', [next], patient);
  }
  expect(marks).toEqual(Array(6_000).fill(0));
  await untilThreads(0);
});
