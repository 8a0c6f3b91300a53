// @module-tag slow
/** Instances on a simulated etcd call one actor. */
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { runAgain } from '../../src/actors/message.ts';
import { DurableActors, defineDurableActor } from '../../src/index.ts';
import { call, Log } from './log.ts';

const counter = defineDurableActor({
  state: { n: 0 },
  methods: { add: ({ state }) => ++state.n, read: ({ state }) => state.n },
});
const url = new URL('simulated:counter');
const storage = { etcd: { endpoints: ['http://localhost:2379'], prefix: '/app' } };

async function start(world: World, name: string) {
  const process = world.machine(name).spawn({ modules: { [url.href]: counter } });
  const cluster = await process.start({ storage, stateMachines: { counter: url } });
  const actors = await DurableActors.open(cluster, 'counter', counter);
  await actors.at(name).add();
  return { process, actors, link: process.store ?? expect.unreachable() };
}

function play(script: (world: World) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  return world.complete('the script', script(world), 600_000).finally(() => world.end());
}

function countWrites(world: World): { count: number } {
  const writes = { count: 0 };
  world.etcd.listeners.add(() => void writes.count++);
  return writes;
}

/** When it returns, it is the turn of `far`, which learns that 90 ms later. */
async function afterConflict(world: World) {
  const [near, far] = await Promise.all([start(world, 'near'), start(world, 'far')]);
  // The instances announce the group and save its first snapshot, which a count of writes would include.
  await world.sleep(1_000);
  far.link.oneWayMs = 100;
  const lost = far.actors
    .at('hot')
    .add()
    .catch((error: unknown) => error);
  await Promise.all([near.actors.at('hot').add(), world.sleep(115)]);
  return { near, far, lost };
}

test('six instances need about two writes for a call, also if it changes nothing', () =>
  play(async (world) => {
    const instances = await Promise.all([...'abcdef'].map((name) => start(world, name)));
    const [writes, startMs] = [countWrites(world), world.time.nowMs];
    await Promise.all(
      instances.map(async ({ actors }, at) => {
        for (let n = 0; n < 15; n++) await actors.at('hot')[at < 4 ? 'add' : 'read']();
      }),
    );
    expect(writes.count / 90).toBeLessThan(2.5);
    expect(world.time.nowMs - startMs).toBeLessThan(900);
    expect(await instances[0]?.actors.get('hot')).toEqual({ n: 60 });
  }));

test('calls with a short deadline are retried after a conflict', () =>
  play(async (world) => {
    const instances = await Promise.all([...'abc'].map((name) => start(world, name)));
    const calls = instances.map(({ actors }) => actors.at('hot', { timeoutMs: 200 }).add());
    expect((await Promise.all(calls)).sort()).toEqual([1, 2, 3]);
  }));

test('an instance with a slow link gets its turn at a busy actor', () =>
  play(async (world) => {
    const [near, far] = await Promise.all([start(world, 'near'), start(world, 'far')]);
    far.link.oneWayMs = 400;
    const calls = [far.actors.at('hot').add()];
    for (; calls.length < 60; await world.sleep(100)) calls.push(near.actors.at('hot').add());
    expect(new Set(await Promise.all(calls)).size).toBe(60);
  }));

test('behind a crashed instance, calls write nothing, keep their deadline and signal, and then succeed', () =>
  play(async (world) => {
    const { near, far } = await afterConflict(world);
    far.process.kill();
    const add = (options = {}) => near.actors.at('hot', options).add();
    const first = add({ timeoutMs: 1_000 });
    await world.sleep(20);
    const [writes, startMs, aborting] = [countWrites(world), world.time.nowMs, new AbortController()];
    const aborted = add({ signal: aborting.signal });
    await expect(add({ timeoutMs: 150 })).rejects.toMatchObject({ code: 'ERR_OVERLOADED' });
    aborting.abort();
    await expect(aborted).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    expect(world.time.nowMs - startMs).toBeLessThan(150);
    expect(writes.count).toBe(0);
    expect(await Promise.all([first, add()])).toEqual([2, 3]);
  }));

test('an instance whose callers have given up passes its turn on', () =>
  play(async (world) => {
    const { near, far, lost } = await afterConflict(world);
    const impatient = near.actors.at('hot', { timeoutMs: 60 }).add();
    await expect(impatient).rejects.toMatchObject({ code: 'ERR_OVERLOADED' });
    expect(await lost).toBe(2);
    await world.sleep(30);
    expect(await far.actors.at('hot', { timeoutMs: 250 }).add()).toBe(3);
    expect(near.process.warnings).toEqual([]);
  }));

test('each missed turn doubles the next one up to a limit, until a minute has passed without a miss', () => {
  const log = new Log([counter, counter]);
  const missTurn = (): number => {
    for (const entry of [0, 1].map((at) => log.prepare(at, call('hot', 'add')))) log.apply(entry);
    const startMs = log.stamp.ms;
    while (log.run(call('hot', 'add'))[0] === runAgain) log.stamp.ms += 100;
    return log.stamp.ms - startMs - 100;
  };
  expect(Array.from({ length: 5 }, missTurn)).toEqual([500, 1_000, 2_000, 4_000, 4_000]);
  log.stamp.ms += 60_000;
  expect(missTurn()).toBe(500);
});
