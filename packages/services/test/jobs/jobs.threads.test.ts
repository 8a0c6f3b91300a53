// @module-tag slow
/** Jobs on real threads and disks. The tests share a cluster, whose three nodes each run one task at a time. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster } from '@quorate/cluster';
import { Files, Jobs, Kv } from '@quorate/services';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { oneInCi } from '../../../core/test/ci-sample.ts';
import { all } from '../../../core/test/sequences.ts';

const task = new URL('../compute/task.mjs', import.meta.url);
const patient = { timeoutMs: 30_000 };
const eventually = { timeout: 20_000, interval: 100 };
const directory = mkdtempSync(join(tmpdir(), 'quorate-jobs-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('on one cluster', () => {
  let cluster: Cluster;
  let jobs: Jobs;
  let kv: Kv;
  beforeAll(async () => {
    cluster = await Cluster.start({ nodes: 3, storage: { directory: join(directory, 'data') } });
    jobs = await Jobs.open(cluster, { concurrency: 1, ttlMs: 2_000, heapMiB: 64, ...patient });
    kv = await Kv.open(cluster, patient);
  });
  afterAll(() => cluster?.stop());

  /** Aborts the job when its task has told its first progress. */
  async function abortWhenBegun(input: unknown): Promise<void> {
    const aborting = new AbortController();
    const run = jobs.run(task, input, { signal: aborting.signal, onProgress: () => aborting.abort() });
    await expect(run).rejects.toMatchObject({ code: 'ERR_ABORTED' });
  }

  test('6,000 inputs are read a window at a time', { tags: ['nightly'] }, async () => {
    let yielded = 0;
    let aheadMax = 0;
    function* inputs(): Generator<unknown> {
      for (let read = 0; read < 6_000; read++) {
        aheadMax = Math.max(aheadMax, read - yielded);
        yield ['echo', read];
      }
    }
    for await (const result of jobs.map(task, inputs())) if (result === yielded) yielded += 1;
    expect([yielded, aheadMax <= 2_048]).toEqual([6_000, true]);
  });

  test('a task that blocks its thread for longer than the lease runs once', async () => {
    const threads = new Set<unknown>();
    await jobs.run(task, ['block', 3_500], { onProgress: (thread) => threads.add(thread) });
    expect(threads.size).toBe(1);
  });

  test('a flood of progress is thinned, and the last arrives', async () => {
    const told: unknown[] = [];
    await jobs.run(task, ['chatter'], { onProgress: (step) => told.push(step) });
    expect([told.length < 1_000, told.at(-1)]).toEqual([true, 1_000_000]);
  });

  test('a task reads a file of the store, whole or in part', async () => {
    await using files = await Files.open(cluster, { blockBytes: 1_024, ...patient });
    const text = 'grün '.repeat(2_000);
    await files.writeFile('/text', text);
    expect(await jobs.run(task, ['read', { path: '/text' }])).toEqual([12_000, text]);
    expect(await jobs.run(task, ['read', { path: '/text', start: 1_020, end: 1_024 }])).toEqual([
      12_000,
      'grün',
    ]);
    const wrong = { ERR_NOT_FOUND: { path: '/none' }, ERR_OPTION_INVALID: { path: '/text', start: -1 } };
    for (const [code, input] of Object.entries(wrong))
      await expect(jobs.run(task, ['read', input], { retries: 0 })).rejects.toMatchObject({
        cause: { code },
      });
  });

  test('a task that always throws ends as ERR_TASK_FAILED, with the place', async () => {
    const failed = jobs.run(task, ['throw']);
    const root = join(import.meta.dirname, '../../../../');
    await expect(failed).rejects.toHaveProperty('cause.stack', expect.not.stringContaining(`(${root}`));
    await expect(failed).rejects.toMatchObject({
      code: 'ERR_TASK_FAILED',
      details: { attempts: 4 },
      cause: {
        name: 'RangeError',
        stack: expect.stringContaining('(packages/services/test/compute/task.mjs:'),
      },
    });
  });

  test.each(['./missing.mjs', '../compute/no-task.mjs'])('%s fails as ERR_MODULE_INVALID', async (name) => {
    // With retries it would outlast its deadline.
    await expect(jobs.run(new URL(name, task), null, { retries: 100, ...patient })).rejects.toMatchObject({
      code: 'ERR_MODULE_INVALID',
      message: expect.stringContaining(name.slice(2)),
    });
  });

  test.each([
    ['exit', /exited with code: 3/],
    ['throwLater', /from a timer/],
    ['forgetToAwait', /not awaited/],
    ['fillHeap', /memory limit/],
  ])('a task that ends its thread by %s fails alone', async (behavior, message) => {
    const beside = jobs.run(task, ['compute', 200], { retries: 0 });
    await expect(jobs.run(task, [behavior], { retries: 0 })).rejects.toThrow(message);
    await beside;
    const roles = Object.values(cluster.status().nodes).map(({ role }) => role);
    expect(roles.filter((role) => ['down', 'failed', 'starting'].includes(role))).toEqual([]);
  });

  test('an abort reaches the signal of the task', async () => {
    const file = join(directory, 'heeded');
    await abortWhenBegun(['heed', file]);
    await expect.poll(() => existsSync(file) && readFileSync(file, 'utf8'), eventually).toBe('ERR_ABORTED');
  });

  test('an abort stops endless loops, so that their threads serve the next', async () => {
    const loops = [true, true, true, false, false, false, true];
    await Promise.all(loops.map((looksAtSignal) => abortWhenBegun(['ignore', { looksAtSignal }])));
  });

  test.each(['pause', 'kill'] as const)('%s of a worker: each put is written once', async (fault) => {
    await using changes = kv.watch(fault);
    const inputs = [0, 1, 2].map((at) => ['sign', { key: `${fault}/${at}`, durationMs: 2_000 }]);
    const attempts: string[] = [];
    const onProgress = (thread: unknown, index: number) => attempts.push(`${index} ${thread}`);
    const threads = all(jobs.map(task, inputs, { onProgress }));
    await expect.poll(() => attempts.length, { ...eventually, interval: 10 }).toBeGreaterThanOrEqual(3);
    await cluster.faults[fault]('b');
    await expect.poll(() => attempts.length, eventually).toBeGreaterThanOrEqual(4);
    if (fault === 'pause') await cluster.faults.resume('b');
    const results = await threads;
    await kv.put(`${fault}/end`, null, patient);
    const written: string[] = [];
    for await (const { key, value } of changes) {
      if (value === null) break;
      written.push(`${key.at(-1)} ${value}`);
    }
    expect(written.sort()).toEqual(results.map((thread, index) => `${index} ${thread}`));
    expect(written).toContain(attempts.at(-1));
  });
});

