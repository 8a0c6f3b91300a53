// @module-tag slow
/** The outcome of a call on jobs or files is true, and nothing that the caller has passed is ignored in silence. */
import { expect, test } from 'vitest';
import { defineTask, Kv, NonRetryableError } from '../../src/index.ts';
import { codeOf } from '../calm-cluster.ts';
import { withFiles } from '../files/in-simulation.ts';
import { type SimulatedJobs, simulateJobs } from '../jobs/simulated-jobs.ts';

function calmTest(name: string, run: (simulated: SimulatedJobs) => Promise<void>): void {
  test(name, () => simulateJobs({ seed: 1, faults: false }, run));
  test(`threads: false: ${name}`, () => simulateJobs({ seed: 1, faults: false, threads: false }, run));
}

calmTest(
  'enqueue fails if its id belongs to a cancelled job, or to one with another runAt',
  async ({ cluster, open, task }) => {
    await using jobs = await open();
    await using kv = await Kv.open(cluster);
    const work = task((id) => {
      if (id === 'failed') throw new NonRetryableError('no');
    });
    const enqueue = (id: string, options = {}) => jobs.enqueue(work, id, { id, ...options });
    const later = { runAt: new Date(cluster.clock.wallMs() + 60_000) };
    await Promise.all([enqueue('failed'), enqueue('completed'), enqueue('delayed', later)]);
    await Promise.all([enqueue('cancelled', later), jobs.cancel('cancelled')]);
    await Promise.all([enqueue('moved', later), jobs.cancel('moved')]);
    await Promise.all([jobs.remove('moved'), enqueue('moved')]);
    await Promise.allSettled([jobs.wait('failed'), jobs.wait('completed')]);
    await Promise.all([enqueue('completed'), enqueue('failed'), enqueue('delayed', later)]);
    expect(await codeOf(jobs.enqueue(work, 'other', { id: 'failed' }))).toBe('ERR_CONFLICT');
    await expect(enqueue('delayed', { runAt: new Date(2 ** 45) })).rejects.toThrow(/another runAt.*delayMs/);
    const conflict = { code: 'ERR_CONFLICT', details: { state: 'cancelled' } };
    await expect(enqueue('cancelled')).rejects.toMatchObject(conflict);
    const transacted = kv.transact((transaction) => {
      transaction.put('mailed', true);
      return enqueue('cancelled', { transaction });
    });
    await expect(transacted).rejects.toMatchObject(conflict);
    expect(await kv.get('mailed')).toBeUndefined();
  },
);

calmTest(
  'a transaction commits without its job only if the app handles that',
  async ({ cluster, open, task }) => {
    await using jobs = await open();
    await using kv = await Kv.open(cluster);
    const ignore = (): void => undefined;
    const uses: Record<string, [commits: boolean, use: (enqueued: Promise<string>) => unknown]> = {
      nothing: [false, ignore],
      onlyThen: [false, (enqueued) => void enqueued.then(ignore)],
      onlyFinally: [false, (enqueued) => void enqueued.finally(ignore)],
      returned: [false, (enqueued) => enqueued],
      caught: [true, (enqueued) => void enqueued.then(ignore).finally(ignore).catch(ignore)],
      awaited: [true, (enqueued) => Promise.allSettled([enqueued])],
    };
    const work = task(ignore);
    for (const [key, [commits, use]] of Object.entries(uses)) {
      const code = await codeOf(
        kv.transact((transaction) => {
          transaction.put(key, 1);
          return use(jobs.enqueue(work, null, { retries: -1, transaction }));
        }),
      );
      expect([code, (await kv.get(key))?.value], key).toEqual(
        commits ? [undefined, 1] : ['ERR_OPTION_INVALID', undefined],
      );
    }
  },
);

