/** The quick proof that an installation works: each service on real threads and disks, with a leader killed. */
import { Cluster } from '@quorate/cluster';
import { AvailableKv, Files, Jobs, Kv, Locks, Names } from '@quorate/services';
import { Database } from '@quorate/sql';
import { expect, test } from 'vitest';
import { accountModule, openAccounts } from './actors/open-accounts.ts';
import { Children } from './processes/child.ts';

const patient = { timeoutMs: 60_000 };
const leased = { ...patient, ttlMs: 600_000 };
const task = new URL('compute/task.mjs', import.meta.url);

test.for(['raft', 'multi-paxos'] as const)(
  '%s: each service keeps its data when a leader is killed',
  async (algorithm, { onTestFinished }) => {
    await using cluster = await Cluster.start({
      algorithm,
      stateMachines: { accounts: accountModule },
      storage: { directory: new Children(onTestFinished).folder },
    });
    await using kv = await Kv.open(cluster, patient);
    await using locks = await Locks.open(cluster, leased);
    await using names = await Names.open(cluster, leased);
    await using files = await Files.open(cluster, patient);
    await using available = await AvailableKv.open(cluster, patient);
    await using jobs = await Jobs.open(cluster, { ...patient, concurrency: 1 });
    await using accounts = await openAccounts(cluster, 'accounts', jobs);
    const db = await Database.open(cluster, 'shop', patient);
    const content = Buffer.alloc(10_000, 'block');

    await kv.put('key', 1, patient);
    await names.write('/name', 2, patient);
    await files.writeFile('/file', content, patient);
    await available.put('key', 3, patient);
    await accounts.at('a', patient).note('before');
    await db.run('create table t as select 4 v', [], patient);
    await using _lock = await locks.acquire('lock', patient);

    const group = await cluster.openGroup('accounts', { ...patient, stateMachine: 'accounts' });
    await cluster.faults.kill(group.status().leader ?? expect.unreachable());

    await accounts.at('a', patient).note('after');
    expect((await accounts.get('a', patient))?.notes).toEqual(['before', 'after']);
    expect((await kv.get('key', patient))?.value).toBe(1);
    expect((await names.read('/name', patient))?.contents).toBe(2);
    expect(await files.readFile('/file', patient)).toEqual(content);
    expect((await available.get('key', patient)).values).toEqual([3]);
    expect(await db.query('select v from t', [], patient)).toEqual([{ v: 4 }]);
    expect(await locks.tryAcquire('lock', patient)).toBeUndefined();
    expect(await jobs.run(task, ['echo', 5], patient)).toBe(5);
  },
);
