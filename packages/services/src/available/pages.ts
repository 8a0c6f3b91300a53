/** The answers to a peer that pulls, in pieces that keep messages small and the node's thread free. */
import { bytesOf, partOf } from './key-state.ts';
import { type Answer, pageKeysMax } from './message.ts';
import type { Store, Table } from './store.ts';
import type { VersionVector } from './version-vector.ts';

/** A page ends with the value that reaches this. */
const pageBytesMax = 2 ** 20;

/** What a range or a sibling counts beside the value, so that many small ones end a page too. */
const itemBytes = 512;

export function pageOfKeys(
  store: Store,
  table: Table,
  leaves: readonly number[],
  after: string,
): Answer<'keys'> {
  const tree = store.tree(table);
  const page: Answer<'keys'>[0] = [];
  for (const [at, leaf] of leaves.entries()) {
    let last = at === 0 ? after : '';
    for (const key of tree.keysOf(leaf)) {
      if (key <= last) continue;
      if (page.length === pageKeysMax) return [page, at, last];
      page.push([key, tree.hashOf(key)]);
      last = key;
    }
  }
  return [page, leaves.length, ''];
}

export function pageOfStates(
  store: Store,
  table: Table,
  wanted: readonly (readonly [key: string, known: VersionVector])[],
): Answer<'states'> {
  const page: Answer<'states'>[0] = [];
  let bytesLeft = pageBytesMax;
  for (const [key, known] of wanted) {
    const { part, isComplete } = partOf(store.stateOf(table, key), known, bytesLeft);
    page.push([key, part]);
    if (!isComplete) return [page, page.length - 1];
    const [seen, siblings] = part;
    bytesLeft -= bytesOf(siblings) + itemBytes * (seen.length + siblings.length);
    if (bytesLeft <= 0) break;
  }
  return [page, page.length];
}
