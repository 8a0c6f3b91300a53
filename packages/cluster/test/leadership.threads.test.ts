// @module-tag slow
/** When a leader dies, hangs or is cut off, the others continue, and no read returns old data. */
import type { Cluster } from '@quorate/cluster';
import { describe, expect } from 'vitest';
import { test } from './platforms/both-platforms.ts';
import { nowMs, sleep } from './platforms/waiting.ts';
import {
  algorithms,
  countsOf,
  freshIds,
  type Ledger,
  leaderOf,
  nodeIs,
  sharedLedger,
  startLedger,
  temporaryDirectory,
  withOutstanding,
} from './running-cluster.ts';

const timeoutMs = 20_000;
/** Many times the duration of an election here, because the machine may be busy. */
const electionMs = 5_000;

/** The codes of a proposal without a decision; none of them says that it failed. */
const noQuorum = { code: expect.stringMatching(/^ERR_(NO_QUORUM|OUTCOME_UNKNOWN)$/) };

const othersThan = (cluster: Cluster<Ledger>, node: string): string[] =>
  Object.keys(cluster.status().nodes).filter((name) => name !== node);

describe.each(algorithms)('%s', (algorithm) => {
  test('a leader that is killed under load is replaced, and the load goes on', async () => {
    const cluster = await startLedger({ algorithm, storage: { directory: temporaryDirectory() } });
    const heard: string[] = [];
    cluster.on('leader', ({ node }) => heard.push(`${node} leads`));
    cluster.on('node-down', ({ node, reason }) => heard.push(`${node} down: ${reason}`));
    const leader = await leaderOf(cluster);
    const ids = freshIds(3_000);
    let killedAtMs = Number.POSITIVE_INFINITY;
    let firstAfterMs = Number.POSITIVE_INFINITY;
    await withOutstanding(ids, 64, async (id) => {
      if (id === ids[1_000]) {
        await cluster.faults.kill(leader);
        killedAtMs = nowMs();
      }
      const isAfter = nowMs() > killedAtMs;
      await cluster.propose(id, { timeoutMs });
      if (isAfter) firstAfterMs = Math.min(firstAfterMs, nowMs());
    });
    expect(firstAfterMs - killedAtMs).toBeLessThan(electionMs);
    const successor = await leaderOf(cluster, leader);
    expect(heard).toContain(`${leader} down: killed`);
    // The other nodes may hear of the dead thread, and elect a leader, before the app's thread does.
    expect(heard.findLast((news) => news.endsWith(' leads'))).toBe(`${successor} leads`);
    const counts = await countsOf(cluster);
    expect(ids.filter((id) => counts.get(id) !== 1)).toEqual([]);
  });

  test.each([true, false])(
    'with peer-down notices %s, a killed leader is replaced',
    { realInCi: algorithm === 'raft' },
    async (peerDownHints) => {
      const [shortestMs, longestMs] = [1_500, 3_000];
      const cluster = await startLedger({
        algorithm,
        peerDownHints,
        storage: { directory: temporaryDirectory() },
        electionTimeoutMs: [shortestMs, longestMs],
      });
      const leader = await leaderOf(cluster);
      await cluster.propose('before', { timeoutMs });
      const killedAtMs = nowMs();
      await cluster.faults.kill(leader);
      await cluster.propose('after', { timeoutMs });
      const awayMs = nowMs() - killedAtMs;
      // With a heartbeat every 50 ms, the followers had waited for a while already.
      if (peerDownHints) expect(awayMs).toBeLessThan(shortestMs / 2);
      else expect(awayMs).toBeGreaterThan(shortestMs / 2);
    },
  );
});

describe.each(algorithms)('%s, in a partition', (algorithm) => {
  const shared = sharedLedger({ algorithm });

  test('a leader that is cut off is replaced, steps down, and follows once the cut is healed', async () => {
    const cluster = await shared();
    const old = await leaderOf(cluster);
    await cluster.propose('before', { timeoutMs });
    await cluster.faults.partition([[old], othersThan(cluster, old)]);
    await leaderOf(cluster, old);
    await cluster.propose('meanwhile', { timeoutMs });
    await nodeIs(cluster, old, ({ role }) => role !== 'leader');
    expect(await cluster.query({ id: 'meanwhile' }, { timeoutMs })).toBe(1);
    const behind = cluster.status().nodes[old]?.appliedIndex ?? 0;

    await cluster.faults.heal();
    await nodeIs(cluster, old, ({ role, appliedIndex }) => role === 'follower' && appliedIndex > behind);
    expect(await cluster.query({ id: 'meanwhile' }, { timeoutMs })).toBe(1);
  });

  test('without a majority nothing is acknowledged, and calls end at their deadline', async () => {
    const cluster = await shared();
    const leader = await leaderOf(cluster);
    const { size } = await countsOf(cluster);
    await cluster.propose('with a majority', { timeoutMs });
    await cluster.faults.partition([['a'], ['b'], ['c']]);
    await nodeIs(cluster, leader, ({ role }) => role !== 'leader');
    const began = nowMs();
    const proposal = cluster.propose('nowhere', { timeoutMs: 300 });
    const query = cluster.query('size', { timeoutMs: 300 });
    await expect(proposal).rejects.toMatchObject(noQuorum);
    await expect(query).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    expect(nowMs() - began).toBeLessThan(300 + electionMs);
    expect(await cluster.query('size', { consistency: 'session', timeoutMs })).toBe(size + 1);

    await cluster.faults.heal();
    expect(await cluster.propose('after', { timeoutMs })).toMatchObject({ id: 'after' });
  });
});

