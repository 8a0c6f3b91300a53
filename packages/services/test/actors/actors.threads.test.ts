// @module-tag slow
/** Durable actors on real threads and disks: stored data, warnings, the id of a job, and a full heap. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors, Jobs } from '@quorate/services';
import { expect, test } from 'vitest';
import { patiently } from '../../../core/test/eventually.ts';
import { Children } from '../processes/child.ts';

const module = new URL('./notebook.mjs', import.meta.url);
const { default: notebook } = await import(module.href);
const stateMachines = { notebook: module };
const patient = { timeoutMs: 60_000 };

test('the first stored format opens with its states, timers and jobs', async ({ onTestFinished }) => {
  const directory = new Children(onTestFinished).folder;
  cpSync(join(import.meta.dirname, 'stored-data', 'first'), directory, { recursive: true });
  await using cluster = await Cluster.start({ stateMachines, storage: { directory } });
  await using jobs = await Jobs.open(cluster, { ...patient, concurrency: 1 });
  await using notebooks = await DurableActors.open(cluster, 'notebook', notebook, { ...patient, jobs });
  // The start has compared the digests, which cover the timers that are still set.
  for (const id of ['snapshot', 'log'])
    expect(await notebooks.get(id, patient)).toEqual(['rang', new Map([[1n, new Date(2)]])]);
  expect(await notebooks.get('removed', patient)).toBeUndefined();

  await expect.poll(() => jobs.queues(patient), patiently).toMatchObject([{ completed: 4 }]);
  const inputs = ['snapshot: relayed', 'snapshot: waiting', 'log: relayed', 'log: waiting'];
  for await (const { id, result } of jobs.list(patient)) expect(result).toEqual([inputs.shift(), id]);

  const task = new URL('./job-id.mjs', import.meta.url);
  expect(await jobs.run(task, 1, { id: 'chosen' })).toEqual([1, 'chosen']);
  expect(await jobs.run(task, 2)).toEqual([2, undefined]);
});

test.for([
  ['notebook.mjs', false],
  ['notebook-reworded.mjs', true],
] as const)(
  'a stored mark with a hash of the code opens under %s, and warns: %s',
  async ([file, warns], { onTestFinished }) => {
    const directory = new Children(onTestFinished).folder;
    cpSync(join(import.meta.dirname, 'stored-data', 'marked'), directory, { recursive: true });
    await using cluster = await Cluster.start({
      stateMachines: { notebook: new URL(file, module) },
      storage: { directory },
    });
    const warnings: string[] = [];
    cluster.on('warning', ({ message }) => warnings.push(message));
    await using notebooks = await DurableActors.open(cluster, 'notebook', notebook, patient);
    expect(await notebooks.get('a', patient)).toEqual(['marked', 'unmarked']);
    expect(warnings.join().includes('the code was edited')).toBe(warns);
  },
);

test('a timer that throws and a bug in a method cause warnings, but a rejected call does not', async ({
  onTestFinished,
}) => {
  const storage = { directory: new Children(onTestFinished).folder };
  await using cluster = await Cluster.start({ nodes: 1, stateMachines, storage });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  type Methods = {
    setTimer(actor: unknown, name: string, delayMs: number): void;
    reject(actor: unknown, reason?: object): void;
  };
  await using notebooks = await DurableActors.open<unknown, Methods>(cluster, 'notebook', notebook, patient);
  await expect(notebooks.at('a', patient).reject({ text: 'sold out' })).rejects.toThrow('sold out');
  await expect(notebooks.at('a', patient).reject()).rejects.toThrow("reading 'text'");
  await notebooks.at('a', patient).setTimer('fail', 0);
  await expect
    .poll(() => warnings.join(), patiently)
    .toMatch(/timer "fail" of the actor "a".*out of order.*notebook\.mjs/s);
  expect(warnings.join()).toContain('TypeError');
  expect(warnings.join()).not.toContain('sold out');
});

test('a full heap rejects new actors, and removing some makes room', { timeout: 240_000 }, async ({
  onTestFinished,
}) => {
  const children = new Children(onTestFinished);
  children.nodeFlags = ['--max-old-space-size=96'];
  const { messages } = children.start('../actors/fill-heap.mjs', children.folder);
  await children.until('calls are accepted again', () => messages.length > 0);
  expect(messages).toEqual([{ rejection: 'ERR_OVERLOADED', failures: 0 }]);
});
