/** What the public API promises in every way to run, and the differences that docs/deploy/ways.md lists. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster, type ClusterOptions, type ConnectOptions } from '@quorate/cluster';
import { AvailableKv, type Collection, DurableActors, Files, Jobs, Kv, Names } from '@quorate/services';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectQueries, ticketsModule } from '../actors/indexes/desk.ts';
import { accountModule, openAccounts } from '../actors/open-accounts.ts';
import { expectTransactions, walletsModule } from '../actors/transactions/contract.ts';
import type { Deploy } from '../auctions/closing-auctions.ts';
import { exact } from './exact-watches.ts';
import { debtsModule, errorOf, expectKeptRejections, keeping, openDebts } from './kept-rejections.ts';
import { linearizable } from './keys.ts';
import { onShards } from './layouts.ts';
import { allOrNone, listed } from './lock-sets.ts';
import { writerNotStarved } from './locks.ts';
import { runOnThreads } from './on-threads.ts';
import { outcomeOf } from './steps.ts';
import { patient } from './test-cluster.ts';
import { bank } from './transactions.ts';

const machines = new URL('../../../cluster/test/machines/', import.meta.url);
const task = new URL('../compute/task.mjs', import.meta.url);
const stateMachine = new URL('ledger.mjs', machines);
const stateMachines = {
  tens: new URL('ledger-upgraded.mjs', machines),
  notebook: new URL('../actors/notebook.mjs', import.meta.url),
  journal: new URL('../actors/journal.mjs', import.meta.url),
  debts: debtsModule,
  wallets: walletsModule,
  tickets: ticketsModule(),
  left: accountModule,
  right: accountModule,
};
const values = [
  Buffer.from('hi'),
  `\ufeff${'id,name\n'.repeat(10)}`,
  { at: new Date(5), ids: new Map([[1n, new Set([2])]]) },
];
const rejected = { code: 'ERR_OPTION_INVALID' };

/** Defines the tests, which share one cluster. They call it through `Cluster.connect` wherever that is possible. */
export function testContract(deploy: Deploy): void {
  const clusters: Cluster[] = [];
  let folder: string;
  let first: Cluster;
  let caller: Cluster;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'quorate-ways-'));
    const directory = join(folder, 'data');
    const processes = (await deploy(directory)) as ClusterOptions[];
    const common = { stateMachine, stateMachines, startTimeoutMs: patient.timeoutMs };
    await Promise.all(
      processes.map(async (own) => clusters.push(await Cluster.start({ ...own, ...common }))),
    );
    await Promise.all(clusters.map((cluster) => cluster.ready(patient)));
    first = clusters[0] as Cluster;
    if (processes.length > 1 && !first.isOnStore) {
      const { nodes, secret } = processes[0] as ClusterOptions;
      const target = (secret === undefined ? { directory } : { nodes, secret }) as ConnectOptions;
      clusters.push(await Cluster.connect({ ...target, ...patient }));
    }
    caller = clusters.at(-1) as Cluster;
  }, patient.timeoutMs);

  afterAll(async () => {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
    rmSync(folder, { recursive: true });
  });

  test('a command is applied once, is seen at each level of reads, and reports its failure', async () => {
    await caller.propose('one', patient);
    for (const consistency of ['linearizable', 'lease', 'session'] as const)
      expect(await caller.query({ id: 'one' }, { ...patient, consistency })).toBe(1);
    expect(await first.query({ id: 'one' }, patient)).toBe(1);
    expect(await outcomeOf(caller.propose({ fail: 'no' }, patient))).toBe('ERR_COMMAND_FAILED');
  });

  test('a group is created, opened and removed by the key of its state machine', async () => {
    const options = { ...patient, stateMachine: 'tens' };
    for (const [name, creator, other] of [
      ['new', caller, first],
      ['existing', first, caller],
    ] as const) {
      await (await creator.openGroup(name, options)).propose('a', patient);
      expect(await (await other.openGroup(name, options)).query('all', patient)).toEqual([['a', 10]]);
    }
    expect(await outcomeOf(caller.openGroup('new', { ...options, stateMachine: 'notebook' }))).toBe(
      'ERR_FOREIGN_DATA',
    );
    await expect(caller.openGroup('other', { ...options, stateMachine: 'typo' })).rejects.toMatchObject({
      ...rejected,
      message: expect.stringContaining('tens'),
    });
    expect(await caller.removeGroup('new', patient)).toBe(true);
    expect(await (await caller.openGroup('new', options)).query('all', patient)).toEqual([]);
  });

  test('durable actors, keys, names and jobs return the values that they were given', async () => {
    const { default: notebook } = await import(stateMachines.notebook.href);
    type Methods = { write(actor: unknown, note: unknown): number };
    await using actors = await DurableActors.open<unknown, Methods>(caller, 'notebook', notebook, patient);
    await using _worker = await Jobs.open(first, { ...patient, concurrency: 1 });
    await using jobs = await Jobs.open(caller, { ...patient, concurrency: 1 });
    await using kv = await Kv.open(caller, patient);
    await using names = await Names.open(caller, { ...patient, ttlMs: 600_000 });
    for (const value of values) {
      await actors.at('a', patient).write(value);
      await kv.put('key', value, patient);
      await names.write('/name', value, patient);
      assert.deepEqual((await kv.get('key', patient))?.value, value);
      assert.deepEqual((await names.read('/name', patient))?.contents, value);
      assert.deepEqual(await jobs.run(task, ['echo', value], patient), value);
    }
    assert.deepEqual(await actors.get('a', patient), values);
  });

  test('queries across durable actors follow the changes of another process', () =>
    expectQueries(first, caller));

  test('durable actors get replies from other actors and from jobs, also while all processes call one', async () => {
    await using jobs = await Jobs.open(first, { ...patient, concurrency: 1 });
    await using left = await openAccounts(first, 'left', jobs);
    await left.at('a', patient).report('done');
    await Promise.all(
      clusters.map(async (cluster) => {
        await using own = await openAccounts(cluster, 'left');
        for (const value of values) await own.at('a', patient).ask('right', 'b', 'noteAndEcho', value);
      }),
    );
    const replies = async () => (await left.get('a', patient))?.replies;
    await expect
      .poll(replies, { timeout: patient.timeoutMs })
      .toHaveLength(1 + clusters.length * values.length);
    expect(await replies()).toContainEqual({ ok: true, value: ['done', expect.any(String)], context: 'job' });
    for (const value of values)
      expect(await replies()).toContainEqual({ ok: true, value, context: 'noteAndEcho' });
  });

  test('all attempts with one key get the same rejection, which changes no actor', () =>
    expectKeptRejections(first, caller));

  test('a transaction changes all its actors or none, whichever process calls it', () =>
    expectTransactions(first, caller));

  test('read and pending show what another process has just done to an actor', async () => {
    const { default: journal } = await import(stateMachines.journal.href);
    type Methods = Record<'append' | 'closeAt', (actor: unknown, value: unknown) => void>;
    type Lines = { lines: Collection<number, unknown> };
    await using jobs = await Jobs.open(first, { ...patient, work: [] });
    await using writer = await DurableActors.open<unknown, Methods>(first, 'journal', journal, {
      ...patient,
      jobs,
    });
    await using reader = await DurableActors.open<unknown, Methods, Lines>(
      caller,
      'journal',
      journal,
      patient,
    );
    for (const [at, value] of values.entries()) {
      await writer.at('a', patient).append(value);
      assert.deepEqual(await reader.read('a', { lines: { reverse: true, limit: 1 } }, patient), {
        state: { count: at + 1 },
        collections: { lines: { entries: [[at + 1, value]], hasMore: at > 0, size: at + 1 } },
      });
    }
    const atMs = Date.UTC(2100, 0);
    await writer.at('a', patient).closeAt(atMs);
    const pending = await reader.pending('a', patient);
    expect(pending).toMatchObject({ timers: [{ name: 'close', atMs }], jobs: [{ reply: 'reported' }] });
    await expect
      .poll(() => jobs.get(pending.jobs[0]?.id ?? '', patient), { timeout: patient.timeoutMs })
      .toMatchObject({ state: 'delayed', dueAtMs: atMs });
    expect(await first.prometheus()).toContain(
      `quorate_actor_call_duration_seconds_count{definition="journal",method="append"} ${values.length}\n`,
    );
  });

  test('a key ends with its lease or its time to live', async () => {
    await using kv = await Kv.open(caller, patient);
    const lease = await kv.lease({ ...patient, ttlMs: 600_000 });
    await kv.put('brief/leased', 1, { ...patient, lease });
    await kv.put('brief/timed', 1, { ...patient, ttlMs: 100 });
    await expect.poll(() => kv.count('brief/', patient), { timeout: patient.timeoutMs }).toBe(1);
    await lease.revoke(patient);
    expect(await kv.count('brief/', patient)).toBe(0);
  });

  test('files, AvailableKv and a transfer of leadership work, except on etcd', async () => {
    const transfer = () => caller.transferLeadership('b', patient);
    if (caller.isOnStore) {
      for (const call of [() => Files.open(caller), () => AvailableKv.open(caller), transfer])
        await expect(call()).rejects.toMatchObject(rejected);
      return;
    }
    await using files = await Files.open(caller, patient);
    const content = Buffer.alloc(10_000, 'block');
    await files.writeFile('/file', content, patient);
    await transfer();
    assert.deepEqual(await files.readFile('/file', patient), content);
    const available = await AvailableKv.open(caller, patient);
    for (const [at, value] of values.entries()) {
      await available.put(`key/${at}`, value, patient);
      assert.deepEqual((await available.get(`key/${at}`, patient)).values, [value]);
    }
  });

  test('the health is ok, and a backup restores into a directory', async () => {
    await expect.poll(() => caller.health(), { timeout: patient.timeoutMs }).toMatchObject({ status: 'ok' });
    await caller.propose('saved', patient);
    await using debts = await openDebts(caller);
    const rejection = await errorOf(debts.at('saved', keeping('saved')).pay(1));
    const storage = { directory: join(folder, 'restored') };
    await caller.backup(join(folder, 'backup'), patient);
    await Cluster.restore(join(folder, 'backup'), storage);
    await using copy = await Cluster.start({
      stateMachine,
      stateMachines,
      storage,
      startTimeoutMs: patient.timeoutMs,
    });
    expect(await copy.query({ id: 'saved' }, patient)).toBe(1);
    await using restored = await openDebts(copy);
    expect(await errorOf(restored.at('saved', keeping('saved')).pay(1))).toEqual(rejection);
  });

  for (const one of [linearizable, exact, onShards(bank), writerNotStarved, allOrNone, listed])
    test(one.name, () => runOnThreads(one, caller, { hasFaults: false }));

  // This comes last, so that the backup need not copy and replay its log.
  test('40 durable actors store 900 kB each at once', async () => {
    await using right = await openAccounts(caller, 'right');
    const actors = Array.from({ length: 40 }, (_, at) => right.at(`large ${at}`, patient));
    for (const [at, note] of ['x'.repeat(900_000), 'y'].entries())
      expect(await Promise.all(actors.map((actor) => actor.note(note)))).toEqual(actors.map(() => at + 1));
    await Promise.all(actors.map((actor) => actor.remove()));
  });
}