calmTest('a schedule that is stored resolves although its Jobs closes', async ({ open, task, until }) => {
  await using _worker = await open();
  const admin = await open();
  let ticks = 0;
  const scheduled = admin.schedule(
    'tick',
    task(() => ++ticks),
    null,
    { cron: '* * * * * *' },
  );
  expect(await Promise.all([codeOf(scheduled), admin.close()])).toEqual([undefined, undefined]);
  await until(() => ticks > 0);
});

test.each([{ signal: AbortSignal.abort() }, { timeoutMs: 0 }, { timeoutMs: -5 }])(
  'Jobs.close with %o cancels the jobs of its object',
  (limits) =>
    simulateJobs({ seed: 1, faults: false }, async ({ cluster, open, task, until }) => {
      const jobs = await open();
      let signal: AbortSignal | undefined;
      const slow = task((_, context) => {
        signal = context.signal;
        return context.sleep(600_000);
      });
      const ran = codeOf(jobs.run(slow, null));
      await until(() => signal !== undefined);
      expect(await codeOf(jobs.close({ ...limits, drainMs: 0 }))).not.toBe('ERR_OPTION_INVALID');
      await cluster.sleep(2_000);
      expect([await ran, signal?.aborted]).toEqual(['ERR_STOPPED', true]);
    }),
);

test(
  'Files rejects a revision that is undefined, and closes although its time has run out',
  withFiles(async (files) => {
    const missing = { ifRevision: undefined } as object;
    const message = 'ifRevision is undefined';
    await files.writeFile('/a', 'a');
    await expect(files.writeFile('/a', 'b', missing)).rejects.toThrow(message);
    await expect(files.appendFile('/a', 'b', missing)).rejects.toThrow(message);
    await expect(files.readFile('/a', missing)).rejects.toThrow(message);
    expect(() => files.createReadStream('/a', missing)).toThrow(message);
    expect(() => files.createWriteStream('/a', missing)).toThrow(message);
    expect(await files.readFile('/a', 'utf8')).toBe('a');
    await codeOf(files.close({ timeoutMs: 0 }));
    expect(await codeOf(files.stat('/a'))).toBe('ERR_STOPPED');
  }),
);

test.each([1, 2])("a task's put expires after its ttlMs, with %i shards", (shards) =>
  simulateJobs({ seed: 1, faults: false }, async ({ cluster, open, task }) => {
    await using kv = await Kv.open(cluster, shards > 1 ? { shards } : {});
    await using jobs = await open();
    const issue = task((key: string, { put }) => {
      put(key, 1, { ttlMs: 5_000 });
      put(`${key}-kept`, 1, { ttlMs: 5_000 });
      put(`${key}-kept`, 2);
      return key;
    });
    expect([await jobs.run(issue, 'a'), await jobs.wait(await jobs.enqueue(issue, 'b'))]).toEqual(['a', 'b']);
    const values = async () =>
      (await kv.getMany(['a', 'b', 'a-kept', 'b-kept'])).map((entry) => entry?.value);
    expect(await values()).toEqual([1, 1, 2, 2]);
    await cluster.sleep(7_000);
    expect(await values()).toEqual([undefined, undefined, 2, 2]);
  }),
);

calmTest(
  'options that a task cannot have are rejected, and fail its job without a retry',
  async ({ open, task }) => {
    await using jobs = await open();
    expect(() => Reflect.apply(defineTask, undefined, [() => null, { retries: 1 }])).toThrow('got retries');
    const work = task((options: object, { put }) => {
      ['a'].forEach(put as (key: string) => void);
      put('b', 1, options);
    });
    await jobs.run(work, {});
    for (const options of [{ ttlMs: -1 }, { ttlMs: 0.5 }, { ttl: 1 }])
      await expect(jobs.wait(await jobs.enqueue(work, options))).rejects.toMatchObject({
        details: { attempts: 1 },
        cause: { code: 'ERR_OPTION_INVALID', message: expect.stringContaining('ttl') },
      });
    await expect(jobs.enqueue(work, {}, { transaction: undefined } as object)).rejects.toThrow(
      'transaction is undefined',
    );
  },
);
