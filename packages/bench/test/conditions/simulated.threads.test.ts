// @module-tag slow
// @module-tag nightly
import { expect, test } from 'vitest';
import type { FailoverResult } from '../../src/commands/failover/result.ts';
import type { BenchResult } from '../../src/measurement/result.ts';
import { compareResults } from '../../src/output/compare/comparison.ts';
import { comparisonCsv, runsCsv } from '../../src/output/csv.ts';
import { renderReport } from '../../src/output/report/page.ts';
import { cleanExit, startBench } from '../start-bench.ts';

const note = 'CPU time is not modelled';

test('a repeat takes the next seed, and a seed gives identical figures in another process', async () => {
  const line =
    'run --simulated --algorithm raft --workload lock --latency 5ms --sync 10ms --clients 2 --warm-up 0s --duration 2s --faults leader-kill --election-timeout 400-450';
  const repeated = await startBench<BenchResult>(`${line} --repeat 2`).ended;
  const single = await startBench<BenchResult>(line, {}, ['--seed', '6', '--summary']).ended;
  expect(single.stdout).toMatch(/^A leader was killed, service was back in \d+ ms[^┌]*┌[^┌]*$/);
  expect(repeated.exit).toEqual(cleanExit);
  const result = repeated.result as BenchResult;
  const [first, second] = result.runs;
  expect(second).toEqual({ ...single.result?.runs[0], repeat: 2 });
  expect(Math.abs(Number(first?.faults[0]?.atMs) - Number(second?.faults[0]?.atMs))).toBeGreaterThan(5);
  expect(first).toMatchObject({ verified: true, cpuMicrosecondsPerOperation: null });
  // Acquiring and releasing each take a round trip and a sync.
  expect(first?.latencyMs.p50).toBeGreaterThan(2 * 18);
  expect(first?.faults[0]?.firstAckAfterMs).toBeGreaterThan(380);
  for (const text of [repeated.stdout, single.stdout, runsCsv(result), renderReport(result)])
    expect(text).toContain(note);
  const stored = { ...result, file: 'run.json' };
  expect(comparisonCsv(compareResults(stored, stored))).toContain(note);
}, 120_000);

test('a simulated failover has the delays of its links, and accounts for every write', async () => {
  const line =
    'failover --simulated --algorithm multi-paxos --kind partition --latency 40ms --clients 2 --trials 2';
  const { exit, stdout, result } = await startBench<FailoverResult>(line).ended;
  expect(exit).toEqual(cleanExit);
  expect(stdout).toContain(note);
  expect(result?.conditions).toMatchObject({ outstanding: 2, electionTimeoutMs: [500, 1_000] });
  const [series] = result?.failovers ?? [];
  expect(series).toMatchObject({ verified: true, audit: { lost: 0, doubled: 0 } });
  // The second trial follows a heal, which must keep the delays.
  expect(series?.trials[1]?.calmGapMs).toBeGreaterThan(40);
}, 120_000);

test('an algorithm that never recovers is named, and the other keeps its figures', async () => {
  const line =
    'failover --simulated --algorithm raft,multi-paxos:accept-quorum=3 --kind crash --latency 40ms --clients 1 --trials 1';
  const { exit, result } = await startBench<FailoverResult>(line).ended;
  expect(exit).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('accept-quorum=3, crash: 0 of 1'),
  });
  expect(result?.failovers.map(({ verified }) => verified)).toEqual([true, null]);
}, 120_000);

test('Omni-Paxos and QuePaxa are not said to read from a lease', async () => {
  const line =
    'run --simulated --algorithm raft,omni-paxos,quepaxa --consistency lease --latency 10ms --clients 1 --warm-up 0s --duration 1s';
  const { result } = await startBench<BenchResult>(line).ended;
  expect(result?.runs.map(({ leaseReads }) => leaseReads)).toEqual([true, false, false]);
}, 120_000);

test.each([
  ['failover --algorithm raft,multi-paxos:accept-quorum=4', 'at most --nodes'],
  ['failover --simulated --algorithm raft:lease=on', 'lease=on only with'],
  ['run --algorithm quepaxa:window=0', '1 to 1'],
  ['run --algorithm quepaxa:pre-vote=off', 'hedge, window, tune'],
  ['failover --kind region', 'only with --round-trips'],
  ['run --sync 1ms', 'only with --simulated'],
  ['run --simulated --processes 3', 'only without --processes'],
  ['run --election-timeout 12-24 --heartbeat 7ms', 'at most half'],
])(
  '%s is rejected',
  async (line, allowed) => {
    expect((await startBench(line).ended).exit).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(allowed),
    });
  },
  60_000,
);
