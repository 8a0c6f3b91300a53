/**
 * Locks in etcd, by the recipe of its Go package `concurrency`: each waiter puts a key under the lock's prefix, the
 * oldest key holds, and each other waits until the key before its own is deleted. The token is the key's revision.
 *
 * The `lock()` of `etcd3` would be unfair to etcd: it takes a lease for each lock and has no queue. As with `Locks`,
 * one lease serves all locks here, and a free lock costs one write to acquire and one to release.
 */
import { EventEmitter, once } from 'node:events';
import { CodedError } from '@quorate/core';
import type { Etcd3, IKeyValue, IRangeRequest } from 'etcd3';
import { unhurried } from '../workloads/kind.ts';
import { type LockService, leaseTtlMs } from '../workloads/lock.ts';
import { deadlineOf } from './etcd-client.ts';

/** @param ended stops the watch and the renewals of the lease */
export async function etcdLocks(client: Etcd3, ended: AbortSignal): Promise<LockService> {
  const { kv } = client;
  const lost = new AbortController();
  const session = client.lease(leaseTtlMs / 1_000).on('lost', () => lost.abort());
  ended.addEventListener('abort', () => session.release());
  const lease = await session.grant();
  const deletionOf = await watchDeletions(client, ended);
  // Keys are used again, since etcd keeps deleted ones in its index and each would slow down the ranges of its lock.
  const spareKeys = new Map<string, Buffer[]>();
  let created = 0;

  const queueUp = async (
    prefix: string,
    key: Buffer,
    call: { readonly deadline: number },
  ): Promise<number> => {
    const newest: IRangeRequest = {
      ...rangeBelow(prefix),
      sort_target: 'Create',
      sort_order: 'Descend',
      limit: 1,
    };
    const { header, responses } = await kv.txn(
      { success: [{ request_range: newest }, { request_put: { key, lease } }] },
      call,
    );
    const revision = Number(header.revision);
    let ahead = responses[0]?.response_range.kvs[0];
    while (ahead !== undefined) {
      await deletionOf(ahead, call.deadline);
      // The key ahead may have been that of a waiter who gave up.
      [ahead] = (await kv.range({ ...newest, max_create_revision: revision - 1 }, call)).kvs;
    }
    return revision;
  };

  return {
    async acquire(name, options) {
      const prefix = `${root}/${name}`;
      const spare = spareKeys.get(name) ?? [];
      spareKeys.set(name, spare);
      const key = spare.pop() ?? Buffer.from(`${prefix}/${created++}`);
      const release = async (): Promise<void> => {
        await kv.deleteRange({ key }, deadlineOf(unhurried));
        spare.push(key);
      };
      try {
        return { token: await queueUp(prefix, key, deadlineOf(options)), signal: lost.signal, release };
      } catch (error) {
        await release();
        throw error;
      }
    },
  };
}

const root = 'locks';

/** `0` is the character after `/`. */
function rangeBelow(prefix: string): { readonly key: Buffer; readonly range_end: Buffer } {
  return { key: Buffer.from(`${prefix}/`), range_end: Buffer.from(`${prefix}0`) };
}

/** Resolves once etcd has reported the deletion. @throws CodedError `ERR_LOCK_HELD` at the deadline */
type DeletionOf = (entry: IKeyValue, deadline: number) => Promise<void>;

/**
 * One standing watch serves all waiters. A watch for each would start at a past revision, and etcd catches those up
 * only every 100 ms.
 */
async function watchDeletions(client: Etcd3, ended: AbortSignal): Promise<DeletionOf> {
  const deletedAtRevision = new Map<string, number>();
  const deletions = new EventEmitter().setMaxListeners(0);
  const stream = await client.watchClient.watch();
  ended.addEventListener('abort', () => stream.cancel());
  await new Promise((resolve, reject) => {
    stream.on('error', ({ message }) => reject(new CodedError('ERR_STOPPED', `etcd: ${message}`)));
    stream.on('data', (response) => {
      if (response.created) resolve(undefined);
      for (const { kv } of response.events) {
        const key = kv.key.toString();
        deletedAtRevision.set(key, Number(kv.mod_revision));
        deletions.emit(key);
      }
    });
    stream.write({ create_request: { ...rangeBelow(root), filters: ['Noput'] } });
  });
  return async (entry, deadline) => {
    const key = entry.key.toString();
    const signal = AbortSignal.timeout(Math.max(deadline - Date.now(), 0));
    while ((deletedAtRevision.get(key) ?? 0) < Number(entry.create_revision)) {
      await once(deletions, key, { signal }).catch(() => {
        throw new CodedError('ERR_LOCK_HELD', `timed out waiting for ${key} to be released`);
      });
    }
  };
}
