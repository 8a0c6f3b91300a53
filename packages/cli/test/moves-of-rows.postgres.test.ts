/** `quorate restore` and `quorate backup` with actors in rows. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RealPostgres } from '../../storage/test/stores/postgres/real-postgres.ts';
import { Folder } from './command.ts';

/** Copies of one actor, with timers in no order. */
const multiply = (count: number): string => `INSERT INTO quorate.actor_states
  SELECT 1, n, n, kind, migrations, ('cart ' || n)::bytea,
    overlay(overlay(timers PLACING at FROM 9) PLACING at FROM 24), '\\xda01e0'::bytea || repeat(md5(n::text), 15)::bytea
  FROM quorate.actor_states, generate_series(1, ${count}) n, LATERAL (SELECT (4e12::bigint + hashint4(n))::text::bytea) t (at)
  WHERE id = 'log'`;
const digestOf = (schema: string): string =>
  `SELECT count(*), sum(hashtext(md5(id || timers || state) || tag)) FROM ${schema}.actor_states`;

async function moveOutAndIn(actors: number, { exceedsMemory = false } = {}): Promise<void> {
  await using server = await RealPostgres.start('fsync=off');
  const folder = new Folder();
  cpSync(
    join(import.meta.dirname, '../../services/test/actors/stored-data/backup-0.5.0'),
    join(folder.path, 'in'),
    { recursive: true },
  );
  for (const schema of ['quorate', 'moved'])
    folder.write(`${schema}.json`, { storage: { postgres: { url: server.url, schema, actors: 'rows' } } });
  // The limit holds for every thread.
  const run = (line: string) => folder.run(line, { NODE_OPTIONS: '--max-old-space-size=256' });
  const success = (stdout: RegExp, stderr: RegExp) => ({
    code: 0,
    stdout: expect.stringMatching(stdout),
    stderr: expect.stringMatching(stderr),
  });

  expect(await run('restore in --config quorate.json')).toMatchObject(success(/In rows +archive/, /^$/));
  await server.sql(multiply(actors));
  // A closing backup makes the same copy twice.
  const [flag, passes] = exceedsMemory ? ['', /Pass 1, MiB/] : [' --close', /Pass 1, MiB.*Pass 2, MiB/s];
  expect(await run(`backup out${flag}`)).toMatchObject(success(/2 groups/, passes));
  if (exceedsMemory) {
    const postgres = { url: server.url, schema: 'moved', actors: 'rows', scratchDirectory: './missing' };
    folder.write('cramped.json', { storage: { postgres } });
    expect((await run('restore out --config cramped.json')).stderr).toMatch(
      /ERR_DISK_FULL.*scratchDirectory/s,
    );
    expect(await server.sql("SELECT to_regnamespace('moved')")).toBe('');
  }
  expect(await run('restore out --config moved.json')).toMatchObject(
    success(/In rows +archive/, /MiB restored: \d+ of \d+/),
  );
  expect(await server.sql(digestOf('moved'))).toBe(await server.sql(digestOf('quorate')));
  expect(await server.sql('SELECT count(due) FROM moved.actor_wakes')).toBe(`${actors + 2}`);
}

test('actors move into rows and out of them without their modules, with progress', () =>
  moveOutAndIn(16_000));

test(
  'a million actors move in both directions within a heap of 256 MiB',
  { tags: ['long'], timeout: 1_800_000 },
  () => moveOutAndIn(1_000_000, { exceedsMemory: true }),
);
