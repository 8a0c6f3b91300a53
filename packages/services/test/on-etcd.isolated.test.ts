// @module-tag slow
/** What differs for the services on etcd. `contract/on-etcd.test.ts` has what does not. */
import { basename } from 'node:path';
import { type ActorSource, defineServiceActor } from '@quorate/cluster';
import { environmentOf } from '@quorate/cluster/groups/environment';
import { defineStateMachine } from '@quorate/consensus';
import { pause } from '@quorate/core/internal';
import { PostgresStore } from '@quorate/storage/stores/postgres/postgres-store';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { SimulatedInstance } from '../../simulation/test/instances/instance.ts';
import { type InstancesRun, simulateInstances } from '../../simulation/test/instances/simulate-instances.ts';
import {
  AvailableKv,
  DurableActors,
  defineDurableActor,
  defineTask,
  Files,
  Jobs,
  Kv,
  Locks,
  serviceStateMachines,
  type TaskContext,
} from '../src/index.ts';
import { EventLoopRunner } from '../src/jobs/event-loop/event-loop-runner.ts';
import { defineWorkerActor, workersName } from '../src/jobs/worker-actor.ts';
import { take } from './calm-cluster.ts';
import { begun, range } from './contract/steps.ts';
import { patient } from './contract/test-cluster.ts';

const options = { seed: 1, stateMachines: serviceStateMachines, drifts: false };
const unavailable = (what: string) => ({
  code: 'ERR_OPTION_INVALID',
  message: expect.stringContaining(`${what} is not available with storage.etcd or storage.postgres: `),
});

test('what needs disks or peers is rejected at once, with the reason', () =>
  simulateInstances(options, async (run) => {
    const instance = await run.start();
    const kv = await Kv.open(instance, { shards: 2, replicas: 3 });
    await kv.put('key', 1);
    run.etcd.isDown = true;
    await expect(Files.open(instance)).rejects.toMatchObject(unavailable('Files'));
    await expect(AvailableKv.open(instance)).rejects.toMatchObject(unavailable('AvailableKv'));
    await expect(kv.rebalance()).rejects.toMatchObject(unavailable('rebalance'));
  }));

test('a wrapper that shares only `stopped` has the capabilities of its cluster, unless it states others', () =>
  simulateInstances(options, async (run) => {
    const instance = await run.start();
    const wrapper: ActorSource = {
      clock: instance.clock,
      stopped: instance.stopped,
      members: instance.members.bind(instance),
      openGroup: instance.openGroup.bind(instance),
      spawn: instance.spawn.bind(instance),
    };
    await expect(Files.open(wrapper)).rejects.toMatchObject(unavailable('Files'));
    expect(environmentOf({ ...wrapper, environment: { commandBytesMax: 1_000 } })).toMatchObject({
      leaseSlackMs: 250,
      sharesPaths: false,
      commandBytesMax: 1_000,
    });
  }));

test('an instance without the services does not keep another from using their newest version', () =>
  simulateInstances(options, async (run) => {
    await run.start({ stateMachines: {} });
    const kv = await Kv.open(await run.start());
    expect(await kv.increment('visits')).toBe(1);
  }));

test('short lives that only try a lock get that of a killed holder, and wait for no living one', () =>
  simulateInstances(options, async (run) => {
    const tryOn = async (instance: SimulatedInstance): Promise<string> => {
      await using locks = await Locks.open(instance);
      const beganAtMs = run.time.nowMs;
      if ((await locks.tryAcquire('report')) !== undefined) return 'granted';
      return run.time.nowMs - beganAtMs < 1_000 ? 'held' : 'waited';
    };
    const oneLife = async (): Promise<string> => {
      const instance = await run.start();
      return tryOn(instance).finally(() => instance.stop());
    };
    const holder = await run.start();
    await (await Locks.open(holder, { ttlMs: 8_000 })).acquire('report');
    expect([await tryOn(holder), await oneLife()]).toEqual(['held', 'held']);
    holder.kill();
    await run.sleep(60_000);
    expect([await oneLife(), await oneLife()]).toEqual(['waited', 'granted']);
  }));

test('an actor cannot keep data that a backup or a restart would lose', () => {
  const notes = defineServiceActor<null, void>(({ fileSystem, directory }) => ({
    receive: () => fileSystem.makeDirectory(directory),
  }));
  return simulateInstances({ ...options, actors: { notes } }, async (run) => {
    const instance = await run.start();
    const module = new URL('notes.js', import.meta.url);
    const memory = { async *save() {}, load: async () => undefined };
    await expect(instance.spawn('notes', module, { memory })).rejects.toMatchObject(unavailable('memory'));
    await expect(instance.spawn('notes', module, { handOver: async () => undefined })).rejects.toMatchObject(
      unavailable('handOver'),
    );
    const actors = await instance.spawn('notes', module);
    await expect(actors.at('local').ask(null, patient)).rejects.toMatchObject(unavailable('fileSystem'));
  });
});

