// @module-tag slow
/** Long reads, streams and long writes under faults, in every way to run. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test, vi } from 'vitest';
import machine from '../../../sql/src/database-machine.ts';
import { Transaction } from '../../../sql/src/engine/transaction.ts';
import readTask from '../../../sql/src/side/read-task.ts';
import writeTask from '../../../sql/src/side/write-task.ts';
import { World } from '../../src/world/world.ts';
import { limitDisk, patient } from './site.ts';

const urlOf = (name: string) => new URL(`../../../sql/src/${name}.js`, import.meta.url);
const read = vi.fn(readTask);
const write = vi.fn(writeTask);
const modules = {
  [urlOf('database-machine').href]: machine,
  [urlOf('side/read-task').href]: read,
  [urlOf('side/write-task').href]: write,
};
const storage = { directory: '/data' };
const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';
const etcd = { endpoints: ['http://localhost:2379'], prefix: '/app' };
const ways: Record<string, (readonly [string, ClusterOptions])[]> = {
  memory: [['a', { storage: 'memory' }]],
  'one process': [['a', { storage }]],
  'a shared directory': ['a', 'a'].map((name) => [name, { storage: { ...storage, shared: true } }]),
  'several machines': Object.keys(nodes).map((here) => [here, { storage, nodes, here, secret }]),
  etcd: ['a', 'b'].map((name) => [name, { storage: { etcd } }]),
};

const numbers = (count: number | string) =>
  `with recursive n(x) as (select 1 union all select x + 1 from n limit ${count})`;
/** It is true, and outgrows a first attempt. */
const slowly = `(${numbers(100_000)} select count(*) from n)`;
const everything = `select * from t where ${slowly}`;
const sum = `select sum(mark) sum from t where ${slowly}`;
const raise = `update t set mark = mark + 1 where ${slowly}`;
const aborted = { code: 'ERR_COMMAND_FAILED', details: { code: 'SQLITE_ABORT' } };

async function open(world: World, way: string) {
  const common = { stateMachines: { 'quorate-sql': urlOf('database-machine') }, snapshotEveryBytes: 65_536 };
  const starts = ways[way]?.map(([name, options]) =>
    world
      .machine(name)
      .spawn({ modules })
      .start({ ...options, ...common }),
  );
  const cluster = (await Promise.all(starts ?? [])).at(-1) as Cluster;
  const db = await Database.open(cluster, 'shop', patient);
  const group = await cluster.openGroup('shop', { stateMachine: 'quorate-sql' });
  await db.run(`create table t as ${numbers(300)} select 0 mark, zeroblob(3000) pad from n`, [], patient);
  if (way === 'several machines') await group.transferLeadership('a', patient);
  await world.sleep(2_000);
  /** Reads one row. @returns a function that reads the others, and gives the number of rows with their first mark */
  const pausedStream = async (options = {}) => {
    const stream = db.stream<{ mark: number }>(everything, [], options);
    await stream.next();
    return async () => {
      let count = 1;
      for await (const { mark } of stream) count += Number(mark === 0);
      return count;
    };
  };
  return { world, cluster, db, group, pausedStream };
}

function play(
  way: string,
  script: (parts: Awaited<ReturnType<typeof open>>) => Promise<void>,
  world = new World({ seed: 1 }),
) {
  read.mockReset();
  write.mockReset();
  return world.complete('the script', open(world, way).then(script), 300_000).finally(() => world.end());
}

test.each(Object.keys(ways))(
  '%s: a paused stream sees one moment while a long write overwrites its pages',
  (way) =>
    play(way, async ({ world, db, pausedStream }) => {
      const finish = await pausedStream();
      const results = await Promise.all([db.run(raise), db.run('update t set mark = mark * 5')]);
      expect(results).toMatchObject([{ changes: 300 }, { changes: 300 }]);
      expect(write).toHaveBeenCalled();
      await world.sleep(5_000);
      expect(await finish()).toBe(300);
      expect(await db.query(sum)).toEqual([{ sum: 1_500 }]);
    }),
);

test('a stream continues after a change of leader, and during a long write', () =>
  play('several machines', async ({ world, db, group, pausedStream }) => {
    const finish = await pausedStream();
    await group.transferLeadership('b', patient);
    let isHeld = true;
    write.mockImplementation(function* (...given) {
      for (const outcome of writeTask(...given))
        do yield outcome;
        while (isHeld);
    });
    const writing = db.run(raise, [], patient);
    await world.sleep(20_000);
    expect(await finish()).toBe(300);
    isHeld = false;
    await writing;
    expect(group.status().leader).toBe('b');
  }));

test('when the leader dies, a stream fails, a query begins again, and a long write is applied once', () =>
  play('several machines', async ({ world, db, pausedStream }) => {
    const finish = await pausedStream();
    const calls = Promise.all([db.query(everything), world.sleep(10).then(() => db.run(raise, [], patient))]);
    await world.sleep(50);
    world.machine('a').losePower();
    expect(await calls).toMatchObject([{ length: 300, 0: { mark: 1 } }, { changes: 300 }]);
    await expect(finish()).rejects.toMatchObject(aborted);
    for (const node of 'bc') expect(await db.query(sum, [], { node })).toEqual([{ sum: 300 }]);
  }));

