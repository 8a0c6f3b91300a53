/** The work of an index in rows, counted in buffers and in pages that are read again. */
import { afterAll, beforeAll, expect, test } from 'vitest';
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
