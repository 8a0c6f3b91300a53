// @module-tag slow
// @module-tag rotating
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { BenchResult, RunResult } from '../../../src/measurement/result.ts';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';
import { unwrapped } from '../../terminal-text.ts';

const nightly = { tags: ['nightly'] };
const between = (min: number, max: number) =>
  expect.toSatisfy((ms: number) => ms >= min && ms <= max, `${min} to ${max}`);
const mediansDuring = ({ faults }: RunResult) => faults.map(({ during }) => during?.p50Ms);

async function measure(options: string) {
  const { exit, stdout, result } = await startBench<BenchResult>(`run --algorithm raft --reads 0 ${options}`)
    .ended;
  expect(exit).toEqual(cleanExit);
  const [run] = result?.runs ?? [];
  expect.assert(run?.verified === true);
  return { run, text: unwrapped(stdout) };
}

test('each slow fault costs what it should, and nothing once it has ended', async () => {
  const out = temporaryDirectory();
  const faults = 'slow-links:by=50ms,slow-links:on=follower,slow-disk:by=10ms:on=all,slow-process,slow-apply';
  const { run, text } = await measure(
    `--simulated --hand-over off --election-timeout 150-300 --rate 23 --warm-up 0s --duration 10s --faults ${faults} --charts ${out} --report ${out}/report.html`,
  );
  // A late leader delays both the entry and the answer, and a slow disk both the write and the sync.
  expect(mediansDuring(run)).toEqual([
    between(100, 104),
    between(1, 3),
    between(20, 24),
    between(25, 65),
    between(30, 34),
  ]);
  expect(run.slices.filter(({ atMs }) => atMs % 2_000 === 1_900).map(({ p99Ms }) => p99Ms)).toEqual(
    Array(5).fill(between(1, 3)),
  );
  expect(text).toMatch(/while each fault lasted.*slow-apply[ │]+\d+[ │]+3\d\.\d/s);
  expect(readFileSync(join(out, 'report.html'), 'utf8')).toMatch(
    /While each fault lasted.*by type.*by sender/s,
  );
  expect(readdirSync(out)).toHaveLength(4);
  expect(readFileSync(join(out, 'latency-over-time.svg'), 'utf8').match(/class="band"/g)).toHaveLength(5);
});

test("a client waits for its round trip to the leader, and for the leader's to a quorum", async () => {
  const { run } = await measure(
    '--simulated --latency 0,10,40;10,0,35;20,35,0 --clients-at a,b,c --clients 1 --reads 0.5 --keys 2 --duration 2s',
  );
  expect(run.clientsAt?.map(({ at, writeLatencyMs }) => [at, writeLatencyMs.p50])).toEqual([
    ['a', between(20, 23)],
    ['b', between(40, 43)],
    ['c', between(80, 83)],
  ]);
  expect(run.clientsAt?.reduce((sum, { operations }) => sum + operations.ok, 0)).toBe(run.operations.ok);
});

test('each client has figures from before a fault, and a median among failed requests has no value', async () => {
  const { run, text } = await measure(
    '--simulated --latency 5ms --clients-at a,b --rate 20 --warm-up 0s --duration 3s --timeout 300ms --election-timeout 2000-4000 --hand-over off --faults slow-links:by=200ms:for=2s',
  );
  const failed = { p50Ms: null, amongFailed: ['p50Ms', 'p99Ms'] };
  expect(run.faults).toMatchObject([{ during: failed }]);
  expect(run.beforeFaults).toMatchObject({ p99Ms: between(20, 100), usualPauseMs: between(10, 25) });
  expect(run.clientsAt?.map(({ duringFaults }) => duringFaults)).toMatchObject([[failed], [failed]]);
  expect(run.clientsAt?.map(({ beforeFaults }) => beforeFaults?.p50Ms).toSorted()).toEqual([
    between(10, 14),
    between(20, 24),
  ]);
  expect(text).toMatch(
    /while each fault lasted.*before the first fault.*failed.*each client while.*before the first fault.*failed/s,
  );
  expect(text).toContain('before the first fault: usual pause');
});

test('a slow leader hands over unless --hand-over is off, and the run says which applied', async () => {
  const options = '--simulated --election-timeout 150-300 --rate 20 --duration 6s --faults slow-links:for=5s';
  const [off, on] = [await measure(`${options} --hand-over off`), await measure(options)];
  expect([off, on].map(({ run }) => [run.leaders?.length, ...mediansDuring(run)])).toEqual([
    [1, between(200, 204)],
    [2, between(1, 3)],
  ]);
  expect(off.text).toContain('hand-over off');
  expect(on.text).toContain('hand-over on');
});

