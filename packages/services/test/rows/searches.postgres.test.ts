/** The cursors and marks of the searches only save work: nothing is lost or reordered, with or without routines that know them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { schemaScriptFor } from '@quorate/cluster/store/format/schema-script';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { skipJobs, startClerks } from './clerks.ts';
import { eventually, installForRole, onRows, patient, type RealPostgres, Site, until } from './site.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('fsync=off');
});
afterAll(() => shared[Symbol.asyncDispose]());

describe.concurrent.each([
  ['of this release', 'current'],
  ['of 0.6.0', 'earlier'],
])('on the routines %s', (_, schema) => {
  const isCurrent = schema === 'current';
  const kind = `(SELECT kind FROM ${schema}.actor_kinds WHERE name = 'account' ORDER BY kind DESC LIMIT 1)`;
  const count = (table: string, where = 'true') =>
    `(SELECT count(*) FROM ${schema}.actor_${table} WHERE kind = ${kind} AND ${where})`;
  /** The outsider lacks `account` and a relay, so only the polls of the other instance can find what it commits. */
  let [main, outsider]: Awaited<ReturnType<typeof startClerks>>[] = [];
  const at = (id: string, app = main) => (app ?? expect.unreachable()).actors.at(id, patient);
  const heard = <Word>(id: string, length: number) =>
    eventually(async () => {
      const words = (await main?.actors.get(id, patient))?.heard;
      expect(words).toHaveLength(length);
      return words as Word[];
    });

  beforeAll(async () => {
    const dump = readFileSync(new URL('./format-2.sql', import.meta.url), 'utf8');
    await installForRole(server, schema, isCurrent ? undefined : dump.replaceAll('quorate', schema));
    await server.sql(`CREATE FUNCTION ${schema}.hold() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
      AS $$ BEGIN PERFORM pg_advisory_xact_lock(7, ${Number(isCurrent)}); RETURN NULL; END $$`);
    const postgres = onRows(server, { schema, prefix: '/searches' });
    main = await startClerks(shared, postgres, ['account']);
    outsider = await startClerks(shared, postgres, ['other'], { relays: false });
  });

  /** The commit that `begin` causes has drawn its numbers, and stays open during `pass`. */
  async function holding(
    table: string,
    when: string,
    begin: () => Promise<unknown>,
    pass: () => Promise<unknown>,
  ) {
    await using site = new Site();
    const session = await site.session(server);
    await server.sql(`CREATE OR REPLACE TRIGGER hold AFTER INSERT ON ${schema}.actor_${table} FOR EACH ROW
      WHEN (new.kind = ${await server.sql(`SELECT ${kind}`)} AND ${when}) EXECUTE FUNCTION ${schema}.hold()`);
    await session.query(`BEGIN; SELECT pg_advisory_xact_lock(7, ${Number(isCurrent)})`);
    const held = begin();
    await until(
      server,
      `count(*) > 0 FROM pg_locks WHERE locktype = 'advisory' AND objid = ${Number(isCurrent)} AND NOT granted`,
    );
    await pass();
    await session.query('COMMIT');
    await held;
  }

  /** The second load finds a lane far beyond the held one. */
  async function passMail(to: string): Promise<void> {
    await at(`hare of ${to}`).post('account', to, 'hear', 100);
    await heard(to, 100);
    await at(`hare of ${to}`).post('account', to, 'hear');
    await heard(to, 101);
  }

  test.sequential('messages whose commit is open while a cursor passes arrive, and before later ones', async () => {
    const post = () => at('snail', outsider).post('account', 'hub', 'hear', 2);
    await holding('messages', "position('snail' IN new.body) > 0", post, () => passMail('hub'));
    await post();
    expect((await heard('hub', 105)).slice(101)).toEqual([0, 1, 2, 3].map((turn) => ['snail', turn]));
  });

  test.sequential('a reply whose commit is open while a cursor passes arrives', async () => {
    const ask = () => at('asker').post('other', 'sloth', 'hear', 1, { reply: 'answered' });
    await holding('messages', "position('sloth' IN new.body) > 0", ask, () => passMail('asker'));
    expect((await heard('asker', 102)).at(-1)).toMatchObject({ ok: true, value: 1 });
  });

  test.sequential('a job whose commit is open while others pass reaches its queue before the next of its actor', async () => {
    await using site = new Site();
    const address = await site.address(server);
    const postgres = onRows(address, { schema, prefix: '/searches' });
    const enqueuer = await startClerks(site, postgres, ['account'], { relays: false });
    await at('courier').order(null);
    await heard('courier', 1);
    let first: Promise<unknown> | undefined;
    const begin = async (): Promise<void> => {
      first = at('tortoise', enqueuer).order('first');
    };
    await holding('jobs', "new.id = 'tortoise' AND new.stage = 0", begin, async () => {
      // The commit goes on without its instance, which would otherwise number the job itself.
      address.leadTo(undefined);
      await server.sql(skipJobs(schema));
      await at('courier').order(null);
      await heard('courier', 2);
    });
    await at('tortoise').order('second');
    const outcomes = await heard<{ value: [input: string, id: string] }>('tortoise', 2);
    const numbers = new Map(outcomes.map(({ value: [input, id] }) => [input, Number(id.split('-').at(-1))]));
    expect(numbers.get('second')).toBe((numbers.get('first') ?? 0) + 1);
    address.leadTo(server);
    await first;
  });

  test.sequential('the rest of an old lane follows its retry', async () => {
    await at('early').post('account', 'door', 'knock');
    await at('early').post('account', 'door', 'hear', 2);
    await passMail('door');
    await at('door').open();
    expect((await heard('door', 104)).slice(101)).toEqual([0, 1, 2].map((turn) => ['early', turn]));
  });

  test.sequential('a backlog of slow messages and timers rests in the tables, lets quick work pass, and is worked off', async () => {
    const file = join(server.folder, `${schema}-hurry`);
    await at('crier').broadcast('lingerLater', 300, file, 'sleeper');
    await at('crier').broadcast('linger', 300, file);
    if (isCurrent) {
      const marked = (table: string, where = 'true') => count(table, `claimer LIKE 'shed%' AND ${where}`);
      // Claims last for two seconds, so no poll has touched these for longer than that.
      const isResting = 'due < extract(epoch FROM clock_timestamp()) * 1000 - 3000';
      await until(server, `${marked('lanes', isResting)} > 50 AND ${marked('wakes', isResting)} > 50`);
    }
    await at('crier').broadcast('linger', 40, file, 'latecomer');
    // The commit of their messages has marked these lanes, and nothing has written them since.
    const isUntouched = `actor_lanes.xmin = (SELECT xmin FROM ${schema}.actor_messages ORDER BY number DESC LIMIT 1)`;
    if (isCurrent)
      expect(await server.sql(`SELECT ${count('lanes', `claimer LIKE 'shed%' AND ${isUntouched}`)}`)).toBe(
        '40',
      );
    await at('bystander', outsider).post('account', 'friend', 'hear');
    await heard('friend', 1);
    expect(Number(await server.sql(`SELECT ${count('messages')}`))).toBeGreaterThan(0);
    writeFileSync(file, '');
    await until(server, `${count('messages')} + ${count('wakes')} = 0`);
    const warnings = main?.warnings.filter((line) => line.includes('routines'));
    expect(warnings).toHaveLength(isCurrent ? 0 : 1);
  });
});

test('a wake that a restore has written can be shed after its claim', async () => {
  await server.sql(await schemaScriptFor('restored'));
  const poll = (shed: readonly object[]) =>
    `SELECT restored.actor_poll_1('me', '${JSON.stringify({ nowMs: 9, kinds: [{ kind: 7, wakesFromMs: 0, shed }] })}')`;
  await server.sql(
    "INSERT INTO restored.actor_wakes (kind, id, due) VALUES (7, 'ada', 5)",
    poll([]),
    poll([{ mark: 'shed slow', most: 0, wakes: ['ada'], lanes: [] }]),
  );
  expect(await server.sql('SELECT claimer, since FROM restored.actor_wakes')).toBe('shed slow|5');
});
