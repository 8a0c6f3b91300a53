// @module-tag slow
/**
 * Operations that stay open through many changes of leader and restarts. One failover shows neither a cache that a
 * returning leader has kept from its earlier reign, nor state that is rebuilt wrongly from state that was itself rebuilt.
 */
import type { Cluster } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { World } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { upTo } from '../../core/test/sequences.ts';
import { defineTask, Jobs, Kv, Locks } from '../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../src/internal.ts';

const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
const names = Object.keys(nodes);
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';
const patient = { timeoutMs: 120_000 };
const leased = { ...patient, ttlMs: 60_000 };
const stateMachine = new URL('simulated:counter');
const task = new URL('noted.js', import.meta.url);

const counter = defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return {
    apply: (_: null) => ++count,
    query: (_: null) => count,
    snapshot: () => count,
    restore(saved) {
      count = saved as number;
    },
  };
});

async function startSite(world: World, algorithm: string) {
  const runs: number[] = [];
  const noted = defineTask((input: number) => runs.push(input) && input);
  const modules = { [stateMachine.href]: counter, ...simulatedWorkerModules([[task, noted]]) };
  const spawn = (name: string) =>
    world.machine(name).spawn({ modules, services: [...builtInServices, databaseService] });
  const options = { nodes, secret, algorithm, stateMachine, storage: { directory: '/data' } };
  const start = (here: string) =>
    spawn(here).start({ ...options, here, snapshotEveryBytes: 65_536, segmentBytes: 131_072 });
  await Promise.all(names.map(start));
  const app = await spawn('app').connect<typeof counter>({ nodes, secret });

  /** Each fault hits every member in turn, so it deposes the leader of every group. `step` runs during each. */
  async function disturb(step: (count: number) => Promise<unknown>): Promise<number> {
    let count = 0;
    for (const name of [...names, ...names]) {
      const [process] = world.machine(name).processes;
      process?.pause();
      await step(++count);
      process?.resume();
      await world.sleep(300);
    }
    for (const name of names) {
      world.machine(name).losePower();
      await step(++count);
      await start(name);
    }
    for (let round = 0; round < 2; round++) {
      for (const name of names) world.machine(name).losePower();
      await Promise.all([step(++count), ...names.map(start)]);
    }
    return count;
  }
  return { world, app, runs, disturb };
}

type Site = Awaited<ReturnType<typeof startSite>>;

const operations: Record<string, (site: Site) => Promise<void>> = {
  async 'a session applies the commands in flight once and in order'({ world, app, disturb }) {
    const session = app.session();
    const results: Promise<number>[] = [];
    const leaders: unknown[] = [];
    await disturb(async () => {
      await session.query(null, patient);
      const { leader = '' } = app.status();
      if (leader !== leaders.at(-1)) leaders.push(leader);
      // These commands commit, but their answers are late, or are lost in the next fault.
      world.routes.cut(leader, 'app', 1_000);
      results.push(...upTo(3).map(() => session.propose(null, patient)));
      await world.sleep(50);
    });
    expect(await Promise.all(results)).toEqual(upTo(results.length));
    expect(await app.query(null, patient)).toBe(results.length);
    expect(leaders.length).toBeGreaterThan(names.length);
  },

  async 'a watch, a queue for a lock and waits for jobs continue'({ world, app, runs, disturb }) {
    const kv = await Kv.open(app, patient);
    const locks = await Locks.open(app, leased);
    const jobs = await Jobs.open(app, { ...leased, work: [] });
    const results: Promise<unknown>[] = [];
    const watch = kv.watch('key');
    const lock = await locks.acquire('lock');
    const granted: number[] = [];
    const waiters: Promise<unknown>[] = [];
    const steps = await disturb(async (count) => {
      // The ballast causes snapshots, so some restarts begin from one and others replay the log.
      await kv.put('ballast', '.'.repeat(25_000), patient);
      waiters.push(locks.using('lock', () => void granted.push(count)));
      results.push(jobs.wait(await jobs.enqueue(task, count, patient), patient));
      await kv.put('key', count, patient);
    });
    expect([granted, lock.signal.aborted]).toEqual([[], false]);
    await lock.release();
    await Promise.all(waiters);
    expect(granted).toEqual(upTo(steps));
    await Jobs.open(world.machine('a').processes[0]?.cluster as Cluster, { ...leased, concurrency: 1 });
    expect([await Promise.all(results), runs]).toEqual([upTo(steps), upTo(steps)]);
    const seen: unknown[] = [];
    for await (const { value } of watch) if (seen.push(value) === steps) break;
    expect(seen).toEqual(upTo(steps));
  },

  async 'an SQL transaction reads its own writes, hides them, and commits them once'({ app, disturb }) {
    const db = await Database.open(app, 'db', patient);
    await db.run('create table t (n, ballast)', [], patient);
    const select = 'select n from t order by rowid';
    const rows = (count: number) => upTo(count).map((n) => ({ n }));
    const steps = await db.transaction(
      (tx) =>
        disturb(async (count) => {
          await tx.run('insert into t select count(*) + 1, ? from t', ['.'.repeat(25_000)]);
          expect(await tx.query(select)).toEqual(rows(count));
          expect(await db.query(select, [], patient)).toEqual([]);
        }),
      patient,
    );
    for (const node of names) expect(await db.query(select, [], { ...patient, node })).toEqual(rows(steps));
  },
};

for (const [title, operation] of Object.entries(operations))
  test.for(oneInCi(['raft', 'multi-paxos'], 1))(`%s: ${title}`, async (algorithm) => {
    const world = new World({ seed: 1 });
    await world
      .complete(title, startSite(world, algorithm).then(operation), 200_000)
      .finally(() => world.end());
  });
