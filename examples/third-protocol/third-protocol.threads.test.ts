// @module-tag slow
// @module-tag nightly
/** The third protocol passes the whole conformance suite, and runs in a cluster of real threads. */
import { Cluster, type Protocol } from 'quorate';
import { conformanceCases } from 'quorate/conformance';
import { describe, expect, onTestFinished, test } from 'vitest';
import type counter from '../counter/counter.ts';

const algorithm = new URL('../dist/third-protocol/protocol.js', import.meta.url);
const stateMachine = new URL('../dist/counter/counter.js', import.meta.url);
const { default: protocol } = (await import(algorithm.href)) as {
  readonly default: Protocol<unknown, unknown>;
};

describe('the rotating leader conforms', () => {
  for (const { name, run } of conformanceCases(protocol)) test(name, run);
});

async function started(options: { readonly algorithm: string | URL }) {
  const cluster = await Cluster.start<typeof counter>({
    ...options,
    nodes: ['a', 'b', 'c'],
    stateMachine,
    storage: 'memory',
  });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const inTime = { timeoutMs: 20_000 };

test('a cluster runs it, given by its URL, and survives the loss of its leader', async () => {
  const cluster = await started({ algorithm });
  for (let value = 1; value <= 20; value++) expect(await cluster.propose({ add: 1 }, inTime)).toBe(value);
  expect(await cluster.query('value', inTime)).toBe(20);
  expect(cluster.status().algorithm).toBe(algorithm.href);
  const { leader } = cluster.status();
  await cluster.faults.kill(leader ?? 'a');
  expect(await cluster.propose({ add: 1 }, inTime)).toBe(21);
});

test('a running cluster changes to it and back, and counts on', async () => {
  const cluster = await started({ algorithm: 'raft' });
  let value = 0;
  for (const next of [algorithm.href, 'multi-paxos', algorithm.href, 'raft']) {
    expect(await cluster.propose({ add: 1 }, inTime)).toBe(++value);
    await cluster.reconfigure({ algorithm: next });
    expect(await cluster.propose({ add: 1 }, inTime)).toBe(++value);
    expect(cluster.status().algorithm).toBe(next);
  }
});
