/** Entries that need attention, the owner of the inbox, its rights, and what its polling costs. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { internalsOfOpened } from '@quorate/services/actors/durable-actors';
import { runsOfOpened } from '@quorate/services/workflows/workflows';
import { expect, onTestFinished, test, vi } from 'vitest';
import { quorateCommand } from '../../../../../test/install/embed/room-app.ts';
import { password, urlOf } from '../../../../storage/test/stores/postgres/real-postgres.ts';
import {
  begin,
  commit,
  eventually,
  folder,
  openShop,
  patient,
  postgres,
  type Shop,
  useShops,
} from './shop.ts';

useShops();

async function quorate(...args: string[]): Promise<string> {
  const env = { ...process.env, QUORATE_INBOX_URL: postgres.url };
  return (await promisify(execFile)(process.execPath, [quorateCommand, ...args], { env })).stdout;
}

const send = (id: string, method: string, ...args: unknown[]): string =>
  `SELECT inbox.send('ledger', '${id}', '${method}', '${JSON.stringify(args)}')`;
const problemsOf = async (shop: Shop) => (await shop.cluster.health({ timeoutMs: 20_000 })).problems;
const until = (shop: Shop, condition: string) =>
  eventually(async () => expect(await shop.sql(`SELECT ${condition}`), condition).toBe('t'));

/** As if an instance had claimed these entries two days ago, and had been killed. */
const interrupted = (...statements: string[]): string =>
  `BEGIN; ${statements.join('; ')};
  UPDATE inbox.entries SET claims = 1, in_doubt_since = now() - interval '2 days' WHERE number = 0 AND args->>0 <> 'behind'; COMMIT`;

test('the health, the metrics, the command and the console show each kind of trouble, and cure it', async () => {
  const storage = { postgres: { ...postgres.newPrefix(), actors: 'rows' as const } };
  const shop = await openShop({ storage, inbox: true });
  const { ledger } = shop.actors;
  await Promise.all([
    ledger.at('closed', patient).set('isClosed', true),
    ledger.at('broken', patient).set('isBroken', true),
  ]);
  const refused = await shop.sql(send('closed', 'add', 1));
  const failing = await shop.sql(send('broken', 'add', 1));
  await shop.sql(
    send('broken', 'add', 2),
    interrupted(send('lost', 'add', 1), send('lost', 'add', 'behind')),
    "SELECT inbox.send('unknown', 'a', 'add')",
    "UPDATE inbox.entries SET sent_at = now() - interval '2 minutes' WHERE name = 'unknown'",
  );
  await eventually(async () =>
    expect(await problemsOf(shop)).toEqual([
      expect.stringMatching(`^1 entry of the inbox is refused.*the ledger is closed.*inbox retry ${refused}`),
      expect.stringMatching(/^1 entry of the inbox is doubtful.*"lost"/),
      expect.stringMatching(/^1 entry of the inbox is failing.*"broken": .*broken/),
      expect.stringMatching(/^1 entry of the inbox is waiting for over a minute.*"unknown"/),
    ]),
  );
  const metrics = await shop.cluster.prometheus({ timeoutMs: 20_000 });
  for (const line of [
    'ledger",state="waiting"} 3',
    'ledger",state="doubtful"} 1',
    'ledger",state="refused"} 1',
    'echo",state="waiting"} 0',
  ])
    expect(metrics).toContain(`quorate_inbox_entries{name="${line}\n`);
  expect(metrics).toMatch(/quorate_inbox_oldest_waiting_seconds\{name="unknown"\} 1\d\d/);
  await (await commit(shop, ({ actors }) => actors.ledger.at('free').add(1))).delivered(patient);
  expect(await Promise.all(['closed', 'broken', 'lost', 'free'].map(shop.tokensOf))).toEqual([
    [],
    [],
    undefined,
    [1],
  ]);

  expect(await quorate('inbox')).toMatch(/ledger +3 +1 +1 +\d+ s/);
  const doubtful = JSON.parse(await quorate('inbox', 'list', '--state', 'doubtful', '--json'));
  expect(doubtful).toMatchObject({ id: 'lost', isInDoubt: true });
  folder.write('quorate.json', { storage });
  expect(JSON.parse(await quorate('status', '--json')).warnings).toEqual(
    ['refused', 'doubtful', 'failing', 'waiting'].map((kind) => expect.stringContaining(`inbox is ${kind}`)),
  );
  await ledger.at('closed', patient).set('isClosed', false);
  expect(await quorate('inbox', 'retry', refused)).toContain(
    'Sent the call "add" of "ledger" "closed" again.',
  );
  expect(await quorate('inbox', 'drop', failing)).toContain('Dropped the call');
  await expect(quorate('inbox', 'drop', failing)).rejects.toThrow('has no entry');
  await expect(quorate('inbox', 'drop', "' OR true --")).rejects.toThrow('the UUID');
  await ledger.at('broken', patient).set('isBroken', false);

  const child = spawn(process.execPath, [quorateCommand, 'console', '--write', '--json']);
  onTestFinished(() => void child.kill('SIGKILL'));
  const { url } = JSON.parse(String((await once(child.stdout, 'data'))[0]));
  const { tables } = (await (await fetch(new URL('list/inbox?prefix=ledger', url))).json()) as {
    tables: { title: string; rows: { buttons: { action: object }[] }[] }[];
  };
  const action = tables.find(({ title }) => title === 'Doubtful')?.rows[0]?.buttons[0]?.action;
  expect(action).toEqual({ name: 'retry-entry', target: doubtful.key });
  let updates = '';
  for await (const bytes of (await fetch(new URL('updates', url))).body ?? []) {
    updates += Buffer.from(bytes);
    if (updates.includes('1 entry of the inbox is doubtful')) break;
  }
  const headers = { 'content-type': 'application/json', origin: new URL(url).origin };
  const response = await fetch(new URL('action', url), {
    method: 'POST',
    headers,
    body: JSON.stringify(action),
  });
  expect(await response.text()).toContain('again');

  await shop.sql("DELETE FROM inbox.entries WHERE name = 'unknown'");
  await until(shop, 'count(*) = 0 FROM inbox.entries');
  expect(await Promise.all(['closed', 'broken', 'lost'].map(shop.tokensOf))).toEqual([
    [1],
    [2],
    [1, 'behind'],
  ]);
  expect(await problemsOf(shop)).toEqual([]);
});

