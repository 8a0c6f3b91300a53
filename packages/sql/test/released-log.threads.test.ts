// @module-tag slow
/** A replay depends on SQLite's version, the metering and the limits. A change of outcomes needs a new level. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { inspectDirectory } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test } from 'vitest';

const patient = { timeoutMs: 60_000 };

const readJson = (path: string) => JSON.parse(readFileSync(join(import.meta.dirname, path), 'utf8'));

/** Also checks that no group has a snapshot, which would spare it the replay. */
async function copyOf(fixture: string, groupCount: number): Promise<string> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-sql-log-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(join(import.meta.dirname, fixture, 'data'), directory, { recursive: true });
  expect(await inspectDirectory(directory)).toMatchObject({
    nodes: [{ groups: Array(groupCount).fill({ snapshotIndex: 0 }) }],
  });
  return directory;
}

test('the SQL log of a killed 0.2.0 replays to the rows that it had', async () => {
  const answers = readJson('killed-0.2.0/answers.json');
  const directory = await copyOf('killed-0.2.0', 3);
  const cluster = await Cluster.start({
    nodes: 1,
    storage: { directory },
    stateMachines: { holds: new URL('./holds.mjs', import.meta.url) },
    startTimeoutMs: patient.timeoutMs,
  });
  onTestFinished(() => cluster.stop());
  const db = await Database.open(cluster, 'notes', patient);
  for (const [text, rows] of Object.entries(answers.notes))
    expect(await db.query(text, [], patient), text).toEqual(rows);
  const holds = await cluster.openGroup('holds', { stateMachine: 'holds', ...patient });
  expect(await holds.query(null, patient)).toEqual(answers.holds);
});

test.for(['0.3.0', '0.7.0', '0.8.0', '0.9.0'])(
  'the SQL log of a killed %s replays its committed transactions, and its open one gives way',
  {
    tags: ['slow'],
  },
  async (release) => {
    const directory = await copyOf(`killed-${release}`, 2);
    await using cluster = await Cluster.start({
      nodes: 1,
      storage: { directory },
      startTimeoutMs: patient.timeoutMs,
    });
    const db = await Database.open(cluster, 'notes', patient);
    const rows = await db.query('select id, body, quote(chance) chance, at from notes', [], patient);
    expect(rows).toEqual(readJson(`killed-${release}/rows.json`));
    expect(rows.map((row) => row['body'])).toEqual([
      'committed',
      'after reading 1',
      'in a released savepoint',
      'before the waiting write',
      'waited for its turn',
    ]);

    // The ticket of the open transaction is still first, until the next writer has outlasted it.
    const insert = "insert into notes (body) values ('new')";
    await expect(db.run(insert, [], { timeoutMs: 1_000 })).rejects.toThrow();
    expect(await db.transaction((tx) => tx.run(insert), patient)).toMatchObject({ lastId: 6 });
  },
);
