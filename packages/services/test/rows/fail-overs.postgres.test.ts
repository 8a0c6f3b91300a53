/** Each row of the table of fail-overs in docs/reference/stores.md, for actors in rows, on real servers. */
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, type PostgresOptions } from '@quorate/cluster';
import { describe, expect, test, vi } from 'vitest';
import { newToken, stateMachine } from '../postgres/instances.ts';
import { startCustomers } from './customers.ts';
import { dumpOf, tablesOf } from './dumps.ts';
import {
  accountModule,
  breaksIn,
  brief,
  eventually,
  installForRole,
  makeSynchronous,
  onRows,
  patient,
  type RealPostgres,
  Site,
  until,
} from './site.ts';

interface App {
  readonly actors: {
    at(id: string, limits: object): { charge(): Promise<number> };
    get(id: string, limits: object): Promise<{ readonly owed: number } | undefined>;
  };
}

const charge = ({ actors }: App, limits: object = patient) => actors.at('ada', limits).charge();
const owed = async ({ actors }: App, limits = patient) => (await actors.get('ada', limits))?.owed;
const diverged = { code: 'ERR_STATE_DIVERGED', message: expect.stringContaining('Start this process again') };
const unanswered = { code: expect.stringMatching(/^ERR_(NO_QUORUM|OUTCOME_UNKNOWN)$/) };

/** If the log lost a record too, its own check would hide a fault in that of the rows. */
async function untilLogIsQuiet(server: RealPostgres): Promise<void> {
  await until(server, "max(time) < now() - interval '3 s' FROM quorate.commits");
}

async function untilReplayed(primary: RealPostgres, standby: RealPostgres): Promise<void> {
  await until(
    standby,
    `pg_last_wal_replay_lsn() >= '${await primary.sql('SELECT pg_current_wal_flush_lsn()')}'`,
  );
}

/** A takeover then waits 3 s instead of 10 for the instances that stay away. */
async function forgetInstances(server: RealPostgres): Promise<void> {
  await server.sql("DELETE FROM quorate.keys WHERE key LIKE '/app/@/instances/%'");
}

/** The connections of the rows stay. */
async function endConnectionsOfLog(server: RealPostgres): Promise<void> {
  await server.sql(
    `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'shop' AND query NOT LIKE '%actor_exchange%'`,
  );
}

/** A primary with a standby, and two instances with addresses of their own. The actor has been charged once. */
function pairOn(site: Site, standbyIs: 'synchronous' | 'cut off') {
  const start = (postgres: PostgresOptions) => site.app(postgres);
  return pairWith(site, standbyIs, start, start);
}

