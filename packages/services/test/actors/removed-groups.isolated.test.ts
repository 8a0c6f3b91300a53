// @module-tag slow
/** What a removed group leaves behind, in every way to run. */
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { World } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import { databaseService } from '@quorate/sql/internal';
import { expect, test, vi } from 'vitest';
import { ReplicaSlot } from '../../../cluster/src/node/replica-slot.ts';
import { GroupSlot } from '../../../cluster/src/store/node/group-slot.ts';
import { Client } from '../../../consensus/src/client/client.ts';
import { all } from '../../../core/test/sequences.ts';
import { Connection } from '../../../sql/src/engine/connection.ts';
import { Engine } from '../../../sql/src/engine/engine.ts';
import { DurableActors, defineDurableActor, defineTask, Jobs } from '../../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../../src/internal.ts';
import { patient } from './auction-house.ts';
import { type Way, ways } from './ways.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');
const url = new URL('simulated:account');

const work = new URL('work.js', import.meta.url);
const account = defineDurableActor({
  state: {},
  tasks: { work },
  methods: {
    work({ enqueue }) {
      enqueue('work', null, { reply: 'done', delayMs: 5_000, keepMs: 1_000 });
    },
  },
  replies: { done: () => undefined },
});
const modules = {
  [url.href]: account,
  ...simulatedWorkerModules([[work, defineTask((input) => input)]]),
};
const stateMachines = { gone: url, again: url, kept: url };

const start = (world: World, way: Way) =>
  Promise.all(
    way.map(([name, options]) =>
      world
        .machine(name)
        .spawn({ modules, services: [...builtInServices, databaseService] })
        .start({ ...options, stateMachines }),
    ),
  );

/** The clients and slots that were started during `work`. */
async function startedDuring(work: () => Promise<void>): Promise<WeakRef<object>[]> {
  const spies = [Client, GroupSlot, ReplicaSlot].map(({ prototype }) =>
    vi.spyOn(prototype as Client, 'behavior'),
  );
  await work();
  const started = spies.flatMap(({ mock }) => mock.contexts.map((one) => new WeakRef(one as object)));
  for (const spy of spies) spy.mockRestore();
  return started;
}

test.for(Object.entries<Way>(ways))('%s: its clients and slots are freed', async ([, way]) => {
  const world = new World({ seed: 1 });
  async function script(): Promise<WeakRef<object>[]> {
    const clusters = await start(world, way);
    const useAndRemove = async (name: string): Promise<void> => {
      const groups = [];
      for (const cluster of clusters)
        groups.push(await cluster.openGroup(name, { stateMachine: 'kept', waitForLeader: false }));
      for (const group of groups) await group.query(['name']);
      await clusters[0]?.removeGroup(name);
      await world.sleep(3_000);
      // With `rejects`, the test would keep the error, whose stack refers to the client.
      for (const group of groups)
        expect(await group.query(['name']).catch(({ code }) => code)).toBe('ERR_NOT_FOUND');
    };
    // The client of the first stays, and serves all removed groups.
    await useAndRemove('first');
    const started = await startedDuring(() => useAndRemove('second'));
    await useAndRemove('third');
    // The simulated clock holds a cancelled timer until it is due, and that of `waitForLeader` never is.
    await world.sleep(10_000);
    // On etcd, the simulator keeps the last state of every group for its checks.
    for (const { nodes } of world.machine('a').processes) nodes.get('local')?.states.clear();
    return started;
  }
  try {
    const started = await world.complete('the script', script(), 600_000);
    await setImmediate();
    collectGarbage();
    expect(started.length).toBeGreaterThan(1);
    expect(started.flatMap((one) => one.deref()?.constructor.name ?? [])).toEqual([]);
  } finally {
    await world.end();
  }
});

test.for(Object.entries<Way>(ways))('%s: its connections to SQLite are closed', async ([, way]) => {
  const world = new World({ seed: 1 });
  using opened = vi.spyOn(Engine.prototype, 'connected');
  using closed = vi.spyOn(Connection.prototype, 'close');
  async function script(): Promise<void> {
    const [cluster = expect.unreachable()] = await start(world, way);
    const db = await Database.open(cluster, 'scratch', patient);
    await db.run('create table t (a)', [], patient);
    await db.run('insert into t values (1)', [], patient);
    expect(closed.mock.calls.length).toBeLessThan(opened.mock.calls.length);
    await cluster.removeGroup('scratch', patient);
    await world.sleep(3_000);
    expect(closed.mock.calls.length).toBe(opened.mock.calls.length);
  }
  await world.complete('the script', script(), 600_000).finally(() => world.end());
});

test.for(Object.entries<Way>(ways))('%s: the jobs that it awaited expire, and no others', async ([, way]) => {
  const world = new World({ seed: 1 });
  async function script(): Promise<void> {
    const clusters = await start(world, way);
    const [app, remover] = [clusters[0] ?? expect.unreachable(), clusters.at(-1) ?? expect.unreachable()];
    const jobs = await Jobs.open(app, { ...patient, concurrency: 1 });
    const leaveJob = async (name: string): Promise<void> => {
      await using bank = await DurableActors.open(app, name, account, { ...patient, jobs });
      await bank.at('a', patient).work();
      await world.sleep(2_000);
    };
    for (const name of ['gone', 'again', 'kept']) await leaveJob(name);
    for (const name of ['gone', 'again']) await remover.removeGroup(name, patient);
    await world.sleep(1_000);
    await leaveJob('again');
    const before = (await all(jobs.list(patient))).map(({ id }) => id);
    expect(before).toHaveLength(4);
    await world.sleep(40_000);
    expect((await all(jobs.list(patient))).map(({ id }) => id)).toEqual(before.slice(2));
  }
  await world.complete('the script', script(), 600_000).finally(() => world.end());
});

test('jobs that the actors of another cluster await do not expire', async () => {
  const world = new World({ seed: 1 });
  async function script(): Promise<void> {
    const startAlone = (name: string) =>
      world
        .machine(name)
        .spawn({ modules, services: builtInServices })
        .start({ nodes: 1, storage: 'memory', stateMachines });
    const [app, other] = [await startAlone('a'), await startAlone('b')];
    const jobs = await Jobs.open(other, { ...patient, concurrency: 1 });
    {
      await using bank = await DurableActors.open(app, 'kept', account, { ...patient, jobs });
      await bank.at('a', patient).work();
      await world.sleep(2_000);
    }
    await world.sleep(40_000);
    expect(await all(jobs.list(patient))).toMatchObject([{ state: 'completed' }]);
  }
  await world.complete('the script', script(), 600_000).finally(() => world.end());
});
