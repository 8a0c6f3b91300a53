/** The contract of the calls that concern several locks. */
import { once } from 'node:events';
import { Locks } from '@quorate/services';
import { expect } from 'vitest';
import { onShards } from './layouts.ts';
import { begun, outcomeOf, range, take, within } from './steps.ts';
import { type ContractTest, patient, type TestCluster } from './test-cluster.ts';

const open = (cluster: TestCluster): Promise<Locks> =>
  Locks.open(cluster.addClient(), { ...patient, ttlMs: 600_000 });

export const noDeadlock: ContractTest = {
  name: 'callers that acquire the same locks in different orders all get their turn, one at a time',
  async run(cluster) {
    const names = ['ann', 'bob', 'cyd'];
    const users = await Promise.all(names.map(() => open(cluster)));
    let holders = 0;
    const turns = users.map(async (locks, user) => {
      const wanted = [...names.slice(user), ...names.slice(0, user)];
      for (const _ of range(2)) {
        const all = await locks.acquireAll([...wanted, 'ann']);
        expect(++holders).toBe(1);
        expect(all.locks.map(({ name }) => name)).toEqual(wanted);
        expect(await locks.tryAcquire('cyd', patient)).toBeUndefined();
        holders -= 1;
        await all.release(patient);
        expect(all.signal.aborted).toBe(true);
      }
    });
    await within(cluster, 15_000, 'they have deadlocked', Promise.all(turns));
  },
};

export const allOrNone: ContractTest = {
  name: 'a set of locks that is abandoned holds none, and its signal aborts with any of them',
  async run(cluster) {
    const [locks, other] = [await open(cluster), await open(cluster)];
    const last = await other.acquire('cyd');
    const giveUp = new AbortController();
    const abandoned = outcomeOf(locks.acquireAll(['cyd', 'bob', 'ann'], { signal: giveUp.signal }));
    for await (const holders of other.holders('bob')) if (holders.length > 0) break;
    giveUp.abort();
    expect(await abandoned).toBe('ERR_ABORTED');
    const both = await within(cluster, 5_000, 'a lock was kept', other.acquireAll(['ann', 'bob']));
    await last.release(patient);
    await Promise.all([once(both.signal, 'abort'), both.locks[1]?.release(patient)]);
  },
};

export const listed: ContractTest = {
  name: 'the list of locks has those that are held or waited for, in the order of their names',
  async run(cluster) {
    const locks = await open(cluster);
    const cyd = await locks.acquire('job/cyd', { value: { pid: 7 } });
    const ann = await locks.semaphore('job/ann', 2).acquire();
    await (await locks.acquire('job/bob')).release(patient);
    await locks.acquire('other');
    for (const _ of range(2)) void begun(locks.acquire('job/cyd'));
    // It is sent behind the requests that wait.
    await locks.tryAcquire('job/cyd', patient);
    expect(await take((await open(cluster)).list('job/', patient)), 'the list is wrong').toEqual([
      { name: 'job/ann', holders: [{ token: ann.token, mode: 'semaphore', value: null }], waiters: 0 },
      { name: 'job/cyd', holders: [{ token: cyd.token, mode: 'exclusive', value: { pid: 7 } }], waiters: 2 },
    ]);
  },
};

export const shardedNoDeadlock = onShards(noDeadlock);
export const shardedAllOrNone = onShards(allOrNone);
export const shardedListed = onShards(listed);
