// @module-tag slow
/** `quorate workflows` on a shared directory, a stopped one, and a member with an address. */
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { defineWorkflow, Workflows } from '@quorate/services';
import { expect, test } from 'vitest';
import { Folder, freeAddresses } from '../command.ts';
import { commandIn, expectRepairs, expectTroubles, limits, markup, startCheckouts } from './checkouts.ts';

test('it shows and changes the runs in a directory, and refuses what would have no effect', async () => {
  const folder = new Folder();
  const app = await startCheckouts({
    nodes: 1,
    storage: { directory: join(folder.path, 'data'), shared: true },
  });
  const shown = commandIn(folder, '--directory data');
  const ids = async (flags: string) => (await shown(`checkout ${flags}`)).match(/^\S+/gm);
  expect(await ids('--status waiting')).toEqual(['late', 'usual']);
  expect(await ids('--limit 2')).toEqual(['changed', 'late']);
  expect(await shown('get checkout changed')).toMatch(/Status +stuck\nProblem .*step charge #1/);
  expect(await shown('get checkout usual')).toMatch(
    /Waits for +notice shipped.*run started.*charge #1 failed.*down.*attempt 2 completed.*till "ada".*sleep #1 started: until/s,
  );
  await expectRepairs(app, shown);

  for (const [line, code, text] of [
    ['retry checkout usual', 1, 'status waiting'],
    ['remove checkout usual', 1, '--force'],
    ['cancel checkout changed', 1, 'status completed'],
    ['notify checkout changed shipped 2', 1, 'ERR_CONFLICT'],
    ['notify checkout usual shipped parcel', 2, '--text'],
    ['cancel checkout nobody', 1, 'has no run "nobody"'],
    ['remove till ada --force', 1, 'till is no workflow'],
    ['--status stuck', 2, 'name of a workflow'],
  ] as const) {
    const ended = await folder.call(`workflows ${line} --directory data`);
    expect([ended.code, ended.stderr.replace(/\s+/g, ' ')]).toEqual([code, expect.stringContaining(text)]);
  }
  expect(await folder.run('workflows notify checkout usual shipped [5] --directory data')).toMatchObject({
    code: 0,
  });
  expect(await app.runs.at('usual', limits).result()).toEqual([5]);
  await shown('remove checkout late');

  // They fill more than one page of the list of stuck runs.
  const bugs = Array.from({ length: 55 }, (_, at) => `bug${at + 10}`);
  await Promise.all(bugs.map((id) => app.runs.at(id, limits).start(markup)));
  await expectTroubles(app.cluster, bugs.length, 0);
  await app.cluster.stop();
  expect(await ids('--status stuck')).toEqual(bugs);
  expect(await ids('--status stuck --prefix bug2')).toEqual(bugs.slice(10, 20));
  expect(JSON.parse(await shown('get checkout usual --limit 1 --json'))).toMatchObject({
    input: markup,
    result: [5],
    history: [{ name: 'run', type: 'completed' }],
  });
  expect(folder.output).not.toContain('\u001b');
});

test('it cancels a run over the network, and the status warns of the failed undo', async () => {
  const folder = new Folder();
  const [a = ''] = await freeAddresses(1);
  const members = { nodes: { a }, secret: (await folder.call('secret')).stdout.trim() };
  const { cluster } = await startCheckouts({
    ...members,
    here: 'a',
    storage: { directory: join(folder.path, 'data') },
  });
  folder.write('quorate.json', members);
  await commandIn(folder, '--config quorate.json')('cancel checkout late');
  await expectTroubles(cluster, 1, 1);
  expect((await folder.call('status')).stdout).toMatch(/Warning .* 1 stuck run.*Warning .* failed undo/s);
});

test('quorate serve keeps the runs of a client without any module of the app', async () => {
  const folder = new Folder();
  const [a = ''] = await freeAddresses(1);
  const members = { nodes: { a }, secret: (await folder.call('secret')).stdout.trim() };
  const stateMachines = { double: 'quorate:workflow' };
  folder.write('quorate.json', { ...members, here: 'a', storage: { directory: 'data' }, stateMachines });
  await folder.start('serve quorate.json').logged(/ready/);
  await using cluster = await Cluster.connect({ ...members, ...limits });
  const double = defineWorkflow({ run: (_, count: number) => 2 * count });
  const run = (await Workflows.open(cluster, 'double', double, limits)).at('a', limits);
  await run.start(21);
  expect(await run.result()).toBe(42);
});
