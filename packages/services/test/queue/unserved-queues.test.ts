// @module-tag slow
/** The warning and the metric for a queue without a worker. */
import type { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { Jobs } from '../../src/index.ts';
import { inWorld, taskUrl, withTask } from '../jobs/jobs-in-a-world.ts';

const metricsOf = async (cluster: Cluster) =>
  (await cluster.prometheus()).match(/(?<=^quorate_jobs_without_worker).*/gm);

test('a queue without a worker causes one warning after a minute, and another if that happens again', () =>
  inWorld(async ({ world, cluster, warnings }) => {
    await using jobs = await Jobs.open(cluster, { work: [] });
    for (const _ of [1, 2]) {
      await world.sleep(35_000);
      const id = await jobs.enqueue(taskUrl, null, { queue: 'mail' });
      await world.sleep(59_000);
      expect([warnings, await metricsOf(cluster)]).toEqual([[], ['{queue="mail"} 1']]);
      await world.sleep(120_000);
      expect(warnings.splice(0)).toEqual([
        expect.stringContaining('no worker serves their queue: "mail" (1 waiting).'),
      ]);
      await using _worker = await Jobs.open(
        cluster,
        withTask(() => 1),
      );
      await jobs.wait(id);
      expect(await metricsOf(cluster)).toEqual(['{queue="mail"} 0']);
    }
  }));

test.each([
  [{ work: ['busy', 'behind'] }, [expect.stringContaining('queue: "misspelled" (1 waiting).')]],
  [{}, []],
])(
  'a worker with %j serves its queues while it is busy, and a paused queue needs none',
  (options, expected) =>
    inWorld(async ({ world, cluster, warnings }) => {
      await using jobs = await Jobs.open(cluster, {
        ...withTask(() => world.sleep(600_000)),
        ...options,
        concurrency: 1,
      });
      await jobs.configure('paused', { paused: true });
      await jobs.enqueue(taskUrl, null, { queue: 'delayed', delayMs: 600_000 });
      for (const queue of ['busy', 'busy', 'behind', 'paused', 'misspelled'])
        await jobs.enqueue(taskUrl, null, { queue });
      await world.sleep(100_000);
      expect(warnings).toEqual(expected);
    }),
);
