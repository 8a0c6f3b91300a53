// @module-tag slow
/** Groups that are opened by name. The simulation creates them under faults. */
import { join } from 'node:path';
import { type Cluster, type ClusterOptions, type Group, registerStateMachine } from '@quorate/cluster';
import { expect } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import {
  algorithms,
  eventually,
  ledgerUrl,
  machineUrl,
  startCluster,
  temporaryDirectory,
} from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };
const flawed = (flaw: string): URL => new URL(`?${flaw}`, machineUrl('flawed'));
const counterUrl = flawed('none');
const ledger = { stateMachine: ledgerUrl, ...patient };
const counter = { stateMachine: counterUrl, ...patient };
const small = { snapshotEveryBytes: 4_096, segmentBytes: 4_096 };

function start(options: Partial<ClusterOptions> = {}): Promise<Cluster> {
  return startCluster({ storage: 'memory', ...options });
}

function fails(call: Promise<unknown>, code: string, text: string): Promise<void> {
  return expect(call).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
}

function allVote(group: Group): Promise<unknown> {
  return eventually('all nodes vote', () =>
    Object.values(group.status().nodes).every(({ role }) => role === 'leader' || role === 'follower'),
  );
}

async function fill(group: Group, count: number): Promise<void> {
  for (let at = 0; at < count; at++)
    await group.propose({ id: `${at}`, fill: new Uint8Array(1_000) }, patient);
}

test.each(oneInCi(algorithms))(
  '%s: groups have their own state, through restarts and changes',
  async (algorithm) => {
    const storage = { directory: temporaryDirectory() };
    const options = { algorithm, storage, stateMachine: ledgerUrl, stateMachines: { counter: counterUrl } };
    const byKey = { stateMachine: 'counter', ...patient };
    const first = await start(options);
    await first.faults.kill('c');
    const [visits, again, orders] = await Promise.all([
      first.openGroup('visits', byKey),
      first.openGroup('visits', byKey),
      first.openGroup('orders', ledger),
    ]);
    expect(again).toBe(visits);
    expect(await visits.query(null, patient)).toBe(0);
    expect(await visits.propose(5, patient)).toBe(5);
    expect(await orders.propose('x', patient)).toEqual({ id: 'x', position: 1 });
    expect(await first.propose('y', patient)).toEqual({ id: 'y', position: 1 });
    await first.faults.restart('c');
    await allVote(orders);
    expect(await orders.query('all', { node: 'c', ...patient })).toEqual([['x', 1]]);
    await first.stop();

    const second = await start(options);
    const led = new Set<string | undefined>();
    second.on('leader', ({ name }) => led.add(name));
    await eventually('an event of a group that nobody has opened', () => led.has('visits'));
    const members = ['c', 'd', 'e'];
    await fails(second.reconfigure({ members }, patient), 'ERR_MODULE_INVALID', 'orders (key orders)');
    await fails(second.replace('a', patient), 'ERR_MODULE_INVALID', 'orders (key orders)');
    expect(second.status()).toMatchObject({ epoch: 1, members: ['a', 'b', 'c'] });
    await second.openGroup('orders', ledger);
    await second.reconfigure({ members }, patient);
    await second.replace('c', patient);
    const moved = await second.openGroup('visits', byKey);
    await allVote(moved);
    expect(moved.status()).toMatchObject({ algorithm, epoch: 4, members });
    expect(await moved.query(null, { node: 'c', ...patient })).toBe(5);
    await allVote(await second.openGroup('later', byKey));
  },
);

test('in memory, a replaced node gets the group and its vote', async () => {
  const cluster = await start();
  const group = await cluster.openGroup('visits', counter);
  await group.propose(2, patient);
  await cluster.faults.kill('a');
  await cluster.replace('a', patient);
  await cluster.faults.kill('b');
  expect(await group.propose(1, patient)).toBe(3);
});

test('a node that was cut off when the module was supplied gets it afterwards', async () => {
  const cluster = await start();
  // So that c does not lead while the app cannot reach it.
  await cluster.faults.partition([['a', 'b'], ['c']]);
  await cluster.faults.link({ from: 'app', to: 'c', drop: 1 });
  const group = await cluster.openGroup('visits', counter);
  await cluster.faults.heal();
  await allVote(group);
});

