/** Closing is permanent, so a closing backup of rows checks first, misses no commit, and can be repeated. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type BackupProgress, Cluster } from '@quorate/cluster';
import { platformOf } from '@quorate/cluster/platform/platform';
import { platformKey } from '@quorate/core/internal';
import { afterAll, expect, test } from 'vitest';
import { type Carts, cartModule, onRows, patient, RealPostgres, Site, until } from '../site.ts';

const server = await RealPostgres.start('fsync=off');
afterAll(() => server.stop());
const backup = join(import.meta.dirname, '../../actors/stored-data/backup-0.5.0');
const path = (name: string): string => join(server.folder, name);

test('a closing backup that is repeated after an interruption waits for a commit in flight', async () => {
  await using site = new Site();
  const postgres = onRows(server);
  const { actors } = await site.app<Carts>(postgres, cartModule('first'));
  await actors.at('early', patient).add();
  // The commit has passed its admission. Its warnings keep the connection from giving up.
  await server.sql(`CREATE TABLE public.gate (); GRANT SELECT ON public.gate TO shop;
    CREATE FUNCTION public.stall() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      WHILE NOT EXISTS (SELECT FROM public.gate) LOOP RAISE WARNING 'waiting'; PERFORM pg_sleep(0.2); END LOOP;
      RETURN NULL;
    END $$;
    CREATE TRIGGER stall AFTER INSERT ON quorate.actor_states FOR EACH ROW EXECUTE FUNCTION public.stall()`);
  const late = actors
    .at('late', patient)
    .add()
    .catch(() => undefined);
  await until(server, "bool_or(wait_event = 'PgSleep') FROM pg_stat_activity");

  const ending = new AbortController();
  const onProgress = ({ attempt }: BackupProgress) => attempt === 2 && ending.abort();
  const options = { postgres, close: true };
  await expect(
    Cluster.backup(path('closed'), { ...options, onProgress, signal: ending.signal }),
  ).rejects.toThrow('may be closed already');
  const repeated = Cluster.backup(path('closed'), options);
  await Promise.race([
    repeated,
    until(server, "bool_or(locktype = 'advisory' AND mode = 'ExclusiveLock' AND NOT granted) FROM pg_locks"),
  ]);
  await server.sql('INSERT INTO public.gate DEFAULT VALUES');
  await Promise.all([repeated, late]);
  await expect(actors.at('refused', patient).add()).rejects.toThrow(/closed|stopped/);
  await Cluster.restore(path('closed'), { postgres: { ...postgres, schema: 'moved' } });
  for (const schema of ['quorate', 'moved'])
    expect(
      await server.sql(
        `SELECT string_agg(encode(id, 'escape'), ' ' ORDER BY id) FROM ${schema}.actor_states`,
      ),
    ).toBe('early late');
});

test('a prefix stays open if its actors are too large, the folder lacks room, or a table is incomplete', async () => {
  const postgres = onRows(server, { schema: 'checked' });
  await Cluster.restore(backup, { postgres });
  const expectRefusal = async (text: RegExp, more = {}): Promise<void> => {
    await expect(Cluster.backup(path('refused'), { postgres, close: true, ...more })).rejects.toThrow(text);
    expect(readdirSync(path('refused'))).toEqual([]);
    expect(
      await server.sql("SELECT encode(value, 'escape') FROM checked.keys WHERE key = '/app/@/id'"),
    ).toContain('"open"');
  };
  await server.sql(`INSERT INTO checked.actor_states SELECT 1, 1, 1, kind, 0, n::text::bytea, '', repeat('x', 1000)::bytea
    FROM checked.actor_kinds, generate_series(1, 20000) n WHERE name = 'archive'`);
  const space = async () => ({ freeBytes: 2 ** 20, totalBytes: 2 ** 30 });
  const realPlatform = platformOf({});
  const platform = { ...realPlatform, fileSystem: { ...realPlatform.fileSystem, space } };
  await expectRefusal(/take about [12]\d MiB, but .* has only 1 MiB free/, { [platformKey]: platform });
  await server.sql('TRUNCATE checked.actor_keys');
  await expectRefusal(/restore/);
  await server.sql(
    "CREATE OR REPLACE FUNCTION checked.actor_size_1(owner text) RETURNS bigint LANGUAGE sql AS 'SELECT 2 ^ 36'",
  );
  await expectRefusal(/65536 MiB; allowed: 32768 MiB. Use pg_dump/);
});

test('a page of a scan reads few buffers, by a plan that was made for tiny tables', async () => {
  await using site = new Site();
  await Cluster.restore(backup, { postgres: onRows(server, { schema: 'grown' }) });
  const session = await site.session(server);
  const rows = {
    states: "1, 1, 1, 9, 0, int4send(n), '', padding",
    entries: '1, 9, int4send(n), padding',
    keys: "1, 9, int4send(n), '', padding",
    jobs: 'n, 0, 9, 0, NULL, padding',
    messages: 'n, 0, 9, NULL, padding',
  };
  const buffersOf = async (table: string): Promise<number> => {
    const { rows } = await session.query(
      `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT grown.actor_scan_1('${table}', 9, true)`,
    );
    const [{ Plan }] = rows[0]['QUERY PLAN'];
    return Plan['Shared Hit Blocks'] + Plan['Shared Read Blocks'];
  };
  await server.sql("INSERT INTO grown.actor_collections VALUES (1, 1, 9, 'ada', 'one', '', '')");
  for (const [table, row] of Object.entries(rows)) {
    await buffersOf(table);
    await server.sql(`INSERT INTO grown.actor_${table} SELECT ${row}
      FROM generate_series(1, 20000) n, (SELECT repeat('x', 200)::bytea) p (padding)`);
    // The table has over 600 pages.
    expect(await buffersOf(table), table).toBeLessThan(300);
  }
});
