/** The store as it was at one revision. The instances can go on writing, saving and trimming while it is read. */
import { type Clock, invariant } from '@quorate/core';
import type { Store, Stored, StoreRequests } from '@quorate/storage/stores/store';
import { retrying } from './retrying.ts';

/** To be called before {@link frozenAt}. @returns the only revision that a store without history can then read */
export function freeze(store: Pick<Store, 'freeze'>, clock: Clock): Promise<number | undefined> {
  return retrying(clock, async () => store.freeze?.());
}

/** Its reads are retried. They fail with `ERR_COMPACTED` once etcd has dropped the revision. */
export function frozenAt(store: StoreRequests, atRevision: number, clock: Clock): StoreRequests {
  return {
    async transact(guards, operations, options) {
      const gets = operations.flatMap((one) => ('get' in one ? [{ get: one.get, atRevision }] : []));
      invariant(guards.length === 0 && gets.length === operations.length, 'the past can only be read');
      return { ...(await retrying(clock, () => store.transact([], gets, options))), revision: atRevision };
    },
    async *scan(prefix, options) {
      const all: Stored[] = [];
      // Each attempt finds the same keys, so one that gets further than the last has made progress.
      for (let isDone = false; !isDone; ) {
        isDone = await retrying(clock, async () => {
          const before = all.length;
          let at = 0;
          try {
            for await (const stored of store.scan(prefix, { ...options, atRevision })) all[at++] = stored;
            return true;
          } catch (error) {
            if (all.length === before) throw error;
            return false;
          }
        });
      }
      yield* all;
    },
  };
}
