/** The answers to a peer that pulls, in pieces that keep messages small and the node's thread free. */
import type { HashTree } from './hash-tree.ts';
import { bytesOf, partOf } from './key-state.ts';
import { type Answer, pageKeysMax } from './message.ts';
import type { VersionVector } from './version-vector.ts';

/** A page ends with the value that reaches this. */
const pageBytesMax = 2 ** 20;

/** What a range or a sibling counts beside the value, so that many small ones end a page too. */
const itemBytes = 512;

export function pageOfKeys(tree: HashTree, leaves: readonly number[], skipped: number): Answer<'keys'> {
  const page: Answer<'keys'>[0] = [];
  for (const [at, leaf] of leaves.entries()) {
    const keys = tree.keysOf(leaf);
    const start = at === 0 ? skipped : 0;
    const end = start + pageKeysMax - page.length;
    for (const key of keys.slice(start, end)) page.push([key, tree.hashOf(key)]);
    if (end < keys.length) return [page, at, end];
  }
  return [page, leaves.length, 0];
}

export function pageOfStates(
  tree: HashTree,
  wanted: readonly (readonly [key: string, known: VersionVector])[],
): Answer<'states'> {
  const page: Answer<'states'>[0] = [];
  let bytesLeft = pageBytesMax;
  for (const [key, known] of wanted) {
    const { part, isComplete } = partOf(tree.stateOf(key), known, bytesLeft);
    page.push([key, part]);
    if (!isComplete) return [page, page.length - 1];
    const [seen, siblings] = part;
    bytesLeft -= bytesOf(siblings) + itemBytes * (seen.length + siblings.length);
    if (bytesLeft <= 0) break;
  }
  return [page, page.length];
}
