// @module-tag rotating
/** What a table costs the database, counted in statements, buffers and bytes of the WAL. */
import { expect, test } from 'vitest';
import { Site, times } from '../site.ts';
import { plain, priced, type Release, Shop } from './items.ts';

test('a table adds no statement to a call, and less work than an index', async () => {
  await using site = new Site();
  const server = await site.server(
    'fsync=off',
    'full_page_writes=off',
    'autovacuum=off',
    'shared_preload_libraries=pg_stat_statements',
    'pg_stat_statements.track=all',
  );
  await server.sql('CREATE EXTENSION pg_stat_statements');
  const calls = 30;

  async function costOf(name: string, release: Release) {
    const shop = new Shop(site, server, name, { schema: name });
    await using app = await shop.start(release);
    await times(calls, (at) => app.set(`i${at}`, { name: 'tea' }));
    if (release.table) await shop.until('SELECT count(name) FROM $VIEW', `${calls}`);
    await server.sql('SELECT pg_stat_statements_reset()');
    for (let at = 0; at < calls; at++) await app.set(`i${at}`, { cents: at + 1 });
    const sumOf = async (what: string, pattern: string): Promise<number> =>
      Number(
        await server.sql(
          `SELECT coalesce(sum(${what}), 0) FROM pg_stat_statements WHERE query ~ '${pattern}' AND query !~ 'pg_stat'`,
        ),
      );
    const inEntries = '^(SELECT e.value \\|\\||UPDATE|DELETE FROM|INSERT INTO) .*actor_entries';
    return {
      commits: await sumOf('calls', '^INSERT INTO .*actor_commits'),
      statements: await sumOf('calls * toplevel::int', '.'),
      buffers: await sumOf('shared_blks_hit', inEntries),
      bytes: await sumOf('wal_bytes', inEntries),
    };
  }

  const none = await costOf('plain', plain);
  const table = await costOf('tabled', priced);
  const index = await costOf('indexed', { ...plain, indexes: { byName: ['name', 'cents'] } });
  expect(table.commits).toBe(none.commits);
  // The rest are polls, whose number depends on the time.
  expect(table.statements).toBeLessThan(none.statements + calls);
  expect(table.bytes).toBeGreaterThan(0);
  expect(table.bytes).toBeLessThan(index.bytes);
  expect(table.buffers).toBeLessThan(index.buffers);
}, 120_000);
