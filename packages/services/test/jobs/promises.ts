/** What jobs promise, each as a test for a simulated cluster. */
import assert from 'node:assert/strict';
import { Files, Kv } from '../../src/index.ts';
import { take } from '../calm-cluster.ts';
import { begun, outcomeOf, range } from '../contract/steps.ts';
import { chaos, patient } from '../contract/test-cluster.ts';
import { type Circumstances, largeTuning, type SimulatedJobs } from './simulated-jobs.ts';

export interface JobsTest {
  readonly name: string;
  /** By default the seed chooses clocks, disks and limits, and all faults are the test's own. */
  readonly simulation?: Omit<Circumstances, 'algorithm' | 'seed'>;
  run(simulated: SimulatedJobs): Promise<void>;
}

export const exactCount: JobsTest = {
  name: 'a worker is killed: the word count is exact, and each put is written once',
  simulation: { faults: chaos.faults, calm: chaos.calm },
  async run({ cluster, open, task, until }) {
    await using kv = await Kv.open(cluster, patient);
    await using files = await Files.open(cluster, patient);
    await using jobs = await open({ ttlMs: 3_000 });
    const running = new Map<string, string>();
    const countWords = task(async (path: string, { put, readFile, sleep, node }) => {
      const { length } = (await readFile(path, 'utf8')).split(' ');
      put(`words${path}`, length);
      running.set(path, node);
      await sleep(700);
      running.delete(path);
      return length;
    });
    await using changes = kv.watch('words/');
    const paths = range(30).map((index) => `/${index}`);
    await Promise.all(paths.map((path, index) => files.writeFile(path, `${'word '.repeat(index)}end`)));
    const counts = begun(take(jobs.map<number>(countWords, paths, { retries: 100 })));
    await until(() => running.size > 0);
    const [victim = ''] = running.values();
    await cluster.faults.kill(victim);
    await cluster.faults.restart(victim).catch(() => undefined);
    assert.deepEqual(
      await counts,
      range(30).map((index) => index + 1),
    );
    await kv.put('words/end', 0, patient);
    const written: string[] = [];
    for await (const { key } of changes) {
      if (key === 'words/end') break;
      written.push(key);
    }
    assert.equal(new Set(written).size, 30);
    assert.equal(written.length, 30, 'a put was written twice');
  },
};

export const pausedWorker: JobsTest = {
  name: 'a paused worker returns after its task has gone to another, and changes nothing',
  async run({ cluster, open, task, until }) {
    await using kv = await Kv.open(cluster, patient);
    await using jobs = await open({ ttlMs: 2_000 });
    const nodes: string[] = [];
    const ended: string[] = [];
    const sign = task(async (_, { put, sleep, node }) => {
      await sleep(nodes.push(node) === 1 ? 500 : 10_000);
      put('author', node);
      ended.push(node);
      return node;
    });
    const result = begun(jobs.run(sign, null));
    await until(() => nodes.length === 1);
    const [first = ''] = nodes;
    await cluster.faults.pause(first);
    await until(() => nodes.length === 2);
    await cluster.faults.resume(first);
    assert.equal(await result, nodes[1], 'the old attempt has completed the task');
    assert.equal((await kv.get('author', patient))?.value, nodes[1]);
    assert.deepEqual(ended, nodes);
  },
};

export const blockedLoop: JobsTest = {
  name: 'a task that takes its thread for many times the lease is not lost',
  async run({ open, task }) {
    await using jobs = await open({ ttlMs: 2_000 });
    let attempts = 0;
    const block = task(async (_, { sleep }) => {
      if (++attempts === 1) await sleep(15_000);
    });
    await jobs.run(block, null);
    assert.equal(attempts, 1, 'the task was run again');
  },
};

export const alwaysThrows: JobsTest = {
  name: 'a task that always throws ends as ERR_TASK_FAILED, without an effect',
  async run({ cluster, open, task }) {
    await using kv = await Kv.open(cluster, patient);
    await using jobs = await open();
    let attempts = 0;
    const fail = task((_, { put }) => {
      put('effect', ++attempts);
      throw new RangeError('no good');
    });
    const outcome = await outcomeOf(jobs.run(fail, null, patient));
    assert.equal(outcome, 'ERR_TASK_FAILED', 'the task was tried without end');
    assert.equal(attempts, 4);
    assert.equal(await kv.get('effect', patient), undefined);
  },
};

export const abortStops: JobsTest = {
  name: 'an abort stops the code, and what that then returns has no effect',
  async run({ cluster, open, task, until }) {
    await using kv = await Kv.open(cluster, patient);
    await using jobs = await open();
    let state = 'waiting';
    const long = task(async (_, { put, sleep }) => {
      state = 'running';
      await sleep(60_000);
      put('effect', 1);
      state = 'stopped';
    });
    const aborting = new AbortController();
    const outcome = outcomeOf(jobs.run(long, null, { signal: aborting.signal }));
    await until(() => state === 'running');
    aborting.abort();
    assert.equal(await outcome, 'ERR_ABORTED');
    await cluster.sleep(3_000);
    assert.equal(state, 'stopped', 'the code runs on');
    assert.equal(await kv.get('effect', patient), undefined);
  },
};

export const boundedMemory: JobsTest = {
  name: '10,000 inputs are read a window at a time',
  simulation: { faults: false, tuning: largeTuning },
  async run({ open, task }) {
    await using jobs = await open();
    let yielded = 0;
    function* inputs(): Generator<number> {
      for (let read = 0; read < 10_000; read++) {
        assert(read - yielded <= 2_048, 'the inputs are read ahead');
        yield read;
      }
    }
    const double = task((input: number) => 2 * input);
    for await (const result of jobs.map(double, inputs())) assert.equal(result, 2 * yielded++);
    assert.equal(yielded, 10_000);
  },
};