test.each(['rows', 'log'] as const)(
  'a repeated entry gets the answer of its key, however old, in the %s',
  async (actors) => {
    const shop = await openShop({ storage: { postgres: { ...postgres.newPrefix(), actors } } });
    const taken = shop.workflows.order.at('taken', patient);
    await taken.start(0);
    await shop.sql(
      'CREATE TABLE inbox.copies (LIKE inbox.entries)',
      `BEGIN; ${send('a', 'add', 1)}; ${send('a', 'refuse', 2)}; SELECT inbox.enqueue('echo', '3'),
      inbox.send('order', 'o', 'cancel'), inbox.send('order', 'o', 'append', '["lines", 4]'),
      inbox.send('order', 'o', 'start', '[5]'), inbox.send('order', 'o', 'append', '["lines", 6]'),
      inbox.send('order', 'taken', 'start', '[1]');
    INSERT INTO inbox.copies SELECT * FROM inbox.entries; COMMIT`,
    );
    const left = "string_agg(method || ' ' || state, ', ' ORDER BY method) FROM inbox.entries";
    const isRefused = `'append refused, cancel refused, refuse refused, start refused' = ${left}`;
    await until(shop, isRefused);
    // By now the refused calls of the runs would succeed, and a frozen instance may still make them.
    await taken.remove({ force: true });
    for (const age of ['1 second', '2 days']) {
      await shop.sql(`DELETE FROM inbox.entries; UPDATE inbox.copies SET claims = 1, in_doubt_since = now() - interval '${age}';
      INSERT INTO inbox.entries SELECT * FROM inbox.copies`);
      await until(shop, "bool_and(state <> 'waiting') FROM inbox.entries");
      expect(await shop.sql(`SELECT ${isRefused}`), age).toBe('t');
      await until(shop, 'count(*) = 4 FROM inbox.entries');
    }
    expect(await shop.tokensOf('a')).toEqual([1]);
    const events = [];
    for await (const event of shop.workflows.order.history('o', patient)) events.push(event);
    expect(events).toHaveLength(2);
    expect(await shop.workflows.order.get('taken', patient)).toBeUndefined();
    // Code with another version repeats both starts.
    await taken.start(0);
    await shop.sql(`DELETE FROM inbox.entries WHERE method = 'start'; UPDATE inbox.copies SET args = args || '{"version": 9}';
      INSERT INTO inbox.entries SELECT * FROM inbox.copies WHERE method = 'start'`);
    await until(shop, isRefused);
    // A job never waits for an operator.
    await shop.sql(interrupted(`SELECT inbox.enqueue('echo', '7', '{"id": "lost"}')`));
    await until(shop, 'count(*) = 4 FROM inbox.entries');
    expect(await shop.jobs.wait('lost', patient)).toBe(7);
  },
);