test.each([1, 2])('while the quota is exceeded, a new instance opens and reads %i shards', (shards) =>
  simulateInstances(options, async (run) => {
    await (await Kv.open(await run.start(), { shards })).put('key', 1);
    run.etcd.data.hasAlarm = true;
    const later = await run.start();
    await Locks.open(later);
    const kv = await Kv.open(later);
    expect(await kv.get('key')).toMatchObject({ value: 1 });
    await expect(kv.put('key', 2)).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
  }),
);

test('while the quota is exceeded, a store without a layout does not open', () =>
  simulateInstances(options, async (run) => {
    await Locks.open(await run.start());
    run.etcd.data.hasAlarm = true;
    await expect(Kv.open(await run.start())).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
  }));

test('a transaction above the limit of a command is rejected, and writes nothing', () =>
  simulateInstances(options, async (run) => {
    const kv = await Kv.open(await run.start());
    const large = kv.transact((t) => {
      for (const key of ['a', 'b']) t.put(key, new Uint8Array(700_000));
    });
    await expect(large).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    expect(await kv.get('a')).toBeUndefined();
  }));

test('a holder gives its lease up earlier by the slack', () =>
  simulateInstances(options, async (run) => {
    const kv = await Kv.open(await run.start());
    await kv.lease({ ttlMs: 3_000 });
    const askedAtMs = run.time.nowMs;
    const { signal } = await kv.lease({ ttlMs: 3_000 });
    run.etcd.isDown = true;
    await run.until(() => signal.aborted);
    expect(run.time.nowMs - askedAtMs).toBeCloseTo((3_000 - 250) / 1.5, -2);
  }));

type Task = (input: never, context: TaskContext, instance: SimulatedInstance) => unknown;

/** Starts an instance whose worker runs `tasks`, by their index as the name of the module. */
async function startWorker(run: InstancesRun, tasks: readonly Task[]): Promise<[Jobs, SimulatedInstance]> {
  const workers = defineWorkerActor(
    (actor) =>
      new EventLoopRunner(actor, (module) =>
        defineTask((given: never, context) =>
          tasks[Number(basename(module, '.js'))]?.(given, context, instance),
        ),
      ),
  );
  const instance: SimulatedInstance = await run.start({ actors: { [workersName]: workers } });
  return [await Jobs.open(instance, { concurrency: 2, ttlMs: 2_000, ...patient }), instance];
}

const taskAt = (index: number): URL => new URL(`${index}.js`, import.meta.url);

test('an instance falls quiet soon after a job, and runs the next one', () =>
  simulateInstances(options, async (run) => {
    const [jobs] = await startWorker(run, [(input: number) => 2 * input]);
    for (const input of [1, 2]) {
      expect(await jobs.run(taskAt(0), input)).toBe(2 * input);
      await run.sleep(12_000);
      const { revision } = run.etcd.data;
      await run.sleep(5_000);
      expect(run.etcd.data.revision).toBe(revision);
    }
  }));

test('the lease of locks ends soon after the last release, and not while one is held or awaited', () =>
  simulateInstances(options, async (run) => {
    const [locks, other] = [await Locks.open(await run.start()), await Locks.open(await run.start())];
    for (const _ of range(2)) {
      const held = await locks.acquire('report');
      await (await locks.acquire('brief')).release();
      expect(await other.tryAcquire('report')).toBeUndefined();
      const awaited = begun(other.acquire('report'));
      await run.sleep(8_000);
      expect(held.signal.aborted).toBe(false);
      await held.release();
      await (await awaited).release();
      await run.sleep(7_000);
      const records = () =>
        run.running.map(({ replicas }) => [...replicas.values()].at(-1)?.state.appliedIndex);
      const before = records();
      await run.sleep(5_000);
      expect(records()).toEqual(before);
    }
  }));

test('a further service opens while the loading of other groups delays every request', () => {
  const list = defineStateMachine({ version: 1 }, () => ({
    apply: () => null,
    query: () => null,
    snapshot: () => ({}),
    restore: () => undefined,
  }));
  const stateMachines = { ...serviceStateMachines, list };
  return simulateInstances({ ...options, engine: 'postgres', stateMachines }, async (run) => {
    const group = await (await run.start()).openGroup('list', { stateMachine: 'list' });
    for (const _ of range(100)) await group.propose(null);
    const { data } = run.postgres;
    const fetch = data.fetch.bind(data);
    data.fetch = (wanted) => fetch(wanted, 1);
    const next = await run.start();
    await Locks.open(next);
    await run.until(() => environmentOf(next).loadingNote?.() !== undefined);
    const opening = begun(Kv.open(next));
    next.spend(6_000);
    await opening;
  });
});

