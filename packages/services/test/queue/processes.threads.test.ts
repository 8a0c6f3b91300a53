// @module-tag slow
/** Job queues with real processes and threads. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { Files, Jobs, Kv } from '@quorate/services';
import { expect, onTestFinished, test } from 'vitest';
import { all } from '../../../core/test/sequences.ts';
import { Children, patient } from '../processes/child.ts';

const task = new URL('../compute/task.mjs', import.meta.url);
const polling = { timeout: patient.timeoutMs };

test('when the owner and a guest are killed, each committed order has one job, which completes once', async () => {
  const children = new Children<string>(onTestFinished);
  const directory = join(children.folder, 'data');
  const start = async (orders: number) => {
    const child = children.start('../queue/queue-process.mjs', directory);
    await children.until('it has placed orders', () => child.messages.length >= orders);
    return child;
  };
  const owner = await start(1);
  await using cluster = await Cluster.start({
    nodes: 3,
    storage: { directory, shared: true },
    startTimeoutMs: 120_000,
  });
  await using kv = await Kv.open(cluster, patient);
  await using jobs = await Jobs.open(cluster, { ...patient, work: ['ticks'], concurrency: 1, ttlMs: 3_000 });
  await (await start(6)).end('SIGKILL');
  await owner.end('SIGKILL');
  await start(12);

  const orders = (await all(kv.list('orders/', patient))).map(({ key }) => key.slice('orders/'.length));
  const queued = await all(jobs.list({ ...patient, queue: 'orders' }));
  expect(queued.map(({ id }) => id).sort()).toEqual(orders);
  expect(orders).toEqual(expect.arrayContaining(children.messages));
  const results = await Promise.all(orders.map((id) => jobs.wait(id, patient)));
  const signed = await Promise.all(orders.map((id) => kv.get(`signed/${id}`, patient)));
  expect(signed.map((entry) => entry?.value)).toEqual(results);

  const ticks = async () =>
    (await all(jobs.list({ ...patient, queue: 'ticks' }))).map(({ id }) => Number(id.slice('tick@'.length)));
  await expect.poll(async () => (await ticks()).length, polling).toBeGreaterThan(2);
  const times = await ticks();
  expect(times).toEqual([...new Set(times)].sort());
  expect(new Set(times.map((atMs) => atMs % 200)).size).toBe(1);
});

test('a job that kills its process fails in the end, and no other does', { timeout: 240_000 }, async ({
  signal,
}) => {
  const command = [join(import.meta.dirname, 'deadly-process.mjs'), new Children(onTestFinished).folder];
  let outcomes: string[] | undefined;
  for (let starts = 0; outcomes === undefined; starts++) {
    expect(starts).toBeLessThanOrEqual(10);
    outcomes = await promisify(execFile)(process.execPath, command, { signal }).then(
      ({ stdout }) => JSON.parse(stdout),
      (error) => (error.signal === 'SIGKILL' ? undefined : Promise.reject(error)),
    );
  }
  expect(outcomes[0]).toMatch(/its worker was lost 10 times/);
  expect(new Set(outcomes.slice(1))).toEqual(new Set(['completed']));
});

test('a Jobs with `work` takes only those queues, reads files, and hands back its jobs when it is closed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-queue-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  await using cluster = await Cluster.start({ nodes: 1, storage: { directory } });
  await using files = await Files.open(cluster, patient);
  await files.writeFile('/letter', 'hello', patient);
  await using producer = await Jobs.open(cluster, { ...patient, work: [] });
  const other = await producer.enqueue(task, ['echo', 1], patient);
  const reading = await producer.enqueue(task, ['read', { path: '/letter' }], { ...patient, queue: 'mail' });
  const long = await producer.enqueue(task, ['linger', 600_000], { ...patient, queue: 'mail', retries: 0 });
  await producer.configure('a "b"', { ...patient, paused: true });
  const metrics = await cluster.prometheus(patient);
  expect(metrics).toContain('quorate_jobs{queue="mail",state="waiting"} 2\n');
  expect(metrics).toContain('quorate_jobs_failed_attempts_total{queue="a \\"b\\""} 0\n');
  expect(metrics).toMatch(/^quorate_jobs_oldest_waiting_seconds\{queue="mail"\} \d/m);

  const worker = await Jobs.open(cluster, { ...patient, work: ['mail'], concurrency: 1, ttlMs: 600_000 });
  expect(await producer.wait(reading, patient)).toEqual([5, 'hello']);
  await expect.poll(async () => (await producer.get(long, patient))?.progress, polling).toBe('begun');
  await worker.close({ drainMs: 0 });
  await expect
    .poll(() => producer.get(long, patient), polling)
    .toMatchObject({ state: 'waiting', attempts: 0 });
  expect((await producer.get(other, patient))?.state).toBe('waiting');

  await using general = await Jobs.open(cluster, { ...patient, work: ['default'], concurrency: 1 });
  expect([await general.run(task, ['echo', 2], patient), await producer.wait(other, patient)]).toEqual([
    2, 1,
  ]);
});

test('the queues of a worker take turns', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-queue-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  await using cluster = await Cluster.start({ nodes: 1, storage: { directory } });
  await using producer = await Jobs.open(cluster, { ...patient, work: [] });
  // The first job of `a` finishes. With one thread, `b` completes only if it has its turn before the second.
  await producer.configure('a', { ...patient, concurrency: 1 });
  await producer.enqueue(task, ['echo', 1], { ...patient, queue: 'a' });
  await producer.enqueue(task, ['linger', 600_000], { ...patient, queue: 'a' });
  const id = await producer.enqueue(task, ['echo', 2], { ...patient, queue: 'b' });
  await using worker = await Jobs.open(cluster, {
    ...patient,
    work: ['a', 'b'],
    concurrency: 1,
    ttlMs: 600_000,
  });
  expect(await worker.wait(id, patient)).toBe(2);
});
