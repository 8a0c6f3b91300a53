/** The tables of `groups` and `peers`, with the largest figures that they can have. */
import { expect, test } from 'vitest';
import { type GroupsRow, groupsTable, loadsTable } from '../../../src/commands/groups/result.ts';
import { summaryOf } from '../../../src/commands/peers/measure-peers.ts';
import { type PeerConditions, type PeerRow, peerTables } from '../../../src/commands/peers/result.ts';
import { sampleRun } from '../../sample-result.ts';
import { rowsOf, wideLines } from '../../terminal-text.ts';

test('groups: every figure stands within 80 columns', () => {
  const row: GroupsRow = {
    algorithm: 'multi-paxos',
    groups: 4_096,
    startMs: 1_123_456,
    firstWritesMs: 223_456,
    cpuMs: 1_323_456,
    writesMs: 42_345,
    idleMessagesPerSecond: 123_456,
    idleCpuShare: 0.5,
    residentBytes: 2 ** 32,
    loads: [{ clients: 100_000, writesPerSecond: 1_234_567 }],
  };
  const rows = [{ ...row, groups: 2_048, residentBytes: 2 ** 31 }, row];
  expect(wideLines(`${groupsTable(rows)}\n${loadsTable(rows)}`)).toEqual([]);
  expect(Object.values(rowsOf(groupsTable(rows))[1] ?? {}).join(' | ')).toBe(
    'multi-paxos | 4,096 | 1,123,456 | 223,456 | 1,323,456 | 42,345 | 123,456 | 50.0 % | 4 GiB | 1 MiB',
  );
  expect(rowsOf(loadsTable(rows))[1]).toMatchObject({ clients: '100,000', 'writes/s': '1,234,567' });
});

test('peers: figures, a failure and what to install stand within 80 columns, and a median hides no failure', () => {
  const conditions: PeerConditions = {
    nodes: 3,
    storage: 'disk',
    warmUpMs: 1_500,
    repeat: 3,
    durationMs: 4_000,
    payloadBytes: 8,
    keys: 10_000_000,
    reads: 0.333,
    compareAndSets: 0,
    timeoutMs: 5_000,
    consistency: 'linearizable',
    seed: 1,
    verify: true,
  };
  const load = { workload: 'kv', clients: 100_000 };
  const errors = { ERR_OUTCOME_UNKNOWN: 123_456, ERR_NO_QUORUM: 123_456, ERR_OVERLOADED: 1 };
  const synced = { acknowledgement: { isSynced: true, syncedCopies: 2, copies: 3, meaning: 'after a sync' } };
  const unsynced = { acknowledgement: { isSynced: false, syncedCopies: 0, copies: 3, meaning: 'at once' } };
  const rows: PeerRow[] = [
    {
      ...sampleRun({ errors }),
      ...load,
      ...synced,
      audit: null,
      throughputsPerSecond: [30_554],
      system: 'Quorate multi-paxos',
    },
    { ...load, ...unsynced, system: 'JetStream 2.9.10', failure: 'no room' },
    { ...load, system: 'etcd', install: 'apt install etcd-server' },
  ];
  const text = peerTables({ conditions, rows });
  expect(wideLines(text)).toEqual([]);
  expect(rowsOf(text)).toMatchObject([
    { 'ok/s': '30,554', 'p50 ms': '1.25', 'p99 ms': '7.13', linearizable: 'yes' },
    { 'ok/s': '–', linearizable: 'not measured' },
    { 'ok/s': '–', linearizable: 'not measured' },
  ]);
  expect(rowsOf(text).map((row) => row['system acknowledgement'])).toEqual([
    'Quorate multi-paxos synced on 2 of 3',
    'JetStream 2.9.10 synced on 0 of 3',
    'etcd not installed',
  ]);
  expect(text).toContain('JetStream 2.9.10 acknowledges a write at once.');
  expect(text).toContain('etcd is not installed: apt install etcd-server');

  const run = (throughputPerSecond: number, verified = true) =>
    ({ ...rows[0], throughputPerSecond, verified }) as PeerRow;
  expect(summaryOf([run(3), run(1), run(2)], conditions)).toMatchObject({
    throughputPerSecond: 2,
    throughputsPerSecond: [3, 1, 2],
  });
  expect(summaryOf([run(3, false), run(1), run(2)], conditions)).toMatchObject({ verified: false });
  expect(summaryOf([run(3), rows[1] as PeerRow], conditions)).toMatchObject({ failure: 'no room' });
});