test('what is refused leaves no group behind', {
  onlyReal: 'an import that never ends would stop the virtual time',
}, async () => {
  const cluster = await start({ nodes: 1 });
  const open = (stateMachine: string | URL) => cluster.openGroup('one', { stateMachine, ...patient });
  await fails(cluster.openGroup('a/b', ledger), 'ERR_OPTION_INVALID', 'option name');
  await fails(cluster.openGroup('one', undefined as never), 'ERR_OPTION_INVALID', 'stateMachine');
  await fails(open('unknown'), 'ERR_OPTION_INVALID', 'stateMachines');
  await fails(open(machineUrl('throws-at-load')), 'ERR_MODULE_INVALID', 'group one');
  await fails(open(flawed('create throws')), 'ERR_MODULE_INVALID', 'no configuration');
  const endless = { stateMachine: flawed('import never ends'), timeoutMs: 50 };
  await fails(cluster.openGroup('one', endless), 'ERR_NO_QUORUM', 'loaded its state machine');
  await fails(cluster.openGroup('one', { ...ledger, signal: AbortSignal.abort() }), 'ERR_ABORTED', 'aborted');
  expect(await open(counterUrl)).toMatchObject({ name: 'one', number: 4_096 });

  await fails(open(ledgerUrl), 'ERR_OPTION_INVALID', 'is already registered for the key');
  registerStateMachine('library', ledgerUrl);
  expect(() => registerStateMachine('library', counterUrl)).toThrow('is already registered for the key');
  await fails(open('library'), 'ERR_FOREIGN_DATA', 'version 1 of the state machine one');
  await cluster.openGroup('two', { stateMachine: 'library', ...patient });

  const waiting = fails(cluster.openGroup('three', { ...endless, ...patient }), 'ERR_STOPPED', 'stopped');
  expect(cluster.stopped.aborted).toBe(false);
  await cluster.stop();
  expect(cluster.stopped.reason).toMatchObject({ code: 'ERR_STOPPED' });
  await waiting;
  await fails(open(counterUrl), 'ERR_STOPPED', 'stopped');
});

test('a closed group keeps its data while segments are recycled, and mends a damaged snapshot', async () => {
  const directory = temporaryDirectory();
  const options = { nodes: 1, storage: { directory }, stateMachine: ledgerUrl, ...small };
  const filesIn = (folder: string) => platform.files.list(join(directory, 'a', folder));
  const first = await start(options);
  await fill(await first.openGroup('orders', ledger), 14);
  await first.stop();
  const segments = await filesIn('log');

  const second = await start(options);
  await fill(second.group(0), 150);
  await second.stop();
  expect((await filesIn('log')).filter((name) => segments.includes(name))).toEqual([]);
  const snapshots = (await filesIn('snapshots')).filter((name) => /^4096-.*snap$/.test(name));
  const newest = snapshots.sort(new Intl.Collator('en', { numeric: true }).compare).at(-1);
  await platform.files.write(join(directory, 'a', 'snapshots', newest as string), 'damaged');

  const third = await start(options);
  const otherVersion = { stateMachine: machineUrl('ledger-version-2'), ...patient };
  await fails(third.openGroup('orders', otherVersion), 'ERR_FOREIGN_DATA', 'this is version 2');
  await third.stop();

  const fourth = await start(options);
  const [orders] = await Promise.all([fourth.openGroup('orders', ledger), fill(fourth.group(0), 50)]);
  expect(await orders.query('size', patient)).toBe(14);
});

test('a group that cannot be restored fails alone, and says why', async () => {
  const options = { nodes: 1, storage: { directory: temporaryDirectory() }, ...small };
  const first = await start(options);
  await fill(await first.openGroup('orders', ledger), 10);
  await first.stop();

  const second = await start(options);
  const failed: unknown[] = [];
  second.on('node-failed', (event) => failed.push(event));
  const broken = { stateMachine: flawed('restore throws'), ...patient };
  await fails(second.openGroup('orders', broken), 'ERR_MODULE_INVALID', 'orders cannot be opened: restore()');
  expect(failed).toMatchObject([{ node: 'a', name: 'orders' }]);
  expect(await (await second.openGroup('visits', counter)).propose(1, patient)).toBe(1);
});

test('the state machine of the cluster can be added later, and not left out again', async () => {
  const directory = temporaryDirectory();
  const options = { nodes: 1, storage: { directory }, ...small };
  const first = await start(options);
  await fails(first.propose(1, patient), 'ERR_MODULE_INVALID', 'without a stateMachine');
  await fails(first.query(1, patient), 'ERR_MODULE_INVALID', 'without a stateMachine');
  await (await first.openGroup('visits', counter)).propose(7, patient);
  await Promise.all(
    Array.from({ length: 20 }, (_, at) => first.openGroup(`${at}`.padEnd(128, '-'), counter)),
  );
  await eventually('a snapshot', async () =>
    (await platform.files.list(join(directory, 'a', 'snapshots'))).some((name) => name.endsWith('.qsnap')),
  );
  await first.stop();

  const second = await start({ ...options, stateMachine: counterUrl });
  expect(await second.query(null, patient)).toBe(0);
  expect(await second.propose(2, patient)).toBe(2);
  expect(await (await second.openGroup('visits', counter)).query(null, patient)).toBe(7);
  await second.stop();

  await fails(start(options), 'ERR_FOREIGN_DATA', 'the option stateMachine is missing');
  expect(await (await start({ ...options, stateMachine: counterUrl })).query(null, patient)).toBe(2);
});
