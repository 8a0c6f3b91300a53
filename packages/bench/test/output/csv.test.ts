import { expect, test } from 'vitest';
import { csvText, runsCsv } from '../../src/output/csv.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';

test.each([
  ['a,"b"', '"a,""b"""'],
  ['=1+1', "'=1+1"],
  ['+1', "'+1"],
  ['-1', "'-1"],
  [' @SUM(A1)', "' @SUM(A1)"],
  ['a;=1', `"a;'=1"`],
  ['\t=1\n', '\\u0009=1\\u000a'],
  [-1.5, '-1.5'],
  [null, ''],
])('%j is written as %s', (cell, text) => {
  expect(csvText([{ cell, last: 1 }])).toBe(`cell,last\r\n${text},1\r\n`);
});

test('a run is one row, with empty cells for what it lacks', () => {
  const cost = { operations: 9, messages: 4.5, bytes: 300, syncs: 3 };
  const runs = [sampleRun({ cost, linkDelayMs: 20 }), sampleRun({ algorithm: '=mine', faults: [] })];
  const [header = [], ...rows] = runsCsv(sampleResult({ runs }))
    .trimEnd()
    .split('\r\n')
    .map((line) => line.split(','));
  expect(rows.map((row) => Object.fromEntries(header.map((name, at) => [name, row[at]])))).toMatchObject([
    {
      algorithm: 'raft',
      link_delay_ms: '20',
      p99_ms: '7.125',
      messages_per_op: '4.5',
      longest_gap_ms: '287.4',
    },
    { algorithm: "'=mine", ok: '61200', messages_per_op: '', longest_gap_ms: '', seed: '7' },
  ]);
});
