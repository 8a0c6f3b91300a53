import { expect, test } from 'vitest';
import { medianBars, outageBar } from '../../../src/commands/study/papers/paper.ts';
import { showBarAndRange } from '../../../src/output/charts/bar-chart.ts';
import { sampleRun } from '../../sample-result.ts';

test.each([
  [[640, 510, 560], '560 ms (510 to 640)'],
  [[200, null, 300], '300 ms (200 to stalls)'],
  [[0, 0], 'no gap'],
])('the samples %j are shown as %s', (samples, text) => {
  const bars = medianBars(samples.map((ms) => ({ group: 'chained', name: 'raft', ms })));
  expect(bars.map(showBarAndRange)).toEqual([text]);
});

test('an outage after the links heal counts, but not as a stall', () => {
  const fault = { kind: 'chained', target: 'a', atMs: 100, healedAtMs: 200, firstAckAfterMs: 40 };
  const faults = [{ ...fault, outages: [{ atMs: 210, durationMs: 300 }] }];
  expect(outageBar(sampleRun({ faults })).ms).toBe(300);
});
