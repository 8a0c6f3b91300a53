// @module-tag slow
/**
 * After a blocked event loop, Node may deliver an answer before it runs the timers that are overdue. The orders that the
 * services promise must hold anyway, so these tests keep the timers of a client from firing at all.
 */
import type { GroupSource } from '@quorate/cluster';
import { simulateCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { Kv, Locks, Names, serviceStateMachines } from '../../src/index.ts';
import { onCalmCluster, take } from '../calm-cluster.ts';
import { intercepted } from '../intercept.ts';

function withLateTimers(source: GroupSource): { client: GroupSource; stopTimers(): void } {
  const { clock } = source;
  let firesTimers = true;
  const after = (delayMs: number, run: () => void) => clock.after(delayMs, () => firesTimers && run());
  return {
    client: {
      ...intercepted(source, () => undefined),
      clock: {
        nowMs: () => clock.nowMs(),
        wallMs: () => clock.wallMs(),
        defer: (run) => clock.defer(run),
        after,
      },
    },
    stopTimers() {
      firesTimers = false;
    },
  };
}

const [short, long] = [{ ttlMs: 1_000 }, { ttlMs: 60_000 }];

test(
  'the signal of a lock aborts before a waiter gets the lock',
  onCalmCluster(async ({ cluster }) => {
    const { client, stopTimers } = withLateTimers(cluster);
    const { signal } = await (await Locks.open(client, short)).acquire('a');
    const next = (await Locks.open(client, long)).acquire('a');
    stopTimers();
    await next;
    expect(signal.aborted).toBe(true);
  }),
);

test(
  'the signal of a lock aborts before tryAcquire finds the lock free',
  onCalmCluster(async ({ cluster }) => {
    const { client, stopTimers } = withLateTimers(cluster);
    const { signal } = await (await Locks.open(client, short)).acquire('a');
    const other = await Locks.open(client, long);
    await other.acquire('takes the lease');
    stopTimers();
    await cluster.sleep(2_000);
    expect([(await other.tryAcquire('a'))?.name, signal.aborted]).toEqual(['a', true]);
  }),
);

test.each([1, 4])(
  'the signal of a lease aborts before a watch sees its key go, with %i shards',
  async (shards) => {
    await simulateCluster(
      { seed: 1, faults: false, stateMachines: serviceStateMachines },
      async (cluster) => {
        const { client, stopTimers } = withLateTimers(cluster);
        const kv = await Kv.open(client, { shards });
        const lease = await kv.lease(short);
        const { signal } = lease;
        await kv.put('a', 1, { lease });
        const changes = kv.watch('a');
        stopTimers();
        expect([await take(changes, 1), signal.aborted]).toMatchObject([[{ type: 'delete' }], true]);
      },
    );
  },
);

test(
  'a session reports jeopardy, and its lock aborts, before its sequencer is rejected',
  onCalmCluster(async ({ cluster }) => {
    const { client, stopTimers } = withLateTimers(cluster);
    const [primary, server] = [await Names.open(client, short), await Names.open(client, long)];
    const { signal, sequencer } = await primary.lock('/primary', { lockDelayMs: 0 });
    const events = take(primary.watch('/other'), 1);
    stopTimers();
    await cluster.sleep(2_000);
    expect([await server.check(sequencer), signal.aborted]).toEqual([false, true]);
    expect(await events).toMatchObject([{ type: 'jeopardy' }]);
  }),
);

test(
  'the signal of a lock in its lock-delay aborts before a waiter gets the lock',
  onCalmCluster(async ({ cluster }) => {
    const { client, stopTimers } = withLateTimers(cluster);
    const [primary, standby] = [await Names.open(client, short), await Names.open(client, long)];
    const { signal } = await primary.lock('/primary', { lockDelayMs: 6_000 });
    const next = standby.lock('/primary');
    await cluster.faults.isolate('app');
    await cluster.sleep(900);
    stopTimers();
    await cluster.sleep(2_000);
    await cluster.faults.heal();
    expect(signal.aborted).toBe(false);
    await next;
    expect(signal.aborted).toBe(true);
  }),
);
