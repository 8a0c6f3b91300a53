/** What bounds the use of the database by rows. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { breaksIn, eventually, onRows, patient, type RealPostgres, Site, times, until } from './site.ts';

const shared = new Site();
let server: RealPostgres;
beforeAll(async () => {
  server = await shared.server('log_statement=all', 'log_parameter_max_length=0');
});
afterAll(() => shared[Symbol.asyncDispose]());

describe.concurrent('actors in rows', () => {
  test('a full disk fails a call at once, a delayed commit shortens no key, and no statement holds an id or a name', async () => {
    await using site = new Site();
    const { actors } = await site.app(onRows(server, { schema: 'full' }));
    const secret = actors.at('secret', { ...patient, idempotencyKey: 'secret' });
    await secret.charge();
    await server.sql(`CREATE FUNCTION no_room() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
      CREATE TRIGGER no_room BEFORE UPDATE ON "full".actor_states FOR EACH ROW EXECUTE FUNCTION no_room()`);
    await expect(actors.at('secret', patient).charge()).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
    expect([await secret.charge(), (await actors.get('secret', patient))?.owed]).toEqual([1, 1]);
    await server.sql('DROP FUNCTION no_room CASCADE');
    expect(await actors.at('secret', patient).charge()).toBe(2);

    // The second key is as if the clocks had not agreed, so a poll that has waited behind the commit dates it.
    const blocker = await site.session(server);
    await blocker.query('BEGIN; SELECT FROM "full".actor_writers FOR UPDATE');
    await blocker.query('UPDATE "full".actor_keys SET expires = -86400000 WHERE expires > 0');
    const delayed = actors.at('secret', { ...patient, idempotencyKey: 'delayed' }).charge();
    await sleep(4_500);
    const releasedAtMs = Date.now();
    await blocker.query('COMMIT');
    expect(await delayed).toBe(3);
    await until(server, 'min(expires) > 0 FROM "full".actor_keys');
    expect(Number(await server.sql('SELECT min(expires) FROM "full".actor_keys'))).toBeGreaterThanOrEqual(
      releasedAtMs + 86_400_000,
    );
    expect(server.log.join()).toContain('actor_exchange_1($1');
    expect(server.log.filter((line) => /secret|736563726574|account/.test(line))).toEqual([]);
  });

  test('late loads use further connections up to the option, idle ones close, and refused ones fail nothing', {
    tags: ['long'],
  }, async () => {
    await using site = new Site();
    const own = await site.server();
    // Another instance creates the actors, and each is called once, because a known actor would need no load.
    const creator = await site.app(onRows(own));
    await times(128, (n) => creator.actors.at(`${n}`, patient).charge());
    await creator.cluster.stop();
    const { actors, warnings } = await site.app(onRows(own, { connectionsMax: 5 }));
    const connections = "count(*) FROM pg_stat_activity WHERE usename = 'shop'";
    const chargeFrom = (first: number) => times(64, (n) => actors.at(`${first + n}`, patient).charge());
    // A policy stands for a slow disk.
    await own.sql(`ALTER TABLE quorate.actor_states ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
      CREATE POLICY slow ON quorate.actor_states USING (pg_sleep(0.002)::text = '')`);
    await chargeFrom(0);
    await until(own, `5 = ${connections}`);
    await until(own, `2 = ${connections}`);
    await own.sql('ALTER ROLE shop CONNECTION LIMIT 2');
    expect(await chargeFrom(64)).toEqual(Array(64).fill(2));
    await eventually(() => expect(own.log.join()).toContain('too many connections'));
    expect(warnings.filter((line) => line.includes('connection'))).toEqual([]);
  });

  test('commits are trimmed, and a quiet writer leaves the list without a break', async () => {
    await using site = new Site();
    const own = await site.server();
    const address = await site.address(own);
    const [quiet, busy] = await Promise.all([site.app(onRows(address)), site.app(onRows(own))]);
    const work = async (commits: number): Promise<void> => {
      for (let left = commits; left > 0; left--) await busy.actors.at('ada', patient).look();
    };
    await quiet.actors.at('ada', patient).charge();
    await busy.actors.at('ada', patient).time();
    address.leadTo(undefined);
    await own.sql("UPDATE quorate.actor_commits SET made = made - interval '8 days' WHERE writer <> ''");
    await work(126);
    expect(
      await own.sql(
        'SELECT count(*) FROM quorate.actor_writers',
        'SELECT count(*) < 75 FROM quorate.actor_commits WHERE home > 0',
      ),
    ).toBe('1\nt');
    address.leadTo(own);
    expect((await quiet.actors.get('ada', patient))?.owed).toBe(1);
    await own.sql(
      "UPDATE quorate.actor_commits SET retired = retired - interval '8 days' WHERE writer <> ''",
    );
    await work(64);
    expect(await own.sql('SELECT count(retired) FROM quorate.actor_commits')).toBe('0');
    expect([await quiet.actors.at('ada', patient).charge(), await breaksIn(own)]).toEqual([2, 0]);
  });

  test('polls work off many timers and keys, and the claims of an instance that has ended', async () => {
    await using site = new Site();
    const { actors } = await site.app(onRows(server, { schema: 'polled' }));
    await times(1_100, (n) => actors.at(`${n}`, { ...patient, idempotencyKey: 'once' }).set('vanish', 3_000));
    // One claim is from before the clocks were set back. The keys are as if the clocks had not agreed.
    await server.sql(
      "UPDATE polled.actor_wakes SET claimer = 'ended', due = due + CASE id WHEN '1099' THEN 86400000 ELSE 0 END WHERE id IN ('1098', '1099')",
      'UPDATE polled.actor_keys SET expires = -1 WHERE expires > 0',
    );
    for (const table of ['states', 'wakes', 'keys'])
      await until(server, `count(*) = 0 FROM polled.actor_${table} WHERE id <> ''`);
    expect(await actors.get('1099', patient)).toBeUndefined();
  });
});