test.each([
  ['Kv', Kv.open],
  ['Locks', Locks.open],
])('%s.open waits for the data of the shards', (_, open) =>
  simulateInstances({ ...options, engine: 'postgres' }, async (run) => {
    const kv = await Kv.open(await run.start(), { shards: 2 });
    for (const count of range(450)) await kv.put('key', count);
    const { data } = run.postgres;
    const fetch = data.fetch.bind(data);
    data.fetch = (wanted) => fetch(wanted, 1);
    const next = await run.start();
    await open(next);
    expect([...next.replicas.values()].map(({ hasJoined }) => hasJoined)).toEqual([true, true, true, true]);
  }),
);

test('an instance that waits for its turn at an actor polls PostgreSQL quickly, and only then', () => {
  const counter = defineDurableActor({ state: { count: 0 }, methods: { add: ({ state }) => ++state.count } });
  return simulateInstances({ ...options, engine: 'postgres', stateMachines: { counter } }, async (run) => {
    const all = await Promise.all(
      range(3).map(async () => DurableActors.open((await run.start()).cluster, 'counter', counter)),
    );
    const expectNews = vi.spyOn(PostgresStore.prototype, 'expectNews');
    onTestFinished(() => expectNews.mockRestore());
    const callsOf = (idOf: (instance: number) => string) =>
      Promise.all(
        all.map(async (actors, instance) => {
          for (const _ of range(30)) await actors.at(idOf(instance)).add();
        }),
      );
    await callsOf(String);
    expect(expectNews).not.toHaveBeenCalled();
    await callsOf(() => 'hot');
    expect(expectNews).toHaveBeenCalled();
    expect(await all[0]?.get('hot')).toEqual({ count: 90 });
  });
});

test.each(['etcd', 'postgres'] as const)(
  'on %s, a call of an actor that waits for the time of a killed instance names it and the time that is left',
  (engine) => {
    const watch = defineDurableActor({ state: {}, methods: { now: ({ nowMs }) => nowMs } });
    return simulateInstances({ ...options, engine, stateMachines: { watch } }, async (run) => {
      const killed = await run.start();
      await (await DurableActors.open(killed.cluster, 'watch', watch)).at('a').now();
      killed.kill();
      // To the new instance, this is the same as an hour in which the app and the store have slept.
      const { cluster } = await run.start({ wallSkewMs: 3_600_000 });
      const watches = await DurableActors.open(cluster, 'watch', watch, patient);
      await expect(watches.at('a').now()).rejects.toMatchObject({
        code: 'ERR_NO_QUORUM',
        message: expect.stringMatching(`do not answer.*${killed.name}.* the wait is over in at most \\d s$`),
      });
      await watches.at('a', patient).now();
    });
  },
);

test('every instance takes tasks, and those of a dead one move to the others', () =>
  simulateInstances(options, async (run) => {
    const began: string[] = [];
    const square: Task = async (input: number, _, { name, clock }) => {
      began.push(name);
      await pause(clock, 300);
      return input * input;
    };
    const [[jobs], [, dying]] = [await startWorker(run, [square]), await startWorker(run, [square])];
    const results = begun(take(jobs.map(taskAt(0), range(12))));
    await run.until(() => began.includes(dying.name));
    dying.kill();
    expect(await results).toEqual(range(12).map((input) => input * input));
    expect(began.length).toBeGreaterThan(12);
  }));

test('the commands of jobs stay below the limit, and a task that exceeds it or reads a file fails', () =>
  simulateInstances(options, async (run) => {
    const [jobs, instance] = await startWorker(run, [
      (input: string) => input,
      (_, { put }) => {
        for (const key of ['a', 'b']) put(key, new Uint8Array(700_000));
      },
      (_, { readFile }) => readFile('/a'),
    ]);
    // Three bytes for each character.
    const inputs = range(3).map(() => '€'.repeat(230_000));
    expect(await take(jobs.map(taskAt(0), inputs))).toEqual(inputs);
    const failing = (index: number) => jobs.run(taskAt(index), null, { retries: 0 });
    await expect(failing(1)).rejects.toThrow(/has failed after 1 attempt: .*too large for storage.etcd/);
    await expect(failing(2)).rejects.toThrow(/reading a file is not available with storage.etcd/);
    await expect(jobs.run(new URL('file:///elsewhere/task.js'), null)).rejects.toThrow(/inside the app root/);
    expect(instance.warnings).toEqual([]);
  }));
