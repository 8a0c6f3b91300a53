/** Merges what a node has into a store, by comparing their hash trees and fetching the keys that differ. */
import type { Schema } from '@quorate/core';
import { fanOut } from './hash-tree.ts';
import { answers, pageKeysMax, type Request } from './message.ts';
import { type Store, type Table, tables } from './store.ts';
import type { VersionVector } from './version-vector.ts';

/** Sends a request to the node from which is pulled. */
export type Ask = <T>(request: Request, answer: Schema<T>) => Promise<T>;

/** Afterwards the store has all that the node had at the beginning, unless the node has restarted meanwhile. */
export async function pullAll(store: Store, ask: Ask): Promise<void> {
  for (const table of tables) {
    const leaves = await differingLeaves(store, table, ask);
    for (let after = ''; leaves.length > 0; ) {
      const [keys, finished, last] = await ask(
        ['keys', table, leaves.slice(0, pageKeysMax), after],
        answers.keys,
      );
      const differing = keys
        .filter(([key, hash]) => hash !== store.tree(table).hashOf(key))
        .map(([key]) => key);
      await pullStates(store, table, differing, ask);
      leaves.splice(0, finished);
      after = last;
    }
  }
}

/** Pulls one key, and whether the tombstones of its values were dropped. */
export async function pullKey(store: Store, key: string, ask: Ask): Promise<void> {
  await pullStates(store, 'keys', [key], ask);
  const writers = new Set(store.stateOf('keys', key)[1].map(([[writer]]) => writer));
  await pullStates(store, 'dropped', [...writers].slice(0, pageKeysMax), ask);
}

async function differingLeaves(store: Store, table: Table, ask: Ask): Promise<number[]> {
  const tree = store.tree(table);
  const branchHashes = await ask(['branches', table, tree.root()], answers.branches);
  const branches = differences(branchHashes ?? [], tree.branchHashes());
  if (branches.length === 0) return [];
  const leafHashes = await ask(['leaves', table, branches], answers.leaves);
  return branches.flatMap((branch, at) =>
    differences(leafHashes[at] ?? [], tree.leafHashes(branch)).map((leaf) => branch * fanOut + leaf),
  );
}

async function pullStates(store: Store, table: Table, keys: string[], ask: Ask): Promise<void> {
  // What is known only saves sending values, and dropped dots have none.
  const knownOf = (key: string): VersionVector => (table === 'keys' ? store.stateOf(table, key)[0] : []);
  while (keys.length > 0) {
    const wanted = keys.map((key): [string, VersionVector] => [key, knownOf(key)]);
    const [states, finished] = await ask(['states', table, wanted], answers.states);
    for (const [key, state] of states) store.merge(table, key, state);
    keys.splice(0, finished);
  }
}

/** The places at which the peer has something, and not the same. */
function differences(theirs: readonly number[], own: readonly number[]): number[] {
  return theirs.flatMap((hash, at) => (hash === 0 || hash === own[at] ? [] : [at]));
}