test.each(['rows', 'log'] as const)(
  'a call that was claimed long ago has no effect, in the %s',
  async (actors) => {
    const shop = await openShop({ storage: { postgres: { ...postgres.newPrefix(), actors } } });
    await shop.workflows.order.at('o', patient).start(0);
    // To the thread of the node, this is a call that has lain in its mailbox for seven hours.
    const past = vi.spyOn(shop.cluster.clock, 'wallMs').mockImplementation(() => Date.now() - 7 * 3_600_000);
    onTestFinished(() => past.mockRestore());
    await (await commit(shop, () => undefined)).delivered(patient);
    await shop.sql(send('a', 'add', 1), `SELECT inbox.send('order', 'o', 'append', '["lines", 4]')`);
    await until(shop, "count(*) = 2 FROM inbox.entries WHERE error LIKE '%so late%' AND state = 'waiting'");
    expect(await shop.tokensOf('a')).toBeUndefined();
    past.mockRestore();
    await until(shop, 'count(*) = 0 FROM inbox.entries');
    expect(await shop.tokensOf('a')).toEqual([1]);
  },
);

test('a commit of rows that arrives after the expiry of its call stores nothing', async () => {
  const shop = await openShop();
  const { ledger } = shop.actors;
  await ledger.at('other', patient).add(0);
  // The load passes this lock, and the commit waits for it.
  const blocker = await begin();
  await blocker.query('LOCK quorate.actor_states IN SHARE MODE');
  const expiresAtMs = Date.now() + 1_000;
  const methods = internalsOfOpened.get(ledger)?.until(expiresAtMs, 'a', { idempotencyKey: 'k', ...patient });
  const outcome = Reflect.get(Object(methods), 'add')(1).catch((error: unknown) => error);
  await blocker.query('SELECT pg_sleep_until(to_timestamp($1))', [expiresAtMs / 1_000 + 0.05]);
  await blocker.query('COMMIT');
  expect(await outcome).toMatchObject({
    code: 'ERR_OUTCOME_UNKNOWN',
    message: expect.stringContaining('so late'),
  });
  expect(await shop.tokensOf('a')).toBeUndefined();
});

test('a job whose id is taken is not refused while an earlier attempt may store it, and holds back no other', async () => {
  const shop = await openShop();
  const enqueue = (input: number) => `SELECT inbox.enqueue('echo', '${input}', '{"id": "taken"}')`;
  await shop.jobs.enqueue(shop.tasks.echo, 1, { id: 'taken', ...patient });
  await shop.sql(interrupted(enqueue(2)), enqueue(3), enqueue(1));
  await until(
    shop,
    "string_agg(args->>0 || ' ' || state, ', ' ORDER BY number) = '2 doubtful, 3 refused' FROM inbox.entries",
  );
});

