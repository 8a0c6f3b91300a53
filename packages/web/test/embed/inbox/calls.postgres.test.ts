/** What `afterCommit`, `send` and `enqueue` promise while nothing fails. */
import { setTimeout as sleep } from 'node:timers/promises';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { Closed } from './actors/ledger.ts';
import {
  begin,
  commit,
  eventually,
  type Later,
  openShop,
  patient,
  pool,
  postgres,
  type Shop,
  useShops,
} from './shop.ts';

useShops('max_prepared_transactions=2');

const invalid = (text: string) => ({ code: 'ERR_OPTION_INVALID', message: expect.stringContaining(text) });
const nested = (levels: number): string => `${'['.repeat(levels)}0${']'.repeat(levels)}`;
const untilEmpty = (shop: Shop) =>
  eventually(async () =>
    expect(await shop.sql("SELECT count(*) FROM inbox.entries WHERE state <> 'refused'")).toBe('0'),
  );

test.each(['rows', 'log', 'memory'] as const)(
  'calls count at the commit, on the storage %s',
  async (actors) => {
    const shop = await openShop(
      actors === 'memory'
        ? { storage: actors, inbox: { url: postgres.url, schema: 'in-Memory' } }
        : { storage: { postgres: { ...postgres.newPrefix(), actors } } },
    );
    const [id, value] = [
      "'); -- ? $1 :a \\ 😀",
      { at: new Date(5), big: 2n ** 60n, none: undefined, text: "'\0" },
    ];
    const client = await begin();
    const later = await shop.afterCommit(client);
    await later.actors.ledger.at(id).add(value);
    await later.actors.ledger.at(id).add(undefined);
    await later.workflows.order.at(id).start(value);
    await later.workflows.order.at(id).append('lines', 1);
    await later.workflows.order.at(id).notify('paid', 5n);
    await later.workflows.order.at('other').start(undefined);
    await later.workflows.order.at('other').cancel();
    const job = await later.jobs.enqueue(shop.tasks.echo, value);
    await expect(later.delivered({ timeoutMs: 1_000 })).rejects.toMatchObject({
      code: 'ERR_OUTCOME_UNKNOWN',
    });
    expect(await shop.tokensOf(id)).toBeUndefined();
    await client.query('COMMIT');
    await later.delivered(patient);
    expect(await shop.tokensOf(id)).toStrictEqual([value, undefined]);
    expect(await shop.workflows.order.at(id, patient).result()).toEqual([value, 5n]);
    await expect(shop.workflows.order.at('other', patient).result()).rejects.toThrow('cancelled');
    expect(await shop.jobs.wait(job, patient)).toEqual(value);
    expect(await shop.sql('SELECT count(*) FROM inbox.entries')).toBe('0');
  },
);

test('a trigger sends and enqueues, and SQL is told at once what cannot be sent', async () => {
  const shop = await openShop();
  await shop.sql(
    'CREATE TABLE invoices (number int)',
    `CREATE FUNCTION invoiced() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      PERFORM inbox.send('ledger', 'a', 'add', jsonb_build_array(NEW.number));
      PERFORM inbox.enqueue('echo', to_jsonb(NEW), jsonb_build_object('id', 'mail ' || NEW.number, 'runAt', now()));
      RETURN NULL; END $$`,
    'CREATE TRIGGER invoiced AFTER INSERT ON invoices FOR EACH ROW EXECUTE FUNCTION invoiced()',
    'INSERT INTO invoices SELECT generate_series(1, 70)',
    "SELECT inbox.send('order', 'o', 'start', '[7]'), inbox.send('order', 'o', 'notify', '[\"paid\", 8]')",
    // Triggers are off in this mode, unless they are enabled always.
    "SET session_replication_role = replica; SELECT inbox.send('ledger', 'a', 'add', '[71]')",
  );
  await untilEmpty(shop);
  expect(await shop.tokensOf('a')).toEqual(Array.from({ length: 71 }, (_, at) => at + 1));
  expect(await shop.jobs.wait('mail 70', patient)).toEqual({ number: 70 });
  expect(await shop.workflows.order.at('o', patient).result()).toEqual([7, 8]);
  for (const [call, text] of [
    ["send('ledger', 'a', 'add', '{}')", 'a JSON array'],
    ["send('ledger', 'a', NULL)", 'method needs'],
    ["send('ledger', '', 'add')", 'the name and the id'],
    ["send('ledger', 'a', 'add', '[{\"n\": 9007199254740993}]')", 'would round'],
    ["enqueue('echo', to_jsonb(repeat('x', 1048576)))", 'more than 1 MiB'],
    ["enqueue('echo', '1', '[]')", 'a JSON object'],
    [`send('ledger', 'a', 'add', '${nested(61)}')`, 'more than 60 levels'],
    [`enqueue('echo', '${nested(6_000)}')`, 'more than 60 levels'],
  ])
    await expect(shop.sql(`SELECT inbox.${call}`)).rejects.toThrow(text);
});

