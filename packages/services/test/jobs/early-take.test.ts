/** An idle worker takes a job of its own `Jobs` together with the enqueue, without waiting to hear of it. */
import { expect, test } from 'vitest';
import { commandKind } from '../../src/format/message.ts';
import { Jobs, type JobsOptions } from '../../src/index.ts';
import { type Opened, onCalmCluster } from '../calm-cluster.ts';
import { range } from '../contract/steps.ts';
import { observed } from '../files/files-cluster.ts';
import { Hold } from '../intercept.ts';
import { taskUrl, withTask } from './jobs-in-a-world.ts';

/** A process whose worker has run a job and is idle. The task returns its name, and with the input `hold` waits first. */
async function addProcess({ cluster }: Opened, name: string, options: JobsOptions = {}) {
  const counts = { takes: 0 };
  const hold = new Hold();
  const client = observed(cluster.addClient(name), {
    before: ([kind]) => kind === commandKind.workBeside && counts.takes++,
  });
  const task = withTask(async (input) => {
    if (input === 'hold') await hold.pass();
    return name;
  });
  const jobs = await Jobs.open(client, { ...task, work: ['default', name], ...options });
  await jobs.wait(await jobs.enqueue(taskUrl, null, { queue: name }));
  await cluster.sleep(200);
  counts.takes = 0;
  return Object.assign(counts, { jobs, hold });
}

test(
  'the take is sent before the enqueue is answered',
  onCalmCluster(async (opened) => {
    const own = await addProcess(opened, 'own');
    const enqueued = own.jobs.enqueue(taskUrl, null);
    await opened.cluster.sleep(0);
    expect(own.takes).toBe(1);
    expect(await own.jobs.wait(await enqueued)).toBe('own');
  }),
);

test(
  'a delayed job and one of another queue cause no take',
  onCalmCluster(async (opened) => {
    const own = await addProcess(opened, 'own');
    await own.jobs.enqueue(taskUrl, null, { queue: 'other' });
    const delayed = await own.jobs.enqueue(taskUrl, null, { delayMs: 1_000 });
    await opened.cluster.sleep(200);
    expect(own.takes).toBe(0);
    expect(await own.jobs.wait(delayed)).toBe('own');
  }),
);

test(
  'a paused queue costs one empty take, and its jobs run when it resumes',
  onCalmCluster(async (opened) => {
    const own = await addProcess(opened, 'own');
    await own.jobs.configure('default', { paused: true });
    const ids: string[] = [];
    for (const at of range(5)) {
      ids.push(await own.jobs.enqueue(taskUrl, at));
      await opened.cluster.sleep(50);
    }
    expect(own.takes).toBe(1);
    for (const id of ids) expect((await own.jobs.get(id))?.state).toBe('waiting');
    await own.jobs.configure('default', { paused: false });
    for (const id of ids) expect(await own.jobs.wait(id)).toBe('own');
    await opened.cluster.sleep(200);
    own.takes = 0;
    const enqueued = own.jobs.enqueue(taskUrl, null);
    await opened.cluster.sleep(0);
    expect(own.takes).toBe(1);
    await enqueued;
  }),
);

test(
  'a worker without a free slot leaves the jobs of its process to others',
  onCalmCluster(async (opened) => {
    const own = await addProcess(opened, 'own', { concurrency: 1 });
    await addProcess(opened, 'other');
    const held = await own.jobs.enqueue(taskUrl, 'hold', { queue: 'own' });
    await own.hold.reached;
    await opened.cluster.sleep(300);
    for (const at of range(3)) expect(await own.jobs.wait(await own.jobs.enqueue(taskUrl, at))).toBe('other');
    own.hold.release();
    expect(await own.jobs.wait(held)).toBe('own');
  }),
);
