// @module-tag slow
/** Locks, transactions and actors under a leader that is busy applying. */

import { World } from '@quorate/simulation/internal';
import { Database } from '@quorate/sql';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ApplyQueue } from '../../consensus/src/replica/apply-queue.ts';
import { DatabaseGroup, databaseService } from '../../sql/src/database-group.ts';
import { DurableActors, defineDurableActor, Kv, Locks } from '../src/index.ts';
import { builtInServices } from '../src/internal.ts';

const patient = { timeoutMs: 60_000 };
const storage = { directory: '/data' };

function play(script: (world: World) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  onTestFinished(() => void vi.restoreAllMocks());
  return world.complete('the script', script(world), 600_000).finally(() => world.end());
}

const refuseCommands = () => vi.spyOn(ApplyQueue.prototype, 'waitingForMs', 'get').mockReturnValue(2_000);

test('a lock is renewed while writes are refused', () =>
  play(async (world) => {
    const cluster = await world.machine('a').spawn({ services: builtInServices }).start({ storage });
    const kv = await Kv.open(cluster, patient);
    const lock = await (await Locks.open(cluster, patient)).acquire('report', patient);
    refuseCommands();
    await expect(kv.put('key', 1, { timeoutMs: 30_000 })).rejects.toMatchObject({ code: 'ERR_OVERLOADED' });
    expect(lock.signal.aborted).toBe(false);
  }));

test('the turn of an SQL transaction is renewed while its other commands are refused', () =>
  play(async (world) => {
    const cluster = await world.machine('a').spawn().start({ storage });
    const db = await Database.open(cluster, 'shop', patient);
    await db.transaction((tx) => tx.run('create table t (id)'), patient);
    const group = new DatabaseGroup(
      cluster as never,
      (await cluster.openGroup('shop', { stateMachine: databaseService.name })) as never,
    );
    await group.awaitUpgrade();
    const turn = await group.propose({ op: 'join', ticket: 'holder', isShared: false });
    refuseCommands();
    const calls = [
      group.propose({ op: 'leave', ticket: 'other' }),
      group.propose({ op: 'renew', ticket: 'holder' }),
    ];
    expect(await Promise.allSettled(calls)).toMatchObject([
      { reason: { code: 'ERR_OVERLOADED' } },
      { value: turn },
    ]);
  }));

test('slow calls of actors with a version cost no leadership', () =>
  play(async (world) => {
    const url = new URL('simulated:counter');
    const counter = defineDurableActor({
      version: 1,
      state: { count: 0 },
      methods: {
        add({ state }) {
          world.spend(30);
          return ++state.count;
        },
      },
    });
    const process = world.machine('a').spawn({ modules: { [url.href]: counter } });
    const cluster = await process.start({ storage, stateMachines: { counter: url } });
    const counters = await DurableActors.open(cluster, 'counter', counter, patient);
    await world.sleep(3_000);
    const elections: unknown[] = [];
    cluster.on('leader', (leader) => elections.push(leader));
    const expected = Array.from({ length: 200 }, (_, at) => at + 1);
    expect(await Promise.all(expected.map(() => counters.at('ada', patient).add()))).toEqual(expected);
    expect(elections).toEqual([]);
  }));

test('actors without a version keep their rate at three times the capacity', { tags: ['nightly'] }, () =>
  play(async (world) => {
    const url = new URL('simulated:worker');
    const worker = defineDurableActor({ state: {}, methods: { work: () => world.spend(10) } });
    const process = world.machine('a').spawn({ modules: { [url.href]: worker } });
    const cluster = await process.start({ storage, stateMachines: { worker: url } });
    const workers = await DurableActors.open(cluster, 'worker', worker, patient);
    const counts: Record<string, number> = {};
    const count = (code: string): number => (counts[code] = (counts[code] ?? 0) + 1);
    const calls: Promise<unknown>[] = [];
    for (let at = 0; at < 3_000; at++) {
      calls.push(
        workers
          .at(`${at % 500}`)
          .work()
          .then(
            () => count('ok'),
            ({ code }) => count(code),
          ),
      );
      if (at % 6 === 5) await world.sleep(20);
    }
    await Promise.all(calls);
    expect(counts['ok']).toBeGreaterThan(1_000);
    expect(counts['ERR_OUTCOME_UNKNOWN'] ?? 0).toBeLessThan(30);
    await workers.at('0', { timeoutMs: 500 }).work();
  }),
);