test('slow applying ends on time, however long the backlog is', nightly, async () => {
  const { run } = await measure(
    '--simulated --rate 50 --duration 4s --faults slow-apply:by=100ms:on=follower:for=2s',
  );
  expect(run.faults[0]?.healedAtMs).toEqual(between(3_000, 3_600));
});

test('a leader that was always distant stays, also with the hand-over', nightly, async () => {
  const { run } = await measure(
    '--simulated --latency 0,60,60;60,0,1;60,1,0 --election-timeout 1000-1100 --heartbeat 50ms --hand-over on --rate 5 --duration 15s',
  );
  expect(run.leaders).toEqual(['a']);
});

test('distant clients on real threads find the next leader', nightly, async () => {
  const { run } = await measure(
    '--latency 10ms --clients-at a,b,c --rate 50 --reads 0.5 --duration 5s --faults leader-kill',
  );
  for (const { operations } of run.clientsAt ?? [])
    expect(operations).toEqual({ ok: between(240, 290), failed: 0, unknown: 0 });
  expect(run.leaders?.length).toBeGreaterThan(1);
});

test('the messages of all shards are counted by type', nightly, async () => {
  const { run } = await measure(
    '--simulated --workload kv --shards 2 --payload 1000 --rate 50 --duration 1s',
  );
  const { byType = {}, bytes = 0, messages = 0 } = run.cost ?? {};
  expect(byType['append']?.bytes).toEqual(between(2_000, bytes));
  expect(Object.values(byType).reduce((sum, one) => sum + one.messages, 0)).toEqual(between(4, messages));
});

test.each([
  [
    '--processes 1',
    'slow-disk:by=15ms:on=all,slow-process,slow-apply,slow-links,delay-attack:by=20ms:on=leader',
  ],
  ['--processes 3', 'slow-disk:by=15ms:on=all,slow-process,slow-apply'],
])('the faults slow real threads down with %s', nightly, async (processes, faults) => {
  const { run } = await measure(
    `${processes} --election-timeout 1000-2000 --rate 23 --duration 12s --faults ${faults}`,
  );
  expect(mediansDuring(run)).toEqual(faults.split(',').map(() => between(25, 1_000)));
});

test('a fault comes from a module, and its heal keeps the delays of the links', nightly, async () => {
  const { run } = await measure(
    `--simulated --latency 5ms --rate 50 --duration 4s --faults ${new URL('./lossy-leader.mjs', import.meta.url)}`,
  );
  expect(run.faults).toMatchObject([{ kind: 'lossy-leader', during: { p99Ms: between(25, 2_000) } }]);
  expect(run.slices.slice(-6, -1).map(({ p99Ms }) => p99Ms)).toEqual(Array(5).fill(between(10, 13)));
});

test.each([
  ['', 'lacks strike (a function)'],
  ['strike() {}', 'must return { target, mend }'],
  ['strike() { throw new Error("oops") }', 'failed in strike(): oops'],
  ['strike: () => new Promise(() => {})', 'has not ended within 30 s'],
])('a module with the strike %j is reported', nightly, async (strike, cause) => {
  const file = join(temporaryDirectory(), 'fault.mjs');
  writeFileSync(file, `export default { name: 'x', sentence: '', nodesMin: 1, isKill: false, ${strike} }`);
  const { exit } = await startBench(`run --simulated --rate 5 --duration 1s --faults ${file}`).ended;
  expect([exit.status, unwrapped(exit.stderr)]).toEqual([2, expect.stringContaining(cause)]);
});

test.each([
  ['--faults slow-links --processes 3', 'only without --processes'],
  ['--faults slow-disk --storage memory', 'disk, with slow-disk'],
  ['--faults slow-apply --workload kv', 'with slow-apply: register'],
  ['--faults slow-links:for=20s', 'at least 23s'],
  ['--clients-at a', 'only with --latency'],
  ['--clients-at d --latency 1ms', 'a, b, c'],
])('%s is rejected before the run', nightly, async (options, allowed) => {
  const { exit } = await startBench(`run ${options}`).ended;
  expect([exit.status, unwrapped(exit.stderr)]).toEqual([2, expect.stringContaining(allowed)]);
});
