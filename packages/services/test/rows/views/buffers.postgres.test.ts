// @module-tag long
/** No reader, tool or health check scans a table, even with the plans that were made while it was tiny. */
import { afterAll, expect, test } from 'vitest';
import { settings } from '../../../../cluster/src/store/rows/sql/dialect.ts';
import { rowStatementsFor } from '../../../../cluster/src/store/rows/sql/statements.ts';
import { statementsFor } from '../../../../storage/src/stores/postgres/schema.ts';
import { Site } from '../site.ts';

const site = new Site();
const starting = site.server('autovacuum=off', 'fsync=off');
afterAll(() => site[Symbol.asyncDispose]());

/** The wanted actor comes last in every index, and has the only stuck message. */
const [many, last] = [20_000, 99_999];

function fill(schema: string, from: number, to: number): string {
  const [id, lane] = ['n::text::bytea', "lpad(n::text, 32, '0')::uuid"];
  const error = `CASE WHEN n = ${last} THEN 'error'::bytea END`;
  return [
    `states SELECT 1, 1, 1, 2, 0, ${id}, '', ''`,
    `wakes SELECT n, 2, ${id}`,
    `collections SELECT n, 1, 2, ${id}, 'lines', '', 'z'`,
    `entries SELECT ${last}, 2, ${id}, ''`,
    `messages SELECT n, 0, 2, ${lane}, '', ${id}, NULL, 0, NULL, ${error}`,
    `lanes SELECT n, n, n / ${last}, 0, 1, 2, ${lane}, n, ${id}`,
    `jobs SELECT n, 0, 2, 2, ${id}, NULL, ''`,
    `commits SELECT 1, 'other', n`,
    `kinds SELECT 'other', n, 10 + n`,
  ]
    .map((rows) => `INSERT INTO ${schema}.actor_${rows} FROM generate_series(${from}, ${to}) n`)
    .join(';');
}

const id = `${last}`;
const inspect = (subject: string, more = {}) =>
  `inspect_1('app', '${JSON.stringify({ subject, kind: 2, number: 0, ...more })}')`;
const ranges = [true, false].map((isReverse) => ({
  name: 'lines',
  from: '5',
  until: '8',
  isReverse,
  most: 2,
}));
const routines = {
  actors: inspect('actors', { wanted: [{ id, ranges, wantsSizes: true }], bytesMax: 1_000, entryBytes: 0 }),
  messages: inspect('messages', { number: many, isStuck: false }),
  stuck: inspect('messages', { isStuck: true }),
  pending: inspect('pending', { id, wantsMessages: true }),
  owner: inspect('owner', { number: last }),
  catalog: inspect('catalog'),
  changes: `changes_1(1, 'me', '${JSON.stringify({ cursors: {}, wanted: [{ kind: 2, id }] })}')`,
  upkeep: `upkeep_1('app', '{"lateMs": ${last}, "cursors": {}, "used": [2]}')`,
  purge: "purge_1('app', 1)",
  remove: 'remove_1(2)',
  delete: `delete_1('SCHEMA.actor_entries', 2, '{"collection": ${last}, "key": "9999"}')`,
};

test.each(['unanalyzed', 'analyzed'])(
  'the routines read few buffers after %s tables have grown a thousandfold',
  async (schema) => {
    const server = await starting;
    const session = await site.session(server);
    for (const { install } of [statementsFor(schema), rowStatementsFor(schema)]) await session.query(install);
    await session.query(`${fill(schema, 1, many / 1_000)}; ${fill(schema, last, last)};
    INSERT INTO ${schema}.actor_kinds VALUES ('app', 'board', 2); INSERT INTO ${schema}.actor_writers VALUES (1, 'other')`);
    if (schema === 'analyzed') await session.query('VACUUM ANALYZE');
    await session.query(settings.replaceAll('SET ', '; SET '));
    const measure = async (call: string): Promise<number> => {
      await session.query('BEGIN');
      const explain = `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT ${schema}.actor_${call.replace('SCHEMA', schema)}`;
      const [{ Plan }] = (await session.query(explain)).rows[0]['QUERY PLAN'];
      await session.query('ROLLBACK');
      return Plan['Shared Hit Blocks'] + Plan['Shared Read Blocks'];
    };
    const small = new Map<string, number>();
    // The first run also reads the catalog.
    for (const call of [...Object.values(routines), inspect('totals')])
      small.set(call, await measure(call).then(() => measure(call)));
    await server.sql(fill(schema, many / 1_000 + 1, many));
    // Each index has gained a level. A scan of the smallest would read about 80 pages.
    for (const [name, call] of Object.entries(routines))
      expect.soft(await measure(call), name).toBeLessThan((small.get(call) ?? 0) + 50);
    // It counts 1,000 rows in four tables. Counting all of one takes thousands of buffers.
    expect(await measure(inspect('totals'))).toBeLessThan(1_000);
  },
);