test('an append in doubt is refused only once its key keeps that', async () => {
  const shop = await openShop();
  const runs = runsOfOpened.get(shop.workflows.order) ?? expect.unreachable();
  // A leader of 0.9.0 ignores the argument that asks for a verdict.
  const asFormerly = vi.spyOn(runs, 'forActor').mockImplementation((_, args) => args);
  await shop.sql(`BEGIN; SELECT inbox.send('order', 'absent', 'append', '["lines", 4]');
    UPDATE inbox.entries SET claims = 1, in_doubt_since = now(); COMMIT`);
  await until(shop, 'error IS NOT NULL FROM inbox.entries');
  expect(await shop.sql('SELECT state FROM inbox.entries')).toBe('waiting');
  asFormerly.mockRestore();
  await until(shop, "state = 'refused' FROM inbox.entries");
});

test('a refusal that no key keeps is void once another instance has claimed the entry', async () => {
  const shop = await openShop();
  await shop.close();
  const key = await shop.sql("SELECT inbox.enqueue('echo')", 'UPDATE inbox.entries SET claims = 2');
  const stateAfter = (claims: number) =>
    shop.sql(
      `SELECT inbox.settle('{}', '${JSON.stringify([{ key, claims, round: 0, verdict: 'refused', isUnkept: true }])}')`,
      'SELECT state FROM inbox.entries',
    );
  expect([await stateAfter(1), await stateAfter(2)]).toEqual(['waiting', 'refused']);
});

test("an operator's open transaction holds back only the receiver whose entry it has locked", async () => {
  const shop = await openShop();
  await shop.sql(`BEGIN; ${send('a', 'add', 1)}; ${send('a', 'add', 2)};
    UPDATE inbox.entries SET due_at = now() + interval '1 s' WHERE args = '[1]'; COMMIT`);
  const operator = await begin();
  const { rowCount } = await operator.query(
    `SELECT FROM ${shop.schema}.entries WHERE args = '[1]' FOR UPDATE`,
  );
  await until(shop, 'coalesce(bool_and(due_at < now()), true) FROM inbox.entries');
  await (await commit(shop, ({ actors }) => actors.ledger.at('b').add(1))).delivered(patient);
  // On a busy machine, the entry may have been taken before the lock.
  if (rowCount === 1) expect(await shop.tokensOf('a')).not.toEqual([2]);
  await operator.query('COMMIT');
  await eventually(async () => expect(await shop.tokensOf('a')).toEqual([1, 2]));
});

test('other data has to adopt the inbox, which keeps its entries and stops the former owner', async () => {
  const inbox = { schema: 'adopted' };
  const former = await openShop({ inbox });
  const { code, message } = await openShop({ inbox }).catch((error) => error);
  expect(code).toBe('ERR_FOREIGN_DATA');
  const stored = postgres.newPrefix();
  await expect(
    openShop({ storage: 'memory', inbox: { url: postgres.url, ...inbox } }).then(() => 0),
  ).rejects.toThrow('belongs to');
  expect(message).toContain('inbox.schema');
  const storage = (url: string) => ({ postgres: { ...stored, url } });
  const refusal = await openShop({ inbox, storage: storage(postgres.url) }).catch((error) => error);
  await postgres.sql(refusal.message.split('run: ')[1]);
  await former.sql(send('a', 'add', 1));
  await expect(commit(former, () => undefined)).rejects.toThrow('another cluster has taken over');
  await eventually(async () =>
    expect(await problemsOf(former)).toEqual([expect.stringContaining('taken over')]),
  );
  const next = await openShop({ inbox, storage: storage(postgres.url) });
  await until(next, 'count(*) = 0 FROM inbox.entries');
  expect([await former.tokensOf('a'), await next.tokensOf('a')]).toEqual([undefined, [1]]);
});

test('the options are checked without showing a URL', async () => {
  for (const [inbox, text] of [
    [postgres.url, 'an object with url or schema'],
    [{ url: undefined }, 'inbox.url'],
    [{ url: `mysql://shop:${password}@localhost/shop` }, 'inbox.url'],
    [{ schema: 'x'.repeat(64) }, 'inbox.schema'],
    [{ schema: 'quorate' }, 'another schema'],
    [{ shema: 'x' }, 'inbox.shema'],
  ] as const) {
    const error = await openShop({ inbox: inbox as never }).catch((thrown) => thrown);
    expect(error).toMatchObject({ code: 'ERR_OPTION_INVALID', message: expect.stringContaining(text) });
    expect(error.message).not.toContain(password);
  }
});

