import { expect, test } from 'vitest';
import { runCommand } from '../../../src/commands/run/command.ts';
import { renderReport } from '../../../src/output/report/page.ts';
import { resultText } from '../../../src/output/terminal/run-text.ts';
import { planSeries } from '../../../src/runner/run/series.ts';
import { forEachStep } from '../../../src/runner/run/series-progress.ts';
import { combinationsOf } from '../../../src/runner/run/sweep.ts';
import { ManualClock } from '../../manual-clock.ts';
import { sampleResult, sampleRun } from '../../sample-result.ts';
import { rowsOf, wideLines } from '../../terminal-text.ts';
import { registerOptions } from './register-options.ts';

const options = { ...registerOptions, historyFile: 'h' };

test('sweeps give every combination, read as the options themselves are', () => {
  const texts = ['payload=16,1KiB', '--verify=on,off', 'clients=1,8', 'faults=leader-kill+partition'];
  const faults = [{ name: 'leader-kill' }, { name: 'partition' }];
  expect(combinationsOf(texts, runCommand()).map(({ flags }) => flags)).toMatchObject([
    { payload: 16, verify: true, clients: [1, 8], faults },
    { payload: 16, verify: false },
    { payload: 1_024, verify: true },
    { payload: 1_024, verify: false },
  ]);
});

test('an option is swept by the name that is typed, and a limit has the warm-up of its runs', () => {
  const swept = combinationsOf(['warm-up=0s,20s', 'spread=on,off'], runCommand());
  expect(swept[1]).toEqual({
    swept: { 'warm-up': '0s', spread: 'off' },
    flags: { warmUp: 0, spread: false },
  });
  const combinations = swept.map(({ swept, flags }) => ({
    ...options,
    swept,
    warmUpMs: flags['warmUp'] as number,
    limit: true,
  }));
  expect(planSeries(combinations, 1)).toMatchObject(
    [0, 20_000].flatMap((warmUpMs) => {
      const run = { plan: { warmUpMs }, loadMs: warmUpMs + 10_000, limit: { options: { warmUpMs } } };
      return [{ kind: 'limit', loadMs: 2 * (warmUpMs + 3_000) }, run, run];
    }),
  );
});

test.each([
  ['--sweep warm-up=1s,2s --warm-up 3s', /not both/],
  ['--sweep spread=off,on --workload kv', /--workload.*kv.*with --spread: register/],
  ['--sweep payload', /--sweep.*OPTION=V1,V2/],
  ['--sweep json=a,b', /--sweep.*algorithm, accept-quorum, workload, state-machine, commands, nodes/],
  ['--sweep payload=16,7', /--payload.*from 8/],
  ['--sweep payload=16,', /--payload.*from 8/],
  ['--sweep payload=1KiB,1024', /without duplicates/],
  ['--sweep keys=1 --sweep keys=2', /one --sweep for each/],
  ['--sweep keys=1,2 --keys 3', /not both/],
  ['--sweep faults=none,list', /--sweep faults/],
  ['--sweep nodes=3,1 --faults partition', /--faults.*nodes or more/],
  ['--sweep payload=16,1MiB --clients 1024 --limit', /--payload.*1024 operations in flight/],
  ['--sweep keys=1,2 --repeat 501', /2004 runs/],
  ['--repeat 0', /--repeat.*1 to/],
])('%s is refused before the first run', async (line, message) => {
  // A run that began would outlast the test.
  const typed = [...line.split(' '), '--duration', '1h'];
  await expect(runCommand().parseAsync(typed, { from: 'user' })).rejects.toThrow(message);
});

test('the order of the algorithms alternates between repeats, and only Multi-Paxos runs for each accept quorum', () => {
  const both = {
    ...options,
    algorithms: ['raft', 'multi-paxos'],
    acceptQuorums: [1, 2],
    swept: { latency: 'a/b' },
  };
  const first = ['raft', 'multi-paxos-quorum-1', 'multi-paxos-quorum-2'];
  expect(planSeries([both], 2).map((step) => step.kind === 'run' && step.plan.historyFile)).toEqual([
    ...first.map((name) => `h-${name}-latency-a-b-repeat-1`),
    ...first.toReversed().map((name) => `h-${name}-latency-a-b-repeat-2`),
  ]);
});

