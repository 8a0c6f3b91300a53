// @module-tag slow
// @module-tag rotating
/** Metrics and health of a cluster whose nodes hang, fail or are cut off; and what is left of it after its disposal. */
import { on, once } from 'node:events';
import type { ClusterLogger } from '@quorate/cluster';
import { expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { untilPasses } from './platforms/waiting.ts';
import { freshIds, leaderOf, ledgerUrl, startLedger, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 20_000 };
const polling = { timeout: 20_000, interval: 20 };

test('metrics count the calls of all groups, and answer without the nodes that do not', {
  onlyReal: 'it measures calls and syncs',
}, async () => {
  const cluster = await startLedger({ groups: 50, storage: { directory: temporaryDirectory() } });
  await Promise.all(freshIds(100).map((id, at) => cluster.group(at % 2).propose(id, patient)));
  await Promise.all([1, 2, 3].map(() => cluster.query('size', patient)));
  const node = { replicas: 50, appliedCommands: 100, failedReplicas: 0 };
  await expect.poll(() => cluster.metrics(), polling).toMatchObject({ nodes: { a: node, b: node, c: node } });
  const metrics = await cluster.metrics(patient);
  expect(metrics).toMatchObject({ commands: { total: 100 }, reads: { total: 3 }, commandsInFlight: 0 });
  expect(metrics.elections).toBeGreaterThanOrEqual(2);
  for (const timed of [metrics.commands, metrics.reads, metrics.nodes['a']?.syncs])
    expect(timed?.totalMs).toBeGreaterThan(0);
  expect(JSON.parse(JSON.stringify(metrics))).toEqual(metrics);

  await cluster.faults.kill('a');
  await cluster.faults.pause('b');
  for (const group of [0, 0, 7])
    cluster
      .group(group)
      .propose('stuck', { timeoutMs: 60_000 })
      .catch(() => undefined);
  await expect
    .poll(() => cluster.metrics({ timeoutMs: 200 }), polling)
    .toMatchObject({
      up: { a: 0, b: 0, c: 1 },
      commands: { total: 100 },
      commandsInFlight: 2,
      commandsQueued: 1,
    });
  const aborting = new AbortController();
  const asked = cluster.metrics({ signal: aborting.signal, timeoutMs: 60_000 });
  aborting.abort();
  await expect(asked).rejects.toMatchObject({ code: 'ERR_ABORTED' });
});

test('health names what is wrong, and is unavailable when some group cannot commit', async () => {
  const cluster = await startLedger({ storage: { directory: temporaryDirectory() } });
  const { faults } = cluster;
  const becomes = (status: string, ...problems: RegExp[]) =>
    untilPasses(
      async () =>
        expect(await cluster.health({ timeoutMs: 400 })).toMatchObject({
          status,
          problems: problems.map((problem) => expect.stringMatching(problem)),
        }),
      polling.timeout,
    );
  await becomes('ok');
  await faults.partition([['a', 'b'], ['c']]);
  await becomes('degraded', /^node c has not been heard by a majority for \d+ ms$/);
  await faults.heal();
  await faults.pause('c');
  await becomes('degraded', /^node c has not answered within 200 ms$/);
  await faults.heal();
  await becomes('ok');

  // Reads are still confirmed then, but no write can be.
  const leader = await leaderOf(cluster);
  for (const node of ['a', 'b', 'c']) if (node !== leader) faults.disk(node, { hang: true });
  const held = cluster.propose('held', patient);
  await becomes(
    'unavailable',
    /^no leader with a quorum in the default group$/,
    /for its disk/,
    /for its disk/,
  );
  await faults.heal();
  await held;

  await cluster.openGroup('lonely', { stateMachine: ledgerUrl, members: ['c'], ...patient });
  await becomes('degraded', /^too few replicas in group lonely/);
  faults.disk('c', { fail: { errno: 'EIO' } });
  await cluster.propose('fails on c', patient);
  const lonely = /^no leader with a quorum in group lonely$/;
  await becomes(
    'unavailable',
    lonely,
    /^node c has failed in the default group and group lonely \(ERR_DISK_FAILED/,
  );
  await faults.kill('c');
  await becomes('unavailable', lonely, /^node c is down \(killed\)$/);
  await cluster.removeGroup('lonely', patient);
  await becomes('degraded', /^node c is down/);
  await faults.partition([['a'], ['b']]);
  expect((await cluster.health({ timeoutMs: 200 })).status).toBe('unavailable');
});

test('events behave as with any emitter, and every call after a disposal names that cause', async () => {
  const cluster = await startLedger({ groups: 2 });
  const emitter: NodeJS.EventEmitter = cluster;
  const heard: unknown[] = [];
  emitter.on('no-such-event', (event) => heard.push(event));
  expect([emitter.emit('no-such-event', 1), emitter.emit('another')]).toEqual([true, false]);
  expect(() => emitter.emit('error', new Error('unheard'))).toThrow('unheard');
  cluster.prependOnceListener('node-down', function (this: unknown) {
    heard.push(this === cluster);
  });
  const ends = on(cluster, 'node-down', { signal: cluster.stopped });
  const never = once(cluster, 'node-given-up', { signal: cluster.stopped }).catch(({ name }) => name);
  for (const node of ['a', 'b']) {
    await cluster.faults.kill(node);
    expect((await ends.next()).value).toMatchObject([{ node }]);
  }
  expect(heard).toEqual([1, true]);

  const session = cluster.session();
  await cluster[Symbol.asyncDispose]();
  await expect(ends.next()).rejects.toMatchObject({ name: 'AbortError' });
  expect(await never).toBe('AbortError');
  const message = expect.stringContaining('"await using"');
  const calls = [
    () => cluster.propose('x'),
    () => cluster.query('size'),
    () => session.propose('x'),
    () => cluster.group(1).propose('x'),
    () => cluster.openGroup('late', { stateMachine: ledgerUrl }),
    () => cluster.members(),
    () => cluster.reconfigure({ algorithm: 'multi-paxos' }),
    () => cluster.transferLeadership('c'),
    () => cluster.spawn('late', ledgerUrl),
    () => cluster.inspect('c'),
    () => cluster.metrics(),
    () => cluster.faults.restart('a'),
  ];
  for (const call of calls)
    await expect((async () => call())(), String(call)).rejects.toMatchObject({
      code: 'ERR_STOPPED',
      message,
    });
  expect(await cluster.health()).toMatchObject({ status: 'unavailable', problems: [message] });
});

test('a log that is no logger is refused', async () => {
  await expect(startLedger({ log: console.log as unknown as ClusterLogger })).rejects.toThrow(
    'allowed: a logger with the methods debug, info, warn, error',
  );
});