describe.each(algorithms)('%s', (algorithm) => {
  test('a leader that is cut off answers reads under its lease, but does not count as healthy', async () => {
    const cluster = await startLedger({ algorithm, nodes: 2, electionTimeoutMs: [4_000, 4_100] });
    await cluster.propose('before', { timeoutMs });
    await cluster.query('size', { timeoutMs });
    await cluster.faults.partition([['a'], ['b']]);
    expect(await cluster.query('size', { timeoutMs })).toBe(1);
    expect((await cluster.health({ timeoutMs: 200 })).status).toBe('unavailable');
  });

  test('a leader whose thread hangs is replaced; when it goes on it answers no read from its past', {
    realInCi: algorithm === 'multi-paxos',
  }, async () => {
    // The timeout is so long that nobody has stepped down when the old leader stops.
    const cluster = await startLedger({ algorithm, nodes: 5, electionTimeoutMs: [400, 800] });
    const old = await leaderOf(cluster);
    await cluster.propose('before', { timeoutMs });
    // It is cut off as well, so that it hears nothing when it continues.
    await cluster.faults.partition([[old], othersThan(cluster, old)]);
    await cluster.faults.pause(old);
    expect(cluster.status().nodes[old]?.role).toBe('leader');
    const next = await leaderOf(cluster, old);
    await cluster.propose('meanwhile', { timeoutMs });

    // Now the app reaches only the node that hangs and still believes that it leads.
    const rest = othersThan(cluster, old).filter((node) => node !== next);
    for (const node of rest) await cluster.faults.link({ from: node, to: 'app', partitioned: true });
    await cluster.faults.kill(next);
    const reads: Promise<unknown>[] = [];
    // Without a known leader, each read asks another node, and one of them is the node that hangs.
    for (let read = 0; read < 10; read++) {
      reads.push(cluster.query({ id: 'meanwhile' }, { timeoutMs }));
      await sleep(0);
    }
    await expect(cluster.query('size', { timeoutMs: 150 })).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });
    await cluster.faults.resume(old);
    await nodeIs(cluster, old, ({ role }) => role !== 'leader');
    await cluster.faults.heal();
    expect(await Promise.all(reads)).toEqual(reads.map(() => 1));
    await nodeIs(cluster, old, ({ role }) => role === 'follower');
  });

  test('heal ends every fault but death', async () => {
    const cluster = await startLedger({ algorithm, nodes: 5, storage: { directory: temporaryDirectory() } });
    const leader = await leaderOf(cluster);
    const [hung, slow, cut, dead] = othersThan(cluster, leader) as [string, string, string, string];
    await cluster.faults.kill(dead);
    await cluster.faults.pause(hung);
    cluster.faults.disk(slow, { hang: true });
    await cluster.faults.partition([[cut], [leader, hung, slow, dead]]);
    await expect(cluster.propose('stuck', { timeoutMs: 300 })).rejects.toMatchObject(noQuorum);
    await cluster.faults.heal();
    await cluster.propose('after', { timeoutMs });
    const { commitIndex } = cluster.status().nodes[await leaderOf(cluster)] as { commitIndex: number };
    for (const node of [hung, slow, cut]) {
      await nodeIs(cluster, node, ({ role, appliedIndex }) => role !== 'down' && appliedIndex >= commitIndex);
    }
    expect(cluster.status().nodes[dead]?.role).toBe('down');
    expect((await countsOf(cluster)).get('after')).toBe(1);
  });
});

test('a node that kept its data in memory does not come back blank', async () => {
  const cluster = await startLedger();
  await leaderOf(cluster);
  await cluster.faults.kill('b');
  await expect(cluster.faults.restart('b')).rejects.toMatchObject({ code: 'ERR_LOG_CORRUPT' });
  await cluster.propose('two are enough', { timeoutMs });
});

test('faults name the nodes that there are', async () => {
  const cluster = await startLedger({ nodes: 1 });
  const refusal = { code: 'ERR_OPTION_INVALID', details: { option: 'node', value: '"z"' } };
  await expect(cluster.faults.kill('z')).rejects.toMatchObject(refusal);
  await expect(cluster.faults.partition([['a'], ['z']])).rejects.toMatchObject(refusal);
  await expect(cluster.faults.link({ from: 'z', to: 'app' })).rejects.toMatchObject(refusal);
  expect(() => cluster.faults.disk('z', {})).toThrowError(/option node: "z"/);
});
