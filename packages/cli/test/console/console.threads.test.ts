// @module-tag slow
/** `quorate console` on real clusters, through its HTTP interface. */
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { observerOf } from '@quorate/cluster/monitoring/observer';
import { DurableActors, Files, Jobs, Kv, Locks } from '@quorate/services';
import { expect, test, vi } from 'vitest';
import builtCart from '../../dist/console/demo/cart.js';
import { changesOf as builtChangesOf } from '../../dist/console/server/changes.js';
import { Folder, patient } from '../command.ts';
import { RunningConsole } from './running-console.ts';

// The type check reads the packages' sources, whose classes differ from those in the built declarations.
const cart = builtCart as unknown as typeof import('../../src/console/demo/cart.ts').default;
const changesOf = builtChangesOf as unknown as typeof import('../../src/console/server/changes.ts').changesOf;

const limits = { timeoutMs: 90_000 };
const ledger = new URL('../../dist/console/demo/ledger.js', import.meta.url);
const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${`${at}`.padStart(3, '0')}`);

test('it shows a running cluster in pages of at most 50 rows, and changes it only with --write', async () => {
  const folder = new Folder();
  const storage = { directory: join(folder.path, 'data'), shared: true };
  await using cluster = await Cluster.start({ nodes: 3, groups: 60, stateMachine: ledger, storage });
  const view = await RunningConsole.start(folder, '--directory data');

  // Looking at the services must not create them.
  for (const name of ['keys', 'locks', 'jobs', 'files']) expect(await view.pages(name)).toEqual([[]]);
  expect(await observerOf(cluster).namedGroups(limits)).toEqual([]);

  await cluster.group(59).propose(1, limits);
  expect((await view.pages('groups')).map((page) => page.length)).toEqual([50, 10]);
  await vi.waitFor(async () => {
    const { leader, nodes } = cluster.group(59).status();
    const applied = Object.values(nodes).map(({ appliedIndex }) => `${appliedIndex}`);
    expect((await view.list('groups', { prefix: '59' })).tables[0]?.rows).toEqual([
      { cells: ['59', leader, ...applied] },
    ]);
  }, patient);
  const { overview } = await view.until(({ overview }) => overview.health.status === 'ok');
  expect(overview).toMatchObject({ mode: 'read-only', groupCount: 60, algorithm: 'raft' });
  expect(overview.groups.rows).toHaveLength(6);
  expect(overview.members.map(({ name, buttons }) => [name, ...buttons])).toEqual([['a'], ['b'], ['c']]);

  const kv = await Kv.open(cluster, { ...limits, shards: 3 });
  const locks = await Locks.open(cluster, { ...limits, ttlMs: 60_000 });
  const files = await Files.open(cluster, limits);
  const jobs = await Jobs.open(cluster, { ...limits, work: [] });
  const task = new URL('./failing-task.mjs', import.meta.url);
  const names = {
    keys: numbered('k/', 120),
    locks: numbered('l/', 60),
    files: numbered('/f/', 60),
    jobs: numbered('j', 60),
  };
  await Promise.all([
    kv.put('large', 'x'.repeat(500_000), limits),
    ...names.keys.map((key) => kv.put(key, 1, limits)),
    ...names.locks.map((name) => locks.acquire(name, limits)),
    ...names.files.map((path) => files.writeFile(path, 'text', limits)),
    ...names.jobs.map((id) => jobs.enqueue(task, id, { ...limits, id })),
  ]);
  for (const [name, all] of Object.entries(names)) {
    const pages = await view.pages(name, name === 'keys' ? { prefix: 'k/' } : {});
    expect(name === 'jobs' ? pages.flat().sort() : pages.flat()).toEqual(all);
    expect(Math.max(...pages.map((page) => page.length))).toBe(50);
  }
  const large = await view.list('keys', { prefix: 'large' });
  expect(large.tables[0]?.rows).toMatchObject([{ buttons: [] }]);
  expect(JSON.stringify(large).length).toBeLessThan(1_000);
  await expect(view.list('jobs', { state: 'odd' })).rejects.toThrow('ERR_OPTION_INVALID');

  expect(await view.perform({ name: 'delete', target: 'large' })).toMatch(/^403 .*read-only/);
  expect(await view.run.end('SIGINT')).toMatchObject({ code: 0, stderr: '' });

  const editor = await RunningConsole.start(folder, '--directory data --write');
  expect(await editor.perform({ name: 'delete', target: 'large' })).toBe('200 Key large is deleted.');
  expect(await editor.perform({ name: 'put', target: 'new', value: '{"$bigint":"7"}' })).toMatch(/^200 /);
  expect(await editor.perform({ name: 'cancel', target: 'j000' })).toBe('200 Job j000 is cancelled.');
  expect(await editor.perform({ name: 'kill', target: 'a' })).toMatch(/^400 /);
  expect([await kv.get('large', limits), (await kv.get('new', limits))?.value]).toEqual([undefined, 7n]);
  expect(await editor.pages('jobs', { state: 'cancelled' })).toEqual([['j000']]);
});

test('the page of an actor has its whole state', async () => {
  const folder = new Folder();
  await using cluster = await Cluster.start({
    nodes: 1,
    stateMachines: { cart: new URL('../../dist/console/demo/cart.js', import.meta.url) },
    storage: { directory: join(folder.path, 'data'), shared: true },
  });
  const item = 'tea '.repeat(200);
  await (await DurableActors.open(cluster, 'cart', cart, limits)).at('ada', limits).add(item);
  const view = await RunningConsole.start(folder, '--directory data');
  const { tables } = await view.list('actors', { definition: 'cart', id: 'ada' });
  expect(tables[0]?.rows[0]?.cells[1]).toContain(JSON.stringify([item]));
});

test('"Make leader" succeeds if the node takes over only after the leader has given up', async () => {
  await using cluster = await Cluster.start({ nodes: 3, stateMachine: ledger, storage: 'memory' });
  await cluster.propose(1, limits);
  const late = cluster.status().leader === 'a' ? 'b' : 'a';
  await cluster.faults.pause(late);
  const transfer = cluster.transferLeadership.bind(cluster);
  const attempts = vi.spyOn(cluster, 'transferLeadership');
  attempts.mockImplementationOnce((...args) => transfer(...args).finally(() => cluster.faults.resume(late)));
  expect(await changesOf(cluster)['transfer']?.(late, '')).toContain('has taken over');
  expect(attempts.mock.settledResults[0]?.value).toMatchObject({ code: 'ERR_NO_QUORUM' });
});

test('the demo starts with a third protocol, swaps it under load, and leaves nothing behind', {
  tags: ['nightly'],
}, async () => {
  const folder = new Folder();
  const TMPDIR = join(folder.path, 'tmp');
  mkdirSync(TMPDIR);
  folder.write(
    'mine.mjs',
    `import { raft } from '${new URL('../../../consensus/dist/index.js', import.meta.url)}';
     export default { ...raft, name: 'mine' };`,
  );
  const demo = await RunningConsole.start(folder, '--demo --algorithm ./mine.mjs', { TMPDIR });
  const first = await demo.until(({ samples }) => samples.some(({ perSecond }) => (perSecond ?? 0) > 0));
  expect(first.overview.algorithm).toBe('mine');
  expect(first.overview.demo?.algorithms.map(({ label }) => label)).toEqual(['raft', 'multi-paxos', 'mine']);
  expect(await demo.perform({ name: 'swap', target: './mine.mjs' })).toMatch(/^400 /);

  // A change that has timed out on a busy machine is safe to retry.
  await vi.waitFor(
    async () => expect(await demo.perform({ name: 'swap', target: 'multi-paxos' })).toMatch(/^200 /),
    patient,
  );
  const swapped = await demo.until(({ overview }) => overview.algorithm === 'multi-paxos');
  const acknowledged = swapped.overview.demo?.audit.acknowledged ?? Number.NaN;
  const later = await demo.until(({ overview }) => (overview.demo?.audit.checked ?? 0) > acknowledged);
  expect(later.overview.demo?.audit).toMatchObject({ lost: 0, duplicated: 0 });

  expect(readdirSync(TMPDIR)).toContainEqual(expect.stringMatching(/^quorate-demo-/));
  expect(await demo.run.end('SIGINT')).toMatchObject({ code: 0, stderr: '' });
  expect(readdirSync(TMPDIR)).toEqual([]);
});
