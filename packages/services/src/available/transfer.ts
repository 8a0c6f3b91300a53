/**
 * Merges one store into another, by comparing their hash trees and copying the keys that differ. Either store may be
 * local or on a node, so anti-entropy, hand-overs, backups and restores all use this.
 */
import type { Schema } from '@quorate/core';
import { fanOut, rootOf } from './hash-tree.ts';
import { confirmedOf } from './key-state.ts';
import { type Answer, answers, pageKeysMax, type TransferRequest } from './message.ts';
import { answerTransfer } from './pages.ts';
import { type Table, tables, type VersionedKeys } from './versioned-keys.ts';

/** Sends a request to a store. */
export type Ask = <T>(request: TransferRequest, answer: Schema<T>) => Promise<T>;

export function local(store: VersionedKeys): Ask {
  return async <T>(request: TransferRequest) => answerTransfer(store, request) as T;
}

/**
 * Afterwards the target has all that the source had at the beginning, unless one of them has restarted meanwhile.
 * @param inTurn runs each step that determines what the target lacks and copies a page of it
 */
export async function transfer(
  source: Ask,
  target: Ask,
  inTurn = (step: () => Promise<void>) => step(),
): Promise<void> {
  for (const table of tables) {
    const leaves = await differingLeaves(source, target, table);
    for (let after = ''; leaves.length > 0; ) {
      const [keys, finished, last] = await source(
        ['keys', table, leaves.slice(0, pageKeysMax), after],
        answers.keys,
      );
      let left = keys;
      const copyPage = async (): Promise<void> => {
        const wanted = await target(['wanted', table, left], answers.wanted);
        const copied = wanted.length === 0 ? 0 : await copyStates(source, target, table, wanted);
        const unfinished = new Set(wanted.slice(copied).map(([key]) => key));
        left = left.filter(([key]) => unfinished.has(key));
      };
      while (left.length > 0) await inTurn(copyPage);
      leaves.splice(0, finished);
      after = last;
    }
  }
}

/** Fetches one key, and whether the tombstones of its values were dropped. */
export async function fetchKey(source: Ask, store: VersionedKeys, key: string): Promise<void> {
  const target = local(store);
  for (let finished = 0; finished === 0; )
    finished = await copyStates(source, target, 'keys', [[key, confirmedOf(store.stateOf('keys', key))]]);
  const writers = new Set(store.stateOf('keys', key)[1].map(([[writer]]) => writer));
  for (const writer of writers) await copyStates(source, target, 'dropped', [[writer, []]]);
}

async function differingLeaves(source: Ask, target: Ask, table: Table): Promise<number[]> {
  const own = (await target(['branches', table, 0], answers.branches)) ?? [];
  const branches = differences((await source(['branches', table, rootOf(own)], answers.branches)) ?? [], own);
  if (branches.length === 0) return [];
  const theirLeaves = await source(['leaves', table, branches], answers.leaves);
  const ownLeaves = await target(['leaves', table, branches], answers.leaves);
  return branches.flatMap((branch, at) =>
    differences(theirLeaves[at] ?? [], ownLeaves[at] ?? []).map((leaf) => branch * fanOut + leaf),
  );
}

/** Copies one page. @returns how many of the keys are finished */
async function copyStates(source: Ask, target: Ask, table: Table, wanted: Answer<'wanted'>): Promise<number> {
  const [states, finished] = await source(['states', table, wanted], answers.states);
  await target(['merge', table, states], answers.merge);
  return finished;
}

/** The places at which the source has something, and the target not the same. */
function differences(theirs: readonly number[], own: readonly number[]): number[] {
  return theirs.flatMap((hash, at) => (hash === 0 || hash === own[at] ? [] : [at]));
}
