// @module-tag slow
/** How tasks on real threads end at `close`, at `stop` and at their timeout. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Jobs } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const task = new URL('../compute/task.mjs', import.meta.url);
const patient = { timeoutMs: 30_000 };
const directory = mkdtempSync(join(tmpdir(), 'quorate-shutdown-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Resolves when the task has reported progress. The outcome is the result, or the code of the error. */
function begin(jobs: Jobs, input: unknown): Promise<{ outcome: Promise<unknown> }> {
  return new Promise((resolve) => {
    const onProgress = (): void => resolve({ outcome });
    const outcome = jobs.run(task, input, { onProgress }).catch((error) => error.code);
  });
}

describe('on one cluster', () => {
  let cluster: Cluster;
  const open = (): Promise<Jobs> => Jobs.open(cluster, { concurrency: 1, ...patient });
  beforeAll(async () => {
    cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  });
  afterAll(() => cluster?.stop());

  test('close with drainMs rejects new calls, and delivers the result of a running task', async () => {
    const [jobs, file] = [await open(), join(directory, 'go')];
    const { outcome } = await begin(jobs, ['untilExists', file]);
    await expect(jobs.close({ drainMs: Number.NaN })).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    const closed = jobs.close({ drainMs: 600_000 });
    await expect(jobs.run(task, ['echo', 1])).rejects.toMatchObject({ code: 'ERR_STOPPED' });
    writeFileSync(file, '');
    await closed;
    expect(await outcome).toBe('done');
  });

  test('only closing the last Jobs ends the workers, and the next one starts them again', async () => {
    await using jobs = await open();
    await (await open()).close();
    expect(await jobs.run(task, ['echo', 1], patient)).toBe(1);
  });

  test('a NonRetryableError fails the job at once', async () => {
    await using jobs = await open();
    await expect(jobs.run(task, ['giveUp'])).rejects.toMatchObject({
      code: 'ERR_TASK_FAILED',
      details: { attempts: 1 },
      cause: { name: 'NonRetryableError', cause: { status: 402 } },
    });
  });

  test('a timeout ends the thread, whether the task blocks it or returns', async () => {
    await using jobs = await open();
    const threads = new Set([await jobs.run(task, ['thread'])]);
    for (const input of [
      ['ignore', {}],
      ['cleanUp', join(directory, 'timed')],
    ]) {
      await expect(jobs.run(task, input, { attemptTimeoutMs: 200, retries: 0 })).rejects.toThrow(
        /timed out after 200 ms/,
      );
      threads.add(await jobs.run(task, ['thread']));
    }
    expect(threads.size).toBe(3);
  });

  test('a thread requires no ES module, because terminating it meanwhile would abort Node 20', async () => {
    await using jobs = await open();
    const required = await jobs.run<string[]>(task, ['required']);
    expect(required.filter((path) => path.includes('/packages/services/'))).toEqual([
      expect.stringMatching(/\.cjs$/),
    ]);
  });

  test('a thread has the environment of its start, and a young generation that Node 24 can end it with', async () => {
    process.env['QUORATE_TEST_LATE'] = 'late';
    await using jobs = await open();
    expect(await jobs.run(task, ['environment', 'QUORATE_TEST_LATE'])).toBe('late');
    expect(await jobs.run(task, ['limits'])).toMatchObject({ maxYoungGenerationSizeMb: 48 });
  });
});

test('stop lets a task clean up, and the next start need not wait for its lease', async () => {
  const file = join(directory, 'cleaned');
  const threads = new Set<unknown>();
  for (const starts of [1, 2]) {
    const cluster = await Cluster.start({ nodes: 1, storage: { directory: join(directory, 'data') } });
    const jobs = await Jobs.open(cluster, { ttlMs: 3_600_000, ...patient });
    await new Promise<void>((resolve) => {
      // The progress of the earlier attempt is delivered again.
      const onProgress = (thread: unknown): void => {
        if (threads.add(thread).size === starts) resolve();
      };
      jobs.run(task, ['cleanUp', file], { id: 'long', retries: 0, onProgress }).catch(() => undefined);
    });
    await cluster.stop();
    expect(readFileSync(file, 'utf8').match(/shutting down/g)).toHaveLength(starts);
  }
});

test('stop waits for a task in a child process, and names it', async () => {
  const file = join(directory, 'child');
  const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
  const jobs = await Jobs.open(cluster, patient);
  jobs.run(task, ['child', file]).catch(() => undefined);
  await expect.poll(() => existsSync(file), { timeout: 30_000 }).toBe(true);
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => {
    warnings.push(message);
    rmSync(file, { force: true });
  });
  await cluster.stop();
  expect(warnings).toEqual([expect.stringMatching(/waiting for the task \S+task\.mjs on node a/)]);
});

test("in a shared directory, only the owner's stop drains the workers, also if a guest has started them", async () => {
  const [file, storage] = [
    join(directory, 'of-guest'),
    { directory: join(directory, 'shared'), shared: true },
  ];
  await using owner = await Cluster.start({ nodes: 1, storage });
  await using guest = await Cluster.connect({ directory: storage.directory });
  await using jobs = await Jobs.open(guest, patient);
  await (await Jobs.open(guest, patient)).close({ drainMs: 0 });
  await begin(jobs, ['cleanUp', file]);
  await owner.stop();
  expect(readFileSync(file, 'utf8')).toContain('shutting down');
  await guest.stop();
});
