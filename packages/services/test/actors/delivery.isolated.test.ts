// @module-tag slow
/** Who moves messages and jobs, and what happens when some cannot move, in every way to run. */
import type { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Group } from '../../../cluster/src/groups/group.ts';
import { Proposals } from '../../../consensus/src/replica/proposals.ts';
import { all } from '../../../core/test/sequences.ts';
import { actorCommandKind as kind } from '../../src/actors/message.ts';
import { DurableActors, defineDurableActor, defineTask, Jobs, type Reply } from '../../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../../src/internal.ts';
import { patient } from './auction-house.ts';
import { storage, type Way, ways } from './ways.ts';

const url = new URL('simulated:counter');
const taskUrl = (name: string) => new URL(`${name}.js`, import.meta.url);
const overloaded = { code: 'ERR_OVERLOADED', message: expect.stringContaining('are stuck') };
const oneNode: Way = [['a', { storage, nodes: 1 }]];
const threeInstances: Way = ['a', 'b', 'c'].flatMap((name) =>
  ways.etcd.map(([, options]): Way[0] => [name, options]),
);

const release = (tasks: string[], migrations: ((state: object) => object)[] = []) =>
  defineDurableActor({
    state: { count: 0, isBroken: false, replies: [] as unknown[] },
    migrations,
    tasks: Object.fromEntries(tasks.map((name) => [name, taskUrl(name)])),
    timers: { later: () => undefined },
    methods: {
      setLater: ({ nowMs, setTimer }) => setTimer('later', nowMs + 3_600_000),
      add({ state }) {
        if (state.isBroken) throw new Error('it is broken');
        return ++state.count;
      },
      setBroken({ state }, isBroken: boolean) {
        state.isBroken = isBroken;
      },
      post({ send }, to: string, id: string, count: number = 1) {
        const add = send(to, id)['add'];
        for (let sent = 0; sent < count; sent++) add?.();
      },
      ask: ({ send }, to: string, id: string) => void send(to, id, { reply: 'keep' })['add']?.(),
      workLater: ({ enqueue }) => enqueue('mail', 1, { reply: 'keep', delayMs: 25_000 }),
      work: ({ enqueue }, task: string) => enqueue(task, task, { reply: 'keep' }),
    },
    replies: {
      keep: ({ state }, reply: Reply) => void state.replies.push(reply.ok ? reply.value : reply.error.code),
    },
  });
const counter = release(['mail']);

async function deploy(world: World, way: Way, definition = counter) {
  world.end();
  const modules = {
    [url.href]: definition,
    ...simulatedWorkerModules(['mail', 'sms'].map((name) => [taskUrl(name), defineTask((input) => input)])),
  };
  const clusters = await Promise.all(
    way.map(([name, options]) =>
      world
        .machine(name)
        .spawn({ modules, services: builtInServices })
        .start({ ...options, stateMachines: { left: url, right: url } }),
    ),
  );
  const cluster = clusters.at(-1) ?? expect.unreachable();
  return {
    cluster,
    clusters,
    open: (name: string) => DurableActors.open(cluster, name, definition, patient),
    async openWithJobs(name: string, own: Cluster = cluster) {
      const jobs = await Jobs.open(own, { ...patient, concurrency: 1 });
      return { jobs, actors: await DurableActors.open(own, name, definition, { ...patient, jobs }) };
    },
    problems: async () => (await cluster.health()).problems.join('\n'),
  };
}

function play(script: (world: World) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  return world.complete('the script', script(world), 600_000).finally(() => world.end());
}

afterEach(() => void vi.restoreAllMocks());

