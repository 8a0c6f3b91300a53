// @module-tag slow
/** What each call of `Locks` does. */
import { CodedError } from '@quorate/core';
import { expect, test } from 'vitest';
import { Locks, servicesGroupName } from '../../src/index.ts';
import { codeOf, onCalmCluster } from '../calm-cluster.ts';
import { Hold, intercepted } from '../intercept.ts';

test(
  'a lock that is held and a cluster that is away are two errors, and neither leaves a waiter',
  onCalmCluster(async ({ cluster, locks }) => {
    const held = await locks.acquire('a');
    expect(await locks.tryAcquire('a')).toBeUndefined();
    expect(await codeOf(locks.acquire('a', { timeoutMs: 100 }))).toBe('ERR_LOCK_HELD');
    await cluster.faults.isolate('app');
    expect(await codeOf(locks.acquire('a', { timeoutMs: 100 }))).toBe('ERR_NO_QUORUM');
    expect(await codeOf(held.release({ timeoutMs: 100 }))).toBe('ERR_OUTCOME_UNKNOWN');
    expect(held.signal.aborted).toBe(true);
    await cluster.faults.heal();
    await cluster.sleep(2_000);
    expect(await locks.tryAcquire('a')).toBeDefined();
    await held.release();
    expect(await locks.tryAcquire('a')).toBeUndefined();
  }),
);

test(
  'using releases the lock when its function throws',
  onCalmCluster(async ({ locks }) => {
    expect(await codeOf(locks.using('a', () => Promise.reject('mine')))).toBe('mine');
    expect(await locks.tryAcquire('a')).toBeDefined();
  }),
);

test(
  'after its lease was lost, the object takes a new one',
  onCalmCluster(async ({ cluster, locks }) => {
    const { signal, token } = await locks.acquire('a');
    await cluster.faults.isolate('app');
    await cluster.sleep(7_000);
    expect(signal.reason).toMatchObject({ code: 'ERR_LEASE_EXPIRED' });
    await cluster.faults.heal();
    expect((await locks.acquire('a')).token).toBeGreaterThan(token);
  }),
);

test(
  'an object that is never closed stops renewing its lease after its last release, and not before',
  onCalmCluster(async ({ cluster, locks, names }) => {
    await names.close();
    const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    const applied = () => Object.values(root.status().nodes).map((node) => node.appliedIndex);
    for (let round = 0; round < 2; round++) {
      const held = await locks.acquire('a');
      await locks.using('brief', () => undefined);
      await cluster.sleep(70_000);
      expect(held.signal.aborted).toBe(false);
      await held.release();
      await cluster.sleep(65_000);
      const before = applied();
      await cluster.sleep(10_000);
      expect([before.length, applied()]).toEqual([3, before]);
    }
  }),
);

test(
  'a semaphore has as many holders as permits',
  onCalmCluster(async ({ cluster, locks }) => {
    const inside = new Set<number>();
    const counts = await Promise.all(
      Array.from({ length: 9 }, async () => {
        await using permit = await locks.semaphore('pool', 3).acquire();
        const { size } = inside.add(permit.token);
        await cluster.sleep(100);
        expect(await codeOf(locks.semaphore('pool', 4).acquire())).toBe('ERR_CONFLICT');
        inside.delete(permit.token);
        return size;
      }),
    );
    expect(Math.max(...counts)).toBe(3);
  }),
);

test(
  'a barrier opens for each full round, and does not count who has given up',
  onCalmCluster(async ({ locks }) => {
    const barrier = locks.barrier('start', 3);
    const arrive = (count: number): Promise<unknown[]> =>
      Promise.all(Array.from({ length: count }, () => codeOf(barrier.wait({ timeoutMs: 500 }))));
    expect(await arrive(7)).toEqual([...Array(6).fill(undefined), 'ERR_LOCK_HELD']);
    expect(await arrive(2)).toEqual(['ERR_LOCK_HELD', 'ERR_LOCK_HELD']);
  }),
);

test(
  'holders shows who comes and goes, and closing ends holders and waiters',
  onCalmCluster(async ({ locks }) => {
    const holders = locks.holders('a');
    expect((await holders.next()).value).toEqual([]);
    const { token, signal } = await locks.acquire('a', { mode: 'shared', value: { port: 1 } });
    expect((await holders.next()).value).toEqual([{ token, mode: 'shared', value: { port: 1 } }]);
    const waiter = codeOf(locks.acquire('a'));
    await locks.close();
    expect([await waiter, signal.aborted, (await holders.next()).done]).toEqual(['ERR_STOPPED', true, true]);
  }),
);

test(
  'after an outage that cost the lease, its waiters are withdrawn and its locks can be released',
  onCalmCluster(async ({ cluster, kv, locks }) => {
    const delayed = { lockDelayMs: 60_000 };
    const released = await locks.acquire('released', delayed);
    const closed = await locks.acquire('closed', delayed);
    const barrier = locks.barrier('pair', 2);
    const waiters = Promise.all([locks.acquire('released', delayed), barrier.wait()].map(codeOf));
    await cluster.sleep(100);
    await cluster.faults.partition(cluster.nodes.map((node) => [node]));
    expect(await waiters).toEqual(['ERR_LEASE_EXPIRED', 'ERR_LEASE_EXPIRED']);
    await cluster.faults.heal();
    expect(await codeOf(barrier.wait({ timeoutMs: 3_000 }))).toBe('ERR_LOCK_HELD');
    await released.release();
    expect(await locks.tryAcquire('released')).toBeDefined();
    await locks.close();
    expect(await codeOf(kv.put('a', 1, { lock: closed }))).toBe('ERR_LEASE_EXPIRED');
  }),
);

