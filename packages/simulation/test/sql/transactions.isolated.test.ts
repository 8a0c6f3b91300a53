// @module-tag slow
/** Transactions of a `Database`, in simulated processes. */
import { Cluster, type ClusterOptions } from '@quorate/cluster';
import { Database, drizzleDatabase, kyselyDialect, type SqlTransaction } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { drizzle } from 'drizzle-orm/sqlite-proxy';
import * as kysely from 'kysely';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Pages } from '../../../consensus/src/state/pages/pages.ts';
import { DatabaseGroup } from '../../../sql/src/database-group.ts';
import { Draft } from '../../../sql/src/transactions/draft.ts';
import { WriteTicket } from '../../../sql/src/transactions/write-ticket.ts';
import { WriterQueue } from '../../../sql/src/transactions/writer-queue.ts';
import { withRows } from '../../../sql/test/replica.ts';
import type { Process } from '../../src/world/process.ts';
import { simulatedPostgresUrl } from '../../src/world/simulated-postgres.ts';
import { World } from '../../src/world/world.ts';
import { names, patient } from './site.ts';

const network = {
  nodes: { a: 'a:7400', b: 'b:7400', c: 'c:7400' },
  secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79',
};
const storages = {
  'one process': { directory: '/data' },
  'a shared directory': { directory: '/data', shared: true },
  machines: { directory: '/data' },
  etcd: { etcd: { endpoints: ['http://etcd:2379'], prefix: '/app' } },
  PostgreSQL: { postgres: { url: simulatedPostgresUrl, prefix: '/app' } },
} satisfies Record<string, ClusterOptions['storage']>;
type Way = keyof typeof storages;
const isStore = (way: Way): boolean => way === 'etcd' || way === 'PostgreSQL';
type App = { readonly process: Process; readonly cluster: Cluster; readonly db: Database };

/** The callers run apart from the members, where the way allows it. */
class Shop {
  readonly world = new World({ seed: 1 });
  readonly #way: Way;
  readonly #members = new Map<string, App>();

  constructor(way: Way) {
    this.#way = way;
  }

