/** Each row of the table of fail-overs in docs/reference/stores.md, for actors in rows, on real servers. */
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PostgresOptions } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { newToken, stateMachine } from '../postgres/instances.ts';
import {
  type App,
  accountModule,
  breaksIn,
  brief,
  eventually,
  makeSynchronous,
  onRows,
  open,
  patient,
  type RealPostgres,
  Site,
  until,
} from './site.ts';

const charge = ({ actors }: App, limits: object = patient) => actors.at('ada', limits).charge();
const owed = async ({ actors }: App, limits = patient) => (await actors.get('ada', limits))?.owed;
const diverged = { code: 'ERR_STATE_DIVERGED', message: expect.stringContaining('Start this process again') };
const unanswered = { code: expect.stringMatching(/^ERR_(NO_QUORUM|OUTCOME_UNKNOWN)$/) };

/** If the log lost a record too, its own check would hide a fault in that of the rows. */
async function untilLogIsQuiet(server: RealPostgres): Promise<void> {
  await until(server, "max(time) < now() - interval '3 s' FROM quorate.commits");
}

/** The connections of the rows stay. */
async function endConnectionsOfLog(server: RealPostgres): Promise<void> {
  await server.sql(
    `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop' AND query NOT LIKE '%actor_exchange%'`,
  );
}

/** A primary with a standby, and two instances with addresses of their own. The actor has been charged once. */
function pairOn(site: Site, standbyIs: 'synchronous' | 'cut off') {
  return pairWith(site, standbyIs, (postgres) => site.app(postgres));
}

async function pairWith<Second>(
  site: Site,
  standbyIs: 'synchronous' | 'cut off',
  startSecond: (postgres: PostgresOptions) => Promise<Second>,
) {
  const primary = await site.server();
  const [replication, toA, toB] = [
    await site.address(primary),
    await site.address(primary),
    await site.address(primary),
  ];
  const standby = site.own(await primary.startStandby(replication));
  if (standbyIs === 'synchronous') await makeSynchronous(primary);
  const [a, b] = await Promise.all([site.app(onRows(toA)), startSecond(onRows(toB))]);
  await charge(a);
  if (standbyIs === 'cut off') {
    await untilLogIsQuiet(primary);
    await until(
      standby,
      `pg_last_wal_replay_lsn() >= '${await primary.sql('SELECT pg_current_wal_flush_lsn()')}'`,
    );
    replication.leadTo(undefined);
  }
  const failOver = () => primary.crash().then(() => standby.promote());
  return { primary, standby, replication, toA, toB, a, b, failOver };
}

/** The actor was charged once before the dump, and once after it. */
async function dumpOn(site: Site) {
  const server = await site.server();
  const address = await site.address(server);
  const app = await site.app(onRows(address));
  const dump = join(server.folder, 'dump');
  await charge(app);
  await untilLogIsQuiet(server);
  await server.tool('pg_dump', '--format=custom', `--file=${dump}`, 'shop');
  await charge(app);
  const tables = await server.sql(
    "SELECT string_agg('quorate.' || tablename, ',') FROM pg_tables WHERE schemaname = 'quorate'",
  );
  const restore = (...flags: string[]) => server.tool('pg_restore', ...flags, '--dbname=shop', dump);
  return { server, address, app, restore, tables: tables.split(',') };
}

