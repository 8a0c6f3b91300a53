// @module-tag slow
// @module-tag nightly
/** The workloads of the services from the command line, on real threads and a real disk. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { FailoverResult } from '../../src/commands/failover/result.ts';
import type { PeersResult } from '../../src/commands/peers/result.ts';
import type { SwapResult } from '../../src/commands/swap/result.ts';
import type { BenchResult } from '../../src/measurement/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../start-bench.ts';

const audit = { lost: 0, doubled: 0 };

test('run: keys, locks and files hold while their leader is killed', async () => {
  const load = '--keys 8 --clients 16 --cas 0.3 --duration 1s --faults leader-kill';
  const { exit, result, stdout } = await startBench<BenchResult>(
    `run --algorithm raft --workload kv,lock,files ${load}`,
  ).ended;
  expect(exit).toEqual(cleanExit);
  const faults = [{ kind: 'leader-kill' }];
  expect(result?.runs).toMatchObject([
    { workload: 'kv', verified: true, faults, audit },
    { workload: 'lock', verified: true, faults },
    { workload: 'files', verified: true, faults },
  ]);
  expect(stdout).toMatch(/raft kv: [\d,]+ writes acknowledged: 0 lost, 0 doubled/);
});

test('failover: the leader that hangs is the one that grants the locks', async () => {
  const { exit, result } = await startBench<FailoverResult>(
    'failover --algorithm multi-paxos --workload lock --kind hang --trials 3',
  ).ended;
  expect(exit).toEqual(cleanExit);
  const [series] = result?.failovers ?? [];
  expect(series).toMatchObject({ workload: 'lock', verified: true, trials: { length: 3 } });
  // A follower that hangs would cause no gap, and the shortest election timeout is 150 ms.
  for (const { longestGapMs } of series?.trials ?? []) expect(longestGapMs).toBeGreaterThan(75);
});

test('swap: no key is lost there and back', async () => {
  const { exit, result } = await startBench<SwapResult>('swap --workload kv --swaps 2 --outstanding 64')
    .ended;
  expect(exit).toEqual(cleanExit);
  const swaps = [
    { from: 'raft', epoch: 2 },
    { from: 'multi-paxos', epoch: 3 },
  ];
  expect(result?.series).toMatchObject({ workload: 'kv', verified: true, audit, swaps });
});

const peers = 'peers --algorithm multi-paxos --clients 4 --duration 500ms --repeat 1 --workload';

test('peers: without the servers it says what to install, and Quorate runs', async () => {
  const { exit, stdout } = await startBench(`${peers} kv`, { PATH: temporaryDirectory() }).ended;
  expect(exit).toEqual(cleanExit);
  expect(stdout).toMatch(/│ Quorate multi-paxos │ +4 │.* yes /);
  expect(stdout).toContain('etcd is not installed: apt install etcd-server');
  expect(stdout).toContain('JetStream is not installed: apt install nats-server');
});

test('peers: an etcd that does not start is quoted, and Quorate runs', async () => {
  const PATH = temporaryDirectory();
  const script = '#!/bin/sh\necho "etcd Version: 0.1"\necho "no room" >&2\n[ "$1" = --version ]\n';
  writeFileSync(join(PATH, 'etcd'), script, { mode: 0o755 });
  const { exit, result } = await startBench<PeersResult>(`${peers} lock`, { PATH }).ended;
  expect(exit).toMatchObject({ status: 1, left: [], wide: [] });
  expect(exit.stderr).toContain('code 1: no room');
  expect(result?.rows).toMatchObject([
    { verified: true },
    { system: 'etcd 0.1' },
    { system: 'Quorate on etcd' },
    { system: 'JetStream' },
  ]);
});