test('a rollback takes back the calls of a transaction, or of a savepoint', async () => {
  const shop = await openShop();
  const client = await begin();
  const later = await shop.afterCommit(client);
  await later.actors.ledger.at('a').add(1);
  await client.query('SAVEPOINT inner_part');
  const inner = await shop.afterCommit(client);
  await later.actors.ledger.at('a').add(2);
  await inner.actors.ledger.at('a').add(3);
  await client.query('ROLLBACK TO inner_part');
  await expect(inner.actors.ledger.at('a').add(4)).rejects.toMatchObject(invalid('has ended'));
  await later.actors.ledger.at('a').add(5);
  await client.query('COMMIT; BEGIN');
  const undone = await shop.afterCommit(client);
  await undone.actors.ledger.at('a').add(6);
  await client.query('ROLLBACK');
  await Promise.all([later, undone].map((one) => one.delivered(patient)));
  expect(await shop.tokensOf('a')).toEqual([1, 5]);
});

test('a late call counts neither alone nor with the next transaction, which it does not abort', async () => {
  const shop = await openShop();
  const client = await begin();
  const later = await shop.afterCommit(client);
  const blind = await shop.afterCommit(async (sql) => void (await client.query(sql)));
  await client.query('ROLLBACK');
  for (const one of [later, blind])
    await expect(one.actors.ledger.at('a').add('alone')).rejects.toMatchObject(invalid('has ended'));
  await client.query('BEGIN');
  const next = await shop.afterCommit(client);
  await expect(later.actors.ledger.at('a').add('late')).rejects.toMatchObject(invalid('has ended'));
  await next.actors.ledger.at('a').add('next');
  await client.query('COMMIT');
  const pooled = await shop.afterCommit((sql) => pool.query(sql));
  await expect(pooled.jobs.enqueue(shop.tasks.echo, 1)).rejects.toMatchObject(invalid('there was none'));
  await next.delivered(patient);
  expect(await shop.tokensOf('a')).toEqual(['next']);
});

test('Drizzle and Kysely pass their transactions, and no pool is taken', async () => {
  const shop = await openShop();
  const db = drizzle(pool);
  const kysely = new Kysely({
    dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString: postgres.url }) }),
  });
  const ways: Record<string, (work: (tx: object) => Promise<Later>) => Promise<Later>> = {
    drizzle: (work) => db.transaction((outer) => outer.transaction(work)),
    kysely: (work) => kysely.transaction().execute(work),
  };
  for (const [id, inTransaction] of Object.entries(ways)) {
    const add = async (tx: object, token: number): Promise<Later> => {
      const later = await shop.afterCommit(tx);
      await later.actors.ledger.at(id).add(token);
      return later;
    };
    await expect(
      inTransaction((tx) => add(tx, 1).then(() => Promise.reject(new Error('no')))),
    ).rejects.toThrow('no');
    const later = await inTransaction((tx) => add(tx, 2));
    await expect(later.actors.ledger.at(id).add(3)).rejects.toThrow();
    await later.delivered(patient);
    expect(await shop.tokensOf(id)).toEqual([2]);
  }
  for (const one of [pool, db, kysely, undefined as never])
    await expect(shop.afterCommit(one)).rejects.toMatchObject(invalid('no pool'));
  await kysely.destroy();
});

test('a mistake is found before anything is stored', async () => {
  const shop = await openShop();
  const client = await begin();
  const later = await shop.afterCommit(client);
  const { ledger } = later.actors;
  expectTypeOf(ledger.at('a').set).toEqualTypeOf<
    (flag: 'isClosed' | 'isBroken', value: boolean) => Promise<void>
  >();
  const mistakes: [() => unknown, string][] = [
    // @ts-expect-error
    [() => ledger.at('a').ad(1), 'no method "ad"'],
    // @ts-expect-error
    [() => ledger.transact(['a', 'b']).swap(), 'cannot call a transaction'],
    // @ts-expect-error
    [() => ledger.at('a').swap(), 'cannot call a transaction'],
    // @ts-expect-error
    [() => later.workflows.order.at('a').remove(), 'start, notify, append, cancel'],
    // @ts-expect-error
    [() => later.jobs.enqueue(shop.tasks.echo, 1, { timeoutMs: 5 }), 'timeoutMs'],
    [() => later.jobs.enqueue(shop.tasks.echo, 1, { delayMs: -1 }), 'delayMs'],
    [() => later.jobs.enqueue(new URL('file:///other.js'), 1), 'one of the tasks'],
    [() => later.workflows.order.at('a').notify(''), 'name'],
    [() => ledger.at('').add(1), 'id'],
    [() => ledger.at('a\0').add(1), 'U+0000'],
    [() => ledger.at('a').add('x'.repeat(2 ** 20)), 'too large'],
  ];
  for (const [mistake, text] of mistakes)
    await expect(async () => mistake()).rejects.toMatchObject(invalid(text));
  await ledger.at('a').add('x'.repeat(100_000));
  await expect(later.delivered({ signal: AbortSignal.abort() })).rejects.toMatchObject({
    code: 'ERR_ABORTED',
  });
  await eventually(() => expect(later.delivered({ timeoutMs: 200 })).rejects.toThrow('is still open'));
  await client.query('COMMIT');
  await later.delivered(patient);
  expect(await shop.tokensOf('a')).toHaveLength(1);
  await shop.close();
  await expect(later.delivered()).rejects.toMatchObject({ code: 'ERR_STOPPED' });
});

