// @module-tag rotating
/** The work of an index in rows, counted in buffers and in pages that are read again. */
import { hash } from 'node:crypto';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { idsOf, openTickets, store, type Tickets, ticketsModule } from '../actors/indexes/desk.ts';
import { eventually, onRows, patient, type RealPostgres, Site, times } from './site.ts';

const site = new Site();
const owners = 200;
let server: RealPostgres;
let tickets: Tickets;

beforeAll(async () => {
  const counting = ['shared_preload_libraries=pg_stat_statements', 'pg_stat_statements.track=all'];
  server = await site.server('fsync=off', 'autovacuum=off', ...counting);
  await server.sql('CREATE EXTENSION pg_stat_statements');
  const { cluster } = await site.start(onRows(server), undefined, {
    stateMachines: { tickets: ticketsModule() },
  });
  tickets = site.own(await openTickets(cluster));
  await times(owners, (at) =>
    store(tickets, { [`t${at}`]: { owner: `u${at}` }, [`a${at}`]: { owner: 'ada' } }),
  );
}, 120_000);
afterAll(() => site[Symbol.asyncDispose]());

/** Sums over the statements within routines that use the collection of indexes. */
async function sumOf(
  column: string,
  work: () => Promise<unknown>,
  pattern = 'e.collection',
): Promise<number> {
  await server.sql('SELECT pg_stat_statements_reset()');
  await work();
  return Number(
    await server.sql(
      `SELECT sum(${column}) FROM pg_stat_statements WHERE NOT toplevel AND query ~ '${pattern}'`,
    ),
  );
}

test('a call and a page read at most twice the buffers among a hundred times the actors', async () => {
  let rank = 0;
  const works = [
    () => store(tickets, { a0: { rank: ++rank } }),
    () => tickets.query('byOwner', { prefix: ['ada'], limit: 20 }, patient),
  ];
  const buffers = async (): Promise<number[]> => {
    const sums = [];
    for (const work of works) {
      await work();
      sums.push(await sumOf('shared_blks_hit + shared_blks_read', work));
    }
    return sums;
  };
  const few = await buffers();
  await server.sql(
    `INSERT INTO quorate.actor_states SELECT version, tag, revision, kind, migrations, id || int4send(n), timers, state
      FROM quorate.actor_states, generate_series(1, 99) n WHERE id < 'u' AND id > 'a'`,
    `INSERT INTO quorate.actor_entries SELECT 0, kind, key || int4send(n), value || int4send(n)
      FROM quorate.actor_entries, generate_series(1, 99) n WHERE collection = 0 AND substr(key, 10, 3) = 'e' || '\\x0475'::bytea`,
  );
  for (const [at, many] of (await buffers()).entries()) {
    expect(many).toBeGreaterThan(0);
    expect(many).toBeLessThanOrEqual(2 * (few[at] as number));
  }
}, 120_000);

test('the removal of an actor reads buffers in proportion to its tags', async () => {
  const buffersFor = async (length: number): Promise<number> => {
    const tags = Array.from({ length }, (_, at) => hash('sha512', `${at}`));
    await store(tickets, { tagged: { tags } });
    await server.sql('SELECT pg_stat_statements_reset()');
    await tickets.at('tagged', patient).remove();
    return Number(
      await server.sql(
        "SELECT sum(shared_blks_hit) FROM pg_stat_statements WHERE query ~ '^CALL .*actor_exchange'",
      ),
    );
  };
  const few = await buffersFor(10);
  expect(few).toBeGreaterThan(0);
  expect(await buffersFor(1_000)).toBeLessThanOrEqual(100 * few);
}, 120_000);

test('a call makes only the live query of its owner read again', async () => {
  await times(owners, (at) => store(tickets, { [`w${at}`]: { owner: `w${at}` } }));
  const [first] = await times(owners, async (at) => {
    const live = site.own(tickets.watchQuery('byOwner', { prefix: [`w${at}`] }))[Symbol.asyncIterator]();
    await live.next();
    if (at > 0) live.next().catch(() => undefined);
    return live;
  });
  let rank = 0;
  const change = async (): Promise<void> => {
    await store(tickets, { w0: { rank: ++rank } });
    expect(idsOf((await first?.next())?.value)).toEqual(['w0']);
  };
  // A new live query reads its page a few times, until all its watches stand.
  await eventually(async () => {
    for (let left = 3; left > 0; left--)
      expect([1, 2, 3, 4]).toContain(await sumOf('calls', change, 'AS has_stale'));
  });
}, 120_000);

test('live counts follow the commits of all instances without a scan, and count again if those are unknown', async () => {
  const { cluster } = await site.start(onRows(server), undefined, {
    stateMachines: { tickets: ticketsModule() },
  });
  const other = site.own(await openTickets(cluster));
  const ranks = new Map<string, number>();
  const write = (writer: Tickets, all: [id: string, rank: number][]): Promise<void> => {
    for (const [id, rank] of all) ranks.set(id, rank);
    return store(writer, Object.fromEntries(all.map(([id, rank]) => [id, { owner: 'cy', rank }])));
  };
  const many = (count: number, rank: (at: number) => number) =>
    Array.from({ length: count }, (_, at): [string, number] => [`c${at}`, rank(at)]);
  await write(
    other,
    many(100, (at) => at),
  );
  const starts = Array.from({ length: 40 }, (_, at) => 2 * at);
  const shown: (number | undefined)[] = [];
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const watch = async (from: number, at: number): Promise<void> => {
    const range = { prefix: ['cy'], from, limit: 0, countUpTo: 64 } as const;
    for await (const { count } of tickets.watchQuery('byOwner', range, { signal: ending.signal }))
      shown[at] = count;
  };
  for (const [at, from] of starts.entries()) watch(from, at).catch(() => undefined);
  const countFrom = (from: number) => Math.min(64, [...ranks.values()].filter((rank) => rank >= from).length);
  const caughtUp = () => eventually(async () => expect(shown).toEqual(starts.map(countFrom)));
  const scansOf = (work: () => Promise<unknown>) =>
    sumOf('calls', () => work().then(caughtUp), 'count\\(\\*\\) FROM \\(\\s+SELECT FROM');
  await caughtUp();
  // A live query counts once when it begins to wait.
  await eventually(async () => {
    const scans = await scansOf(async () => {
      await write(other, [
        [`more${ranks.size}`, 99],
        ['c99', ranks.size % 50],
      ]);
      await caughtUp();
      await write(tickets, [[`more${ranks.size}`, 77]]);
    });
    expect(scans).toBe(0);
  });
  expect(
    await scansOf(() =>
      write(
        other,
        many(50, () => -1),
      ),
    ),
    'the surplus is used up',
  ).toBeGreaterThan(0);
  const tags = Array.from({ length: 600 }, (_, at) => `w${at}`);
  ranks.set('wordy', 99);
  const unlisted = await scansOf(() => store(other, { wordy: { owner: 'cy', rank: 99, tags } }));
  expect(unlisted, 'a commit has too many moves to list them').toBeGreaterThanOrEqual(starts.length);
  const afterRetirement = await scansOf(async () => {
    await server.sql(`INSERT INTO quorate.actor_commits (home, writer, number, retired)
      SELECT home, 'came and went', 1, now() FROM quorate.actor_writers LIMIT 1`);
    await write(other, [['last', 99]]);
  });
  expect(afterRetirement, 'the commits of a retired writer are unknown').toBeGreaterThanOrEqual(
    starts.length,
  );
}, 120_000);
