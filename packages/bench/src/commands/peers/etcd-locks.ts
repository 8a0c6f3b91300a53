/**
 * Locks in etcd, by the recipe of its Go package `concurrency`: each waiter puts a key under the lock's prefix, the
 * oldest key holds, and each other waits until the key before its own is deleted. The token is the key's revision.
 *
 * As with `Locks`, one lease serves all locks, and a free lock costs one write to acquire and one to release.
 */
import { EventEmitter, once } from 'node:events';
import { CodedError } from '@quorate/core';
import { etcdEnums, type KeyValue } from '@quorate/storage/stores/etcd/etcd-api';
import { endOf } from '@quorate/storage/stores/store';
import { unhurried } from '../../workloads/kind.ts';
import { type LockService, leaseTtlMs } from '../../workloads/lock.ts';
import type { MemberClient } from './etcd-client.ts';

const root = 'locks/';
const { timeoutMs: callMs } = unhurried;

/** @param ended stops the renewals of the lease */
export async function etcdLocks(client: MemberClient, ended: AbortSignal): Promise<LockService> {
  const { call } = client;
  const { id: lease } = await call('Lease/LeaseGrant', { ttl: leaseTtlMs / 1_000 }, callMs);
  const lost = new AbortController();
  const renew = async (): Promise<void> => {
    if (Number((await call('Lease/LeaseKeepAlive', { id: lease }, leaseTtlMs / 2)).ttl) <= 0) lost.abort();
  };
  const renewals = setInterval(() => renew().catch(() => lost.abort()), leaseTtlMs / 3);
  ended.addEventListener('abort', () => clearInterval(renewals));
  const deletionOf = await watchDeletions(client);
  // Keys are used again, since etcd keeps deleted ones in its index and each would slow down the ranges of its lock.
  const spareKeys = new Map<string, string[]>();
  let created = 0;

  const queueUp = async (prefix: string, key: string, timeoutMs: number): Promise<number> => {
    const deadline = Date.now() + timeoutMs;
    const newest = {
      key: prefix,
      rangeEnd: endOf(prefix),
      sortTarget: etcdEnums.sortByCreateRevision,
      sortOrder: etcdEnums.sortDescending,
      limit: 1,
    };
    const success = [{ range: newest }, { put: { key, lease } }];
    const { header, responses } = await call('KV/Txn', { success }, callMs);
    const revision = Number(header.revision);
    let ahead = responses[0]?.range?.kvs[0];
    while (ahead !== undefined) {
      await deletionOf(ahead, deadline);
      // The key ahead may have been that of a waiter who gave up.
      [ahead] = (await call('KV/Range', { ...newest, maxCreateRevision: revision - 1 }, callMs)).kvs;
    }
    return revision;
  };

  return {
    async acquire(name, { timeoutMs }) {
      const prefix = `${root}${name}/`;
      const spare = spareKeys.get(name) ?? [];
      spareKeys.set(name, spare);
      const key = spare.pop() ?? `${prefix}${created++}`;
      const release = async (): Promise<void> => {
        await call('KV/DeleteRange', { key }, callMs);
        spare.push(key);
      };
      try {
        return { token: await queueUp(prefix, key, timeoutMs), signal: lost.signal, release };
      } catch (error) {
        await release();
        throw error;
      }
    },
  };
}

/** Resolves once etcd has reported the deletion. @throws CodedError `ERR_LOCK_HELD` at the deadline */
type DeletionOf = (entry: KeyValue, deadline: number) => Promise<void>;

/**
 * One standing watch serves all waiters. A watch for each would start at a past revision, and etcd catches those up
 * only every 100 ms.
 */
async function watchDeletions(client: MemberClient): Promise<DeletionOf> {
  const deletedAtRevision = new Map<string, number>();
  const deletions = new EventEmitter().setMaxListeners(0);
  await new Promise<void>((resolve, reject) => {
    const heard = (events: readonly KeyValue[]): void => {
      resolve();
      for (const { key, modRevision } of events) {
        deletedAtRevision.set(key, Number(modRevision));
        deletions.emit(key);
      }
    };
    client.watch({ key: root, rangeEnd: endOf(root), filters: [etcdEnums.filterOutPuts] }, heard, reject);
  });
  return async ({ key, createRevision }, deadline) => {
    const signal = AbortSignal.timeout(Math.max(deadline - Date.now(), 0));
    while ((deletedAtRevision.get(key) ?? 0) < Number(createRevision)) {
      await once(deletions, key, { signal }).catch(() => {
        throw new CodedError('ERR_LOCK_HELD', `timed out waiting for ${key} to be released`);
      });
    }
  };
}