  play(script: (app: App, shop: Shop) => Promise<void>): Promise<void> {
    const run = async () => {
      await Promise.all((this.#way === 'machines' ? names : ['a']).map((name) => this.start(name)));
      const app = await this.caller();
      await app.db.run('create table t (id integer primary key, v unique)', [], patient);
      await script(app, this);
    };
    return this.world.complete('the script', run(), 600_000).finally(() => this.world.end());
  }

  async start(here: string, storage: ClusterOptions['storage'] & {} = storages[this.#way]): Promise<App> {
    const app = await this.#open(here, (process) =>
      process.start({ storage, ...(this.#way === 'machines' && { ...network, here }) }),
    );
    this.#members.set(here, app);
    return app;
  }

  async caller(): Promise<App> {
    if (this.#way === 'one process') return this.#members.get('a') as App;
    if (this.#way === 'machines') return this.#open('client', (process) => process.connect(network));
    return this.#open('a', (process) =>
      isStore(this.#way)
        ? process.start({ storage: storages[this.#way] })
        : process.connect({ directory: '/data' }),
    );
  }

  /** Ends the replica that has the draft of this caller, and starts it again. */
  async killLeader({ cluster, process }: App): Promise<void> {
    if (isStore(this.#way)) return process.nodes.get('local')?.crash();
    await this.world.sleep(200);
    const { leader = 'a' } = (await groupOf(this.#members.get('a') as App)).status();
    if (this.#way === 'one process')
      return cluster.faults.kill(leader).then(() => cluster.faults.restart(leader));
    const name = this.#way === 'machines' ? leader : 'a';
    this.#members.get(name)?.process.kill();
    await this.start(name);
  }

  /** A process whose own replica answers its statements. Among machines, that is the leader, on `a`. */
  async besideDraft(): Promise<App> {
    const app = this.#members.get('a') as App;
    if (this.#way === 'machines') await (await groupOf(app)).transferLeadership('a', patient);
    return app;
  }

  /** Parts the process of `besideDraft` from the other machines, or from its store. */
  cutOff({ process }: App, durationMs: number): void {
    const { routes, postgres, time } = this.world;
    if (this.#way === 'machines') {
      for (const other of ['b', 'c', 'client']) {
        routes.cut('a', other, durationMs);
        routes.cut(other, 'a', durationMs);
      }
      return;
    }
    if (process.store) process.store.isCutOff = true;
    postgres.refused.add(process.name);
    time.after(durationMs, () => {
      if (process.store) process.store.isCutOff = false;
      postgres.refused.clear();
    });
  }

  async failOverStore(): Promise<void> {
    if (this.#way === 'PostgreSQL') this.world.postgres.failOver();
    else this.world.etcd.isLeaderless = true;
    await this.world.sleep(3_000);
    this.world.etcd.isLeaderless = false;
  }

  async #open(name: string, start: (process: Process) => Promise<Cluster>): Promise<App> {
    const process = this.world.machine(name).spawn({ services: [databaseService] });
    const cluster = await start(process);
    return { process, cluster, db: await Database.open(cluster, 'shop', patient) };
  }
}

const groupOf = ({ cluster }: App) => cluster.openGroup('shop', { stateMachine: 'quorate-sql' });
const play = (way: Way, script: Parameters<Shop['play']>[0]) => () => new Shop(way).play(script);
const insert = 'insert into t (v) values (?)';
const valuesIn = async (db: Pick<SqlTransaction, 'query'>) =>
  (await db.query('select v from t order by id')).map(({ v }) => v);
const fails = (call: Promise<unknown>, code: string) =>
  expect(call).rejects.toMatchObject({ details: { code } });

/** Resolves once a transaction has inserted a row. @returns what lets it commit */
function hold(db: Database): Promise<() => Promise<void>> {
  return new Promise((held, reject) => {
    const ended: Promise<void> = db.transaction(async (tx) => {
      await tx.run(insert, ['held']);
      await new Promise<void>((resume) =>
        held(() =>
          Promise.resolve()
            .then(resume)
            .then(() => ended),
        ),
      );
    });
    ended.catch(reject);
  });
}

function watchSteps() {
  const step = vi.spyOn(Draft.prototype, 'step');
  onTestFinished(() => step.mockRestore());
  return step.mock;
}

describe.each(Object.keys(storages) as Way[])('on %s', (way) => {
  test(
    'the order of the commits explains every read, and all writers progress, while leaders die',
    play(way, async (app, shop) => {
      const apps = [app, await shop.caller(), await shop.caller()];
      const deadline = { timeoutMs: 10_000 };
      let [isOver, calls] = [false, 0];
      const append = async (tx: SqlTransaction) => {
        calls += 1;
        const { lastId } = await tx.run(insert, [null]);
        const { rows } = await tx.run('select count(*) from t');
        await shop.world.sleep(100);
        await tx.run('update t set v = ? where id = ?', [Number(rows[0]), lastId]);
      };
      const writers = apps.flatMap(({ db }) => [
        () => db.transaction(append, deadline),
        () =>
          db
            .run('insert into t (v) select count(*) + 1 from t', [], deadline)
            .then(() => calls++)
            .then(() => shop.world.sleep(100)),
      ]);
      const counts = Promise.all(
        writers.map(async (write) => {
          let count = 0;
          for (; !isOver; count++) await write();
          return count;
        }),
      );
      for (const one of apps)
        await (isStore(way) ? shop.failOverStore() : shop.killLeader(one)).then(() =>
          shop.world.sleep(1_500),
        );
      isOver = true;
      expect(Math.min(...(await counts))).toBeGreaterThan(3);
      expect(await valuesIn(app.db)).toEqual(Array.from({ length: calls }, (_, at) => at + 1));
    }),
  );

  test(
    'a lost draft is rebuilt with the same random values and time, also in a side thread',
    play(way, async (app, shop) => {
      const steps = watchSteps();
      const seen = await app.db.transaction(async (tx) => {
        const rows = [];
        for (const count of [1, 1, 1, 200_000]) {
          rows.push(
            ...(await tx.query(
              `${withRows(count)} insert into t (v) select count(*) || random() || ' ' || julianday() from n returning *`,
            )),
          );
          await shop.killLeader(app);
        }
        expect(await tx.query('select * from t order by id')).toEqual(rows);
        return rows;
      });
      expect(steps.calls.map(([{ writes }]) => writes?.length)).toEqual(expect.arrayContaining([1, 2, 3, 4]));
      expect(steps.calls.at(-1)?.[2].write.work, 'the budget of a side thread').toBe(1e9);
      expect(new Set(seen.map(({ v }) => String(v).split(' ')[1])).size).toBe(1);
      expect(await app.db.query('select * from t order by id')).toEqual(seen);
    }),
  );

  test(
    'a write of version 1 succeeds, and fails the open transaction',
    play(way, async (app) => {
      const commit = await hold(app.db);
      await (await groupOf(app)).propose([[insert, 'old']]);
      await fails(commit(), 'SQLITE_BUSY');
      expect(await valuesIn(app.db)).toEqual(['old']);
    }),
  );

  if (way === 'one process') return;
  test(
    'a write meets its default deadline behind dead waiters and a paused holder, which cannot commit',
    play(way, async ({ db }, shop) => {
      const holder = await shop.caller();
      const waiters = [await shop.caller(), await shop.caller(), await shop.caller()];
      const commit = await hold(holder.db);
      for (const waiter of waiters) hold(waiter.db).catch(() => undefined);
      await fails(db.run(insert, ['early']), 'SQLITE_BUSY');
      holder.process.pause();
      for (const { process } of waiters) process.kill();
      await db.run(insert, ['alive']);
      holder.process.resume();
      await fails(commit(), 'SQLITE_BUSY');
      expect(await valuesIn(db)).toEqual(['alive']);
    }),
  );
});

describe.each(['machines', 'etcd', 'PostgreSQL'] as const)(
  'on %s, a transaction that is cut off with its replica',
  (way) => {
    test.each([
      ['only reads', 'select 1'],
      ['writes', "insert into t (v) values ('held')"],
    ])('and %s gets no answer once another can have written', (_, first) =>
      new Shop(way).play(async (other, shop) => {
        const holder = await shop.besideDraft();
        let [isOutdated, answers, staleAnswers] = [false, 0, 0];
        const transaction = holder.db.transaction(async (tx) => {
          await tx.run(first);
          shop.cutOff(holder, 12_000);
          void other.db.run(insert, ['other'], patient).then(() => {
            isOutdated = true;
          });
          for (; ; await shop.world.sleep(100)) {
            await valuesIn(tx);
            answers += 1;
            if (isOutdated) staleAnswers += 1;
          }
        });
        await expect(transaction).rejects.toThrow('has lost its turn');
        expect(answers, 'answers that nobody has confirmed').toBeGreaterThan(5);
        expect(staleAnswers).toBe(0);
        expect(await valuesIn(holder.db)).toEqual(['other']);
      }),
    );

    test.each(['join', 'renew'])(
      'does not rely on an answer to %s that comes after another has written',
      (op) =>
        new Shop(way).play(async (other, shop) => {
          const holder = await shop.besideDraft();
          const { propose } = DatabaseGroup.prototype;
          const spy = vi.spyOn(DatabaseGroup.prototype, 'propose');
          onTestFinished(() => spy.mockRestore());
          let [isOutdated, staleAnswers] = [false, 0];
          spy.mockImplementation(async function (this: DatabaseGroup, command, options) {
            if (Object(command).op !== op) return propose.call(this, command, options);
            spy.mockRestore();
            const answer = await propose.call(this, command, options);
            shop.cutOff(holder, 12_000);
            await other.db.run(insert, ['other'], patient);
            isOutdated = true;
            return answer;
          });
          const transaction = holder.db.transaction(async (tx) => {
            while (!isOutdated) await shop.world.sleep(10);
            // The late answer arrives first.
            await shop.world.sleep(10);
            if ((await valuesIn(tx)).length === 0) staleAnswers += 1;
          }, patient);
          await expect(transaction).rejects.toThrow('has lost its turn');
          expect(staleAnswers).toBe(0);
        }),
    );

    test(
      'and whose clock has failed sees the state of its turn, and commits nothing',
      play(way, async (other, shop) => {
        const isFresh = vi.spyOn(WriteTicket.prototype, 'isFresh', 'get').mockReturnValue(true);
        onTestFinished(() => isFresh.mockRestore());
        const holder = await shop.besideDraft();
        await other.db.run(insert, ['before']);
        let seen: unknown;
        const transaction = holder.db.transaction(async (tx) => {
          shop.cutOff(holder, 12_000);
          await other.db.run(insert, ['other'], patient);
          await tx.run(insert, ['held']);
          seen = await valuesIn(tx);
        });
        await expect(transaction).rejects.toThrow('has lost its turn');
        expect(seen).toEqual(['before', 'held']);
        expect(await valuesIn(holder.db)).toEqual(['before', 'other']);
      }),
    );
  },
);

test(
  'a transaction does not get an answer that was delayed until another had written',
  play('machines', async (other, shop) => {
    const holder = await shop.besideDraft();
    const transaction = holder.db.transaction(async (tx) => {
      await valuesIn(tx);
      const spy = vi.spyOn(DatabaseGroup.prototype, 'query');
      spy.mockImplementationOnce(async function (this: DatabaseGroup, ...given) {
        spy.mockRestore();
        const answer = await this.query(...given);
        shop.cutOff(holder, 12_000);
        await other.db.run(insert, ['other'], patient);
        return answer;
      });
      await valuesIn(tx);
    });
    await expect(transaction).rejects.toThrow('has lost its turn');
  }),
);

test(
  'beside the leader, only the beginning and the commit of a transaction take a round trip',
  play('machines', async (_, shop) => {
    const { db } = await shop.besideDraft();
    const { time, routes } = shop.world;
    await db.transaction(valuesIn);
    for (const name of names) routes.delay(name, 40);
    const beganMs = time.nowMs;
    await db.transaction(async (tx) => {
      for (let value = 0; value < 10; value++) {
        await tx.run(insert, [value]);
        // The ticket has to be renewed meanwhile.
        await shop.world.sleep(300);
      }
    });
    expect(time.nowMs - beganMs - 10 * 300).toBeLessThan(3 * 80);
    expect(await valuesIn(db)).toHaveLength(10);
  }),
);

test(
  'a new database has transactions while a member is down',
  play('machines', async ({ cluster }, shop) => {
    shop.world.machine('c').killAll();
    const db = await Database.open(cluster, 'new', patient);
    await db.run('create table t as select 1 id, 7 v');
    expect(await db.transaction(valuesIn)).toEqual([7]);
  }),
);

test(
  'a process of a shared directory that uses no SQL delays no transaction',
  play('a shared directory', async ({ cluster }, { world }) => {
    await world.machine('a').spawn().start({ storage: storages['a shared directory'] });
    const db = await Database.open(cluster, 'new', patient);
    expect(await db.transaction((tx) => tx.query('select 7 v'))).toEqual([{ v: 7 }]);
  }),
);

const alone = (script: Parameters<Shop['play']>[0]) => play('one process', script);

test(
  'a commit repeats failed statements, savepoints and reused buffers as they were seen',
  alone(async ({ db }) => {
    await db.run('create virtual table words using fts5 (body)');
    await db.transaction(async (tx) => {
      const buffer = Uint8Array.of(1);
      await tx.run('insert into t (v) values (:buffer)', { buffer });
      buffer[0] = 2;
      await fails(tx.run('insert or fail into t (v) values (1), (2), (1), (3)'), 'SQLITE_CONSTRAINT_UNIQUE');
      await fails(tx.run(insert, [Number.NaN]), 'SQLITE_MISMATCH');
      await fails(tx.run('commit'), 'SQLITE_AUTH');
      await tx.transaction(async (inner) => {
        await inner.run(insert, [4]);
        await inner.run("insert into words values ('kept ' || random())");
        await fails(
          tx.transaction(() => undefined),
          'SQLITE_MISUSE',
        );
        const undone = inner.transaction((last) =>
          Promise.all(
            ['delete from words', 'alter table t add w', 'drop table absent'].map((text) => last.run(text)),
          ),
        );
        await fails(undone, 'SQLITE_ERROR');
      });
      await tx.run("insert into t select null, count(*) + 4 from words('kept') returning random()");
      expect(await valuesIn(db)).toEqual([]);
    });
    expect(await valuesIn(db)).toEqual([Uint8Array.of(1), 1, 2, 4, 5]);
  }),
);

test(
  'a transaction that fails in any way changes nothing, and frees the database',
  alone(async ({ db }) => {
    await db.run('create table child (parent references t deferrable initially deferred)');
    const after = (more: (tx: SqlTransaction) => unknown, options = {}) =>
      db.transaction((tx) => tx.run(insert, [1]).then(() => more(tx)), options);
    const stop = new AbortController();
    await expect(after(() => Promise.reject(new Error('mine')))).rejects.toThrow('mine');
    await expect(after(() => stop.abort(), { signal: stop.signal })).rejects.toMatchObject({
      code: 'ERR_ABORTED',
    });
    await fails(
      after(() => new Promise(() => undefined), { timeoutMs: 500 }),
      'SQLITE_BUSY',
    );
    await fails(
      after((tx) => tx.run('insert or rollback into t (v) values (1)').catch(() => undefined)),
      'SQLITE_CONSTRAINT_UNIQUE',
    );
    await fails(
      after((tx) => tx.run('insert into child values (7)')),
      'SQLITE_CONSTRAINT_FOREIGNKEY',
    );
    await fails(
      after((tx) => tx.run(insert, [new Uint8Array(2 ** 24)])),
      'SQLITE_TOOBIG',
    );
    await fails((await db.transaction((tx) => tx)).run(insert, [1]), 'SQLITE_MISUSE');
    await db.run(insert, [2], { timeoutMs: 500 });
    expect(await valuesIn(db)).toEqual([2]);
  }),
);

test(
  'a write through the database fails at once inside the function, but not after it',
  alone(async ({ db, cluster }, { world }) => {
    const [same, other] = [await Database.open(cluster, 'shop'), await Database.open(cluster, 'other')];
    const { later } = await db.transaction(async (tx) => {
      await tx.run(insert, [1]);
      await other.run('create table t (v)');
      for (const call of [
        () => same.run(insert, [2]),
        () => db.transaction(() => 2),
        () => other.transaction(() => db.batch([[insert, 2]])),
      ])
        await expect(call()).rejects.toThrow('use tx');
      return { later: world.sleep(500).then(() => db.run(insert, [3])) };
    });
    await db.transaction(() => world.sleep(1_000));
    await later;
    expect(await valuesIn(db)).toEqual([1, 3]);
  }),
);

test(
  'each statement runs once in the draft, until that has been idle',
  alone(async ({ db }, { world }) => {
    const steps = watchSteps();
    await db.transaction(async (tx) => {
      for (let value = 0; value < 200; value++) await tx.run(insert, [value]);
      expect(steps.calls.flatMap(([{ statement, writes = [] }]) => [statement, ...writes])).toHaveLength(200);
      await world.sleep(11_000);
      expect(await valuesIn(tx)).toHaveLength(200);
    });
    expect(new Set(steps.contexts).size).toBe(2);
  }),
);

test(
  'a read has no limit of work, a write has, and a stream has none of size',
  alone(async ({ db }) => {
    const long = `${withRows(2_000_000)} select count(*) + (select max(v) from t) v from n`;
    await db.transaction(async (tx) => {
      await tx.run(insert, [1]);
      await fails(tx.run(`insert into t (v) ${long}`), 'SQLITE_LIMIT');
      expect(await tx.query(long)).toEqual([{ v: 2_000_001 }]);
    });
    const orm = new kysely.Kysely<{ t: { v: number } }>({ dialect: kyselyDialect(db, kysely) });
    const streamed: number[] = [];
    await orm.transaction().execute(async (within) => {
      await within.insertInto('t').values({ v: kysely.sql`random()` }).execute();
      const wide = within
        .selectFrom('t')
        .select(['v', kysely.sql`zeroblob(9000000)`.as('pad')])
        .orderBy(kysely.sql`id`);
      for await (const { v } of wide.stream()) streamed.push(v);
    });
    expect(streamed).toEqual([1, (await valuesIn(db))[1]]);
  }),
);

test(
  'a rebuild loses neither child rows nor references',
  alone(async ({ db }) => {
    await db.exec(
      'insert into t values (1, 1); create table child (parent references t on delete cascade); insert into child values (1)',
    );
    const rebuild = (keys: string, condition: string) =>
      db.transaction(async (tx) => {
        await tx.run(`pragma foreign_keys = ${keys}`);
        await tx.run('create table copy (id integer primary key, v)');
        await tx.run(`insert into copy select id, v + 1 from t where ${condition}`);
        await tx.run('drop table t');
        await tx.run('alter table copy rename to t');
      });
    await expect(rebuild('on', 'true')).rejects.toThrow('would delete or change rows of child');
    await expect(rebuild('off', 'false')).rejects.toThrow('breaks 1 foreign key');
    await rebuild('off', 'true');
    // As SQLite requires, this sets the pragma before the transaction begins.
    await new kysely.Kysely({ dialect: kyselyDialect(db, kysely) })
      .connection()
      .execute(async (connection) => {
        await kysely.sql`pragma foreign_keys = off`.execute(connection);
        await connection.transaction().execute(async (within) => {
          for (const text of [
            'create table copy (id integer primary key, v)',
            'insert into copy select * from t',
            'drop table t',
            'alter table copy rename to t',
          ])
            await kysely.sql.raw(text).execute(within);
        });
      });
    expect(await db.query('select v from t join child on parent = id')).toEqual([{ v: 2 }]);
    await fails(
      db.transaction((tx) => tx.run('insert into child values (7)')),
      'SQLITE_CONSTRAINT_FOREIGNKEY',
    );
  }),
);

test(
  'a backup during a turn lacks its writes, and even impatient writers get past its ticket',
  alone(async ({ db, cluster, process }, shop) => {
    const commit = await hold(db);
    await cluster.backup('/backup');
    await commit();
    await Cluster.restore('/backup', process.on({ directory: '/restored' }));
    const restored = await shop.start('a', { directory: '/restored' });
    const write = () => restored.db.run(insert, ['new'], { timeoutMs: 2_000 });
    await fails(write(), 'SQLITE_BUSY');
    await write();
    expect([await valuesIn(db), await valuesIn(restored.db)]).toEqual([['held'], ['new']]);
  }),
);

test(
  'a read error in a draft stops that replica, and the transaction continues on another',
  alone(async ({ db, cluster }) => {
    const read = vi.spyOn(Pages.prototype, 'read');
    onTestFinished(() => read.mockRestore());
    await db.transaction((tx) => {
      read.mockImplementationOnce(() => {
        throw new Error('a bad sector');
      });
      return tx.run(insert, [1]);
    });
    expect((await cluster.health()).problems.join()).toContain('ERR_DISK_FAILED');
    expect(await valuesIn(db)).toEqual([1]);
  }),
);

test(
  'a savepoint rolls back no write that succeeded outside its function',
  alone(async ({ db }) => {
    type Tx = {
      run(text: string): PromiseLike<unknown>;
      transaction(body: (tx: Tx) => Promise<unknown>): Promise<unknown>;
    };
    const add = async (tx: Tx, value: number) => tx.run(`insert into t (v) values (${value})`);
    for (const outer of [db, drizzleDatabase(db, drizzle)] as Tx[]) {
      await outer.transaction(async (tx) => {
        const outcomes = await Promise.allSettled([
          tx.transaction((inner) => add(inner, 1).then(() => add(inner, 1))),
          tx.transaction((inner) => add(inner, 2)),
          add(tx, 3),
        ]);
        expect(outcomes.map(({ status }) => status)).not.toContain('fulfilled');
        await tx.transaction((inner) => inner.transaction(() => add(tx, 4)));
      });
      expect((await db.run('delete from t returning v')).rows).toEqual([[4]]);
    }
  }),
);

test(
  'the driver does not rely on Kysely to reject a repeated commit or a late statement',
  alone(async ({ db }) => {
    await db.run('create table child (parent references t deferrable initially deferred)');
    const dialect = kyselyDialect(db, kysely);
    expect(dialect.createAdapter()).toHaveProperty('supportsMultipleConnections', true);
    const driver = dialect.createDriver();
    const connection = await driver.acquireConnection();
    await driver.beginTransaction(connection);
    await connection.executeQuery({ sql: 'insert into child values (7)', parameters: [] });
    await fails(driver.commitTransaction(connection), 'SQLITE_CONSTRAINT_FOREIGNKEY');
    await fails(driver.commitTransaction(connection), 'SQLITE_MISUSE');
    await driver.rollbackTransaction(connection);
    await driver.releaseConnection(connection);
    await fails(connection.executeQuery({ sql: insert, parameters: [1] }), 'SQLITE_MISUSE');
  }),
);

test.each([0, 200, 400])('a transaction outlasts an endpoint of etcd that falls silent after %i ms', (ms) =>
  new Shop('etcd').play(async ({ db, process }, shop) => {
    const link = process.store ?? expect.unreachable();
    const other = await shop.caller();
    const commit = await hold(db);
    const write = other.db.run(insert, ['other'], patient);
    await shop.world.sleep(500 + ms);
    link.isCutOff = true;
    const moveOn = link.moveOn.bind(link);
    link.moveOn = () => {
      link.isCutOff = false;
      moveOn();
    };
    await shop.world.sleep(6_000);
    await commit();
    await write;
    expect(await valuesIn(db)).toHaveLength(2);
  }),
);

test(
  'a transaction that has used most of its time gets the time to repeat its writes',
  play('etcd', async ({ db }, { world }) => {
    const { query } = WriterQueue.prototype;
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(WriterQueue.prototype, 'query').mockImplementation(function (this: WriterQueue, asked) {
      if (asked.op === 'step') world.spend(40);
      return query.call(this, asked);
    });
    // This applies only to the commit, which runs at half the speed of the draft.
    world.statementMs = (text) => (text === insert ? 80 : 0);
    const untilMs = world.time.nowMs + 27_000;
    let count = 0;
    await db.transaction(async (tx) => {
      while (world.time.nowMs < untilMs) await tx.run(insert, [count++]);
    });
    expect(40 * count).toBeGreaterThan(5_000);
    expect(await db.query('select v from t', [], patient)).toHaveLength(count);
  }),
);
