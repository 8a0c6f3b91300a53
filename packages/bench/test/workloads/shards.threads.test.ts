// @module-tag slow
// @module-tag nightly
/** The workloads over several shards from the command line, on real threads and a real disk. */
import { expect, test } from 'vitest';
import { renderReport } from '../../dist/index.js';
import type { FailoverResult } from '../../src/commands/failover/result.ts';
import type { SwapResult } from '../../src/commands/swap/result.ts';
import type { BenchResult, MigrationRecord } from '../../src/measurement/result.ts';
import { cleanExit, startBench } from '../start-bench.ts';

const audit = { lost: 0, doubled: 0 };

test('run: transfers over two shards are shown beside those within one', async () => {
  const { exit, result, stdout } = await startBench<BenchResult>(
    'run --algorithm multi-paxos --workload bank --span 1,2 --duration 1s --faults leader-kill',
  ).ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.runs).toMatchObject([1, 2].map((span) => ({ span, verified: true, audit })));
  expect(stdout).toMatch(
    /% of the rate with 8 shards, span 1\n( +\d+ false elections?\n)? +conflicts: [\d,]+ re-runs/,
  );
});

test('run: a fifth node takes about a fifth of the copies and their keys', async () => {
  const { exit, result, stdout } = await startBench<BenchResult>(
    'run --algorithm raft --workload migration --shards 10 --preload 2000 --keys 100 --duration 1s',
  ).ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.runs).toMatchObject([{ nodes: 4, verified: true, audit }]);
  const migration = result?.runs[0]?.migration;
  const { copies, samples } = migration as MigrationRecord;
  expect(copies).toMatchObject({ total: 30, toOtherNodes: 0 });
  expect(copies.toNewNode / copies.total).toBeCloseTo(0.2, 1);
  expect(samples[0]?.keysByNode['new']).toBeUndefined();
  expect(samples.at(-1)?.keysByNode['new']).toBeGreaterThan(800);
  expect(stdout).toMatch(/p99 [\d.,]+ ms before, [\d.,]+ ms during the move/);
  expect(renderReport(result as BenchResult)).toContain('data-node="new"');
});

test('failover: a leader crashes amid a migration', async () => {
  const { exit, result } = await startBench<FailoverResult>(
    'failover --algorithm multi-paxos --workload migration --shards 5 --preload 500 --kind crash --trials 1',
  ).ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.failovers).toMatchObject([{ verified: true, audit, migrations: { length: 1 } }]);
});

test('swap: lists stay serializable there and back', async () => {
  const { exit, result } = await startBench<SwapResult>(
    'swap --workload list-append --swaps 2 --outstanding 32',
  ).ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.series).toMatchObject({
    verified: true,
    swaps: [{ from: 'raft' }, { from: 'multi-paxos' }],
  });
});
