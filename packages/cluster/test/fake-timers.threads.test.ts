// @module-tag slow
/** A cluster uses the real timers while a test of the app has replaced them by fake ones. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { leaderOf, startLedger } from './running-cluster.ts';

test('calls, reconfigurations and deadlines work while the fake timers of the app stand still', async () => {
  const cluster = await startLedger({ nodes: 3 });
  const leader = await leaderOf(cluster);
  onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers();
  expect(await cluster.propose('one')).toMatchObject({ position: 1 });
  expect(await cluster.query('size')).toBe(1);
  expect(await cluster.reconfigure({ algorithm: 'multi-paxos' }, { timeoutMs: 30_000 })).toBe(2);
  const others = cluster.status().members.filter((node) => node !== leader);
  await Promise.all(others.map((node) => cluster.faults.kill(node)));
  await expect(cluster.propose('two', { timeoutMs: 100 })).rejects.toMatchObject({
    code: expect.stringMatching(/^ERR_(OUTCOME_UNKNOWN|NO_QUORUM)$/),
  });
  await cluster.stop();
});
