/** Two histories that differ only in who opened a session. */
import { expect, test } from 'vitest';
import { completedIn, encodeOpen } from '../../src/format/payload.ts';
import type { LogIndex, Reign } from '../../src/protocols/protocol.ts';
import { ReplicatedState } from '../../src/state/replicated-state.ts';
import { firstEpoch } from './first-epoch.ts';
import { wordList } from './word-list.ts';

/** The state itself begins in an epoch without the flag, as that of a node which joins later may. */
function hashAfter(payload: Uint8Array): string {
  const state = new ReplicatedState(wordList, firstEpoch);
  state.apply({ index: 1 as LogIndex, reign: 1 as Reign, timeMs: 1, payload });
  return state.stateHash();
}

const hashesIn = (hashNamesOpener: boolean): string[] =>
  ['one', 'other'].map((nonce) =>
    hashAfter(completedIn({ ...firstEpoch, hashNamesOpener }, encodeOpen('worker', nonce))),
  );

test('have different hashes in an epoch whose record says so', () => {
  const [one, other] = hashesIn(true);
  expect(one).not.toBe(other);
});

test('keep the hash that they had in any other', () => {
  const before = hashAfter(encodeOpen('worker', 'anyone'));
  expect(hashesIn(false)).toEqual([before, before]);
});
