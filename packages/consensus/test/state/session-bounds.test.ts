/** What the session table keeps within its bounds. A table that was restored from a snapshot must decide alike. */
import { decodeValue, encodeValue } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import type { BesideResults } from '../../src/format/outcomes.ts';
import { defaultSessionLimits, SessionTable } from '../../src/state/session-table.ts';

const limits = { ...defaultSessionLimits, idleMsMax: 1_000, resultBytesMax: 60 };
const header = (batch: number, acknowledgedBelow = 1, session = 1) => ({ session, batch, acknowledgedBelow });

function restored(encoded: Uint8Array): SessionTable {
  const table = new SessionTable(limits);
  table.restore(encoded);
  // The table must not depend on the buffer of the snapshot.
  encoded.fill(0);
  return table;
}

function withSession(): SessionTable {
  const table = new SessionTable(limits);
  table.open(undefined, 'first', 5_000);
  return table;
}

/** Fails unless the batch is known to be applied. */
function kept(
  table: SessionTable,
  batch: number,
  session = 1,
): BesideResults & { results: Uint8Array | undefined } {
  const verdict = table.judge(header(batch, 1, session));
  if (verdict.type !== 'duplicate') throw new Error(`batch ${batch} is judged as ${verdict.type}`);
  return verdict;
}

describe.each([
  ['a running table', (table: SessionTable) => table],
  ['a restored table', (table: SessionTable) => restored(table.encode())],
])('%s', (_, next) => {
  test.each(['results', 'carried'] as const)(
    'drops only as many %s as it must, and forgets no batch',
    (field) => {
      const steps = [
        { size: 10, below: 1, oldestKept: 1 },
        { size: 20, below: 1, oldestKept: 1 },
        { size: 30, below: 1, oldestKept: 1 },
        { size: 30, below: 1, oldestKept: 3 },
        { size: 25, below: 4, oldestKept: 4 },
        { size: 6, below: 4, oldestKept: 5 },
        { size: 61, below: 6, oldestKept: 7 },
      ];
      const values = steps.map(({ size }, at) => new Uint8Array(size).fill(at + 1));
      let table = withSession();
      for (const [at, { below, oldestKept }] of steps.entries()) {
        const { results, ...beside } = { results: new Uint8Array(), [field]: values[at] };
        table.record(header(at + 1, below), results, 0, beside);
        table = next(table);
        for (let batch = below; batch <= at + 1; batch++)
          expect(kept(table, batch)[field]).toEqual(batch < oldestKept ? undefined : values[batch - 1]);
      }
    },
  );

  test('never gives out an id twice, whatever floor it is told', () => {
    const table = withSession();
    table.countFrom(40);
    table.countFrom(7);
    expect(next(table).open(undefined, 'second', 0)).toBe(41);
  });

  test('measures idle time from the last activity', () => {
    const table = next(withSession());
    table.open(undefined, 'second', 6_000);
    expect(table.judge(header(1))).toEqual({ type: 'execute' });
  });

  test('remembers the last 16 holders of a name', () => {
    const table = withSession();
    for (let holder = 0; holder <= 16; holder++) table.open('worker', `holder ${holder}`, 0);
    expect(next(table).open('worker', 'holder 1', 0)).toBeUndefined();
    expect(next(table).open('worker', 'holder 0', 0)).toBeDefined();
  });
});

test('acknowledged batches take no space', () => {
  const [used, fresh] = [withSession(), withSession()];
  used.record(header(1), new Uint8Array(5), 0, { carried: new Uint8Array(5) });
  for (const table of [used, fresh]) table.record(header(2, 2), new Uint8Array(5), 0);
  expect(used.encode()).toEqual(fresh.encode());
});

test('the bound on large results drops those of the idlest session, and forgets no batch', () => {
  const table = new SessionTable();
  const [small, large, half] = [new Uint8Array(16_383), new Uint8Array(16_384), new Uint8Array(32 * 2 ** 20)];
  const record = (session: number, batch: number, results: Uint8Array): void => {
    table.record(header(batch, 1, session), results, 0);
    table.boundLargeResults(results);
  };
  const keptOfFirst = () => [1, 2, 3].filter((batch) => kept(table, batch).results !== undefined);
  for (const nonce of ['first', 'second', 'third']) table.open(undefined, nonce, 0);
  for (const [at, results] of [small, large, half].entries()) record(1, at + 1, results);
  record(2, 1, half);
  expect(keptOfFirst()).toEqual([1, 3]);
  record(3, 1, large);
  expect(keptOfFirst()).toEqual([1]);
  record(1, 4, half);
  expect(keptOfFirst()).toEqual([1]);
});

test('a snapshot of an earlier release, without error details, still knows its batches', () => {
  const table = withSession();
  table.record(header(1), Uint8Array.of(7), 0);
  const earlier = (decodeValue(table.encode()) as unknown[]).slice(0, 3);
  expect(kept(restored(encodeValue(earlier)), 1).results).toEqual(Uint8Array.of(7));
});

test('a snapshot that would give out the id of an open session is rejected', () => {
  const damaged = (decodeValue(withSession().encode()) as unknown[]).with(0, 0);
  expect(() => restored(encodeValue(damaged))).toThrow('never given out');
});

test('results in parts are kept for a retry, but not in a snapshot', () => {
  const table = withSession();
  const parts = [{ from: 0, results: Uint8Array.of(7) }];
  table.record(header(1), Uint8Array.of(1), 0, { parts });
  expect(kept(table, 1).parts).toEqual(parts);
  expect(kept(restored(table.encode()), 1).parts).toBeUndefined();
});