describe.each(Object.entries<Way>({ ...ways, etcd: threeInstances }))('%s', (_, way) => {
  test('the members deliver a message and its reply while no process has the actors open', () =>
    play(async (world) => {
      const { cluster, open } = await deploy(world, way);
      const group = await cluster.openGroup('left', { ...patient, stateMachine: 'left' });
      for (const to of ['right', 'left']) await group.propose([kind.call, 'a', 'ask', [to, 'b']], patient);
      await world.sleep(5_000);
      expect(await group.query(['counts'], patient)).toMatchObject({ waitingMessages: 0 });
      expect((await (await open('left')).get('a', patient))?.replies).toEqual([1, 1]);
    }));

  test('each message, job, outcome and wake is proposed once, and others take over from a process that ends', () =>
    play(async (world) => {
      const { clusters, openWithJobs, open } = await deploy(world, way);
      const left = await open('left');
      async function work(rounds: number): Promise<void> {
        for (let round = 0; round < rounds; round++) {
          await left.at('a', patient).post('right', 'b');
          await left.at('a', patient).work('mail');
          await world.sleep(600);
        }
        await world.sleep(5_000);
      }
      const first = await openWithJobs('left', clusters[0]);
      await work(1);
      for (const cluster of clusters) await openWithJobs('left', cluster);
      await work(1);
      // Only a group with a pending timer keeps track of its wakes while it is quiet.
      for (const actors of [left, await open('right')]) await actors.at('timed', patient).setLater();
      const proposals = vi.spyOn(Group.prototype, 'propose').mock;
      const wakes = vi.spyOn(Proposals.prototype, 'proposeWake').mock;
      await work(10);
      const countOf = (wanted: number) =>
        proposals.calls.filter(
          ([command], at) =>
            /left|right/.test((proposals.contexts[at] as Group).name ?? '') &&
            (command as number[])[0] === wanted,
        ).length;
      expect([kind.accept, kind.dropRelayed, kind.settleJob].map(countOf)).toEqual([10, 10, 10]);
      // Only one replica of each group wakes it, apart from those of the services.
      expect(new Set(wakes.contexts).size).toBeLessThanOrEqual(2 + way.length);
      if (way.length === 3) world.machine('a').killAll();
      else await first.actors.close();
      await work(1);
      await world.sleep(15_000);
      expect((await left.get('a', patient))?.replies).toHaveLength(13);
      expect(await (await open('right')).get('b', patient)).toMatchObject({ count: 13 });
    }));

  test('jobs without a relay cause a warning, and the health names them and an undeliverable message', () =>
    play(async (world) => {
      const { cluster, open, openWithJobs, problems } = await deploy(world, way);
      const warnings: string[] = [];
      cluster.on('warning', ({ message }) => message.includes('option jobs') && warnings.push(message));
      const left = await open('left');
      await left.at('a', patient).work('mail');
      await left.at('a', patient).post('nowhere', 'b');
      await world.sleep(3_000);
      expect(await problems()).not.toContain('holds');
      await world.sleep(12_000);
      expect(await problems()).toContain('holds a job of the actors "left"');
      expect(await problems()).toMatch(/a message from the actors "left".*no module for "nowhere"/);
      await openWithJobs('left');
      await (await open('left')).at('a', patient).work('mail');
      await world.sleep(8_000);
      expect(await problems()).not.toContain('holds a job');
      expect(warnings).toHaveLength(1);
    }));

  test('a job with an unknown task delays no other, and runs with the next deploy unless it is cancelled', () =>
    play(async (world) => {
      const withSms = release(['mail', 'sms']);
      const canary = await (await deploy(world, way, withSms)).open('left');
      for (const id of ['cancelled', 'kept']) await canary.at(id, patient).work('sms');
      const { openWithJobs, problems } = await deploy(world, way);
      const { actors, jobs } = await openWithJobs('left');
      await actors.at('other', patient).work('mail');
      await world.sleep(15_000);
      expect((await actors.get('other', patient))?.replies).toEqual(['mail']);
      expect(await problems()).toMatch(/whose task is unknown.*left\/sms/);
      await jobs.cancel(String((await all(jobs.list(patient)))[0]?.id), patient);
      const again = await deploy(world, way, withSms);
      const left = (await again.openWithJobs('left')).actors;
      await world.sleep(15_000);
      expect((await all(left.list('', patient))).map(({ state }) => state.replies)).toEqual([
        ['ERR_ABORTED'],
        ['sms'],
        ['mail'],
      ]);
      expect(await again.problems()).not.toContain('holds');
    }));
});

test.for([
  ['left', oneNode],
  ['right', oneNode],
  ['right', ways.etcd],
] as [string, Way][])(
  'only the sender of a stuck pair is rejected, until it moves again: to %s, case %#',
  ([to, way]) =>
    play(async (world) => {
      const before = await deploy(world, way);
      await (await before.open(to)).at('b', patient).setBroken(true);
      await (await before.open('left')).at('a', patient).post(to, 'b');
      await world.sleep(15_000);
      expect(await before.problems()).toMatch(/holds a message to the actors.*it is broken/);
      for (const _ of [1, 2]) await (await before.open('left')).at('a', patient).post(to, 'b', 5_000);
      await world.sleep(3_000);
      await before.cluster.stop();
      const { open, problems } = await deploy(world, way);
      const [left, receivers] = [await open('left'), await open(to)];
      await expect(left.at('a', patient).post(to, 'b')).rejects.toMatchObject(overloaded);
      await left.at('a', patient).post(to, 'c');
      await left.at('other', patient).post(to, 'b');
      await receivers.at('b', patient).setBroken(false);
      await world.sleep(40_000);
      await left.at('a', patient).post(to, 'b');
      await world.sleep(2_000);
      expect(await receivers.get('b', patient)).toMatchObject({ count: 10_003 });
      expect(await problems()).not.toContain('holds');
    }),
);

test('100,000 messages of many senders that wait for newer code delay no other message or outcome', () =>
  play(async (world) => {
    const newer = await deploy(world, oneNode, release(['mail'], [(state) => state]));
    await (await newer.open('right')).at('new', patient).add();
    const { open, openWithJobs } = await deploy(world, oneNode);
    const [left, { actors: right }] = [await open('left'), await openWithJobs('right')];
    for (let sender = 0; sender < 100; sender++)
      await right.at(`${sender}`, patient).post('right', 'new', 1_000);
    await left.at('a', patient).ask('right', 'b');
    await right.at('a', patient).post('right', 'b');
    await right.at('b', patient).work('mail');
    await world.sleep(5_000);
    expect(await right.get('b', patient)).toMatchObject({ count: 2, replies: ['mail'] });
    for (const senders of [left, right])
      await expect(senders.at('late', patient).post('right', 'new')).rejects.toMatchObject(overloaded);
  }));

test('an outcome that no process delivers causes a warning, and an unfinished job does not', () =>
  play(async (world) => {
    const { cluster, open, openWithJobs } = await deploy(world, oneNode);
    const warnings: string[] = [];
    cluster.on('warning', ({ message }) => warnings.push(message));
    const { actors } = await openWithJobs('left');
    await (await open('left')).at('a', patient).workLater();
    await world.sleep(1_000);
    await actors.close();
    await world.sleep(23_000);
    expect(warnings).toEqual([]);
    await world.sleep(15_000);
    expect(warnings).toEqual([expect.stringMatching(/outcome of the job .* option jobs/)]);
  }));
