import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunResult } from '../../src/measurement/result.ts';
import { categoryAxis } from '../../src/output/charts/axis.ts';
import { writeCharts } from '../../src/output/charts/chart-sets.ts';
import { plotOf } from '../../src/output/charts/line-chart.ts';
import { RunCharts } from '../../src/output/charts/run-charts.ts';
import { sweepPanels } from '../../src/output/charts/sweep-chart.ts';
import { runsCsv } from '../../src/output/csv.ts';
import { renderReport } from '../../src/output/report/page.ts';
import { sweepAnswer } from '../../src/output/sweep-answer.ts';
import { resultText, summaryText } from '../../src/output/terminal/run-text.ts';
import { sampleResult, sampleRun } from '../sample-result.ts';
import { temporaryDirectory } from '../start-bench.ts';
import { unwrapped, wideLines } from '../terminal-text.ts';

const { latencyMs, faults } = sampleRun();
const lasting = (firstAckAfterMs: number | null) => faults.map((fault) => ({ ...fault, firstAckAfterMs }));
const textOf = (page: string): string =>
  page
    .replace(/.*<main>/s, '')
    .replace(/<\/main>.*/s, '')
    .replaceAll(/<\/?span[^>]*>/g, '')
    .replaceAll(/(<[^>]*>|\s)+/g, ' ');

const runs = [1, 2, 3].flatMap((repeat) =>
  [100, 500].flatMap((ms) =>
    ['raft', 'multi-paxos'].map((algorithm) =>
      sampleRun({
        algorithm,
        repeat,
        swept: { 'election-timeout': `${ms}-${2 * ms}` },
        timeouts: { electionTimeoutMs: [ms, 2 * ms], heartbeatMs: 20 },
        simulated: { syncMs: 1, seed: 6 + repeat, note: '' },
        linkDelayMs: 10,
        jitterMs: 40,
        faults: lasting(ms + 10 * repeat ** 2),
        falseElections: ms === 100 ? repeat : 0,
        writeLatencyMs: { ...latencyMs, p50: 20 + repeat },
        readLatencyMs: { ...latencyMs, p50: 11 },
      }),
    ),
  ),
);
const sweep = sampleResult({ runs });

test('the page of a sweep shows one table and one chart, and folds the rest', () => {
  const [open = ''] = renderReport(sweep).split('<details>');
  expect([open.match(/<table/g)?.length, open.match(/<figure/g)?.length]).toEqual([1, 1]);
  expect(textOf(open)).toContain('500-1000, raft raft 540 510–590 0 22.0 21.0–23.0 11.0 30,554');
  expect(textOf(open)).toContain('100-200, raft raft 140 110–190 2 1–3 22.0');
});

test('the table of a sweep says which differences are noise, or that one run cannot tell', () => {
  const openText = (some: RunResult[]) =>
    textOf(renderReport(sampleResult({ runs: some })).split('<details>')[0] ?? '');
  const slower = runs.map((run) =>
    run.algorithm === 'multi-paxos' && run.swept?.['election-timeout'] === '500-1000'
      ? { ...run, faults: lasting(5_000 + (run.repeat ?? 0)) }
      : run,
  );
  expect(openText(slower)).toMatch(
    /100-200, multi-paxos .* against raft, within noise: [^.;]*outage\. .*500-1000, multi-paxos .*higher beyond noise: outage\./,
  );
  expect(openText(runs.filter(({ repeat }) => repeat === 1))).toContain('One run cannot tell');
});

test('in every table of the report, the algorithms under the same conditions follow each other', () => {
  const names = ['raft', 'multi-paxos'];
  const apart = ['1', '2'].flatMap((keys) =>
    names.flatMap((algorithm) =>
      [1, 64].map((clients) => sampleRun({ algorithm, clients, swept: { keys } })),
    ),
  );
  const orders = [...renderReport(sampleResult({ runs: apart })).matchAll(/<tbody>.*?<\/tbody>/gs)]
    .map(([body]) =>
      Array.from(body.matchAll(/<th scope="row">(?:(?!<\/th>).)*?(raft|multi-paxos)/g), ([, name]) => name),
    )
    .filter((order) => order.length > 0);
  expect(orders.length).toBeGreaterThan(1);
  for (const order of orders) expect(order).toEqual(order.map((_, at) => names[at % 2]));
});

test('the terminal begins with the same table', () => {
  for (const text of [resultText(sweep), summaryText(sweep)]) {
    expect(text.split('┌')[1]).toMatch(/100-200 +│ raft +│ +140 │ +2 │.*\n.*110–190 │ +1–3 │/);
    expect(text).toContain('election 500-1000 ms, heartbeat 20 ms');
    expect(wideLines(text)).toEqual([]);
  }
});