test('a role that may create nothing runs on what `quorate schema` prints, and others may do only what they are granted', async () => {
  await postgres.sql(...['app', 'clerk'].map((role) => `CREATE ROLE ${role} LOGIN PASSWORD '${password}'`));
  const url = urlOf(postgres, { user: 'app' });
  const options = { inbox: { url, schema: 'granted' }, storage: { postgres: postgres.newPrefix() } };
  await expect(openShop(options)).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
  const grants = (await quorate('help', 'schema')).match(/GRANT[^;]*quorate_inbox TO shop;/g) ?? [];
  await postgres.sql(
    await quorate('schema', '--inbox-only', '--inbox', 'granted'),
    ...grants.map((grant) => grant.replace('quorate_inbox TO shop', 'granted TO app')),
    'GRANT USAGE ON SCHEMA granted TO clerk; CREATE SCHEMA own AUTHORIZATION clerk',
  );
  const shop = await openShop(options);
  const client = await begin(url);
  const later = await shop.afterCommit(client);
  await later.actors.ledger.at('a').add(1);
  await client.query('COMMIT');
  await later.delivered(patient);

  const asClerk = (...texts: string[]) => shop.sql('SET ROLE clerk', ...texts);
  const routines = `FROM pg_proc WHERE pronamespace = 'granted'::regnamespace`;
  expect(
    await shop.sql(`SELECT proname ${routines} AND has_function_privilege('clerk', oid, 'EXECUTE')`),
  ).toBe('');
  expect(await shop.sql(`SELECT DISTINCT proconfig[1] ${routines} AND prosecdef`)).toBe(
    'search_path=pg_catalog, pg_temp',
  );
  await shop.sql('GRANT EXECUTE ON FUNCTION inbox.send TO clerk');
  await expect(asClerk('SELECT args FROM inbox.entries')).rejects.toThrow('permission denied');
  await expect(asClerk("SELECT inbox.enqueue('echo')")).rejects.toThrow('permission denied');
  await asClerk(
    "CREATE FUNCTION own.gen_random_uuid() RETURNS uuid LANGUAGE sql AS 'SELECT null::uuid'",
    'SET search_path = own, pg_catalog',
    send('a', 'add', 2),
  );
  await eventually(async () => expect(await shop.tokensOf('a')).toEqual([1, 2]));
  // The whole output stays usable for a role that owns only the schema of the storage.
  await asClerk(await quorate('schema', 'own', '--inbox', 'absent'));
});

test('an idle inbox takes at most five statements a second, and a slow poll at most a tenth of the time', async () => {
  const shop = await openShop();
  const statementsIn = async (ms: number): Promise<number> => {
    const now = 'SELECT extract(epoch FROM clock_timestamp())';
    const [from, began] = [postgres.log.length, await postgres.sql(now)];
    await sleep(ms);
    const count = postgres.log
      .slice(from)
      .filter((line) => /(statement|execute).*/.test(line) && line.includes(shop.schema)).length;
    return count / (Number(await postgres.sql(now)) - Number(began));
  };
  await postgres.set('log_statement', 'all');
  onTestFinished(() => postgres.set('log_statement', 'none'));
  await eventually(async () => {
    const rate = await statementsIn(2_000);
    expect(rate).toBeGreaterThan(0);
    expect(rate).toBeLessThanOrEqual(5);
  });
  // Dead rows beside an old snapshot have this effect.
  await shop.sql(
    'ALTER FUNCTION inbox.settle RENAME TO former; CREATE FUNCTION inbox.settle(done uuid[], others jsonb) RETURNS void ' +
      "LANGUAGE sql AS 'SELECT pg_sleep(0.1); SELECT inbox.former(done, others)'",
  );
  let isOver = false;
  const waking = (async () => {
    const later = await shop.afterCommit(await begin());
    while (!isOver) await later.delivered({ timeoutMs: 20 }).catch(() => undefined);
  })();
  const rate = await statementsIn(3_000);
  isOver = true;
  await waking;
  expect(rate).toBeLessThan(2);
});
