// @module-tag slow
// @module-tag rotating
/** Links between regions give the figures that can be calculated from their round trips. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { FailoverResult } from '../../../src/commands/failover/result.ts';
import type { SwapResult } from '../../../src/commands/swap/result.ts';
import type { BenchResult } from '../../../src/measurement/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';

const roundTrips = '--round-trips east,2,60,80;west,60,2,140;europe,80,140,2';
const between = (min: number, max: number) =>
  expect.toSatisfy((ms: number) => ms >= min && ms <= max, `${min} to ${max}`);

async function measure<Result>(line: string): Promise<Result> {
  const { exit, result } = await startBench<Result>(line).ended;
  expect(exit).toEqual(cleanExit);
  return result as Result;
}

const runsOf = async (options: string) =>
  (await measure<BenchResult>(`run --algorithm raft ${options}`)).runs;

test('a read and a write take the round trip to the leader, and that of the leader to a majority', async () => {
  const layouts = 'east+east+west+west+europe,europe+europe+east+west+west,west+west+west+east+europe';
  const runs = await runsOf(
    `--simulated ${roundTrips} --sweep regions=${layouts} --clients-at east --clients 1 --duration 2s`,
  );
  expect(runs.map((run) => [run.readLatencyMs?.p50, run.writeLatencyMs?.p50])).toEqual(
    [0 + 60, 80 + 80, 60 + 2].map((ms) => [between(ms - 0.5, ms + 1), between(ms + 0.5, ms + 2)]),
  );
});

test('a read on distant threads takes a round trip', async () => {
  const [run] = await runsOf('--latency 40ms --clients 2 --warm-up 0s --duration 2s');
  expect(run).toMatchObject({ algorithm: 'raft', leaseReads: false, timeouts: { heartbeatMs: 100 } });
  expect(run?.readLatencyMs?.p50).toBeGreaterThan(75);
});

test('jitter and loss slow the writes, also after a fault has healed', async () => {
  const runs = await runsOf(
    '--simulated --latency 10ms --sweep jitter=0ms,20ms --sweep loss=0,0.3 --reads 0 --clients 1 --warm-up 0s --duration 4s --faults chained',
  );
  const [plain, lossy, jittery] = runs.map(({ timeline }) => timeline[3]);
  expect([plain?.p99Ms, jittery?.p50Ms]).toEqual([between(20, 23), between(28, 50)]);
  expect(lossy?.p99Ms).toBeGreaterThan(40);
  expect(runs.at(-1)).toMatchObject({ jitterMs: 20, loss: 0.3, verified: true });
});

test('with jitter, a short timeout costs elections that nobody wins, and a long one a long outage', async () => {
  const options = '--simulated --latency 5ms --jitter 100ms --rate 5 --reads 0 --timeout 3s --duration 8s';
  const line = `run --algorithm raft ${options} --faults leader-kill --sweep election-timeout=25-50,400-800,1600-3200`;
  const { result } = await startBench<BenchResult>(line).ended;
  expect(result?.runs).toMatchObject([
    { falseElections: between(150, 230) },
    { falseElections: 0, faults: [{ firstAckAfterMs: between(400, 1_600) }] },
    { falseElections: 0, faults: [{ firstAckAfterMs: between(1_600, 5_000) }] },
  ]);
});

test('a transfer that lost messages have delayed is repeated, and its trial counts', async () => {
  const links =
    '--round-trips east,1,60,80;west,60,1,140;europe,80,140,1 --regions east,east,west,west,europe';
  const { failovers } = await measure<FailoverResult>(
    `failover --algorithm multi-paxos --simulated --seed 1 ${links} --loss 0.05 --election-timeout 500-1000 --clients 1 --kind transfer --trials 15`,
  );
  expect(failovers.map(({ verified, trials }) => [verified, trials.length])).toEqual([[true, 15]]);
});

test.each([
  ['partition', 'a | b,c'],
  ['region-loss:of=east', 'a in east'],
])('after %s, only the clients beside the majority are served', async (fault, target) => {
  const [run] = await runsOf(
    `--simulated ${roundTrips} --election-timeout 300-600 --clients-at east,west --rate 5 --reads 0 --warm-up 0s --duration 10s --faults ${fault}`,
  );
  expect(run).toMatchObject({ verified: true, faults: [{ target }] });
  const rates = run?.clientsAt?.map(({ duringFaults }) => duringFaults?.[0]?.throughputPerSecond);
  expect(rates).toEqual([0, between(3, 6)]);
});

test('the commands of the guide answer its question', async () => {
  const guide = readFileSync(new URL('../../../../../docs/consensus/regions.md', import.meta.url), 'utf8');
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'regions.csv'), /```csv\n([^`]*)```/.exec(guide)?.[1] ?? '');
  const [sweep, failover, swap, ...more] = [
    ...guide.matchAll(/```sh\nnpx --no quorate-bench ([^`]*)\n```/g),
  ].map(([, line = '']) =>
    line.replaceAll(/\\\n +/g, '').replaceAll(/\w+\.(csv|html)/g, (file) => join(directory, file)),
  );
  expect(more).toEqual([]);

  const { runs } = await measure<BenchResult>(`${sweep} --repeat 1`);
  expect(runs.map(({ verified }) => verified)).toEqual(Array(6).fill(true));
  const outages = runs.map(({ faults }) => Number(faults[0]?.firstAckAfterMs));
  expect(Math.min(...outages.slice(-2))).toBeGreaterThan(Math.max(...outages.slice(2, 4)));
  expect(readFileSync(join(directory, 'timeouts.html'), 'utf8')).toContain('region-loss');

  const { failovers } = await measure<FailoverResult>(`${failover} --trials 2`);
  expect(failovers).toMatchObject(
    Array(2).fill({ verified: true, outageMs: { median: between(500, 3_000) } }),
  );

  const { series } = await measure<SwapResult>(`${swap} --swaps 2`);
  expect(series).toMatchObject({ verified: true, stallMs: { median: between(60, 500) } });
}, 300_000);
