/** What a store answers during a transfer, in pieces that keep messages small and the node's thread free. */
import { assertNever } from '@quorate/core';
import { bytesOf, confirmedOf, partOf } from './key-state.ts';
import { type Answer, pageKeysMax, type TransferRequest } from './message.ts';
import type { VersionVector } from './version-vector.ts';
import type { Table, VersionedKeys } from './versioned-keys.ts';

/** A page ends with the value that reaches this. */
const pageBytesMax = 2 ** 20;

/** What a range or a sibling counts beside the value, so that many small ones end a page too. */
const itemBytes = 512;

export function answerTransfer(store: VersionedKeys, request: TransferRequest): unknown {
  const [, table] = request;
  const tree = store.tree(table);
  switch (request[0]) {
    case 'branches':
      return request[2] === tree.root() ? null : tree.branchHashes();
    case 'leaves':
      return request[2].map((branch) => tree.leafHashes(branch));
    case 'keys':
      return pageOfKeys(store, table, request[2], request[3]);
    case 'wanted':
      // What is known only saves sending values, and dropped dots have none.
      return request[2]
        .filter(([key, hash]) => hash !== tree.hashOf(key))
        .map(([key]) => [key, table === 'keys' ? confirmedOf(store.stateOf(table, key)) : []]);
    case 'states':
      return pageOfStates(store, table, request[2]);
    case 'merge':
      for (const [key, state] of request[2]) store.merge(table, key, state);
      return true;
    default:
      return assertNever(request, 'request');
  }
}

export function pageOfKeys(
  store: VersionedKeys,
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

function pageOfStates(
  store: VersionedKeys,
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
