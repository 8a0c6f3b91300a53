// @module-tag slow
// @module-tag rotating
/** `run --state-machine` on real threads: the checks pass for a sound app, and each of them can fail. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../../cluster/dist/index.js';
import { carryOut } from '../../../dist/measurement/load/workload.js';
import type { BenchResult } from '../../../dist/measurement/result.js';
import { commandsOf, requireLoadable } from '../../../dist/workloads/app/app-modules.js';
import { appKind } from '../../../dist/workloads/app/app-workload.js';
import { rehearseSnapshots } from '../../../dist/workloads/app/snapshot-rehearsal.js';
import { cleanExit, startBench, temporaryDirectory } from '../../start-bench.ts';

/** The cases in which a check has to fail stay in the default run. */
const nightly = { tags: ['nightly'] };

const consensus = new URL('../../../../cluster/dist/index.js', import.meta.url);

/** @param methods replace those of a counter */
function writeApp(methods = '', next = '({ index }) => index', query = 'undefined') {
  const directory = temporaryDirectory();
  const app = { stateMachine: join(directory, 'machine.mjs'), commands: join(directory, 'commands.mjs') };
  writeFileSync(
    app.stateMachine,
    `import { defineStateMachine, NotYet, SnapshotMap } from '${consensus}';
    export default defineStateMachine({ version: 3 }, () => {
      let sum = 0;
      const map = new SnapshotMap();
      return { apply: (n) => (sum += n), query() {}, snapshot: () => sum, restore(saved) { sum = saved; }, ${methods} };
    });`,
  );
  writeFileSync(app.commands, `let calls = 0; export default ${next}; export const query = ${query};`);
  return app;
}

function run({ stateMachine, commands }: ReturnType<typeof writeApp>, options: string) {
  return startBench<BenchResult>(
    `run --state-machine ${stateMachine} --commands ${commands} --warm-up 0s ${options}`,
  ).ended;
}

async function open(app: ReturnType<typeof writeApp>, { reads = 0, snapshotEveryBytes = 2 ** 26 } = {}) {
  const unused = {
    keys: 1,
    payloadBytes: 16,
    reads,
    compareAndSets: 0,
    consistency: 'linearizable',
  } as const;
  const settings = { ...unused, app, timeoutMs: 60_000, seed: 1, isRecorded: true, measuresOutages: false };
  const cluster = await Cluster.start({
    algorithm: 'raft',
    nodes: 3,
    snapshotEveryBytes,
    storage: { directory: temporaryDirectory() },
    ...appKind.clusterOptions?.(settings),
  });
  onTestFinished(() => cluster.stop());
  const { load } = await appKind.open(cluster, { ...settings, ...(await commandsOf(settings)) });
  const send = (count: number) =>
    Promise.all(Array.from({ length: count }, (_, client) => carryOut(load.operations, client)));
  const conclude = async () => {
    const evidence = await load.conclude();
    return { ...evidence?.audit, ...(await evidence?.judge()) };
  };
  return { cluster, send, conclude };
}

test(
  'an app that rejects some commands passes on both algorithms while its leader is killed',
  nightly,
  async () => {
    const app = writeApp(
      `apply(n) {
      if (n === 7) throw new Error('a bug');
      if (n < 2) throw Object.assign(new Error('too low'), { code: 'TOO_LOW' });
      return (sum += n);
    }`,
      // Only a new instance of this module sends 7 again in the second run.
      '() => calls++',
    );
    const { exit, stdout, result } = await run(
      app,
      '--clients 8 --rate 100 --duration 2s --faults leader-kill',
    );
    expect(exit).toEqual(cleanExit);
    const passed = {
      workload: 'app',
      verified: true,
      audit: { lost: 0, doubled: 0 },
      errors: { ERR_COMMAND_FAILED: 3 },
      rejections: { TOO_LOW: 2, '(no code)': 1 },
    };
    expect(result?.runs).toMatchObject([passed, passed]);
    expect(stdout).toContain('2 × TOO_LOW');
    expect(stdout).toContain('One run cannot tell');
  },
);

test('states that differ fail the run, even if every result agrees', async () => {
  const { exit, result } = await run(
    writeApp('apply(_, { position }) { if (position > 16) sum += performance.now(); }'),
    '--algorithm raft --duration 500ms',
  );
  expect(exit).toMatchObject({ status: 1, stderr: 'raft app: NOT consistent\n' });
  expect(result?.runs[0]?.verdictNote).toContain('snapshot() differs between');
});

