/** The bugs for the tests of exact watches and of sets of locks. */
import type { LockSet } from '@quorate/services';
import { method } from '../../../simulation/test/guards/removal.ts';
import * as watches from './exact-watches.ts';
import * as lockSets from './lock-sets.ts';
import type { PlantedBug } from './planting.ts';
import type { ContractTest } from './test-cluster.ts';

const acquireAll = 'services/src/lock/locks.ts#Locks#acquireAll';

/** The same bug for a test without shards and with them. */
export function inBoth(tests: readonly ContractTest[], planted: Omit<PlantedBug, 'test'>): PlantedBug[] {
  return tests.map((test, at) => ({ ...planted, test, bug: planted.bug + (at > 0 ? ', over shards' : '') }));
}

export const plantedSetBugs: readonly PlantedBug[] = [
  ...inBoth([watches.exact, watches.shardedExact], {
    bug: 'an exact watch follows a prefix',
    plant: () => [
      method(
        'services/src/kv/kv.ts#Kv#watch',
        (watch) => (self, key, options) => watch.call(self, key, { ...options, exact: false }),
      ),
    ],
    red: /another key was delivered/,
  }),
  ...inBoth([lockSets.noDeadlock, lockSets.shardedNoDeadlock], {
    bug: 'locks are acquired in the order of the caller',
    plant: () => [
      method(acquireAll, (original) => async (self, names: string[]) => {
        const sets: LockSet[] = [];
        for (const name of new Set(names)) sets.push(await original.call(self, [name]));
        return {
          locks: sets.flatMap(({ locks }) => locks),
          signal: sets[0]?.signal,
          release: () => Promise.all(sets.map((set) => set.release())),
        };
      }),
    ],
    red: /they have deadlocked/,
  }),
  ...inBoth([lockSets.allOrNone, lockSets.shardedAllOrNone], {
    bug: 'a set that fails keeps its first locks',
    plant: () => [
      method(acquireAll, (original) => async (self, names: string[], options) => {
        for (const name of [...names].sort()) await original.call(self, [name], options);
      }),
    ],
    red: /a lock was kept/,
  }),
  ...inBoth([lockSets.listed, lockSets.shardedListed], {
    bug: 'the list of locks ignores its prefix',
    plant: () => [
      method(
        'services/src/state/lock-table.ts#LockTable#list',
        (list) => (self, _, after) => list.call(self, '', after),
      ),
    ],
    red: /the list is wrong/,
  }),
];
