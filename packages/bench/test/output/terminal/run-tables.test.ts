import { expect, test } from 'vitest';
import { showConditions } from '../../../src/output/figures.ts';
import { limitTable, runTable } from '../../../src/output/terminal/run-tables.ts';
import { workloadNames } from '../../../src/workloads/kinds.ts';
import { sampleLimit, sampleRun } from '../../sample-result.ts';
import { rowsOf, wideLines } from '../../terminal-text.ts';

test('a run is one row of rounded figures under their heads', () => {
  const [figures] = rowsOf(runTable([sampleRun()]));
  expect(figures).toEqual({
    algorithm: 'raft',
    clients: '64',
    'ok/s': '30,554',
    'p50 ms': '1.25',
    'p99 ms': '7.13',
    'max ms': '292',
    'CPU µs/op': '21.4',
    failed: '3',
    unknown: '12',
    linearizable: 'yes',
  });
});

test.each([
  [true, 'yes'],
  [false, 'NO'],
  [null, 'not checked'],
])('verified %s reads %j', (verified, shown) => {
  expect(rowsOf(runTable([sampleRun({ verified })]))).toMatchObject([{ linearizable: shown }]);
});

test('the share of the limit has a column only when it was measured', () => {
  const withRatio = rowsOf(runTable([sampleRun({ limitRatio: 0.2704 }), sampleRun()]));
  expect(withRatio.map((row) => row['of limit'])).toEqual(['27.0 %', '–']);
  expect(runTable([sampleRun()])).not.toContain('of limit');
});

test.each(workloadNames)(
  'large figures and long notes of %s fit 80 columns, and none is left out',
  (workload) => {
    const large = {
      algorithm: 'multi-paxos',
      clients: 100_000,
      throughputPerSecond: 999_999,
      cpuMicrosecondsPerOperation: 12_345,
      operations: { ok: 10_000_000, failed: 99_999, unknown: 999_999 },
      verified: null,
      limitRatio: 0.743,
      latencyMs: { p50: 100_001, p90: 100_002, p99: 100_003, p999: 100_004, max: 600_000 },
      errors: { ERR_OUTCOME_UNKNOWN: 999_999, ERR_NO_QUORUM: 99_999, ERR_OVERLOADED: 1 },
      workload,
      shards: 256,
      span: 2,
    };
    const text = runTable([sampleRun(large), sampleRun({ ...large, clients: 1, errors: {} })]);
    expect(wideLines(text)).toEqual([]);
    const [first, second] = rowsOf(text);
    expect(Object.values(first ?? {}).join(' | ')).toMatch(/^multi-paxos.* 256 shards span 2 /);
    expect(
      Object.values(first ?? {})
        .slice(1)
        .join(' | '),
    ).toBe(
      '100,000 | 999,999 | 100,001 | 100,003 | 600,000 | 12,345 | 99,999 | 999,999 | not checked | 74.3 %',
    );
    expect(second).toEqual({ ...first, clients: '1' });
    expect(text).toContain('999,999 × ERR_OUTCOME_UNKNOWN');
    for (const table of text.split('┌').slice(1)) expect(table).toMatch(/│ algorithm +│ clients │/);
  },
);

test('a note that is true of all runs stands once', () => {
  const errors = { ERR_NO_QUORUM: 3 };
  const runs = [
    sampleRun({ warnings: ['slow disk'], errors }),
    sampleRun({ algorithm: 'multi-paxos', warnings: ['slow disk'] }),
  ];
  const text = runTable(runs);
  expect(text).toContain('\n  all: slow disk');
  expect(text).toContain('\n  raft: operations that did not end well: 3 × ERR_NO_QUORUM');
});

test('what recording cost stands below the table, and only where a history was recorded', () => {
  const runs = [0.31, 0.2449].map((cost) => sampleRun({ recordingMicrosecondsPerOperation: cost }));
  const line = 'recording the history took 0.245 to 0.310 µs of the CPU time of an operation';
  expect(runTable(runs).split('\n')).toContain(line);
  expect(runTable([sampleRun()])).not.toContain('recording');
});

test('each fault has a line with its outage', () => {
  const fault = { kind: 'partition', target: 'a', atMs: 4_000, healedAtMs: null, firstAckAfterMs: null };
  const text = runTable([sampleRun(), sampleRun({ algorithm: 'multi-paxos', faults: [fault] })]);
  expect(text).toContain('raft: leader-kill b at 1.0 s: 287 ms');
  expect(text).toContain('multi-paxos: partition a at 4.0 s: no acknowledgement after it');
});

test('a run in which nothing went well shows dashes, not zeroes', () => {
  const nothing = { p50: null, p90: null, p99: null, p999: null, max: null };
  const [row] = rowsOf(runTable([sampleRun({ latencyMs: nothing, cpuMicrosecondsPerOperation: null })]));
  expect(row).toMatchObject({ 'p50 ms': '–', 'p99 ms': '–', 'max ms': '–', 'CPU µs/op': '–' });
});

test.each([
  [8, '8 B values, sent as 10 B'],
  [9, '9 B values, sent as 10 B'],
  [10, '10 B values'],
  [16, '16 B values'],
])('the conditions of a run with values of %d bytes say what is sent', (payloadBytes, words) => {
  expect(showConditions(sampleRun({ payloadBytes })).split(' · ')).toContain(words);
});

test('the limit has a row for each way to hold commands', () => {
  expect(rowsOf(limitTable([{ ...sampleLimit, mode: 'opaque' }, sampleLimit]))).toMatchObject([
    { commands: 'opaque', clients: '64', 'ok/s': '113,000' },
    { commands: 'decoded' },
  ]);
});