describe.concurrent('actors in rows', { timeout: 240_000 }, () => {
  test('calls in flight count once through a crash, a replica, VACUUM FULL and a synchronous fail-over', async () => {
    await using site = new Site();
    const { primary, standby, toA, toB, a, b, failOver } = await pairOn(site, 'synchronous');
    const results = [1];
    let isOver = false;
    const busy = Promise.all(
      [a, b, a, b].map(async (app) => {
        for (; !isOver; await sleep(20)) results.push(await charge(app));
      }),
    );
    const progress = async (): Promise<void> => void results.push(await charge(a), await charge(b));
    toA.loseAnswerTo('"changes"');
    await progress();
    await standby.set('wal_retrieve_retry_interval', '200');
    await primary.restart('synchronous_commit=off');
    await progress();
    toB.leadTo(standby);
    await eventually(() => expect(owed(b, brief)).rejects.toThrow('use the URL of the primary'));
    toB.leadTo(primary);
    await primary.sql('VACUUM FULL quorate.prefixes, quorate.actor_states, quorate.actor_commits');
    await progress();

    await failOver();
    const promotedAtMs = performance.now();
    for (const address of [toA, toB]) address.leadTo(standby);
    await progress();
    expect(performance.now() - promotedAtMs).toSatisfy((ms: number) => ms > 3_000 && ms < 10_000);
    isOver = true;
    await busy;
    expect(results.toSorted((one, other) => one - other)).toEqual(results.map((_, at) => at + 1));
    expect([await owed(b), await breaksIn(standby)]).toEqual([results.length, 0]);
  });

  test('a writer that comes back after the takeover records the break, which fences the open connections of others', async () => {
    await using site = new Site();
    const { standby, toA, toB, a, b, failOver } = await pairOn(site, 'cut off');
    toB.leadTo(undefined);
    expect(await charge(a)).toBe(2);
    await failOver();
    toB.leadTo(standby);
    expect(await owed(b)).toBe(1);
    toB.leadNewTo(undefined);
    await endConnectionsOfLog(standby);
    toA.leadTo(standby);
    await expect(charge(a)).rejects.toMatchObject(diverged);
    await expect(charge(b, brief)).rejects.toMatchObject(unanswered);
    toB.leadTo(standby);
    await expect(charge(b)).rejects.toMatchObject(diverged);
  });

  test('the writer of a lost call confirms no server, even while its rows are connected to the former one', async () => {
    await using site = new Site();
    const { primary, standby, toA, toB, a, b } = await pairOn(site, 'cut off');
    toB.leadTo(undefined);
    expect(await charge(a)).toBe(2);
    await standby.promote();
    toA.leadNewTo(standby);
    await endConnectionsOfLog(primary);
    toB.leadTo(standby);
    await expect(charge(b)).rejects.toMatchObject(diverged);
    await expect(charge(a)).rejects.toMatchObject(diverged);
    await eventually(async () => expect(await b.cluster.health()).toMatchObject({ status: 'unavailable' }));
    const restarted = await site.app(onRows(standby));
    expect([await owed(restarted), await breaksIn(standby)]).toEqual([1, 1]);
    expect(restarted.warnings).toContainEqual(expect.stringContaining('has lost acknowledged writes'));
  });

  test('a reader does not go back when the writer has died with the primary', async () => {
    await using site = new Site();
    const { standby, toB, a, b, failOver } = await pairOn(site, 'cut off');
    expect([await charge(a), await owed(b)]).toEqual([2, 2]);
    await failOver();
    toB.leadTo(standby);
    await expect(owed(b)).rejects.toMatchObject(diverged);
  });

  test('an instance without actors confirms no server that has lost calls', async () => {
    await using site = new Site();
    const { standby, toB, a, failOver } = await pairWith(site, 'cut off', (postgres) =>
      site.start(postgres, accountModule, { stateMachines: {} }),
    );
    expect(await charge(a)).toBe(2);
    // The answer to the first poll has arrived when the second one is sent.
    for (let left = 2; left > 0; left--) (await toB.holdAnswerTo('actor_exchange'))();
    await failOver();
    toB.leadTo(standby);
    const next = await site.app(onRows(standby));
    expect([await owed(next), await breaksIn(standby)]).toEqual([1, 1]);
  });

  test('a deposed primary answers no read and no call, and few backends wait there', async () => {
    await using site = new Site();
    const { primary, standby, replication, toA, a, b } = await pairOn(site, 'synchronous');
    replication.leadTo(undefined);
    const cutAtMs = performance.now();
    await standby.promote();
    toA.leadTo(standby);
    await sleep(Math.max(0, cutAtMs + 2_600 - performance.now()));
    await expect(owed(b, brief)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    expect(await charge(a)).toBe(2);
    await expect(owed(b, brief)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    await expect(b.actors.list('', brief)[Symbol.asyncIterator]().next()).rejects.toMatchObject(unanswered);
    await expect(b.actors.at('ada', brief).look()).rejects.toMatchObject(unanswered);
    expect(
      await primary.sql(
        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE '%actor_exchange%'",
      ),
    ).toBe('1');
  });

  test('a commit whose wait for the standby was cancelled is not acknowledged, not even to a repetition of its key', async () => {
    await using site = new Site();
    const { primary, standby, replication, toB, a, b, failOver } = await pairOn(site, 'synchronous');
    const keyed = { idempotencyKey: 'payment', timeoutMs: 4_000 };
    replication.leadTo(undefined);
    const first = expect(charge(a, keyed)).rejects.toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN' });
    await until(
      primary,
      "bool_or(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE '%actor_exchange%'",
    );
    await until(primary, "count(*) = 1 FROM quorate.actor_keys WHERE key = 'payment'");
    await expect(charge(b, keyed)).rejects.toMatchObject(unanswered);
    await first;
    await failOver();
    toB.leadTo(standby);
    await expect(owed(b)).rejects.toMatchObject(diverged);
    expect(await owed(await site.app(onRows(standby)))).toBe(1);
  });

  test.each(['everything', 'only the rows'])(
    'a restore of %s that no instance confirms is a break',
    async (what) => {
      await using site = new Site();
      const { server, app, restore, tables } = await dumpOn(site);
      const lostToken = await newToken(app.cluster);
      await app.cluster.stop();
      if (what !== 'everything') await server.sql(`TRUNCATE ${tables}`);
      await restore(what === 'everything' ? '--clean' : '--data-only');
      const next = await site.app(onRows(server));
      expect([await charge(next), await breaksIn(server)]).toEqual([2, 1]);
      expect(next.warnings).toContainEqual(expect.stringContaining('may have lost acknowledged writes'));
      expect(await newToken(next.cluster)).toBeGreaterThan(lostToken);
    },
  );

  test('a running instance stops at a restore, also in the middle of a load', async () => {
    await using site = new Site();
    const { server, address, app, restore } = await dumpOn(site);
    await app.actors.at('ada', patient).fill(900_000);
    const held = address.holdAfter(300_000);
    const outcome = expect(charge(app)).rejects.toMatchObject(diverged);
    const release = await held;
    await restore('--clean');
    release();
    await outcome;
    expect(await owed(await site.app(onRows(server)))).toBe(1);
  });

  test('a running instance notices rows that were reloaded without TRUNCATE', async () => {
    await using site = new Site();
    const { server, app, tables } = await dumpOn(site);
    const copyOf = (table: string) => table.replace('quorate', 'public');
    const own = tables.filter((table) => table.includes('actor_'));
    await server.sql(own.map((table) => `CREATE TABLE ${copyOf(table)} AS TABLE ${table}`).join(';'));
    await charge(app);
    await server.sql(
      own.map((table) => `DELETE FROM ${table}; INSERT INTO ${table} TABLE ${copyOf(table)}`).join(';'),
    );
    await expect(owed(app)).rejects.toMatchObject(diverged);
  });

  test('a commit that overlaps a reload does not hide it', async () => {
    await using site = new Site();
    const server = await site.server();
    const [app, operator] = [await site.app(onRows(server)), await site.session(server)];
    const forEach = (statement: string, ...tables: string[]) =>
      operator.query(tables.map((table) => statement.replaceAll('?', `actor_${table}`)).join(';'));
    const others = ['defaults', 'keys', 'kinds', 'states', 'wakes', 'writers'];
    await charge(app);
    await forEach('CREATE TEMP TABLE ? AS TABLE quorate.?', 'commits', ...others);
    await operator.query('BEGIN ISOLATION LEVEL READ COMMITTED; DELETE FROM quorate.actor_commits');
    expect(await charge(app)).toBe(2);
    await forEach('DELETE FROM quorate.?', ...others);
    await forEach('INSERT INTO quorate.? TABLE ?', 'commits', ...others);
    await operator.query('COMMIT');
    await expect(owed(app)).rejects.toMatchObject(diverged);
  });

  test('an open connection serves nothing from a table that was emptied without TRUNCATE', async () => {
    await using site = new Site();
    const server = await site.server();
    for (const schema of ['states', 'keys']) {
      const app = await site.app(onRows(server, { schema }));
      await charge(app, { ...patient, idempotencyKey: 'payment' });
      await server.sql(`DELETE FROM ${schema}.actor_${schema}`);
      await expect(owed(app, brief)).rejects.toMatchObject(unanswered);
      await expect(charge(app, { ...brief, idempotencyKey: 'payment' })).rejects.toMatchObject(unanswered);
    }
  });

  test('nothing is served while a table lacks its rows or its primary key', async () => {
    await using site = new Site();
    const server = await site.server();
    const app = await site.app(onRows(server));
    await charge(app);
    await server.sql('CREATE TABLE saved AS TABLE quorate.actor_states; TRUNCATE quorate.actor_states');
    await expect(owed(app, brief)).rejects.toMatchObject(unanswered);
    await server.sql(
      'ALTER TABLE quorate.actor_states DROP CONSTRAINT actor_states_pkey; INSERT INTO quorate.actor_states TABLE saved',
    );
    const { cluster } = await site.start(onRows(server));
    await expect(owed(app, brief)).rejects.toMatchObject(unanswered);
    await eventually(() => expect(open(cluster, accountModule, brief)).rejects.toThrow('finish the restore'));
    await server.sql('ALTER TABLE quorate.actor_states ADD PRIMARY KEY (kind, id)');
    expect([await (await open(cluster)).at('ada', patient).charge(), await owed(app)]).toEqual([2, 2]);
  });

  test('a restarted thread goes on, and notices that a disk image was put back', async () => {
    await using site = new Site();
    const server = await site.server();
    const address = await site.address(server);
    const app = await site.app(onRows(address), accountModule, { stateMachine });
    const endThread = () =>
      Promise.all([
        once(app.cluster, 'node-down'),
        app.cluster.query('exit', { consistency: 'eventual', ...patient }),
      ]);
    await endThread();
    expect(await charge(app)).toBe(1);
    await untilLogIsQuiet(server);
    const image = join(server.folder, 'image');
    await server.tool('pg_basebackup', `--pgdata=${image}`, '--checkpoint=fast', '--no-sync');
    await charge(app);
    address.leadTo(undefined);
    await endThread();
    await server.crash();
    await server.run('rm', '-r', server.data);
    await server.run('mv', image, server.data);
    await server.restart();
    address.leadTo(server);
    await expect(owed(app)).rejects.toMatchObject(diverged);
  });

  test('an instance leaves a deposed asynchronous primary within a minute', { tags: ['long'] }, async () => {
    await using site = new Site();
    const { standby, toA, a } = await pairOn(site, 'cut off');
    await standby.promote();
    toA.leadNewTo(standby);
    expect(await charge(a)).toBe(2);
    await expect
      .poll(() => owed(a).catch((error) => error.code), { timeout: 75_000, interval: 500 })
      .toBe(diverged.code);
  });
});
