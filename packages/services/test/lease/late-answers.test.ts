// @module-tag slow
/**
 * A holder counts its time from the sending of a grant or a renewal, because the answer can take any time. Here one answer
 * is late, and nothing renews the lease after it.
 */
import type { GroupSource } from '@quorate/cluster';
import { clockRateRatioMax } from '@quorate/consensus';
import type { Clock } from '@quorate/core';
import { describe, expect, test } from 'vitest';
import { type Command, commandKind } from '../../src/format/message.ts';
import { Kv, Locks, Names } from '../../src/index.ts';
import { type Opened, onCalmCluster, take } from '../calm-cluster.ts';
import { intercepted } from '../intercept.ts';

const ttlMs = 1_000;

/** With a faster clock, the margin for the rates of clocks would hide most of a delay. */
function slowest(clock: Clock): Clock {
  return {
    nowMs: () => clock.nowMs() / clockRateRatioMax,
    wallMs: () => clock.wallMs(),
    defer: (run) => clock.defer(run),
    after: (delayMs, run) => clock.after(delayMs * clockRateRatioMax, run),
  };
}

/** Leases have sessions of their own, which `intercepted` leaves alone. */
function withLateAnswer(cluster: Opened['cluster'], lateKind: number, lateMs: number): GroupSource {
  const source = intercepted(cluster, () => undefined);
  let wasLate = false;
  async function propose(command: Command, send: () => Promise<unknown>): Promise<unknown> {
    if (wasLate && command[0] === commandKind.renew) return new Promise(() => {});
    if (wasLate || command[0] !== lateKind) return send();
    wasLate = true;
    return send().finally(() => cluster.sleep(lateMs));
  }
  return {
    ...source,
    clock: slowest(source.clock),
    async openGroup(name, options) {
      const group = await source.openGroup(name, options);
      function session(sessionName?: string) {
        const own = group.session(sessionName);
        return {
          propose: (command: Command, limits: object) => propose(command, () => own.propose(command, limits)),
        };
      }
      return { ...group, session } as never;
    },
  };
}

/** `lost` resolves when another client has seen the end of the lease. */
type Holder = (
  client: GroupSource,
  others: Opened,
) => Promise<{ signal: AbortSignal; lost: Promise<unknown> }>;

const holders: Record<string, Holder> = {
  async 'a lease of keys'(client, others) {
    const kv = await Kv.open(client);
    const lease = await kv.lease({ ttlMs });
    await kv.put('a', 1, { lease });
    return { signal: lease.signal, lost: take(others.kv.watch('a'), 1) };
  },
  async 'a lock'(client, others) {
    const { signal } = await (await Locks.open(client, { ttlMs })).acquire('a');
    return { signal, lost: others.locks.acquire('a') };
  },
  async 'the lock of a session'(client, others) {
    const { signal } = await (await Names.open(client, { ttlMs })).lock('/a', { lockDelayMs: 0 });
    return { signal, lost: others.names.lock('/a') };
  },
};

describe.each(Object.entries(holders))('the signal of %s aborts before another sees its end', (_, hold) => {
  test.for([
    ['grant', 300],
    ['grant', 1_500],
    ['renew', 300],
    ['renew', 600],
    ['renew', 1_500],
  ] as const)('if the answer to %s is %i ms late', ([kind, lateMs]) =>
    onCalmCluster(async (others) => {
      const { signal, lost } = await hold(withLateAnswer(others.cluster, commandKind[kind], lateMs), others);
      expect(signal.aborted).toBe(false);
      await lost;
      expect(signal.aborted).toBe(true);
    })(),
  );
});