async function pairWith<First extends App, Second>(
  site: Site,
  standbyIs: 'synchronous' | 'cut off',
  startFirst: (postgres: PostgresOptions) => Promise<First>,
  startSecond: (postgres: PostgresOptions) => Promise<Second>,
) {
  const primary = await site.server();
  await installForRole(primary);
  const [replication, toA, toB] = [
    await site.address(primary),
    await site.address(primary),
    await site.address(primary),
  ];
  const standby = site.own(await primary.startStandby(replication));
  if (standbyIs === 'synchronous') await makeSynchronous(primary);
  const [a, b] = await Promise.all([startFirst(onRows(toA)), startSecond(onRows(toB))]);
  await charge(a);
  if (standbyIs === 'cut off') {
    await untilLogIsQuiet(primary);
    await untilReplayed(primary, standby);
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
  await charge(app);
  await untilLogIsQuiet(server);
  const restore = await dumpOf(server, 'quorate');
  await charge(app);
  return { server, address, app, restore, tables: await tablesOf(server, 'quorate') };
}

describe.concurrent('actors in rows', { timeout: 240_000 }, () => {
  test('calls, messages and jobs count once, and a watch goes on, through a crash, a replica, VACUUM FULL and a synchronous fail-over', async () => {
    await using site = new Site();
    const start = (postgres: PostgresOptions) => startCustomers(site, postgres);
    const { primary, standby, toA, toB, a, b, failOver } = await pairWith(site, 'synchronous', start, start);
    const watched: number[] = [];
    const watching = (async () => {
      for await (const state of b.actors.watch('ada')) watched.push(state?.owed ?? 0);
    })();
    const results = [1];
    let isOver = false;
    const busy = Promise.all(
      [a, b, a, b].map(async (app) => {
        for (; !isOver; await sleep(300)) results.push(await charge(app));
      }),
    );
    const progress = async (): Promise<void> => {
      results.push(await charge(a), await charge(b));
      await a.actors.at('bob', patient).mail();
    };
    toA.loseAnswerTo('"changes"');
    await progress();
    await standby.set('wal_retrieve_retry_interval', '200');
    await primary.restart('synchronous_commit=off');
    await progress();
    toB.leadTo(standby);
    await eventually(() => expect(owed(b, brief)).rejects.toThrow('use the URL of the primary'));
    toB.leadTo(primary);
    await primary.sql(
      'VACUUM FREEZE quorate.keys, quorate.commits',
      'VACUUM FULL quorate.keys, quorate.commits, quorate.prefixes, quorate.actor_states, quorate.actor_commits, quorate.actor_messages',
    );
    await progress();

    await failOver();
    const promotedAtMs = performance.now();
    for (const address of [toA, toB]) address.leadTo(standby);
    await owed(a);
    expect(performance.now() - promotedAtMs).toSatisfy((ms: number) => ms > 3_000 && ms < 10_000);
    await progress();
    isOver = true;
    await busy;
    expect(results.toSorted((one, other) => one - other)).toEqual(results.map((_, at) => at + 1));
    expect([await owed(b), await breaksIn(standby)]).toEqual([results.length, 0]);
    await eventually(async () => expect(await b.linesOf('journal')).toEqual(results.map((_, at) => at + 1)));
    await eventually(() => expect(watched.at(-1)).toBe(results.length));
    expect(watched).toEqual(watched.toSorted((one, other) => one - other));
    const jobs = await b.jobsOf('bob', 4);
    expect([jobs.length, new Set(jobs).size]).toEqual([4, 4]);
    await Promise.allSettled([watching, b.actors.close()]);
  });

  test('a writer that comes back after the takeover records the break, which fences the open connections of others', async () => {
    await using site = new Site();
    const { standby, toA, toB, a, b, failOver } = await pairOn(site, 'cut off');
    toB.leadTo(undefined);
    expect(await charge(a)).toBe(2);
    await failOver();
    await forgetInstances(standby);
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

  test('a reader and a watch do not go back when the writer has died with the primary', async () => {
    await using site = new Site();
    const { standby, toB, a, b, failOver } = await pairOn(site, 'cut off');
    expect([await charge(a), await owed(b)]).toEqual([2, 2]);
    const watch = b.actors.watch('ada')[Symbol.asyncIterator]();
    expect((await watch.next()).value).toMatchObject({ owed: 2 });
    const next = watch.next().catch((error: unknown) => error);
    await failOver();
    toB.leadTo(standby);
    await expect(owed(b)).rejects.toMatchObject(diverged);
    expect(await next).toMatchObject(diverged);
  });

  test('an instance without actors confirms no server that has lost calls', async () => {
    await using site = new Site();
    const { standby, toB, a, failOver } = await pairWith(
      site,
      'cut off',
      (postgres) => site.app(postgres),
      (postgres) => site.start(postgres, accountModule, { stateMachines: {} }),
    );
    expect(await charge(a)).toBe(2);
    // The answer to the first poll has arrived when the second one is sent.
    for (let left = 2; left > 0; left--) (await toB.holdAnswerTo('actor_exchange'))();
    await failOver();
    toB.leadTo(standby);
    await until(
      standby,
      `standing->'breaks' @> '[{"isCertain": true}]' FROM quorate.prefixes WHERE prefix = '/app'`,
    );
    expect(await breaksIn(standby)).toBe(1);
  });

  test('a deposed primary answers no read and no call, and few backends wait there', async () => {
    await using site = new Site();
    const { primary, standby, replication, toA, a, b } = await pairOn(site, 'synchronous');
    replication.leadTo(undefined);
    const cutAtMs = performance.now();
    await standby.promote();
    await forgetInstances(standby);
    toA.leadTo(standby);
    await sleep(Math.max(0, cutAtMs + 2_600 - performance.now()));
    await expect(owed(b, brief)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    expect(await charge(a)).toBe(2);
    await Promise.all([
      expect(owed(b, brief)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' }),
      expect(b.actors.list('', brief)[Symbol.asyncIterator]().next()).rejects.toMatchObject(unanswered),
      expect(b.actors.pending('ada', brief)).rejects.toMatchObject(unanswered),
      expect(b.actors.at('ada', brief).look()).rejects.toMatchObject(unanswered),
    ]);
    expect(
      await primary.sql(
        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query LIKE '%actor_exchange%'",
      ),
    ).toBe('1');
  });

  test('a late answer to a commit does not let a primary without its standby answer reads for longer', async () => {
    await using site = new Site();
    const { replication, toB, a, b } = await pairOn(site, 'synchronous');
    // This is the name of the routine as a parameter, behind its length.
    const held = toB.holdAnswerTo('\x06commit');
    // On a busy machine, the connection can give up before the answer comes.
    const late = charge(b, { timeoutMs: 10_000 }).catch(() => undefined);
    const release = await held;
    const sentAtMs = performance.now();
    await eventually(async () => expect(await owed(a)).toBe(2));
    replication.leadTo(undefined);
    await sleep(Math.max(0, sentAtMs + 2_600 - performance.now()));
    release();
    await late;
    await expect(owed(b, brief)).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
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
    expect(await standby.sql("SELECT count(*) FROM quorate.actor_keys WHERE key = 'payment'")).toBe('0');
  });

  test('a restore that no instance confirms is a break, which a backup does not record', async () => {
    await using site = new Site();
    const { server, app: first, restore, tables } = await dumpOn(site);
    let app = first;
    let lostToken = await newToken(app.cluster);
    for (const flag of ['--clean', '--data-only']) {
      await app.cluster.stop();
      if (flag === '--data-only') await server.sql(`SET search_path = quorate; TRUNCATE ${tables}`);
      await restore(flag);
      await forgetInstances(server);
      if (flag === '--clean')
        await Cluster.backup(join(server.folder, 'backup'), {
          postgres: onRows(server),
          stateMachines: { account: accountModule },
        });
      expect(await breaksIn(server)).toBe(0);
      app = await site.app(onRows(server));
      expect([await charge(app), await breaksIn(server)]).toEqual([2, 1]);
      expect(app.warnings).toContainEqual(expect.stringContaining('may have lost acknowledged writes'));
      const token = await newToken(app.cluster);
      expect(token).toBeGreaterThan(lostToken);
      lostToken = token;
    }
  });

  test('a running instance stops at a restore in the middle of a load, and at a reload without TRUNCATE', async () => {
    await using site = new Site();
    const { server, address, app, restore, tables } = await dumpOn(site);
    await app.actors.at('ada', patient).fill(900_000);
    const held = address.holdAfter(300_000);
    const outcome = expect(charge(app)).rejects.toMatchObject(diverged);
    const release = await held;
    await restore('--clean');
    release();
    await outcome;
    await app.cluster.stop();

    // The records of the log stay, so that only the rows can notice the loss.
    const operator = await site.session(server);
    const markers: Record<string, string> = { keys: "key ^@ '@rows'", commits: "prefix ^@ '@rows'" };
    const forEach = (statement: string, some = tables) =>
      operator.query(
        some.map((table) => `${statement.replaceAll('?', table)} WHERE ${markers[table] ?? true}`).join(';'),
      );
    for (const overlapsCommit of [false, true]) {
      const next = await site.app(onRows(server));
      expect(await next.actors.at('ada', patient).look()).toMatchObject({ owed: 1 });
      await operator.query('BEGIN ISOLATION LEVEL READ COMMITTED');
      // The copies need the same stamp.
      await operator.query('SELECT FROM quorate.actor_kinds WHERE kind < 0 FOR UPDATE');
      await forEach('CREATE TEMP TABLE ? ON COMMIT DROP AS SELECT * FROM quorate.?');
      // A commit that is added after this DELETE survives it, and seems to prove that nothing was lost.
      const early = overlapsCommit ? ['actor_commits'] : [];
      await forEach('DELETE FROM quorate.?', early);
      expect(await charge(next)).toBe(2);
      await forEach(
        'DELETE FROM quorate.?',
        tables.filter((table) => !early.includes(table)),
      );
      await forEach('INSERT INTO quorate.? SELECT * FROM ?');
      await operator.query('COMMIT');
      await expect(owed(next)).rejects.toMatchObject(diverged);
      await next.cluster.stop();
    }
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

  test('an instance leaves a deposed asynchronous primary within a minute, and the id of a lost job does not recur', async () => {
    await using site = new Site();
    const hasty = { stateMachine: new URL('./modules/short-minutes.mjs', import.meta.url) };
    const primary = await site.server();
    const [standby, address] = [site.own(await primary.startStandby()), await site.address(primary)];
    const app = await startCustomers(site, onRows(address), hasty);
    await app.actors.at('ada', patient).mail();
    await app.jobsOf('ada', 1);
    await untilReplayed(primary, standby);
    await standby.promote();
    await Promise.all([charge(app), app.actors.at('ada', patient).mail()]);
    const [kept, lost] = await app.jobsOf('ada', 2);
    address.leadNewTo(standby);
    await vi.waitFor(() => expect(owed(app)).rejects.toMatchObject(diverged), {
      timeout: 30_000,
      interval: 500,
    });
    await app.cluster.stop();
    const next = await startCustomers(site, onRows(standby), hasty);
    await Promise.all([charge(next), next.actors.at('ada', patient).mail()]);
    expect(await next.jobsOf('ada', 2)).toEqual([kept, expect.toSatisfy((id) => id !== kept && id !== lost)]);
    await eventually(async () => expect(await next.linesOf('journal')).toEqual([1]));
  });
});
