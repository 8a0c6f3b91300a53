// @module-tag slow
// @module-tag nightly
/** Each key of a variant changes what it names. Simulated time makes the figures exact. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { BenchResult } from '../../dist/index.js';
import { cleanExit, startBench, temporaryDirectory } from '../start-bench.ts';

async function runsOf(algorithms: string, options: string) {
  const line = `run --simulated --latency 20ms --election-timeout 150-300 --warm-up 0s --algorithm ${algorithms} ${options}`;
  const { exit, result } = await startBench<BenchResult>(line).ended;
  expect(exit).toEqual(cleanExit);
  return result?.runs ?? [];
}

const pairs = (setting: string): string => `raft,raft:${setting},multi-paxos,multi-paxos:${setting}`;

test('without check-quorum, a leader that has lost its quorum blocks writes until the links heal', async () => {
  const runs = await runsOf(
    pairs('check-quorum=off'),
    '--nodes 5 --clients 1 --duration 5s --faults quorum-loss',
  );
  expect(runs.map(({ faults }) => Number(faults[0]?.firstAckAfterMs) >= 1_500)).toEqual([
    false,
    true,
    false,
    true,
  ]);
});

test('without pre-vote, an election saves a round trip', async () => {
  const runs = await runsOf(
    pairs('pre-vote=off'),
    '--clients 1 --duration 3s --election-timeout 300-900 --faults leader-kill',
  );
  const [raft = 0, raftWithout, paxos = 0, paxosWithout] = runs.map(({ faults }) =>
    Number(faults[0]?.firstAckAfterMs),
  );
  expect(raftWithout).toBeLessThan(raft - 30);
  expect(paxosWithout).toBeLessThan(paxos - 30);
});

test('the lease, the window and the quorum decide how many round trips an operation takes', async () => {
  const algorithms =
    'raft,raft:lease=off,raft:in-flight=1,raft:in-flight=1:append-bytes=1,multi-paxos:accept-quorum=1';
  const [plain, leaseless, narrow, tiny, alone] = await runsOf(
    algorithms,
    '--rate 200 --duration 1s --consistency lease',
  );
  expect(plain?.readLatencyMs?.p50).toBeLessThan(5);
  expect(leaseless?.readLatencyMs?.p50).toBeGreaterThan(39);
  expect([plain?.leaseReads, leaseless?.leaseReads]).toEqual([true, false]);
  expect(narrow?.writeLatencyMs?.p50).toBeGreaterThan(Number(plain?.writeLatencyMs?.p50) + 5);
  expect(tiny?.writeLatencyMs?.p50).toBeGreaterThan(Number(narrow?.writeLatencyMs?.p50) + 5);
  expect(alone?.writeLatencyMs?.p50).toBeLessThan(5);
});

test('a custom protocol with a colon in its path receives its keys in other processes', async () => {
  const path = join(temporaryDirectory(), 'my:protocol.mjs');
  writeFileSync(
    path,
    `import { raft } from '${new URL('../../../cluster/dist/index.js', import.meta.url)}';
    export default { ...raft, name: 'mine', start(options, ...rest) {
      if (options.variant.fanout !== '2') throw new Error('no key');
      return raft.start(options, ...rest);
    } };`,
  );
  const line = `run --algorithm ${path}:fanout=2 --processes 2 --clients 1 --warm-up 0s --duration 500ms`;
  const { exit, result } = await startBench<BenchResult>(line).ended;
  expect(exit).toEqual(cleanExit);
  expect(result?.runs).toMatchObject([{ algorithm: 'mine:fanout=2', verified: true }]);
});

/** Writes a module whose protocol is Multi-Paxos with these members replaced. */
function paxosWith(members: string): string {
  const path = join(temporaryDirectory(), 'protocol.mjs');
  const library = new URL('../../../cluster/dist/index.js', import.meta.url);
  writeFileSync(
    path,
    `import { multiPaxos } from '${library}'; export default { ...multiPaxos, ${members} };`,
  );
  return path;
}

test('the property flexibleQuorums decides whether a quorum applies or causes a warning', async () => {
  const algorithms = `${paxosWith("name: 'mine'")},${paxosWith("name: 'plain', properties: {}")}:accept-quorum=2`;
  const [mine, plain] = await runsOf(algorithms, '--accept-quorum 1 --clients 1 --reads 0 --duration 500ms');
  expect(mine).toMatchObject({ acceptQuorum: 1, warnings: [] });
  expect(mine?.writeLatencyMs?.p50).toBeLessThan(5);
  expect(plain?.warnings).toEqual([expect.stringContaining('flexibleQuorums')]);
});

const sim = (flags: string) => startBench(`sim --seeds 1 --no-shrink ${flags}`, {}, []).ended;

test.each([
  ['--operations 10', 'fanout=2:accept-quorum=3', 'got 2 and 3'],
  ['--explore', 'fanout=2:accept-quorum=3', 'got 2 and 3'],
  ['--machines', 'fanout=2:accept-quorum=3', 'got 2 and 3'],
  ['--lifecycle --seed 1', 'fanout=2', 'got 2 and undefined'],
])('sim %s starts the protocol with the settings of a variant', async (mode, settings, expected) => {
  const path = paxosWith(
    "start({ variant, acceptQuorum }) { throw new Error('got ' + variant.fanout + ' and ' + acceptQuorum); }",
  );
  const { exit, stdout } = await sim(`${mode} --algorithm ${path}:${settings}`);
  expect(exit.status).toBe(1);
  expect((stdout + exit.stderr).replaceAll(/\s+/g, ' ')).toContain(expected);
});

test('sim plays a variant in a scenario of the algorithm that it varies', async () => {
  const { stdout } = await sim('--scenario 01-older-reign-raft --algorithm raft:lease=off');
  expect(stdout).toContain('under raft:lease=off: passed');
});

test('sim checks the claims of a variant, and repeats a failure under its name', async () => {
  const { stdout } = await sim('--algorithm raft:lease=off --plant reply-before-persist');
  expect(stdout).toMatch(/true\s+claims[\s\S]*--algorithm raft:lease=off/);
});

test.each([
  ['--explore', 'at most 3'],
  ['--scenario all', 'assume majorities'],
])('sim %s rejects a quorum that it cannot apply', async (mode, reason) => {
  const { exit } = await sim(`${mode} --algorithm multi-paxos:accept-quorum=4`);
  expect(exit).toMatchObject({ status: 2, stderr: expect.stringContaining(reason) });
});