describe('the order is that of the commits', () => {
  const immediate = 'SET CONSTRAINTS ALL IMMEDIATE';
  test('also where SET CONSTRAINTS comes before or after the calls', async () => {
    const shop = await openShop();
    await shop.close();
    const send = (token: number) => `SELECT ${shop.schema}.send('ledger', 'a', 'add', '[${token}]')`;
    const ways = [
      [send(2), send(3)],
      [immediate, send(2), send(3)],
      [send(2), immediate, send(3), immediate],
      [`${send(2)}; ${send(3)}; ${immediate}`],
      [send(2), send(3), `DO $$ BEGIN EXECUTE 'SET CON' || 'STRAINTS ALL IMMEDIATE'; END $$`],
    ];
    for (const statements of ways) {
      const client = await begin();
      for (const text of statements) await client.query(text);
      await postgres.sql(send(1));
      await client.query('COMMIT');
      await postgres.sql(`BEGIN; ${send(4)}; ${immediate}; COMMIT`);
      const order = 'SELECT string_agg(args->>0, null ORDER BY number) FROM inbox.entries WHERE number > 0';
      expect(await shop.sql(order, 'DELETE FROM inbox.entries'), statements.join()).toBe('1234');
    }
  });

  test('a prepared transaction counts when it is committed, and serializable ones do not conflict', async () => {
    const shop = await openShop();
    const clients = [await begin(postgres.url, 'BEGIN'), await begin(postgres.url, 'BEGIN')];
    const laters = await Promise.all(clients.map((client) => shop.afterCommit(client)));
    for (const token of [1, 2])
      for (const [at, later] of laters.entries()) await later.actors.ledger.at('a').add(10 * at + token);
    for (const [at, client] of clients.entries()) await client.query(`PREPARE TRANSACTION 'part ${at}'`);
    const delivered = Promise.all(laters.map((later) => later.delivered(patient)));
    expect(await Promise.race([delivered, sleep(300, 'waits')])).toBe('waits');
    await postgres.sql("ROLLBACK PREPARED 'part 0'", "COMMIT PREPARED 'part 1'");
    await delivered;
    expect(await shop.tokensOf('a')).toEqual([11, 12]);
  });
});

test('a refused entry stays, does not count, and lets the later ones go on', async () => {
  const shop = await openShop();
  const later = await commit(shop, async ({ actors }) => {
    await actors.ledger.at('a').refuse(1n);
    await actors.ledger.at('a').add(2);
  });
  const error = await later.delivered(patient).catch((thrown: unknown) => thrown);
  expect(Closed.from(error)).toEqual({ code: 'CLOSED', message: 'it is refused', details: { token: 1n } });
  expect(await shop.tokensOf('a')).toEqual([2]);
  expect(shop.warnings).toContainEqual(
    expect.stringMatching(/inbox is refused: the call "refuse" of "ledger" "a"/),
  );

  await shop.jobs.enqueue(shop.tasks.echo, 1, { id: 'taken', ...patient });
  const refused = {
    "send('order', 'o', 'cancel')": 'does not exist',
    "send('order', 'o', 'notify', '[\"paid\", 1]')": 'does not exist',
    "send('order', 'o', 'append', '[\"lines\", 1]')": 'does not exist',
    "send('order', 'o', 'start', '[1]')": undefined,
    "send('order', 'o', 'start', '[2]')": 'another input',
    "send('order', 'o', 'take')": 'no method',
    "send('ledger', 'a', 'swap')": 'cannot call a transaction',
    "send('ledger', 'a', 'add', '[{\"__proto__\": 1}]')": '__proto__',
    [`send('ledger', 'a', 'add', '${nested(60)}')`]: 'nesting',
    [`send('counter', 'a', 'add', '${nested(59)}')`]: undefined,
    "send('echo', 'a', 'run')": 'echo is a task',
    "enqueue('ledger')": 'ledger is no task',
    "enqueue('echo', '2', '{\"id\": \"taken\"}')": 'taken',
    "enqueue('echo', '2', '{\"retries\": -1}')": 'retries',
  };
  await shop.sql(
    'DELETE FROM inbox.entries',
    `SELECT ${Object.keys(refused).map((call) => `inbox.${call}`)}`,
  );
  await untilEmpty(shop);
  expect((await shop.sql('SELECT error FROM inbox.entries ORDER BY number')).split('\n')).toEqual(
    Object.values(refused).flatMap((text) => (text === undefined ? [] : expect.stringContaining(text))),
  );
});
