// @module-tag rotating
/** The routines read only a few pages, however many rows there are, or have been. */
import { expect, test } from 'vitest';
import { skipJobs, startClerks } from './clerks.ts';
import { eventually, onRows, patient, Site } from './site.ts';

const [few, many] = [50, 50_000];
const nowMs = 2e12;

/** Actors with keys and wakes in the future, collections, messages and jobs, the commits of retired writers, and the rows of other prefixes. */
const fill = (kind: number, home: number, from: number, to: number): string =>
  [
    `states SELECT 1, 1, 1, ${kind}, 0, n::text::bytea, '', repeat('x', 100)::bytea`,
    `keys SELECT ${nowMs + 60_000} + n, ${kind}, n::text::bytea, 'key', 'answer'`,
    `wakes SELECT ${nowMs + 60_000} + n, ${kind}, n::text::bytea`,
    `collections SELECT -n, 9, ${kind}, nullif(n, 1)::text::bytea, 'one', '', 'z'`,
    `entries SELECT -least(n, 9), ${kind}, n::text::bytea, ''`,
    // All but the first few wait for one actor, and are stuck.
    `messages SELECT -n, 0, ${kind}, lpad(n::text, 32, '0')::uuid, ''`,
    `lanes SELECT -n, -n, (n > 9)::int * ${nowMs + 65_000}, 0, 1, ${kind}, lpad(n::text, 32, '0')::uuid, ${nowMs + 60_000} + n, least(n, 9)::text::bytea`,
    `jobs SELECT -n, 0, ${kind}, least(n - 1, 2), n::text::bytea, '', ''`,
    `commits SELECT ${home}, 'gone' || n, 1, '', 0, NULL, now(), now()`,
    `kinds SELECT 'other', n, 10 + n`,
    `defaults SELECT 10 + n, 0, '', 1, ''`,
    `writers SELECT 10 + n, 'other'`,
    `turns SELECT 10 + n, '', 'other', now(), now()`,
  ]
    .map((rows) => `INSERT INTO quorate.actor_${rows} FROM generate_series(${from}, ${to}) n`)
    .join(';');

// A session keeps the plans that it has made for tiny tables.
test.each(['without', 'with'])(
  'each routine reads few buffers after its tables have grown a thousandfold, %s statistics',
  { tags: ['long'] },
  async (statistics) => {
    await using site = new Site();
    const server = await site.server('autovacuum=off', 'fsync=off');
    const app = await site.app(onRows(server));
    await app.actors.at('ada', patient).charge();
    await app.cluster.stop();
    const session = await site.session(server);
    const first = async (text: string, ...values: unknown[]) =>
      (await session.query({ text, values, rowMode: 'array' })).rows[0]?.[0];
    const { cluster, kind } = await first(
      "SELECT to_json(k) FROM quorate.actor_kinds k WHERE name = 'account'",
    );
    const { pass, home, markers } = await first("SELECT quorate.actor_check_1('/app', $1, '[]')", cluster);
    const seen = await first('SELECT quorate.actor_counts_1($1)', home);
    // A commit with this number also tidies up.
    const caller = { prefix: '/app', cluster, home, pass, markers, seen, writer: 'me', number: 64 };
    const serve = (routine: string, request: object) =>
      [
        "quorate.actor_serve_1($1, $2, $3, 'bytes')",
        routine,
        caller,
        { kind, turnMs: 500, ...request },
      ] as const;
    const wanted = [{ id: '9' }, { id: '9', key: 'key' }, { id: 'none' }, { id: 'none', key: 'key' }];
    const span = { name: 'one', from: '2', to: '8', limit: 2, bytes: 99 };
    const contents = [
      { id: '9', spans: [span, { ...span, isReverse: true }] },
      { id: '9', mail: 4 },
    ];
    const post = { id: '9', to: 'account', toId: '9', lane: '9'.padStart(32, '0'), body: [0, 5] };
    const commit = (parts: object) =>
      serve('commit', { version: 2, nowMs, changes: [change('9', 1)], ...parts });
    const change = (id: string, base: number, isRemoved = false) => ({
      id,
      base,
      tag: 2,
      migrations: 0,
      state: [0, 5],
      isRemoved,
    });
    const routines = {
      check: ["quorate.actor_check_1('/app', $1, $2)", cluster, JSON.stringify(seen)],
      warm: ['quorate.actor_warm_1($1, $2)', kind, JSON.stringify([...wanted, { id: '9', isWake: true }])],
      confirm: serve('confirm', {}),
      find: serve('find', { name: 'account' }),
      register: serve('commit', { register: 'new' }),
      read: serve('read', { wanted, defaultsVersion: '' }),
      load: serve('load', { wanted, defaultsVersion: '' }),
      contents: serve('load', { wanted: contents, nowMs, defaultsVersion: '' }),
      entries: commit({
        dropped: [{ id: '8' }],
        written: [{ id: '9', name: 'one', entries: [{ key: '10' }, { key: '5', value: [0, 5] }] }],
      }),
      messages: commit({ taken: [{ id: '9', number: -9 }], sent: [post], jobs: [{ id: '9', body: [0, 5] }] }),
      jobs: serve('jobs', { wantsWaiting: true, wanted: [-9], awaitedAfter: [-9] }),
      relay: serve('commit', {
        moves: {
          numbers: true,
          floor: 0,
          relayed: -2,
          mover: '',
          settler: '',
          nowMs,
          settled: [{ ...post, job: -9 }],
          forgotten: [-9],
        },
      }),
      // It reads all lanes of a definition that it counts, and none of another.
      measure: serve('measure', { names: [''], count: 9, bytes: 9 }),
      list: serve('list', { from: '9', until: '90' }),
      poll: serve('poll', {
        nowMs: nowMs + 60_003,
        kinds: [{ kind, wakesFromMs: 0, lanesFromMs: 0, wantsJobs: true, keysFromMs: 0, yields: false }],
      }),
      commit: serve('commit', {
        version: 2,
        agreedMs: nowMs,
        defaults: [{ migrations: 0, field: 'new', value: [0, 5] }],
        changes: [change('9', 1), change('8', 1, true), change('7', 99), change('new', 0)],
        keys: [{ id: '9', key: 'new', expires: nowMs, answer: [0, 5] }],
        wakes: [
          { id: '9', due: nowMs },
          { id: '8', due: null },
        ],
        passed: ['9'],
        held: ['6'],
      }),
    };
    const count = async (): Promise<Map<string, number>> => {
      const buffers = new Map<string, number>();
      for (const [name, [call, ...values]] of Object.entries(routines)) {
        await session.query(
          `BEGIN ISOLATION LEVEL READ COMMITTED; INSERT INTO quorate.actor_turns VALUES (${kind}, '9', 'rival', now(), now() + '5 s')`,
        );
        const [{ Plan }] = await first(`EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT ${call}`, ...values);
        await session.query('ROLLBACK');
        buffers.set(name, Plan['Shared Hit Blocks'] + Plan['Shared Read Blocks']);
      }
      return buffers;
    };
    await server.sql(`INSERT INTO quorate.actor_outboxes VALUES (1, -2, -3, ${kind})`);
    await server.sql(fill(kind, home, 1, few), statistics === 'with' ? 'VACUUM ANALYZE' : 'SELECT');
    await count();
    const small = await count();
    await server.sql(fill(kind, home, few + 1, many));
    // Each index has grown from one level to three. A scan of the smallest would read about 200 pages.
    for (const [name, buffers] of await count()) {
      const before = small.get(name) as number;
      expect
        .soft(buffers, `${name}, which read ${before} at first`)
        .toBeLessThan(before + Math.min(2.5 * before, 150));
    }
  },
);

