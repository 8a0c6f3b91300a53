// @module-tag slow
/** Queries that wait, and state machines that are woken, on a whole cluster. */
import { defineStateMachine, NotYet } from '@quorate/consensus';
import { describe, expect, test } from 'vitest';
import { oneInCi } from '../../core/test/ci-sample.ts';
import { simulateCluster } from '../src/index.ts';

/** A command sets the alarm so many milliseconds ahead; a query waits until it has rung so often. */
function alarm() {
  const seen = { queries: 0 };
  const stateMachine = defineStateMachine<number, number, void, number>({ version: 1 }, () => {
    let state = { atMs: null as number | null, rung: 0 };
    return {
      apply(inMs, { leaseTimeMs }) {
        state.atMs = leaseTimeMs + inMs;
      },
      wakeAtMs: () => state.atMs ?? undefined,
      wake({ notify }) {
        state = { atMs: null, rung: state.rung + 1 };
        notify('rung');
      },
      query(times) {
        seen.queries += 1;
        return state.rung >= times ? state.rung : new NotYet('rung');
      },
      snapshot: () => state,
      restore(saved) {
        state = saved as typeof state;
      },
    };
  });
  return { seen, options: { seed: 1, faults: false, stateMachine } };
}

describe.each(oneInCi(['raft', 'multi-paxos'], 1))('%s', (algorithm) => {
  test('a minute of waiting asks every ten seconds, and ends on time without a command', async () => {
    const { seen, options } = alarm();
    await simulateCluster({ ...options, algorithm }, async (cluster) => {
      await cluster.propose(59_000);
      const beganMs = cluster.clock.nowMs();
      expect(await cluster.query(1, { wait: true })).toBe(1);
      expect(Math.abs(cluster.clock.nowMs() - beganMs - 59_000)).toBeLessThan(30);
    });
    expect(seen.queries).toBe(7);
  });

  test.each(['kill', 'pause', 'isolate'] as const)(
    'after a %s of the leader the next one is asked at once',
    async (fault) => {
      await simulateCluster({ ...alarm().options, algorithm }, async (cluster) => {
        await cluster.propose(3_000);
        const rung = cluster.query(1, { wait: true, consistency: 'session', timeoutMs: 4_500 });
        await cluster.sleep(2_500);
        await cluster.faults[fault](await cluster.leader());
        expect(await rung).toBe(1);
      });
    },
  );

  test('ten changes of leader together delay a deadline by less than a second', async () => {
    await simulateCluster({ ...alarm().options, algorithm }, async (cluster) => {
      await cluster.propose(30_000);
      let dueMs = cluster.clock.nowMs() + 30_000;
      for (let kills = 0; kills < 10; kills++) {
        await cluster.sleep(2_000 + 97 * kills);
        const leader = await cluster.leader();
        const killedMs = cluster.clock.nowMs();
        await cluster.faults.kill(leader);
        await cluster.leader();
        dueMs += cluster.clock.nowMs() - killedMs;
        await cluster.faults.restart(leader);
      }
      await cluster.query(1, { wait: true });
      expect(cluster.clock.nowMs() - dueMs).toBeLessThan(1_000);
    });
  });

  test('a new leader takes a command before it has been asked all that waits', async () => {
    const { seen, options } = alarm();
    await simulateCluster({ ...options, algorithm }, async (cluster) => {
      await cluster.propose(60_000);
      const all = Promise.all(Array.from({ length: 10_000 }, () => cluster.query(1, { wait: true })));
      await cluster.sleep(2_000);
      seen.queries = 0;
      await cluster.faults.kill(await cluster.leader());
      await cluster.propose(2_000);
      expect(seen.queries).toBeLessThan(5_000);
      expect(new Set(await all)).toEqual(new Set([1]));
    });
  });

  test('who gives up is told why, and the replica forgets the query', async () => {
    const { seen, options } = alarm();
    await simulateCluster({ ...options, algorithm }, async (cluster) => {
      await cluster.propose(3_000);
      const abort = new AbortController();
      cluster.clock.after(1_000, () => abort.abort());
      await expect(cluster.query(1, { wait: true, signal: abort.signal })).rejects.toMatchObject({
        code: 'ERR_ABORTED',
      });
      await expect(cluster.query(1, { wait: true, timeoutMs: 1_000 })).rejects.toMatchObject({
        code: 'ERR_ASK_TIMEOUT',
      });
      await expect(cluster.query(1)).rejects.toThrow('{ wait: true }');
      await cluster.sleep(2_000);
    });
    expect(seen.queries).toBe(3);
  });

  test('a follower that gets a snapshot instead of the entries answers those who wait there', async () => {
    await simulateCluster(
      { ...alarm().options, algorithm, tuning: { snapshotEveryBytes: 1_024 } },
      async (cluster) => {
        await cluster.propose(1_500);
        const leader = await cluster.leader();
        const node = cluster.nodes.find((other) => other !== leader) as string;
        const rung = cluster.query(1, { wait: true, node, timeoutMs: 8_000 });
        await cluster.sleep(1_000);
        await cluster.faults.isolate(node);
        await cluster.query(1, { wait: true });
        for (let count = 0; count < 100; count++) await cluster.propose(60_000);
        await cluster.faults.heal();
        expect(await rung).toBe(1);
      },
    );
  });
});
