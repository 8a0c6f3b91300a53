import { freeIfLarge } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { decodeCommitted } from '../../src/format/payload.ts';
import type { Entry, LogIndex } from '../../src/protocols/protocol.ts';
import { LargeEntries, noteRemoteProposal } from '../../src/replica/memory/large-entries.ts';

function entryAt(index: number, bytes = 2 ** 19): Entry {
  return { index, reign: 1, timeMs: 0, payload: new Uint8Array(bytes) } as unknown as Entry;
}

function takenUpTo(large: LargeEntries, index: number): number {
  return large.takeUpTo(index as LogIndex).length;
}

test('a buffer is freed once, with the last entry of its message', () => {
  const [large, entries] = [new LargeEntries(), [entryAt(1), entryAt(2, 10)]];
  large.persisted(entries, [0, entries.map(({ index, payload }) => [index, payload])]);
  expect([1, 2, 3].map((index) => takenUpTo(large, index))).toEqual([0, 1, 0]);
});

test('a buffer is kept if its message has other bytes, or if the entry is from another message', () => {
  const [large, entry] = [new LargeEntries(), entryAt(1)];
  large.persisted([entry], [entry.payload, new Uint8Array(1)]);
  large.persisted([entry], [entryAt(1).payload]);
  expect(takenUpTo(large, 1)).toBe(0);
});

test('a proposal is freed only if its client is on another node', () => {
  const [large, local, remote] = [new LargeEntries(), entryAt(1), entryAt(2)];
  noteRemoteProposal(remote.payload);
  for (const entry of [local, remote]) large.persisted([entry], undefined);
  expect([1, 2].map((index) => takenUpTo(large, index))).toEqual([0, 1]);
});

test('a freed entry is not taken for an empty one', () => {
  const entry = entryAt(1);
  freeIfLarge(entry.payload);
  expect(() => decodeCommitted(entry, 3)).toThrow(/detached/);
  expect(decodeCommitted(entryAt(2, 0), 3)).toBeUndefined();
});