test('a message, a retry and a job pass over nothing that was done since a snapshot began', async () => {
  await using site = new Site();
  const server = await site.server('fsync=off', 'shared_preload_libraries=pg_stat_statements');
  const { actors } = await startClerks(site, onRows(server), ['account']);
  const at = (id: string) => actors.at(id, patient);
  let count = 0;
  const work = async (): Promise<void> => {
    await at('buyer').post('account', 'hub', 'hear', 1, { reply: 'answered' });
    await at('buyer').order(null);
    count += 2;
    await eventually(async () => expect((await actors.get('buyer', patient))?.heard).toHaveLength(count));
  };
  /** It leaves out the first searches, which move the cursors, and the rare ones from the start. */
  const leastPages = async (): Promise<number> => {
    const pages = [];
    for (let left = 4; left > 0; left--) {
      await server.sql('SELECT pg_stat_statements_reset()');
      await work();
      pages.push(
        await server.sql(`SELECT sum(shared_blks_hit + shared_blks_read) / sum(calls) FROM pg_stat_statements
          WHERE query ~ 'actor_exchange'`),
      );
    }
    return Math.min(...pages.map(Number));
  };
  await server.sql('CREATE EXTENSION pg_stat_statements');
  await work();
  const before = await leastPages();

  // Before it copies any table, pg_dump reads the sequences, and keeps its locks on them.
  await (await site.session(server)).query(`BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
    LOCK quorate.actor_jobs IN ACCESS SHARE MODE; SELECT last_value FROM quorate.actor_jobs_number_seq`);
  // They stand for the work of other instances. Every other lane had failed, and a few rows fill a page.
  const earlier = (table: string, columns: string, fields: string) => [
    `INSERT INTO quorate.actor_${table} (kind, ${columns})
      SELECT kind, ${fields} FROM quorate.actor_kinds, generate_series(1, 10000) n WHERE name = 'account'`,
    `DELETE FROM quorate.actor_${table} WHERE id = 'hub'`,
  ];
  const [number, filler] = ["nextval('quorate.actor_messages_number_seq')", "repeat('x', 1800)"];
  await server.sql(
    ...earlier(
      'lanes',
      'id, lane, first, last, retry, bytes, count, claimer',
      `'hub', gen_random_uuid(), ${number}, 0, n % 2 * n, 0, 1, ${filler}`,
    ),
    ...earlier('jobs', 'id, made, stage, trace', `'hub', 0, 0, ${filler}`),
    `SELECT ${number} FROM generate_series(1, 100)`,
    skipJobs('quorate'),
  );
  expect(await leastPages()).toBeLessThan(2 * before);
});