test(
  'a party that comes again does not meet its own request, whose withdrawal was lost',
  onCalmCluster(async ({ cluster, locks }) => {
    const first = codeOf(locks.barrier('pair', 2).wait({ timeoutMs: 200 }));
    await cluster.sleep(100);
    await cluster.faults.isolate('app');
    await first;
    await cluster.sleep(10);
    await cluster.faults.heal();
    expect(await codeOf(locks.barrier('pair', 2).wait({ timeoutMs: 2_000 }))).toBe('ERR_LOCK_HELD');
  }),
);

test(
  'permits have to agree also among those who only wait',
  onCalmCluster(async ({ locks }) => {
    await locks.acquire('pool');
    const codes = [5, 2].map((permits) =>
      codeOf(locks.semaphore('pool', permits).acquire({ timeoutMs: 100 })),
    );
    expect(await Promise.all(codes)).toEqual(['ERR_LOCK_HELD', 'ERR_CONFLICT']);
  }),
);

test(
  'a call that was aborted before it was sent has no effect, unless it is a cleanup',
  onCalmCluster(async ({ kv, locks }) => {
    const [lock, lease] = [await locks.acquire('a'), await kv.lease()];
    const abort = new AbortController();
    const { signal } = abort;
    const parties = [{ timeoutMs: 500 }, { signal }].map((options) =>
      codeOf(locks.barrier('pair', 2).wait(options)),
    );
    abort.abort();
    expect(await Promise.all(parties)).toEqual(['ERR_LOCK_HELD', 'ERR_ABORTED']);
    for (const call of [() => lock.release({ signal }), () => lease.revoke({ signal })])
      expect(await codeOf(call())).toBe('ERR_ABORTED');
    expect([lock.signal.aborted, lease.signal.aborted]).toEqual([true, true]);
  }),
);

test(
  'the waiters of one object each get their own lock, while others of them give up',
  onCalmCluster(async ({ cluster, locks }) => {
    const other = await Locks.open(cluster.addClient('other'));
    const names = [...'abcd'];
    const held = await Promise.all(names.map((name) => other.acquire(name)));
    expect(await codeOf(locks.acquire('a', { timeoutMs: 50 }))).toBe('ERR_LOCK_HELD');
    const granted: string[] = [];
    const waiters = names.map((name) =>
      codeOf(
        locks.acquire(name, name === 'b' ? { timeoutMs: 50 } : {}).then((lock) => granted.push(lock.name)),
      ),
    );
    expect(await waiters[1]).toBe('ERR_LOCK_HELD');
    for (const at of [3, 1, 0, 2]) await held[at]?.release();
    await Promise.all(waiters);
    expect(granted).toEqual([...'dac']);
  }),
);

test(
  'a grant that is told before the answer to its acquire is not lost',
  onCalmCluster(async ({ cluster, locks }) => {
    const [first, second] = [await locks.acquire('a'), await locks.acquire('b')];
    const client = cluster.addClient('other');
    const other = await Locks.open(client);
    const asking = other.acquire('a');
    await cluster.sleep(100);
    const group = await client.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    const propose = group.propose.bind(group);
    const late = new Hold();
    group.propose = (command, options) => propose(command, options).finally(() => late.pass());
    const overtaken = other.acquire('b', { timeoutMs: 1_000 });
    await late.reached;
    await second.release();
    await first.release();
    const { token } = await asking;
    late.release();
    expect((await overtaken).token).toBe(token - 1);
  }),
);

test(
  'waiters whose query has failed leave no query behind after the next grant',
  onCalmCluster(async ({ cluster, locks }) => {
    const held = await locks.acquire('a');
    let asked = 0;
    const other = await Locks.open(
      intercepted(cluster.addClient('other'), ([kind]) => {
        if (kind === 'grants' && ++asked === 1) throw new CodedError('ERR_DISK_FAILED', 'no quorum', {});
      }),
    );
    expect(await codeOf(other.acquire('a'))).toBe('ERR_DISK_FAILED');
    const waiter = other.acquire('a');
    await cluster.sleep(100);
    await held.release();
    await waiter;
    await cluster.sleep(100);
    expect(asked).toBe(2);
  }),
);

test.each([
  ['semaphore', (locks: Locks, count: number) => locks.semaphore('a', count).acquire({ timeoutMs: 2_000 })],
  ['barrier', (locks: Locks, count: number) => locks.barrier('a', count).wait({ timeoutMs: 2_000 })],
] as const)('a %s request whose answer is lost gets its conflict, or keeps waiting', (_, request) =>
  onCalmCluster(async ({ cluster, locks }) => {
    await locks.acquire('a');
    const first = codeOf(request(locks, 3));
    const client = cluster.addClient('other');
    const other = await Locks.open(client);
    await other.acquire('takes the lease');
    const group = await client.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
    const propose = group.propose.bind(group);
    const withLostAnswer = (count: number): Promise<unknown> => {
      group.propose = async (command, options) => {
        group.propose = propose;
        await propose(command, options);
        throw new CodedError('ERR_OUTCOME_UNKNOWN', 'the session has expired', {});
      };
      return codeOf(request(other, count));
    };
    expect(await withLostAnswer(4)).toBe('ERR_CONFLICT');
    await cluster.sleep(100);
    expect([await withLostAnswer(3), await first]).toEqual(['ERR_LOCK_HELD', 'ERR_LOCK_HELD']);
  })(),
);

test(
  'a list of locks continues over pages',
  onCalmCluster(async ({ locks }) => {
    const names = Array.from({ length: 600 }, (_, at) => `${at}`.padEnd(1_000, '.'));
    await Promise.all(names.map((name) => locks.acquire(name, { value: 'x'.repeat(1_000) })));
    const listed: string[] = [];
    for await (const { name } of locks.list('')) listed.push(name);
    expect(listed).toEqual(names.sort());
  }),
);