test('threads end at close and with their node, and the process ends', async () => {
  const program = `
    import { setTimeout as sleep } from 'node:timers/promises';
    import { Cluster } from '@quorate/cluster';
    import { Jobs } from '@quorate/services';
    const count = ({ workers }) => workers.reduce((sum, worker) => sum + 1 + count(worker), 0);
    const threads = () => count(process.report.getReport());
    const task = new URL('${task}');
    const loop = (jobs) => new Promise((onProgress) => jobs.run(task, ['ignore', {}], { onProgress }).catch(() => {}));
    const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
    const jobs = await Jobs.open(cluster);
    const before = threads();
    await loop(jobs);
    console.log(threads() - before);
    await jobs.close({ drainMs: 0 });
    while (threads() > before) await sleep(100);
    await loop(await Jobs.open(cluster));
    await cluster.faults.kill('a');
    console.log(threads() - before);
    await cluster.stop();`;
  const flags = ['--input-type=module', '--eval', program];
  const options = { cwd: import.meta.dirname, timeout: 50_000 };
  expect(await promisify(execFile)(process.execPath, flags, options)).toEqual({
    stdout: '1\n-1\n',
    stderr: '',
  });
});

test.concurrent.for(oneInCi(['raft', 'multi-paxos']))(
  'stored jobs go on in another process, under %s',
  async (algorithm, { expect }) => {
    const copy = join(directory, algorithm);
    cpSync(join(import.meta.dirname, '../stored-data/jobs', algorithm), copy, { recursive: true });
    await using cluster = await Cluster.start({ storage: { directory: copy } });
    await using jobs = await Jobs.open(cluster, { concurrency: 1, ...patient });
    await using kv = await Kv.open(cluster, patient);
    expect(await jobs.run(task, ['echo', 'upgraded'], { attemptTimeoutMs: 60_000 })).toBe('upgraded');
    for (const part of ['early', 'late']) {
      const key = `${part}/signed`;
      const before = await kv.get(key, patient);
      expect(await jobs.run(task, ['sign', { key, durationMs: 0 }], { id: key })).toBe(before?.value);
      expect(await kv.get(key, patient)).toEqual(before);
      await expect(jobs.run(task, ['throw'], { id: `${part}/failed` })).rejects.toThrow(
        /after 1 attempt: no good/,
      );
      await expect.poll(() => kv.get(`${part}/unfinished`, patient), eventually).toBeDefined();
    }
  },
);