test('a stream fails after a restart of its node, and after an idle minute', () =>
  play('one process', async ({ world, pausedStream }) => {
    const [restarted, idle] = [await pausedStream({ node: 'a' }), await pausedStream({ node: 'b' })];
    world.machine('a').processes[0]?.nodes.get('a')?.crash();
    await world.sleep(5_000);
    await expect(restarted()).rejects.toMatchObject(aborted);
    await world.sleep(60_000);
    await expect(idle()).rejects.toMatchObject(aborted);
  }));

test('a failed thread stops its replica, and does not decide the outcome', () =>
  play('one process', async ({ world, cluster, db }) => {
    const events: string[] = [];
    cluster.on('warning', (warning) => events.push(JSON.stringify(warning)));
    write.mockImplementationOnce(() => {
      throw new Error('no memory');
    });
    expect(await db.run(raise, [], patient)).toMatchObject({ changes: 300 });
    await world.sleep(2_000);
    expect(await db.query(sum, [], patient)).toEqual([{ sum: 300 }]);
    expect(events.join() + JSON.stringify(await cluster.health())).toContain(
      'SQLite has failed on this node: no memory',
    );
  }));

test('paused streams delay only further streams', () =>
  play('memory', async ({ db, pausedStream }) => {
    const paused = await Promise.all(Array.from({ length: 16 }, () => pausedStream()));
    await db.run(raise);
    expect(await db.query(sum)).toEqual([{ sum: 300 }]);
    await expect(pausedStream()).rejects.toThrow(/time limit: .* fewer long reads and streams/);
    const waiting = pausedStream();
    expect(await paused[0]?.()).toBe(300);
    await waiting;
  }));

const countUpTo = `${numbers('?')} select count(*) count from n`;
const long = 100_000;

/** @returns a function that counts up to each of its numbers at once, and tells how many statements ran where */
function counterOn(db: Database) {
  const run = vi.spyOn(Transaction.prototype, 'run');
  onTestFinished(() => run.mockRestore());
  return async (...counts: number[]) => {
    run.mockClear();
    read.mockClear();
    const results = await Promise.all(counts.map((count) => db.query(countUpTo, [count])));
    expect(results).toEqual(counts.map((count) => [{ count }]));
    return { near: run.mock.calls.length, aside: read.mock.calls.length };
  };
}

test('after a long read, one call of its text goes to a side thread without a first attempt', () =>
  play('memory', async ({ db }) => {
    const count = counterOn(db);
    expect(await count(long)).toEqual({ near: 1, aside: 1 });
    expect(await count(long + 1)).toEqual({ near: 0, aside: 1 });
    expect(await count(1, 2, 3)).toEqual({ near: 2, aside: 1 });
    expect(await count(1)).toEqual({ near: 1, aside: 0 });
  }));

test('a call that skips its attempt takes and rejects the same values as any other', () =>
  play('memory', async ({ db }) => {
    const text = `${numbers(':count')} select count(*) count from n`;
    const outcomeOf = (value: unknown) => db.query(text, [value as number]).catch((error: unknown) => error);
    for (const value of [{ count: 3 }, { other: 3 }, new Date(0)]) {
      const near = await outcomeOf(value);
      expect(await outcomeOf({ count: long })).toEqual([{ count: long }]);
      expect(await outcomeOf(value)).toEqual(near);
    }
  }));

test('a short call of a text that was long does not wait for a side thread', () =>
  play('memory', async ({ world, db }) => {
    const rowsUpTo = `${numbers('?')} select x from n`;
    const countRows = async (limit: number) => {
      let count = 0;
      for await (const _ of db.stream(rowsUpTo, [limit])) count++;
      return count;
    };
    expect(await countRows(long)).toBe(long);
    await Promise.all(Array.from({ length: 16 }, () => db.stream(everything).next()));
    const beganMs = world.time.nowMs;
    expect(await countRows(3)).toBe(3);
    expect(world.time.nowMs - beganMs).toBeLessThan(100);
  }));

test('a stream stays open while its consumer needs over a minute for one piece', () =>
  play('memory', async ({ world, db }) => {
    let count = 0;
    for await (const _ of db.stream(everything)) if (++count <= 7) await world.sleep(10_000);
    expect(count).toBe(300);
  }));

test('the oldest streams end before their copies fill the disk, and writes continue', async () => {
  const world = new World({ seed: 1 });
  const usage = limitDisk(world, 'a', 10_000);
  await play(
    'one process',
    async ({ db, pausedStream }) => {
      const streams = [];
      for (let n = 0; n < 6; n++) streams.push(await pausedStream());
      usage.totalBytes = (usage.peakBytes + 3 * 2 ** 20) / 0.85;
      for (let from = 0; from < 300; from += 10) {
        await db.run('update t set mark = 2 where rowid - 1 between ? and ?', [from, from + 9], patient);
        await db.run('select ?', [new Uint8Array(20_000)], patient);
        await world.sleep(500);
      }
      expect(usage.peakBytes).toBeLessThan(0.95 * usage.totalBytes);
      await expect(streams[0]?.()).rejects.toMatchObject({
        ...aborted,
        message: expect.stringContaining('no room'),
      });
      expect(await streams.at(-1)?.()).toBe(300);
    },
    world,
  );
});