test('a machine that the rehearsal refuses fails the check', async () => {
  const { send, conclude } = await open(writeApp('apply() { sum += performance.now(); }'));
  await send(1);
  expect(await conclude()).toMatchObject({
    verified: false,
    verdictNote: expect.stringContaining('stores a value from outside the log'),
  });
});

test('results that differ fail the check, even if the states agree', async () => {
  const { cluster, send, conclude } = await open(writeApp('apply: () => performance.now()'));
  await Promise.all([new Promise((resolve) => cluster.on('node-failed', resolve)), send(1)]);
  expect(await conclude()).toMatchObject({
    verified: false,
    verdictNote: expect.stringContaining('ERR_STATE_DIVERGED'),
  });
});

const forgetful = 'apply: () => ++sum, restore() {}';
const padded = "({ index }) => ({ index, note: 'x'.repeat(200) })";

test('a restore that loses state ends the bench before it measures', async () => {
  const { exit, result } = await run(writeApp(forgetful, padded), '--algorithm raft --duration 500ms');
  expect(exit).toMatchObject({ status: 2, stderr: expect.stringContaining('failed its trial') });
  expect(result).toBeUndefined();
});

test('the rehearsal finds a forgotten field that only later commands use', async () => {
  const late = 'apply: ({ index }) => (index < 40 ? 0 : ++sum), snapshot: () => ({}), restore() {}';
  await expect(rehearseSnapshots(writeApp(late, padded))).rejects.toThrow(/on the restored copy/);
});

test('the rehearsal finds a forgotten field with commands of one byte', nightly, async () => {
  const app = writeApp('snapshot: () => ({}), restore() {}', '() => 1');
  await expect(rehearseSnapshots(app)).rejects.toThrow(/on the restored copy/);
});

const nap = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)';

test('the rehearsal finds a forgotten field although few commands fit into its time', async () => {
  const slow = `apply: () => (${nap}, ++sum), snapshot: () => ({}), restore() {}`;
  await expect(rehearseSnapshots(writeApp(slow))).rejects.toThrow(/on the restored copy/);
});

test('the rehearsal waits for a slow restore', nightly, async () => {
  const slow = 'snapshot: () => ({}), restore: () => new Promise((resolve) => setTimeout(resolve, 2_000))';
  await expect(rehearseSnapshots(writeApp(slow))).rejects.toThrow(/its trial/);
});

test('the rehearsal makes do with a short list of commands', nightly, async () => {
  const list = '({ index }) => Array(20).fill(1)[index]';
  await rehearseSnapshots(writeApp('', list));
  const app = writeApp('snapshot: () => ({}), restore() {}', list);
  await expect(rehearseSnapshots(app)).rejects.toThrow(/on the restored copy/);
});

test('the rehearsal passes a snapshot that holds the time, which cannot be tried', nightly, async () => {
  const timed =
    'apply: () => ++sum, snapshot: () => [sum, performance.now()], restore(saved) { [sum] = saved; }';
  await rehearseSnapshots(writeApp(timed, padded));
});

test.each([
  ['failover --trials 1 --kind crash', 2],
  ['swap --swaps 2', 2],
  ['run --rate 50 --duration 1s --no-verify', 0],
])('%s with a restore that loses state exits with %i', nightly, async (command, status) => {
  const { stateMachine, commands } = writeApp(forgetful);
  const line = `${command} --simulated --state-machine ${stateMachine} --commands ${commands}`;
  expect((await startBench(line).ended).exit.status).toBe(status);
});

test('a trial that fails during the run fails the check', async () => {
  const { cluster, send, conclude } = await open(writeApp(forgetful, padded), { snapshotEveryBytes: 4_096 });
  const warned = new Promise((resolve) => cluster.on('warning', ({ code }) => code && resolve(code)));
  await send(40);
  expect(await warned).toBe('SNAPSHOT_TRIAL_FAILED');
  expect(await conclude()).toMatchObject({
    verified: false,
    lost: 0,
    verdictNote: expect.stringContaining('failed its trial'),
  });
});

