// @module-tag slow
/** Changes of members that were left unfinished in one directory. `stored-data/write-mid-change.mjs` describes the fixture. */
import { join } from 'node:path';
import type { Cluster } from '@quorate/cluster';
import { expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { platform } from './platforms/test-platform.ts';
import { eventually, type Ledger, startLedger, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 30_000 };

async function startInMidChange(shared = false): Promise<Cluster<Ledger>> {
  const directory = join(temporaryDirectory(), 'data');
  await platform.files.copyStored(join(import.meta.dirname, 'stored-data', 'mid-change'), directory);
  return startLedger({ groups: 2, storage: { directory, shared } });
}

async function expectSettledOn(cluster: Cluster<Ledger>, members: readonly string[]): Promise<void> {
  expect(Object.keys(cluster.status().nodes).sort()).toEqual(members);
  for (const group of [cluster.group(0), cluster.group(1)]) {
    expect(group.status().members).toEqual(members);
    for (const node of members) expect(await group.query('all', { node, ...patient })).toEqual([['old', 1]]);
  }
  await eventually('the health is ok', async () => (await cluster.health()).status === 'ok');
}

async function expectFinishedOn(cluster: Cluster<Ledger>, members: readonly string[]): Promise<void> {
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await eventually('the change is finished', () => warnings.join().includes('has been finished'), 60_000);
  expect(cluster.group(1).status().members).toEqual(members);
  expect(warnings.join()).toMatch(/Call reconfigure\(\{\}\) to stop [cd]/);
  await cluster.reconfigure({}, patient);
  await expectSettledOn(cluster, members);
}

test('a change that left group 1 ahead of group 0 can be repeated', { realInCi: true }, async () => {
  const cluster = await startInMidChange();
  await cluster.reconfigure({ members: ['a', 'd'] }, patient);
  await expectSettledOn(cluster, ['a', 'd']);
});

async function groupAheadInSharedDirectory(): Promise<void> {
  const cluster = await startInMidChange(true);
  const isReported = async () =>
    (await cluster.health()).problems.join().includes('d is not a member, but has a vote in group 1');
  await Promise.all([
    expectFinishedOn(cluster, ['a', 'b', 'c']),
    eventually('the health names d', isReported),
  ]);
}

async function abortedAfterGroup0(): Promise<void> {
  const cluster = await startLedger({ groups: 2 });
  for (const group of [0, 1]) await cluster.group(group).propose('old', patient);
  const members = ['a', 'b', 'd'];
  const caller = new AbortController();
  cluster.on('leader', () => cluster.status().epoch > 1 && caller.abort());
  await expect(cluster.reconfigure({ members }, { signal: caller.signal })).rejects.toMatchObject({
    code: 'ERR_OUTCOME_UNKNOWN',
  });
  expect(cluster.group(1).status().members).toEqual(['a', 'b', 'c']);
  await expectFinishedOn(cluster, members);
}

// The cases run side by side, because each waits 10 s until its change counts as abandoned.
test('without a caller, all groups follow group 0', { timeout: 120_000 }, async () => {
  await Promise.all([groupAheadInSharedDirectory(), abortedAfterGroup0()]);
});

test('a change is not called finished while a group without a leader needs the old member', {
  timeout: 240_000,
}, async () => {
  const cluster = await startLedger({ groups: 3, storage: { directory: temporaryDirectory() } });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  // With this quorum, group 2 cannot elect a leader while c is down.
  await cluster.group(2).reconfigure({ algorithm: 'multi-paxos', acceptQuorum: 1 }, patient);
  await cluster.group(2).transferLeadership('c', patient);
  const caller = new AbortController();
  cluster.on('leader', () => cluster.status().epoch > 1 && caller.abort());
  await expect(cluster.reconfigure({ members: ['a', 'b'] }, { signal: caller.signal })).rejects.toThrow();
  await cluster.faults.kill('c');
  await eventually('group 1 follows', () => cluster.group(1).status().members.length === 2, 60_000);
  // This call gets its turn when the finisher has ended.
  await cluster.group(0).reconfigure({}, patient);
  expect(cluster.group(2).status().members).toContain('c');
  expect(warnings.join()).not.toContain('has been finished');

  await cluster.faults.restart('c');
  await eventually('the change is finished', () => warnings.join().includes('has been finished'), 60_000);
  expect(cluster.group(2).status().members).toEqual(['a', 'b']);
});
