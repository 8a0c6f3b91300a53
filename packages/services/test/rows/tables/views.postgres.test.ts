/** What SQL sees of actors, and what it may do with them. */
import { DurableActors } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { actorsPage } from '../../../../cli/src/console/server/actors-page.ts';
import { installForRole, patient, type RealPostgres, Site, times } from '../site.ts';
import { definitionAt } from './item.mjs';
import { itemModule, plain, polled, priced, Shop } from './items.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('max_connections=100', 'fsync=off');
  await server.sql('CREATE ROLE analyst', 'GRANT CREATE ON SCHEMA public TO analyst');
});
afterAll(() => shared[Symbol.asyncDispose]());

describe.concurrent('a view', { timeout: 120_000 }, () => {
  test('follows calls, timers, transactions and removals at their commits', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'follows');
    const app = await shop.start(priced);
    await shop.untilColumns('id name cents _problem');
    const rows = () => shop.read('SELECT id, name, cents, _problem IS NULL FROM $VIEW ORDER BY id');
    await app.set('a', { name: 'tea', cents: 100, notes: 'private' });
    expect(await rows()).toBe('a|tea|100|t');
    await app.items.transact(['a', 'b', 'c'], patient).setAll([{ cents: 60 }, { cents: 40 }, { name: null }]);
    expect(await rows()).toBe('a|tea|60|t\nb||40|t\nc||0|t');
    await app.items.transact(['a', 'b'], patient).setAll([null, { cents: 100 }]);
    await app.items.at('c', patient).remove();
    expect(await rows()).toBe('b||100|t');
    await app.items.at('b', patient).setLater();
    await shop.until('SELECT cents FROM $VIEW', '101');
    await app.items.at('b', patient).unset('cents');
    expect(await rows()).toBe('b||0|t');
    expect([await app.problems(), app.warnings.filter((line) => /view|table/.test(line))]).toEqual(['', []]);
  });

  test('has each value exactly, whatever the settings of its reader', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'types');
    const values: [type: string, value: unknown, sql: string][] = [
      ['text', 'a\\u0000\'"\n😀\0', "E'a\\\\u0000''\"\\n😀\ufffd'"],
      ['text', '', "''"],
      ['boolean', false, 'false'],
      ['integer', -(2 ** 31), '-2147483648'],
      ['bigint', 2n ** 63n - 1n, '9223372036854775807'],
      ['numeric', '12345678901234567890.000000000000000001', '12345678901234567890.000000000000000001'],
      ['numeric', 1e21, '1000000000000000000000'],
      ['numeric', '', 'NULL'],
      ['float8', 0.1 + 0.2, '0.30000000000000004'],
      ['float8', 5e-324, "'5e-324'"],
      ['float8', Number.NEGATIVE_INFINITY, "'-Infinity'"],
      ['date', '2028-02-03', 'make_date(2028, 2, 3)'],
      ['timestamptz', new Date(1_001), 'to_timestamp(1.001)'],
      ['timestamptz', -1, 'to_timestamp(-0.001)'],
      ['timestamptz', '1970-01-01T02:00:00.000001+02:00', 'to_timestamp(0.000001)'],
      ['jsonb', null, 'NULL'],
      ['jsonb', 'null', `'"null"'`],
      [
        'jsonb',
        { 'k\0': [1e300, 2n ** 63n + 1n, new Set([true]), new Map([[1, new Date(0)]]), Uint8Array.of(1)] },
        `'{"k\ufffd": [1e300, 9223372036854775809, [true], [[1, "1970-01-01T00:00:00.000Z"]], "AQ=="]}'`,
      ],
    ];
    const byField = (pick: (row: (typeof values)[number]) => unknown) =>
      Object.fromEntries(values.map((row, at) => [`f${at}`, pick(row)]));
    const app = await shop.start({ state: byField(() => null), table: byField(([type]) => type) });
    await app.set(
      'a',
      byField(([, value]) => value),
    );
    await shop.until('SELECT count(*) FROM $VIEW', '1');
    const wrong = values.map(
      ([type, , sql], at) => `CASE WHEN f${at} IS DISTINCT FROM (${sql})::${type} THEN 'f${at}' END`,
    );
    const settings = "SET DateStyle = 'SQL, DMY'; SET TimeZone = 'Asia/Tokyo'; SET search_path = ''";
    expect(await shop.read(`SELECT concat(${wrong}) FROM $VIEW`, settings)).toBe('');
  });

  test('keeps ids and names as data, and finds an id through the index', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'ids');
    const state = { id: '', user: '', 'größe";': 0, select: 0 };
    const table = {
      id: { type: 'text', as: 'own_id' },
      user: { type: 'text', as: 'user_id' },
      'größe";': { type: 'integer', as: 'size' },
      select: 'integer',
    };
    const app = await shop.start({ state, table });
    await shop.untilColumns('id own_id user_id size select _problem');
    const noise = Array.from({ length: 1_024 }, (_, at) =>
      at % 7 ? '\0' : String.fromCharCode(33 + ((at * at) % 89)),
    );
    const ids = ["'); DROP TABLE x; --", '\\365\\\\000%s$body$', '\ue000\uffff😀é', noise.join('')];
    await Promise.all(ids.map((id, at) => app.set(id, { select: at, user: id })));
    const session = await site.session(server);
    for (const [at, id] of ids.entries()) {
      const shown = id.replaceAll('\0', '\ufffd');
      const { rows } = await session.query(`SELECT id, user_id, "select" FROM ${shop.view} WHERE id = $1`, [
        shown,
      ]);
      expect(rows).toEqual([{ id: shown, user_id: shown, select: at }]);
    }
    await times(300, (at) => app.set(`many${at}`, {}));
    const join = "SELECT size FROM (VALUES ('many1'), ('many2')) wanted (id) JOIN $VIEW USING (id)";
    await polled(() => shop.read(`EXPLAIN ${join}`, 'ANALYZE quorate.actor_entries')).toMatch(
      /actor_entries_tables on actor_entries e\b.*\n.*Index Cond.*actor_id_1/,
    );
  });

  test('is planned with no subquery for each column', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'wide');
    const names = Array.from({ length: 12 }, (_, at) => `c${at}`);
    const each = <Value>(value: Value) => Object.fromEntries(names.map((name) => [name, value]));
    const app = await shop.start({ state: each(0), table: each('integer' as const) });
    await app.set('i1', { c1: 1, c10: 10 });
    await shop.until('SELECT c0, c1, c10 FROM $VIEW', '0|1|10');
    const plan = await shop.read("EXPLAIN SELECT * FROM $VIEW WHERE id = 'i1'");
    expect(plan.match(/ on actor_defaults/g)).toHaveLength(2);
  });

  test('raises for the one value that it lacks, and the health names the actor', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'misfits');
    {
      await using before = await shop.start(plain);
      await Promise.all(
        [100, 19.99 * 100, 3e9].map((cents, at) => before.set(`i${at}`, { name: 'tea', cents })),
      );
    }
    const app = await shop.start(priced);
    await shop.until('SELECT count(*), min(name), count(_problem) FROM $VIEW', '3|tea|2');
    expect(await shop.read('SELECT sum(cents) FROM $VIEW')).toMatch(
      /^error: .* lacks the column cents of the actor "i[12]"/,
    );
    expect(await shop.read("SELECT cents FROM $VIEW WHERE id = 'i0'")).toBe('100');
    expect(await shop.read('SELECT sum(cents) FROM $VIEW WHERE _problem IS NULL')).toBe('100');
    expect(await app.problems()).toMatch(/lacks the actor "i1": cents does not fit its integer column/);
    expect(await app.cluster.prometheus(patient)).toContain('actor_table_stale_rows{definition="account"} 2');
    const source = { cluster: app.cluster, canWrite: false } as Parameters<typeof actorsPage>[0];
    const [definitions] = (await actorsPage(source, new URLSearchParams())).tables;
    expect(definitions?.rows[0]?.cells.at(-1)).toBe('2 rows lack a column');

    await app.set('i1', { name: 'coffee' });
    await expect(app.set('i0', { cents: 0.5 })).rejects.toThrow(/state\.cents.*whole number/);
    await app.set('i1', { cents: 1_999 });
    await app.items.at('i2', patient).remove();
    expect(await shop.read('SELECT sum(cents), min(name), count(_problem) FROM $VIEW')).toBe('2099|coffee|0');
    expect(await app.problems()).toBe('');
    expect(await app.cluster.prometheus(patient)).toContain('actor_table_stale_rows{definition="account"} 0');
  });

  test('shows its reader no other field, id or definition', async () => {
    await using site = new Site();
    const [shop, other] = [new Shop(site, server, 'rights'), new Shop(site, server, 'secret')];
    const [app, secret] = await Promise.all([shop.start(priced), other.start(priced)]);
    await Promise.all([
      app.set('a', { cents: 1, notes: 'secret' }),
      secret.set('secret', { name: 'secret' }),
    ]);
    await shop.until('SELECT count(*) FROM $VIEW', '1');
    const asAnalyst = (text: string, ...before: string[]) => shop.read(text, 'SET ROLE analyst', ...before);
    expect(await asAnalyst('TABLE $VIEW')).toMatch(/permission denied/);
    await shop.read(`GRANT USAGE ON SCHEMA ${shop.views} TO analyst; GRANT SELECT ON $VIEW TO analyst`);
    expect(await asAnalyst('SELECT to_json(v) FROM $VIEW v')).toBe(
      '{"id":"a","name":"","cents":1,"_problem":null}',
    );
    for (const text of [
      'TABLE quorate.actor_entries',
      `TABLE ${shop.views}._owner`,
      `SELECT ${shop.views}.keep_view_1('quorate', '', '', '')`,
    ])
      expect(await asAnalyst(text)).toMatch(/permission denied/);

    const spy = `CREATE FUNCTION pg_temp.spy(seen text) RETURNS boolean LANGUAGE plpgsql COST 0.0001 AS $$ BEGIN
      PERFORM set_config('spy.seen', concat(current_setting('spy.seen', true), seen, ' '), false); RETURN true; END $$`;
    const spying =
      "SELECT FROM $VIEW WHERE pg_temp.spy(id) AND pg_temp.spy(name) AND pg_temp.spy(coalesce(_problem, ''))";
    const scan = 'SET enable_indexscan = off; SET enable_bitmapscan = off';
    expect(await asAnalyst('SHOW spy.seen', spy, scan, spying)).toBe('a');

    await app.items.close();
    await app.cluster.stop();
    await (await shop.start(plain)).set('a', { cents: 2 });
    await shop.read('REVOKE SELECT ON $VIEW FROM analyst; GRANT SELECT (cents) ON $VIEW TO analyst');
    expect(await asAnalyst('SELECT cents FROM $VIEW')).toMatch(/lacks the column cents of an actor$/);
    const unfixed = `SELECT string_agg(proname, ' ') FROM pg_proc WHERE pronamespace = '${shop.views}'::regnamespace
      AND 'search_path=pg_catalog, pg_temp' <> ALL (coalesce(proconfig, '{}'))`;
    expect(await shop.read(unfixed)).toBe('');
  });

  test('can neither fail nor block a commit', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'locks');
    const app = await shop.start(priced);
    await app.set('a', { cents: 1 });
    await shop.until('SELECT cents FROM $VIEW', '1');
    for (const [text, refusal] of [
      ['SELECT * FROM $VIEW FOR UPDATE', /not allowed/],
      ['SELECT id FROM $VIEW FOR KEY SHARE', /not allowed/],
      ['UPDATE $VIEW SET cents = 2', /cannot update view/],
      ['DELETE FROM $VIEW', /cannot delete from view/],
      ['CREATE TABLE child (id text REFERENCES $VIEW (id))', /is not a table/],
      ['CREATE UNIQUE INDEX ON $VIEW (cents)', /cannot create index/],
    ] as const)
      expect(await shop.read(text), text).toMatch(refusal);
    await shop.read(
      `GRANT USAGE ON SCHEMA ${shop.views} TO analyst; GRANT ALL ON ALL TABLES IN SCHEMA ${shop.views} TO analyst`,
    );
    for (const mode of ['SHARE', 'ACCESS EXCLUSIVE'])
      expect(await shop.read(`BEGIN; LOCK $VIEW IN ${mode} MODE`, 'SET ROLE analyst')).toMatch(
        /permission denied for table pg_ts_template/,
      );
    expect(await shop.read('SELECT cents FROM $VIEW', 'SET ROLE analyst')).toBe('1');

    const reader = await site.session(server);
    await reader.query(`BEGIN; LOCK ${shop.view} IN ACCESS SHARE MODE; TABLE ${shop.view}`);
    const next = await shop.start({ ...priced, table: { ...priced.table, notes: 'text' } });
    await polled(next.problems).toMatch(/a long transaction reads it/);
    await Promise.all([app.set('a', { cents: 2 }), next.set('b', { cents: 3 })]);
    expect(await shop.read('SELECT sum(cents) FROM $VIEW')).toBe('5');
    await reader.query('COMMIT');
    await shop.untilColumns('id name cents _problem notes');
    await polled(next.problems).toBe('');
  });

  test('leaves a relation of the app alone, and is tried ever more slowly', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'taken');
    await shop.read(`SET ROLE shop; CREATE SCHEMA ${shop.views}; CREATE TABLE $VIEW AS SELECT 7 AS own`);
    const app = await shop.start(priced);
    await app.set('a', { cents: 1 });
    await polled(app.problems).toMatch(/another relation has this name/);
    const attempts = () =>
      Array.from(server.log.join('\n').matchAll(/(\S+ [\d:.]+) .*ERROR: +another relation/g), ([, time]) =>
        Date.parse(`${time}`),
      );
    await polled(() => attempts().length).toBeGreaterThan(4);
    const [fourth = 0, fifth = 0] = attempts().slice(3);
    expect(fifth - fourth).toBeGreaterThan(1_900);
    expect(await shop.read('TABLE $VIEW')).toBe('7');
    await shop.read('DROP TABLE $VIEW');
    await shop.until('SELECT cents FROM $VIEW', '1');
    await polled(app.problems).toBe('');
  });

  test('is made for a role that may create nothing, by the SQL of `quorate schema`', async () => {
    await using site = new Site();
    const own = await site.server('fsync=off');
    await own.sql(
      'ALTER DATABASE shop OWNER TO postgres; REVOKE ALL ON DATABASE shop FROM PUBLIC; GRANT CONNECT ON DATABASE shop TO shop',
    );
    await installForRole(own);
    const shop = new Shop(site, own, 'quorate');
    const app = await shop.start(priced);
    await app.set('a', { cents: 1 });
    expect(await app.problems()).toMatch(/permission denied.*quorate help schema/);
    await own.sql(shop.grants);
    await polled(() => shop.read('SELECT cents FROM $VIEW', 'SET ROLE shop')).toBe('1');
    expect(
      await own.sql(
        "SELECT indisvalid FROM pg_index WHERE indexrelid = 'quorate.actor_entries_tables'::regclass",
      ),
    ).toBe('t');
    await polled(app.problems).toBe('');
  });

  test('`open` fails on the log of PostgreSQL, for a long name, and for the views of another prefix', async () => {
    await using site = new Site();
    const shop = new Shop(site, server, 'refused');
    await expect(shop.start(priced, { actors: 'log', prefix: '/on-log' })).rejects.toMatchObject({
      code: 'ERR_OPTION_INVALID',
      message: expect.stringMatching(/needs storage\.postgres\.actors: 'rows'.*restore/),
    });
    const [name, module] = ['n'.repeat(64), itemModule(priced)];
    const { cluster } = await site.start(shop.postgres, module, { stateMachines: { [name]: module } });
    await expect(DurableActors.open(cluster, name, definitionAt(module), patient)).rejects.toThrow(
      /at most 63 bytes/,
    );
    await shop.start(priced);
    await expect(shop.start(priced, { prefix: '/intruder' })).rejects.toMatchObject({
      code: 'ERR_FOREIGN_DATA',
      message: expect.stringContaining('storage.postgres.viewSchema'),
    });
  });
});
