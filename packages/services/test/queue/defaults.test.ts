// @module-tag slow
/** What a job gets without options, in each way to create one. */
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor, Jobs, type QueuedJobOptions } from '../../src/index.ts';
import { simulatedWorkerModules } from '../../src/internal.ts';
import { take } from '../calm-cluster.ts';
import { inWorld, taskUrl, withTask } from '../jobs/jobs-in-a-world.ts';
import { withLimits } from './random-queue-commands.ts';

interface Mailer {
  enqueue(task: 'mail', to: string, options: Pick<QueuedJobOptions, 'runAt'>): void;
}

const fields = {
  state: {},
  tasks: { mail: taskUrl },
  methods: {
    mail: ({ enqueue }: Mailer, to: string, atMs?: number) =>
      enqueue('mail', to, atMs === undefined ? {} : { runAt: new Date(atMs) }),
  },
};
const [plain, versioned] = [defineDurableActor(fields), defineDurableActor({ ...fields, version: 1 })];
const stateMachines = { plain: new URL('simulated:plain'), versioned: new URL('simulated:versioned') };
const modules = { 'simulated:plain': plain, 'simulated:versioned': versioned, ...simulatedWorkerModules([]) };
const play = (script: Parameters<typeof inWorld>[0]) => inWorld(script, modules, { stateMachines });

test('jobs outlast an outage, except those of run, and of an actor whose log has to replay', () =>
  play(async ({ world, cluster }) => {
    const sent: string[] = [];
    let isDown = true;
    await using jobs = await Jobs.open(
      cluster,
      withTask((to: string) => (isDown ? Promise.reject(new Error('down')) : sent.push(to))),
    );
    await using plains = await DurableActors.open(cluster, 'plain', plain, { jobs });
    await using olds = await DurableActors.open(cluster, 'versioned', versioned, { jobs });
    await jobs.enqueue(taskUrl, 'enqueued');
    await jobs.schedule('daily', taskUrl, 'scheduled', { everyMs: 86_400_000, delayMs: 1 });
    await plains.at('a').mail('plain');
    await olds.at('a').mail('versioned');
    await expect(jobs.run(taskUrl, 'ran')).rejects.toThrow('after 4 attempts');
    await world.sleep(20_000);
    isDown = false;
    await world.sleep(20_000);
    expect(sent.sort()).toEqual(['enqueued', 'plain', 'scheduled']);
    expect(await take(jobs.list({ state: 'failed' }))).toMatchObject([{ attempts: 4 }]);
  }));

test('a runAt in seconds is rejected, except by an actor whose log has to replay', () =>
  play(async ({ cluster }) => {
    await using jobs = await Jobs.open(
      cluster,
      withTask(() => null),
    );
    await using plains = await DurableActors.open(cluster, 'plain', plain, { jobs });
    await using olds = await DurableActors.open(cluster, 'versioned', versioned, { jobs });
    const seconds = Math.round(cluster.clock.wallMs() / 1_000);
    const runAt = new Date(seconds);
    const message = 'looks like a delay or a time in seconds';
    await expect(jobs.enqueue(taskUrl, null, { runAt })).rejects.toThrow(message);
    await expect(jobs.schedule('daily', taskUrl, null, { everyMs: 1_000, runAt })).rejects.toThrow(message);
    await expect(plains.at('a').mail('ada', seconds)).rejects.toThrow(message);
    await olds.at('a').mail('ada', seconds);
    await jobs.wait(await jobs.enqueue(taskUrl, null, { runAt: new Date(0) }));
  }));

test('a job whose result was evicted does not run again, and wait says why it has none', async () => {
  using _limits = withLimits({ finishedBytesMax: 3_000, resultBytesMin: 1_500 });
  await inWorld(async ({ cluster }) => {
    let runs = 0;
    await using jobs = await Jobs.open(
      cluster,
      withTask(() => String(++runs).repeat(1_000)),
    );
    const report = async (id: string) => jobs.wait(await jobs.enqueue(taskUrl, null, { id }));
    for (const id of 'abc') await report(id);
    const error = { code: 'ERR_NOT_FOUND', message: expect.stringContaining('evicted its result') };
    await expect(report('a')).rejects.toMatchObject(error);
    expect([runs, await jobs.get('a')]).toMatchObject([3, { state: 'completed', result: undefined, error }]);
  });
});

test('close gives the running tasks ten seconds', () =>
  inWorld(async ({ world, cluster }) => {
    const jobs = await Jobs.open(
      cluster,
      withTask((ms: number) => world.sleep(ms)),
    );
    for (const ms of [9_000, 60_000]) await jobs.enqueue(taskUrl, ms);
    await world.sleep(500);
    await jobs.close();
    await using reader = await Jobs.open(cluster, { work: [], threads: false });
    expect(await take(reader.list())).toMatchObject([{ state: 'completed' }, { state: 'waiting' }]);
  }));

test.each([1_000, 5_000])('close with a timeoutMs of %i hands back a long task in that time', (timeoutMs) =>
  inWorld(async ({ world, cluster }) => {
    const jobs = await Jobs.open(
      cluster,
      withTask((_: null, { signal }) => new Promise((_, reject) => signal.addEventListener('abort', reject))),
    );
    await jobs.enqueue(taskUrl, null);
    await world.sleep(500);
    await jobs.close({ timeoutMs });
    await using reader = await Jobs.open(cluster, { work: [], threads: false });
    expect(await take(reader.list())).toMatchObject([{ state: 'waiting' }]);
  }),
);

test('an enqueue for now can be repeated at once, also by a clock that is a little ahead', () =>
  inWorld(async ({ world, cluster }) => {
    await using jobs = await Jobs.open(cluster, { work: [], threads: false });
    const enqueue = (aheadMs: number) =>
      jobs.enqueue(taskUrl, null, { id: 'a', runAt: new Date(cluster.clock.wallMs() + aheadMs) });
    await enqueue(500);
    await world.sleep(50);
    expect(await enqueue(500)).toBe('a');
    await expect(enqueue(60_000)).rejects.toThrow('has another runAt');
  }));
