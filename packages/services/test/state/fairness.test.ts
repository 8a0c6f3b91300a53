/** Claims and roll calls in the replicated state, and in its snapshots. */
import { describe, expect, test } from 'vitest';
import { type Command, commandKind } from '../../src/format/message.ts';
import { wishOf } from '../../src/lock/lock.ts';
import type { ServicesState } from '../../src/state/services-state.ts';
import { newState } from '../random-commands.ts';

const at = (leaseTimeMs: number) => ({ leaseTimeMs, notify: () => undefined });
const [older, younger] = [
  [1, 9],
  [2, 0],
] as const;

/** What `withClaimsAndCall` saved when the tables were introduced. */
const stored =
  'AAAADJKocmV2aXNpb26RBAAAABuSpmxlYXNlc5KSApLNIyjNIyiSA5LNIyjNIygAAADCkqVsb2Nrc5STp251bWJlcnMCkgGQk6du' +
  'dW1iZXJzA5IBkJWncmVxdWVzdAIBh6VzcGFjZaRsb2NrpG5hbWWhYaRtb2RlqWV4Y2x1c2l2ZaVjb3VudACrbG9ja0RlbGF5TXMA' +
  'pXdhaXRzw6V2YWx1ZcAAladyZXF1ZXN0AwGHpXNwYWNlpGxvY2ukbmFtZaFhpG1vZGWpZXhjbHVzaXZlpWNvdW50AKtsb2NrRGVs' +
  'YXlNcwCld2FpdHPDpXZhbHVlwAAAAAApkq1oaXN0b3J5TGltaXRzkYKqY2hhbmdlc01heGSoYnl0ZXNNYXjNJxAAAABGkqZjbGFp' +
  'bXOSk5ICAJOSpHJlYWSnd3JpdHRlbpGnbGlzdGVkL5Gnd3JpdHRlbs0H0JOSAQmTkaRyZWFkkJGkcmVhZM0JxAAAABqSqHJvbGxD' +
  'YWxskpICzQXckgOncHJlc2VudAAAAAA=';

/** Lease 1 held a lock and has expired. Leases 2 and 3 wait for it, and only 3 has answered. */
function withClaimsAndCall(): ServicesState {
  const state = newState();
  const apply = (command: Command, timeMs = 0): unknown => state.apply(command, at(timeMs));
  for (const ttlMs of [1_000, 9_000, 9_000]) apply([commandKind.grant, ttlMs]);
  for (const lease of [1, 2, 3]) {
    apply([commandKind.acquire, lease, 1, wishOf('lock', 'a', {})]);
    apply([commandKind.attend, lease]);
  }
  apply([commandKind.claim, younger, [['read'], ['listed/'], ['written']]]);
  apply([commandKind.claim, older, [[], [], ['read']]], 500);
  state.wake(at(1_000));
  apply([commandKind.attend, 3], 1_000);
  return state;
}

async function restoredFrom(chunks: AsyncIterable<Uint8Array>): Promise<ServicesState> {
  const state = newState();
  await state.restore(chunks);
  return state;
}

async function* storedChunks(): AsyncGenerator<Uint8Array> {
  yield Buffer.from(stored, 'base64');
}

describe.each([
  ['the replica that applied them', async () => withClaimsAndCall()],
  ['a replica that restored them', () => restoredFrom(withClaimsAndCall().snapshot())],
  ['a stored snapshot', () => restoredFrom(storedChunks())],
])('in %s', (_, open) => {
  test('a claim holds back only younger writes, until it lapses', async () => {
    const state = await open();
    const put = (key: string) => [commandKind.put, key, 1] as const;
    const blockerOf = (command: Command): unknown =>
      (state.apply(command, at(1_000)) as { details?: { transaction: unknown } }).details?.transaction;
    const sharedLock = { keys: [['written', 0]], ranges: [] } as const;
    expect(['read', 'listed/1', 'written', 'other'].map(put).map(blockerOf)).toEqual([
      younger,
      younger,
      younger,
      undefined,
    ]);
    expect(blockerOf([commandKind.prepare, [0, 0], [1], sharedLock, []])).toEqual(younger);
    expect(blockerOf([commandKind.asClaimant, younger, put('read')])).toEqual(older);
    expect([state.query(['turn', older]), state.query(['turn', younger]) === true]).toEqual([true, false]);
    state.wake(at(2_000));
    expect(['read', 'written'].map(put).map(blockerOf)).toEqual([older, undefined]);
    expect(state.wakeAtMs()).toBe(2_500);
  });

  test('a waiter that was called keeps the lock from later ones only until its time is over', async () => {
    const state = await open();
    expect(state.query(['locks', '', null])).toMatchObject({ rows: [['a', [], 2]] });
    expect(state.wakeAtMs()).toBe(1_500);
    state.wake(at(1_500));
    expect(state.query(['grants', 3, 0])).toEqual([[1], [5]]);
    state.apply([commandKind.release, 3, 1], at(1_500));
    expect(state.query(['locks', '', null])).toMatchObject({ rows: [['a', [], 1]] });
    state.apply([commandKind.attend, 2], at(1_500));
    expect(state.query(['grants', 2, 0])).toEqual([[1], [6]]);
  });
});
