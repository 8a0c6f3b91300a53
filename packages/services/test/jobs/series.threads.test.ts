// @module-tag slow
/** Short tasks go to their thread in series. One that blocks or ends the thread must not affect the others. */
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';

const task = new URL('../compute/task.mjs', import.meta.url);
const patient = { timeoutMs: 60_000 };

async function warmedUp(concurrency: number) {
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  const jobs = await Jobs.open(cluster, { concurrency, ...patient });
  const enqueue = (input: unknown): Promise<string> => jobs.enqueue(task, input, { retries: 0, ...patient });
  const counting = (count: number): Promise<string>[] =>
    Array.from({ length: count }, () => enqueue(['count']));
  const results = (ids: readonly string[]) => Promise.all(ids.map((id) => jobs.wait<number>(id, patient)));
  await results(await Promise.all(counting(500)));
  return { jobs, enqueue, counting, results };
}

const from = (first: number, length: number): number[] => Array.from({ length }, (_, at) => first + at);

test('a task that ends its thread fails alone, and those around it run once', async () => {
  const { jobs, enqueue, counting, results } = await warmedUp(1);
  const ids = await Promise.all([...counting(10), enqueue(['exit']), ...counting(10)]);
  const [fatal] = ids.splice(10, 1) as [string];
  await expect(jobs.wait(fatal, patient)).rejects.toThrow(/exited with code: 3/);
  expect(await results(ids)).toEqual([...from(501, 10), ...from(1, 10)]);
});

test('the tasks around one that blocks its thread finish, and cancelling it affects no other', async () => {
  const { jobs, enqueue, counting, results } = await warmedUp(2);
  const ids = await Promise.all([...counting(5), enqueue(['ignore', {}]), ...counting(40)]);
  const [blocking] = ids.splice(5, 1) as [string];
  await results(ids);
  expect(await jobs.get(blocking)).toMatchObject({ state: 'running' });
  await jobs.cancel(blocking);
  for (const id of ids) expect(await jobs.get(id)).toMatchObject({ state: 'completed', attempts: 1 });
});

test('each task of a series has its own progress and signal', async () => {
  const { jobs, enqueue, results } = await warmedUp(1);
  const ids = await Promise.all(from(0, 20).map((value) => enqueue(['report', value])));
  await results(ids);
  const infos = await Promise.all(ids.map((id) => jobs.get(id)));
  expect(infos.map((info) => info?.progress)).toEqual(from(0, 20).map((value) => [value, false]));
});
