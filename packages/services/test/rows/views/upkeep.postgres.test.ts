/** What only rows have: late timers, the vacuum, estimates, the purge after a removal, gaps in the feed, and their polls. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Jobs } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../../../core/test/eventually.ts';
import { patient, type RealPostgres, Site, times, until } from '../site.ts';
import { farMs, homes, inspect, openBoards, startBoards, storageOf } from './boards.ts';

test.concurrent('an idle instance with several definitions, jobs and watches sends at most twice the statements of the log', {
  tags: ['long'],
}, async () => {
  await using site = new Site();
  const server = await site.server('fsync=off', 'log_statement=all', 'log_parameter_max_length=0');
  const names = ['one', 'two', 'three'];
  const rest = async (home: (typeof homes)[number]) => {
    const { cluster } = await startBoards(site, storageOf(home, server), names);
    const jobs = await Jobs.open(cluster, { ...patient, work: [] });
    for (const name of names) {
      const boards = await openBoards(cluster, name, jobs);
      await boards.at('ada', patient).postAt(farMs);
      await boards.at('ada', patient).order(1);
      await boards.watch('ada')[Symbol.asyncIterator]().next();
    }
  };
  await Promise.all(homes.map(rest));
  // The polls slow down over some seconds. Only a time in which the log has come to rest counts.
  await eventually(async () => {
    const from = server.log.length;
    await sleep(5_000);
    const [log = 0, rows = 0] = homes.map(
      (home) => server.log.slice(from).join('\n').split(` "${home}".`).length - 1,
    );
    expect(log).toBeLessThan(30);
    expect(rows).toBeGreaterThan(log);
    expect(rows).toBeLessThanOrEqual(2 * log);
  });
});

describe.concurrent('an instance on rows', () => {
  const site = new Site();
  let server: RealPostgres;
  let cluster: Awaited<ReturnType<typeof startBoards>>['cluster'];
  const kindOf = (name: string) => server.sql(`SELECT kind FROM rows.actor_kinds WHERE name = '${name}'`);
  const homeRow = "rows.actor_kinds WHERE name = ''";
  beforeAll(async () => {
    server = await site.server('fsync=off', 'autovacuum=off');
    ({ cluster } = await startBoards(site, storageOf('rows', server), ['board', 'large', 'fenced']));
  });
  afterAll(() => site[Symbol.asyncDispose]());

  test('names late timers, a message to an unknown definition, and a long transaction', {
    tags: ['long'],
  }, async () => {
    const session = await site.session(server);
    await session.query('BEGIN ISOLATION LEVEL REPEATABLE READ');
    const [{ pid }] = (await session.query('SELECT pg_backend_pid() AS pid')).rows;
    await server.sql(
      'DO $$ BEGIN FOR n IN 1..10000 LOOP PERFORM txid_current(); COMMIT; END LOOP; END $$',
      `INSERT INTO rows.actor_wakes SELECT ${Date.now() - 100_000}, rows.actor_register_1(cluster, 'retired'), 'ada' FROM ${homeRow}`,
    );
    await (await openBoards(cluster, 'board')).at('sender', patient).tell('typo', 'bob', 'post');
    await server.sql(
      `UPDATE rows.actor_lanes SET due = ${Date.now() - 10_000} WHERE kind = ${await kindOf('typo')}`,
    );
    await eventually(async () =>
      expect(await cluster.health(patient)).toMatchObject({
        status: 'degraded',
        problems: expect.arrayContaining([
          expect.stringMatching(/has timers of the actors "retired" that are \d{3} s late/),
          expect.stringMatching(/a message to an unknown definition .*\(message \d+ to typo "bob"\)/),
        ]),
        warnings: [
          expect.stringMatching(`holds back the vacuum .*\\(process ${pid}, \\d{5} transactions old`),
          expect.stringContaining('no module for the stored group retired'),
        ],
      }),
    );
    await session.query('COMMIT');
    await cluster.removeGroup('retired', patient);
    const inspector = await inspect(cluster, 'unknown/typo');
    await inspector.drop((await inspector.messages(1)).items[0]?.number ?? 0);
    await eventually(async () =>
      expect(await cluster.health(patient)).toEqual({ status: 'ok', problems: [] }),
    );
  });

  test('estimates large totals, and deletes all rows of a removed definition and no others', async () => {
    const [large, kept] = [await openBoards(cluster, 'large'), await openBoards(cluster, 'board')];
    const before = await cluster.metrics(patient);
    await kept.at('kept', patient).post('kept');
    await times(1_200, (id) => large.at(`${id}`, { ...patient, idempotencyKey: 'key' }).post(''));
    expect((await cluster.metrics(patient)).commands.total).toBeGreaterThan(before.commands.total + 1_200);
    const one = large.at('0', patient);
    await Promise.all([
      one.fill(200, ''),
      one.postAt(farMs),
      one.order(70),
      one.tell('large', '1', 'fail', 70),
    ]);
    await large.pending('0', patient);
    await server.sql('ANALYZE rows.actor_states');
    expect(await (await inspect(cluster, 'large')).counts()).toMatchObject({
      actors: 1_200,
      waitingMessages: 70,
      estimated: ['actors'],
    });
    expect(await cluster.prometheus(patient)).toContain('quorate_actors{definition="large"} 1200');

    const kind = await kindOf('large');
    await cluster.removeGroup('large', patient);
    const tables = await server.sql(
      "SELECT table_name FROM information_schema.columns WHERE table_schema = 'rows' AND column_name = 'kind' AND table_name <> 'actor_kinds'",
    );
    for (const table of tables.split('\n'))
      await until(server, `count(*) = 0 FROM rows.${table} WHERE kind = ${kind}`);
    expect((await kept.read('kept', { lines: {} }, patient))?.collections.lines.entries).toEqual([
      [1, 'kept'],
    ]);
  });

  test('serves nothing of a definition that another has removed, and runs it again once a message names it', async () => {
    const remove = async () => server.sql(`SELECT rows.actor_remove_1(${await kindOf('fenced')})`);
    for (const use of ['call', 'read']) {
      const fenced = await openBoards(cluster, 'fenced');
      expect(await fenced.at('ada', patient).post('')).toBe(1);
      await remove();
      const answer = use === 'call' ? fenced.at('ada', patient).post('') : fenced.get('ada', patient);
      await expect(answer).rejects.toMatchObject({ code: 'ERR_NOT_FOUND' });
    }
    const boards = await openBoards(cluster, 'board');
    await boards.at('asker', patient).ask('fenced', 'ada', 'post');
    await eventually(async () => expect(await boards.get('asker', patient)).toMatchObject({ outcome: '1' }));
  });

  test('changes the version of the receiver when it drops a message', async () => {
    const boards = await openBoards(cluster, 'board');
    await boards.at('self', patient).tell('board', 'self', 'fail');
    const { messages } = await boards.pending('self', patient);
    // Retries change the version too, so this looks at the transaction that has deleted the message.
    await server.sql(`CREATE TABLE public.dropped (version_changed boolean);
      CREATE FUNCTION public.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
        INSERT INTO public.dropped SELECT xmin = pg_current_xact_id()::xid FROM rows.actor_states WHERE id = 'self'; RETURN NULL; END $$;
      CREATE TRIGGER note AFTER DELETE ON rows.actor_messages FOR EACH ROW WHEN (OLD.sender = 'self') EXECUTE FUNCTION public.note()`);
    await (await inspect(cluster, 'board')).drop(messages[0]?.number ?? 0);
    expect(await server.sql('TABLE public.dropped')).toBe('t');
  });

  test('compares its watches with the rows when it has missed commits', async () => {
    const boards = await openBoards(cluster, 'board');
    const watch = (id: string) => boards.watch(id, { timeoutMs: 30_000 })[Symbol.asyncIterator]();
    await boards.at('missed', patient).post('');
    const [missed, other] = [watch('missed'), watch('other')];
    await Promise.all([missed.next(), other.next()]);
    // Meanwhile the first watch gets its first comparison.
    for (let count = 0; count < 10; count++)
      await Promise.all([boards.at('other', patient).post(''), other.next()]);
    await server.sql(`DELETE FROM rows.actor_states WHERE id = 'missed';
      INSERT INTO rows.actor_writers SELECT kind, 'fast' FROM ${homeRow};
      INSERT INTO rows.actor_commits SELECT kind, 'fast', 1000, '', 0 FROM ${homeRow}`);
    expect(await missed.next()).toEqual({ done: false, value: undefined });
  });
});
