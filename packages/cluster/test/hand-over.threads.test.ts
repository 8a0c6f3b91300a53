// @module-tag slow
/** The hand-over of a service actor, the controller, and the options of a change of members. */
import { type ChangeProgress, type HandOver, registerService } from '@quorate/cluster';
import { expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { untilPasses } from './platforms/waiting.ts';
import { ledgerUrl, machineUrl, startCluster, startLedger, temporaryDirectory } from './running-cluster.ts';

const visits = machineUrl('visits-actor');
const patient = { timeoutMs: 20_000 };

test('each phase is awaited while the nodes that leave still run', { realInCi: true }, async () => {
  const cluster = await startLedger();
  const seen: string[] = [];
  const progress: ChangeProgress[] = [];
  const actors = await cluster.spawn('visits', visits, {
    ...patient,
    async handOver({ phase, leaving, members, onProgress }) {
      for (const node of leaving) await actors.at(node).ask('visit', patient);
      seen.push(`${phase} [${leaving}] to [${members}], running [${actors.nodes.toSorted()}]`);
      if (phase === 'copy') expect(actors.voters).toEqual(['a', 'b', 'c']);
      onProgress(1, 2);
    },
  });
  await cluster.reconfigure({ members: ['b', 'c', 'd'] }, { onProgress: (one) => progress.push(one) });
  await cluster.replace('b');
  await cluster.reconfigure({ algorithm: 'multi-paxos' });
  expect(seen).toEqual([
    'copy [a] to [b,c,d], running [a,b,c,d]',
    'leave [a] to [b,c,d], running [a,b,c,d]',
    'fill [] to [b,c,d], running [b,c,d]',
    'leave [b] to [c,d], running [b,c,d]',
    'fill [] to [b,c,d], running [b,c,d]',
  ]);
  expect(progress).toContainEqual({ phase: 'copy', name: 'visits', done: 1, total: 2 });
  expect(progress).toContainEqual(expect.objectContaining({ phase: 'catch-up', name: '0' }));
});

test('a step that rejects or stalls keeps the nodes, unless the change is forced', async () => {
  const cluster = await startLedger({ storage: { directory: temporaryDirectory() } });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  let step = (_: HandOver): Promise<void> => Promise.reject(new Error('the disk is full'));
  const actors = await cluster.spawn('visits', visits, { ...patient, handOver: (given) => step(given) });
  const withoutA = { members: ['b', 'c', 'd'] };
  await expect(cluster.reconfigure(withoutA)).rejects.toMatchObject({
    code: 'ERR_DATA_LOST',
    message: expect.stringContaining('visits cannot hand over the data of a: the disk is full'),
    details: { option: 'force' },
  });
  expect(actors.nodes).toEqual(['a', 'b', 'c']);

  const signals: AbortSignal[] = [];
  step = ({ signal }) => new Promise(() => signals.push(signal));
  await expect(cluster.replace('a', { stallTimeoutMs: 2_000 })).rejects.toThrow(/no progress for 2000 ms/);
  await untilPasses(() => expect(signals.map(({ aborted }) => aborted)).toEqual([true]));

  step = async ({ phase }) => {
    if (phase === 'leave') throw new Error('not yet');
  };
  await expect(cluster.reconfigure(withoutA)).rejects.toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN' });
  expect([cluster.status().members, actors.nodes.toSorted()]).toEqual([
    withoutA.members,
    ['a', 'b', 'c', 'd'],
  ]);

  step = ({ phase }) => (phase === 'leave' ? new Promise(() => undefined) : Promise.resolve());
  await cluster.reconfigure(withoutA, { force: true, stallTimeoutMs: 6_000 });
  expect(actors.nodes).toEqual(withoutA.members);
  expect(warnings.join()).toContain('visits has not handed over the data of a, and the change is forced');
});

test('wrong options are rejected before anything changes', async () => {
  const cluster = await startLedger({ nodes: 1 });
  for (const options of [{ force: 1 }, { onProgress: 'log' }, { stallTimeoutMs: 0 }, { forced: true }]) {
    const rejected = { code: 'ERR_OPTION_INVALID', details: { option: Object.keys(options)[0] } };
    await expect(cluster.reconfigure({ members: ['b'] }, options as never)).rejects.toMatchObject(rejected);
    await expect(cluster.replace('a', options as never)).rejects.toMatchObject(rejected);
  }
  await expect(cluster.spawn('visits', visits, { handOver: 1 as never })).rejects.toThrow(/handOver/);
});

test('the controller runs a service while its group exists, also one that is registered after the start', async () => {
  const options = {
    nodes: 1,
    storage: { directory: temporaryDirectory() },
    stateMachines: { ledger: ledgerUrl },
  };
  const first = await startCluster(options);
  await first.openGroup('controlled', { stateMachine: 'ledger', ...patient }).finally(() => first.stop());

  await using cluster = await startCluster(options);
  const signals: AbortSignal[] = [];
  registerService('controlled', async (_, signal) => {
    signals.push(signal);
    return { problems: async () => ['a copy is missing'] };
  });
  await untilPasses(() => expect(signals).toHaveLength(1), 20_000);
  expect(await cluster.health(patient)).toMatchObject({
    status: 'degraded',
    problems: ['a copy is missing'],
  });
  await cluster.removeGroup('controlled', patient);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  await cluster.openGroup('controlled', { stateMachine: 'ledger', ...patient });
  await cluster.stop();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
});
