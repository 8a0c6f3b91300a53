// @module-tag slow
/** Definitions without `version` on real threads and disks: stored data, the upgrade to one, and an endless handler. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { DurableActors, defineDurableActor, Jobs } from '@quorate/services';
import { exportFile } from '@quorate/sql/internal';
import { expect, type TestContext, test } from 'vitest';
import { patiently } from '../../../core/test/eventually.ts';
import { Children } from '../processes/child.ts';
import { accountModule, openAccounts } from './open-accounts.ts';

const patient = { timeoutMs: 60_000 };
const stateMachines = { left: accountModule, right: accountModule, later: accountModule };

function copyOf(fixture: string, onTestFinished: TestContext['onTestFinished']): { directory: string } {
  const directory = new Children(onTestFinished).folder;
  cpSync(join(import.meta.dirname, 'stored-data', fixture), directory, { recursive: true });
  return { directory };
}

test('the actors of 0.3.0 open with their timers, waiting and stuck messages, and awaited jobs', async ({
  onTestFinished,
}) => {
  // Without their receiver's module, the outgoing messages stay where they are.
  const { later: _, ...others } = stateMachines;
  await using cluster = await Cluster.start({
    stateMachines: others,
    storage: copyOf('effects-0.3.0', onTestFinished),
  });
  const group = await cluster.openGroup('left', { ...patient, stateMachine: 'left' });
  expect(await group.query(['counts'], patient)).toMatchObject({
    actors: 2,
    waitingMessages: 4,
    awaitedJobs: 2,
  });
  for (const [id, atMs] of [
    ['snapshot', 4_636_915_411_238],
    ['log', 4_636_915_415_601],
  ])
    expect(await group.query(['inspect', id], patient)).toMatchObject({ timers: [{ name: 'ring', atMs }] });
  expect(await group.query(['messages', 0], patient)).toMatchObject(
    ['snapshot', 'log'].flatMap((fromId) => [
      {
        fromId,
        to: 'left',
        toId: 'stuck',
        reply: 'keep',
        error: expect.stringContaining('no method "missing"'),
      },
      { fromId, to: 'later', toId: fromId, reply: 'keep', handler: 'note', attempts: 0 },
    ]),
  );
});

test.for(['effects', 'effects-0.3.0', 'local-outbox', 'paged'])(
  'the messages and jobs of the stored %s complete after a backup and a restore',
  async (fixture, { onTestFinished }) => {
    const { folder } = new Children(onTestFinished);
    const storage = { directory: join(folder, 'restored') };
    {
      await using original = await Cluster.start({ stateMachines, storage: copyOf(fixture, onTestFinished) });
      await original.backup(join(folder, 'backup'), patient);
    }
    const backup = { group: 'left', backup: join(folder, 'backup'), signal: AbortSignal.timeout(60_000) };
    const exporting = exportFile(join(folder, 'left.db'), { ...backup, onProgress() {} });
    await expect(exporting).rejects.toThrow('holds no SQL database');
    await Cluster.restore(join(folder, 'backup'), storage);
    await using cluster = await Cluster.start({ stateMachines, storage });
    await using jobs = await Jobs.open(cluster, { ...patient, concurrency: 1 });
    await using left = await openAccounts(cluster, 'left', jobs);
    const group = await cluster.openGroup('left', { ...patient, stateMachine: 'left' });
    for (const id of ['snapshot', 'log']) {
      const contexts = async () =>
        (await left.get(id, patient))?.replies.map(({ ok, context }) => ok && context).sort();
      await expect.poll(contexts, patiently).toEqual(['job', 'note', 'note']);
      expect((await left.get(id, patient))?.notes).toEqual(['x'.repeat(600), 'rang']);
    }
    await expect
      .poll(() => group.query(['counts'], patient), patiently)
      .toMatchObject({
        actors: 2,
        actorsWithTimers: 2,
        waitingMessages: 2,
        stuckMessages: 2,
        awaitedJobs: 0,
      });
  },
);

test('actors of the first format drop their version, and code without their migration gets an error', async ({
  onTestFinished,
}) => {
  const notebook = new URL('./notebook-edited.mjs', import.meta.url);
  await using cluster = await Cluster.start({
    stateMachines: { notebook },
    storage: copyOf('first', onTestFinished),
  });
  type Methods = { copyTo(actor: unknown, id: string): void };
  const { default: edited } = await import(notebook.href);
  await using notebooks = await DurableActors.open<unknown, Methods>(cluster, 'notebook', edited, patient);
  const notes = ['rang', new Map([[1n, new Date(2)]])];
  expect(await notebooks.get('log', patient)).toEqual({ notes, copies: 0 });
  await notebooks.at('snapshot', patient).copyTo('log');
  await using older = await DurableActors.open(
    cluster,
    'notebook',
    defineDurableActor({ state: {}, methods: {} }),
    patient,
  );
  await expect.poll(() => notebooks.get('log', patient), patiently).toEqual({ notes, copies: 1 });
  await expect(older.get('log', patient)).rejects.toMatchObject({ code: 'ERR_UPGRADE_PENDING' });
});

test('an endless method fails with its name, and its actor lives on', async () => {
  await using cluster = await Cluster.start({ nodes: 1, stateMachines, storage: 'memory' });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await using left = await openAccounts(cluster, 'left');
  const line = 'the method "spin" of the actor "a" was interrupted';
  await expect(left.at('a', patient).spin()).rejects.toMatchObject({
    code: 'ERR_COMMAND_FAILED',
    message: expect.stringContaining(line),
  });
  expect(await left.at('a', patient).note(1)).toBe(1);
  await expect.poll(() => warnings.join(), patiently).toContain(`durable actors "left": ${line}`);
});

test('actors without a quorum can be removed, with a warning that their messages are unknown', async () => {
  await using cluster = await Cluster.start({ nodes: ['a', 'b', 'c'], stateMachines, storage: 'memory' });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await cluster.openGroup('left', { ...patient, stateMachine: 'left', members: ['c'] });
  await cluster.faults.kill('c');
  expect(await cluster.removeGroup('left', patient)).toBe(true);
  expect(warnings.join()).toContain('could not be counted');
});
