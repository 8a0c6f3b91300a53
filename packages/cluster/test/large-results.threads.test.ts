// @module-tag slow
/** Results that together are much larger than a message: every caller gets its own. */
import { Cluster } from '@quorate/cluster';
import type { StateMachineDefinition } from '@quorate/consensus';
import { expect, onTestFinished, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { algorithms, eventually, machineUrl } from './running-cluster.ts';

interface Wanted {
  readonly number: number;
  readonly length: number;
}
type Filling = StateMachineDefinition<Wanted, Wanted, Wanted & { readonly text: string }>;

async function start(algorithm: (typeof algorithms)[number]): Promise<Cluster<Filling>> {
  const stateMachine = machineUrl('filling');
  const cluster = await Cluster.start<Filling>({ algorithm, stateMachine, storage: 'memory' });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const burst = Array.from({ length: 4_000 }, (_, number) => ({ number, length: 10_000 }));
const options = { timeoutMs: 30_000 };

test.each(oneInCi(algorithms))('%s: also when its leader is killed on the way', async (algorithm) => {
  const cluster = await start(algorithm);
  await cluster.propose({ number: 0, length: 0 }, options);
  const leader = await eventually('a leader', () => cluster.status().leader);
  const calls = burst.map((wanted) => cluster.propose(wanted, options));
  await cluster.faults.kill(leader);
  const results = await Promise.all(calls);
  expect(results.map(({ number, text }) => ({ number, length: text.length }))).toEqual(burst);
});

test('and so does every query', async () => {
  const cluster = await start('raft');
  const answers = await Promise.all(burst.map((wanted) => cluster.query(wanted, options)));
  expect(answers.map(({ number, text }) => ({ number, length: text.length }))).toEqual(burst);
});