test('the chart has the medians and their ranges, and a level for an outage that never ended', () => {
  const answer = sweepAnswer(runs.map((run, at) => (at === 0 ? { ...run, faults: lasting(null) } : run)));
  expect.assert(answer !== undefined);
  const [outage] = sweepPanels(answer);
  expect(outage?.lines[0]?.points.map(([, ms]) => ms)).toEqual([190, 540]);
  expect(outage?.lines[0]?.ranges).toMatchObject([
    { min: 140, max: Number.POSITIVE_INFINITY },
    { min: 510, max: 590 },
  ]);
  expect(outage?.y.ticks.at(-1)?.label).toBe('endless');
});

test('a run that never served, and so got no fault, has an endless outage', () => {
  const dead = { faults: [], operations: { ok: 0, failed: 9, unknown: 0 } };
  const answer = sweepAnswer(runs.map((run, at) => (at === 0 || at === 4 ? { ...run, ...dead } : run)));
  expect.assert(answer !== undefined);
  const [outage] = sweepPanels(answer);
  expect(outage?.lines[0]?.points.map(([, ms]) => ms)).toEqual([Number.POSITIVE_INFINITY, 540]);
});

test('a swept list gives each run its own value, and further sweeps name the lines', () => {
  const swept = (keys: string) =>
    [1, 64].map((clients) => sampleRun({ clients, swept: { clients: '1,64', keys } }));
  expect(
    sweepAnswer([...swept('1'), ...swept('9')])?.rows.map(({ value, name }) => `${value}: ${name}`),
  ).toEqual(['1: raft, keys 1', '1: raft, keys 9', '64: raft, keys 1', '64: raft, keys 9']);
  expect(sweepAnswer(sampleResult().runs)).toBeUndefined();
});

test('values that are too long for an axis are numbered', () => {
  const { ticks, key } = categoryAxis('faults', ['none', 'x'.repeat(50)]);
  expect([ticks.map(({ label }) => label), key]).toEqual([['1', '2'], expect.stringContaining('1: none')]);
});

test('every exported chart names the nodes, links, timeouts and seeds', () => {
  const folder = temporaryDirectory();
  writeCharts(sweep, folder);
  expect(readdirSync(folder)).toContain('sweep.svg');
  for (const name of readdirSync(folder))
    expect(readFileSync(join(folder, name), 'utf8')).toMatch(
      /3 nodes, seeds 7 to 9.*delayed by 10 ms · jitter up to 40 ms.*election \d+-\d+ ms, heartbeat 20 ms/s,
    );
});

test('the terminal and the CSV have the default timeouts too, and the CSV every outage', () => {
  const outages = [
    { atMs: 1_001, durationMs: 287 },
    { atMs: 1_800, durationMs: null },
  ];
  const result = sampleResult({
    runs: [sampleRun({ faults: faults.map((fault) => ({ ...fault, outages })) })],
  });
  for (const text of [resultText(result), summaryText(result)])
    expect(unwrapped(text)).toContain('election 150-300 ms, heartbeat 50 ms');
  expect(runsCsv(result)).toMatch(/,150-300,50,.*,287 endless,1001 1800,1 1,/);
});

test("the report puts the algorithms' outages side by side", () => {
  const compared = [200, 300, 900].flatMap((ms, at) => [
    sampleRun({ repeat: at + 1, faults: lasting(ms) }),
    sampleRun({ repeat: at + 1, algorithm: 'mine', faults: lasting(50) }),
  ]);
  expect(textOf(renderReport(sampleResult({ runs: compared })))).toContain(
    'fault raft mine leader-kill 300 200–900 50.0 ',
  );
});

test('the report says that clients have no delay only if they have none', () => {
  const client = { ...sampleRun(), at: 'a', readLatencyMs: latencyMs, writeLatencyMs: latencyMs };
  const says = (changes: Partial<RunResult>): boolean =>
    renderReport(sampleResult({ runs: [sampleRun({ linkDelayMs: 5, ...changes })] })).includes(
      'reach every node',
    );
  expect([says({}), says({ clientsAt: [client] })]).toEqual([true, false]);
});

test('a chart keeps the band of a fault within its axis, and breaks its line at an outage', () => {
  const late = [sampleRun({ faults: faults.map((fault) => ({ ...fault, healedAtMs: 9_000 })) })];
  const chart = new RunCharts(late).latencyOverTime(late);
  expect(chart.events?.[0]?.until).toBe(2.003);
  const pieces = [...plotOf(chart).text.matchAll(/points="([^"]*)"/g)];
  expect(pieces.map(([, points = '']) => points.split(' ').length)).toEqual([10, 7]);
});
