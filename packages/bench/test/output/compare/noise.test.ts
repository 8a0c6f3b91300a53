import { expect, test } from 'vitest';
import type { RunResult } from '../../../src/measurement/result.ts';
import { runNoise } from '../../../src/output/compare/noise.ts';
import { renderReport } from '../../../src/output/report/page.ts';
import { resultText } from '../../../src/output/terminal/run-text.ts';
import { sampleResult, sampleRun } from '../../sample-result.ts';

function repeats(algorithm: string, rates: number[], changes: Partial<RunResult> = {}): RunResult[] {
  return rates.map((throughputPerSecond, at) =>
    sampleRun({ algorithm, throughputPerSecond, repeat: at + 1, faults: [], ...changes }),
  );
}

test.each([
  [[100], [900], 'One run cannot tell whether a difference is beyond noise. Use --repeat 5.'],
  [
    [100, 102, 98],
    [120, 122, 118],
    'multi-paxos against raft: throughput is higher beyond noise; p50 is within noise',
  ],
  [[100, 102, 98], [80, 82, 78], 'throughput is lower beyond noise'],
  [[100, 150, 70], [120, 170, 90], 'throughput is within noise'],
  [[100, 102, 98], [120, 0, 118], 'throughput has too little data to tell'],
])('the terminal and the report judge the rates %j and %j alike', (raft, paxos, statement) => {
  const result = sampleResult({ runs: [...repeats('raft', raft), ...repeats('multi-paxos', paxos)] });
  for (const text of [resultText(result), renderReport(result).replaceAll(/<\/?span[^>]*>/g, '')])
    expect(text.replaceAll(/\s+/g, ' ')).toContain(statement);
});

test('only runs under the same conditions are compared', () => {
  const raft = [...repeats('raft', [10, 11, 10], { clients: 1 }), ...repeats('raft', [100, 102, 98])];
  expect(runNoise(raft)).toEqual([]);
  expect(runNoise([...raft, ...repeats('multi-paxos', [80, 82, 78])])).toEqual([
    expect.stringContaining('multi-paxos against raft, 64 outstanding: throughput is lower beyond noise'),
  ]);
});