test('queries are measured as reads, and are counted apart from the commands', async () => {
  const query = `query(n) {
    if (n === 0) throw Object.assign(new Error('no such seat'), { code: 'NO_SEAT' });
    return n < 3 ? new NotYet('topic') : sum;
  }`;
  const { exit, stdout, result } = await run(
    writeApp(query, undefined, '({ index }) => index'),
    '--algorithm raft --simulated --seed 1 --rate 100 --duration 1s --reads 0.8 --consistency session --spread',
  );
  expect(exit).toEqual(cleanExit);
  const [measured] = result?.runs ?? [];
  expect(measured).toMatchObject({
    verified: true,
    verdictNote: expect.stringContaining('answers to queries were not checked'),
    audit: { lost: 0, doubled: 0 },
    readLatencyMs: { p50: expect.any(Number) },
  });
  expect(measured?.audit?.acknowledged).toBeLessThan(40);
  expect([measured?.queryRejections, measured?.rejections, measured?.errors]).toEqual([
    { NO_SEAT: 1, NOT_YET: 2 },
    {},
    {},
  ]);
  expect(stdout).toContain('2 × NOT_YET');
});

test('the options for reads need a query', async () => {
  const { exit } = await run(writeApp(), '--reads 0.5');
  expect(exit).toMatchObject({ status: 2, stderr: expect.stringContaining('"query"') });
});

test('an app that rejects every query is an error, and no measurement', nightly, async () => {
  const app = writeApp("query() { throw new Error('unknown type'); }", undefined, '() => null');
  const { send, conclude } = await open(app, { reads: 1 });
  await send(3);
  await expect(conclude()).rejects.toThrow(/rejected every query.*unknown type/);
});

test('a lost command and a doubled one are both found', async () => {
  const { cluster, send, conclude } = await open(writeApp());
  await send(5);
  const propose = cluster.propose.bind(cluster);
  // The planted bug: the client sends an earlier command again in place of the new one.
  cluster.propose = (_, options) => propose([4, 4], options);
  await send(1);
  cluster.propose = propose;
  expect(await conclude()).toMatchObject({ verified: false, acknowledged: 6, lost: 1, doubled: 1 });
});

test.each([
  ['a value', ''],
  [
    'a stream',
    'apply(n) { map.set(n, n); }, snapshot: () => map.snapshot(), restore: (saved) => map.restore(saved)',
  ],
])('a replica that starts from a snapshot agrees with the others: %s', nightly, async (_, methods) => {
  const { cluster, send, conclude } = await open(writeApp(methods));
  await send(20);
  await cluster.reconfigure({ members: ['a', 'b', 'c', 'd'] });
  await send(20);
  expect(await conclude()).toMatchObject({
    verified: true,
    acknowledged: 40,
    verdictNote: expect.stringContaining('4 of 4 replicas'),
  });
});

test('an app that rejects every command is an error, and no measurement', async () => {
  const { send, conclude } = await open(writeApp("apply() { throw new Error('unknown type'); }"));
  await send(3);
  await expect(conclude()).rejects.toThrow(/rejected every command.*unknown type/);
});

test.each([
  ['async apply() {}', '() => 1', /is an async function/],
  ['', '[1, 2]', /commands.mjs.*is a function/],
  ['', 'async () => 1', /returned a promise/],
  ['', '() => {}', /returned nothing/],
  ['', '() => missing', /threw for command 0: missing is not defined/],
])(
  'a mistake in a module is found before a cluster starts: %s %s',
  nightly,
  async (methods, next, message) => {
    await expect(requireLoadable(writeApp(methods, next))).rejects.toThrow(message);
  },
);

test.each([
  'run --algorithm raft --rate 50 --duration 1s',
  'failover --algorithm raft --kind crash --trials 1 --clients 1',
  'swap --swaps 2 --clients 1',
])(
  '%s checks an app in simulated time, with the same figures each time',
  { ...nightly, timeout: 120_000 },
  async (command) => {
    const { stateMachine, commands } = writeApp();
    const line = `${command} --simulated --latency 10ms --state-machine ${stateMachine} --commands ${commands}`;
    const [first, second] = [await startBench(line).ended, await startBench(line).ended];
    expect(first.exit).toEqual(cleanExit);
    expect(JSON.stringify(first.result)).toMatch(/"verified":true/);
    expect(first.stdout).toContain('your commands');
    expect(second.stdout).toBe(first.stdout);
  },
);
