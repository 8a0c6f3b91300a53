import { expect, test } from 'vitest';
import type { RunResult } from '../../../src/measurement/result.ts';
import { summaryText } from '../../../src/output/terminal/run-text.ts';
import { sampleLimit, sampleResult, sampleRun } from '../../sample-result.ts';
import { rowsOf, unwrapped, wideLines } from '../../terminal-text.ts';

const { latencyMs, faults } = sampleRun();
const raft = sampleRun({
  operations: { ok: 1_000, failed: 0, unknown: 0 },
  writeLatencyMs: { ...latencyMs, p50: 3 },
  readLatencyMs: latencyMs,
});
const besidePaxos = (changes: Partial<RunResult>): string =>
  summaryText(sampleResult({ runs: [raft, { ...raft, algorithm: 'multi-paxos', ...changes }] }));
const outageOf = (firstAckAfterMs: number | null) => faults.map((fault) => ({ ...fault, firstAckAfterMs }));

test('the summary is one sentence, one table, the timeouts and the warning about a single run', () => {
  expect(besidePaxos({})).toMatchInlineSnapshot(`
    "In each of 2 runs a leader was killed, service was back within 288 ms, and every
      answer was right.
    ┌─────────────┬────────┬────────┬────────┬─────────┬──────────────┐
    │ algorithm   │   ok/s │  write │   read │ longest │ linearizable │
    │             │        │ p50 ms │ p50 ms │  outage │              │
    ├─────────────┼────────┼────────┼────────┼─────────┼──────────────┤
    │ raft        │ 30,554 │   3.00 │   1.25 │  287 ms │ yes          │
    │ multi-paxos │ 30,554 │   3.00 │   1.25 │  287 ms │ yes          │
    └─────────────┴────────┴────────┴────────┴─────────┴──────────────┘
    election 150-300 ms, heartbeat 50 ms
    One run cannot tell whether a difference is beyond noise. Use --repeat 5."
  `);
});

test.each([
  [{ verified: false }, 'found wrong results', { linearizable: 'NO' }],
  [{ verified: null }, 'not verified', { linearizable: 'not checked' }],
  [{ faults: outageOf(null) }, 'never came back', { 'longest outage': 'never ended' }],
])('the summary claims no success that was not measured: %#', (changes, words, row) => {
  const text = besidePaxos(changes);
  expect(unwrapped(text)).toContain(words);
  expect(unwrapped(text)).not.toContain('every answer was right');
  expect(rowsOf(text)[1]).toMatchObject(row);
  expect(wideLines(text)).toEqual([]);
});

test('the summary keeps warnings', () => {
  expect(besidePaxos({ warnings: ['the disk is slow'] })).toContain('multi-paxos: the disk is slow');
});

test('the summary shows the longest outage of all repeats', () => {
  const runs = [100, 300, 200].map((ms, at) => ({ ...raft, repeat: at + 1, faults: outageOf(ms) }));
  expect(rowsOf(summaryText(sampleResult({ runs })))).toMatchObject([{ 'longest outage': '300 ms' }]);
  expect(summaryText(sampleResult({ runs }))).toContain('medians of 3 repeats');
});

test('the summary says when the rate is too low to measure an outage', () => {
  expect(unwrapped(besidePaxos({ ratePerSecond: 2 }))).toContain('missed or wrong by about 1,000 ms');
  expect(besidePaxos({ ratePerSecond: 200 })).not.toContain('--rate');
  expect(besidePaxos({ ratePerSecond: 2, faults: [] })).not.toContain('--rate');
});

test('the summary shows the limit if it was measured', () => {
  expect(summaryText(sampleResult({ limits: [sampleLimit] }))).toContain('113,000');
});
