// @module-tag slow
/** `quorate actors` on a shared directory, a networked cluster, a stopped directory and a backup. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { expect, test } from 'vitest';
import { Folder, freeAddresses } from '../command.ts';
import { actorsCommand, expectAda, expectUnblocked, fillShop, shop } from './shop.ts';
import { failure, orderId, startStuckOrders } from './stuck-orders.ts';

test('a running directory, a stopped one and a backup show the same actors', async () => {
  const folder = new Folder();
  const storage = { directory: join(folder.path, 'data'), shared: true };
  await using cluster = await Cluster.start({ ...shop, nodes: 1, storage });
  await fillShop(cluster);
  const run = actorsCommand(folder, '--directory data');
  const expectBoth = async (command: typeof run): Promise<void> => {
    await expectAda(command);
    expect(await command('tally')).toMatchObject({
      stderr: '',
      stdout: expect.stringContaining('visits\t{"count":{"$bigint":"1"}}'),
    });
  };
  await expectBoth(run);
  expect(await run('tills')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/found:\stally,\still/),
  });
  await cluster.backup(join(folder.path, 'backup'));
  await cluster.stop();
  await expectBoth(run);
  await expectBoth(actorsCommand(folder, '--directory backup'));
});

test('an actor leads to its jobs and a job to its actor, in a running and a stopped directory', async () => {
  const folder = new Folder();
  const { cluster, jobId } = await startStuckOrders(folder);
  const shown = async (words: string): Promise<string> => {
    const { stdout, stderr } = await folder.call(`${words} --directory data --timeout 90000`);
    expect(stderr).toBe('');
    return stdout;
  };
  const job = {
    id: jobId,
    state: 'delayed',
    input: failure,
    dueAtMs: expect.any(Number),
    error: { causes: [{ message: failure }] },
  };
  const expectLinks = async (): Promise<void> => {
    expect(JSON.parse(await shown(`actors order ${orderId} --json`)).jobs).toMatchObject({
      items: [{ ...job, reply: 'shipped' }],
      hasMore: false,
    });
    expect(JSON.parse(await shown(`jobs get ${jobId} --json`))).toMatchObject({
      ...job,
      actor: { name: 'order', id: orderId },
    });
  };
  await expectLinks();
  await cluster.stop();
  await expectLinks();

  const text = await shown(`jobs get ${jobId}`);
  expect(text).toMatch(/^Task .*failing-task.*^Input +"<img.*^Due .*^Cause +<img.*^Actor +order "<i>17/ms);
  expect(await shown(`actors order ${orderId}`)).toContain(text.replace(/^Actor.*/m, 'Reply      shipped'));
  expect(await shown('actors order removed --limit 1')).toMatch(/does not exist.*"north".*more jobs/s);
  expect(folder.output).not.toContain('\u001b');
});

test('dropping a stuck message over the network lets the next one pass', async () => {
  const folder = new Folder();
  const [a = ''] = await freeAddresses(1);
  const network = { nodes: { a }, secret: (await folder.run('secret')).stdout.trim() };
  folder.write('app.json', network);
  await using cluster = await Cluster.start({
    ...shop,
    ...network,
    here: 'a',
    storage: { directory: join(folder.path, 'data') },
  });
  const tills = await fillShop(cluster);
  const run = actorsCommand(folder, '--config app.json');
  expect((await run('till bob --limit 1')).stdout).toMatch(
    /does not exist.*1, stuck.*negative.*more messages/s,
  );
  expect((await run('till ada')).stdout).toMatch(/Collection +paid: 2 entries/);
  expect(await run('till ada --collection payd')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/with\sentries:\spaid/),
  });
  expect(await run('till --drop 1')).toMatchObject({ code: 0, stdout: expect.stringContaining('add(-1)') });
  await expectUnblocked(tills);
  expect(await run('till --drop 1')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no message 1'),
  });
  expect(JSON.parse((await run('--json')).stdout)).toMatchObject([
    { name: 'tally', actors: 1 },
    { name: 'till', actors: 2, waitingMessages: 0, stuckMessages: 0 },
  ]);
  expect(folder.output).not.toContain('\u001b');
});
