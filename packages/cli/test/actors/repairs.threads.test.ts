// @module-tag slow
/** `quorate actors` with `--call`, `--set`, `--remove` and `--reindex`, in a shared directory and over the network. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { expect, test } from 'vitest';
import { Folder, freeAddresses } from '../command.ts';
import { expectRepairs } from './repairs.ts';
import { fillShop, limits, shop } from './shop.ts';

test('they repair an actor whose migration throws, in a shared directory', async () => {
  const folder = new Folder();
  await expectRepairs(folder, { nodes: 1, storage: { directory: join(folder.path, 'data'), shared: true } });
});

test('they do so over the network', async () => {
  const folder = new Folder();
  const [a = ''] = await freeAddresses(1);
  const network = { nodes: { a }, secret: (await folder.call('secret')).stdout.trim() };
  await expectRepairs(
    folder,
    { ...network, here: 'a', storage: { directory: join(folder.path, 'data') } },
    network,
  );
});

test('a definition with a version can only be called, and each misuse names its cure', async () => {
  const folder = new Folder();
  const storage = { directory: join(folder.path, 'data'), shared: true };
  const stateMachines = { ...shop.stateMachines, trip: workflowActorUrl };
  await using cluster = await Cluster.start({ ...shop, stateMachines, nodes: 1, storage });
  await fillShop(cluster);
  await using _trips = await Workflows.open(cluster, 'trip', defineWorkflow({ run: async () => 1 }), {
    ...limits,
    work: false,
  });
  const run = (words: string) => folder.call(`actors ${words} --directory data --timeout 90000`);
  expect(await run('tally visits --call add')).toMatchObject({ code: 0, stderr: '' });
  expect((await run('tally visits')).stdout).toMatch(/"\$bigint":"2".*\nRevision +2/);
  folder.write('whole.json', (await run('till ada --json')).stdout);
  for (const [words, cure] of [
    ['tally visits --remove --if-revision 2', 'use --call'],
    ['trip one --remove --if-revision 1', 'quorate workflows'],
    ['till --reindex', 'has no indexes'],
    ['till nobody --remove --if-revision 0', 'has no actor'],
    ['till ada --set whole.json --if-revision 1', 'only the value of its field state'],
    ['till ada --call add -1', 'negative'],
    ['till ada --call add tea', 'needs quotes'],
    ['till ada --remove', 'need --if-revision'],
    ['till ada --remove --call add', 'cannot be used with'],
    ['till --call add', 'a definition and an id'],
    ['till ada --reindex', 'and no id'],
    ['till ada 1', 'too many arguments'],
  ] as const) {
    const { code, stderr } = await run(words);
    expect([code === 0, stderr.replaceAll(/\s+/g, ' ')]).toEqual([false, expect.stringContaining(cure)]);
  }
  expect(folder.output).not.toContain('\u001b');
});