test('repeats take turns, each run has its own history, and a limit is shared only by runs that are alike', () => {
  const combinations = [
    { payloadBytes: 16, swept: { payload: '16', reads: '0.5' } },
    { payloadBytes: 16, swept: { payload: '16', reads: '1' } },
    { payloadBytes: 64, swept: { payload: '64', reads: '1' } },
  ].map((changes) => ({ ...options, ...changes, limit: true }));
  const series = planSeries(combinations, 2);
  expect(series.map((step) => (step.kind === 'run' ? step.plan.historyFile : step.variant))).toEqual(
    [1, 2].flatMap((repeat) => [
      { swept: { payload: '16' }, repeat },
      `h-payload-16-reads-0.5-repeat-${repeat}`,
      `h-payload-16-reads-1-repeat-${repeat}`,
      { swept: { payload: '64' }, repeat },
      `h-payload-64-reads-1-repeat-${repeat}`,
    ]),
  );
  for (const { plan, limit } of series.flatMap((step) => (step.kind === 'run' ? step : []))) {
    expect(limit).toMatchObject({
      options: { payloadBytes: plan.payloadBytes },
      variant: { repeat: plan.repeat },
    });
  }
});

test('the time left is right once each run has been timed, however long their checks take', async () => {
  const clock = new ManualClock();
  const series = planSeries([options, { ...options, durationMs: 2_000 }], 3);
  const told: { atMs: number; fraction: number; leftMs: number }[] = [];
  const ended = forEachStep(
    series,
    { clock, onProgress: (fraction, _, leftMs = 0) => told.push({ atMs: clock.nowMs(), fraction, leftMs }) },
    async ({ loadMs }, onProgress) => {
      onProgress(0, 'load');
      await new Promise<void>((resolve) => clock.after(loadMs, resolve));
      onProgress(0.99, 'check');
      await new Promise<void>((resolve) => clock.after(loadMs, resolve));
    },
  );
  await clock.advanceTo(100_000);
  await ended;
  const errorsMs = told.flatMap(({ atMs, leftMs }) =>
    atMs > 30_000 ? Math.abs(atMs + leftMs - 90_000) : [],
  );
  expect(errorsMs.length).toBeGreaterThan(200);
  expect(Math.max(...errorsMs)).toBeLessThan(200);
  expect(told.map(({ fraction }) => fraction)).toEqual(
    told.map(({ fraction }) => fraction).sort((a, b) => a - b),
  );
  expect(told.at(-1)?.atMs).toBeLessThanOrEqual(90_000);
});

test('the time left runs down while a step says nothing', async () => {
  const clock = new ManualClock();
  const told: (number | undefined)[] = [];
  void forEachStep(
    planSeries([options], 1),
    { clock, onProgress: (_fraction, _note, leftMs) => told.push(leftMs) },
    (_, onProgress) => new Promise(() => onProgress(0, 'load')),
  );
  await clock.advanceTo(10_000);
  expect(told.at(-1)).toBe(3_000);
});

test('table and report name rows by their swept values, and show medians, noise and the worst verdict', () => {
  const runs = [900, 1_200, 900].flatMap((rate, at) =>
    ['linearizable', 'lease'].map((consistency, place) =>
      sampleRun({
        consistency,
        swept: { consistency },
        repeat: at + 1,
        throughputPerSecond: rate * (place + 1),
        verified: at + place < 3,
      }),
    ),
  );
  const text = resultText(sampleResult({ runs }));
  expect(rowsOf(text)).toMatchObject([
    {
      algorithm: 'raft consistency linearizable',
      'ok/s': '900',
      '± %': '17',
      failed: '9',
      linearizable: 'yes',
    },
    { algorithm: 'raft consistency lease', 'ok/s': '1,800', linearizable: 'NO' },
  ]);
  expect(text).not.toContain('reads, linearizable');
  expect(wideLines(text)).toEqual([]);
  expect(renderReport(sampleResult({ runs }))).toContain('1,800 ±17');
});
