// @module-tag slow
/** A node that parks in a stream of writes still obeys the calls that do not ring its bell. */
import { bellBits, threadPump } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { runInPool } from '../src/platform/side-pool.ts';
import { machineUrl, outcomeOf, startCluster } from './running-cluster.ts';

const patient = { timeoutMs: 30_000 };

test('a parked leader can be paused, killed and stopped, and each write counts once', async () => {
  const cluster = await startCluster({ nodes: 3, stateMachine: machineUrl('parking'), storage: 'memory' });
  const counts: unknown[] = [];
  const stream = async (): Promise<void> => {
    for (;;) counts.push(await cluster.propose(null, patient));
  };
  const ended = outcomeOf(stream());
  const parkedLeader = async (): Promise<string> => {
    const waits = async () => Number(await cluster.query(null, patient));
    await expect.poll(waits, { timeout: patient.timeoutMs }).toBeGreaterThan((await waits()) + 10);
    return String(cluster.status().leader);
  };

  const paused = await parkedLeader();
  await cluster.faults.pause(paused);
  await expect.poll(() => cluster.status().leader ?? paused, { timeout: patient.timeoutMs }).not.toBe(paused);
  await cluster.faults.resume(paused);
  await cluster.faults.kill(await parkedLeader());
  await parkedLeader();
  await cluster.stop();

  expect(await ended).toMatch(/ERR_STOPPED|ERR_OUTCOME_UNKNOWN/);
  expect(counts).toEqual(counts.map((_, at) => at + 1));
});

test('a side thread rings the bell of its node when it asks', async () => {
  threadPump.bell.fill(0);
  await runInPool({
    module: 'data:text/javascript,export default (_, link) => [link.ask()]',
    input: null,
    file: undefined,
    signal: new AbortController().signal,
    answer: () => undefined,
    take: () => undefined,
  });
  expect(threadPump.bell[0]).toBe(bellBits.posted);
});
