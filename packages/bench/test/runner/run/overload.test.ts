/** The figures of `run --overload`, for a server with a known capacity in simulated time. */
import { EventEmitter } from 'node:events';
import type { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import type { Workload } from '../../../src/measurement/load/workload.ts';
import { overloadFault } from '../../../src/output/terminal/overload-text.ts';
import { measureOverload } from '../../../src/runner/run/measure-overload.ts';

/** The server takes 100 ms for a call, and rejects one that would wait for longer than `queueMsMax`. Callers wait for 2 s. */
async function measure(queueMsMax: number, electsAtMs?: number) {
  const world = new World({ seed: 1 });
  const { clock } = world.machine('a').spawn();
  const cluster = Object.assign(new EventEmitter(), { clock });
  if (electsAtMs !== undefined) clock.after(electsAtMs, () => cluster.emit('leader'));
  let freeAtMs = 0;
  const workload: Workload<null> = {
    next: () => null,
    async ask() {
      if (freeAtMs - clock.nowMs() > queueMsMax) throw new Error('refused');
      freeAtMs = Math.max(freeAtMs, clock.nowMs()) + 100;
      const waitMs = freeAtMs - clock.nowMs();
      await world.sleep(Math.min(waitMs, 2_000));
      if (waitMs > 2_000) throw new Error('too late');
    },
    succeeded: () => undefined,
    failed: () => 'failed',
  };
  const measured = measureOverload(cluster as unknown as Cluster, workload, {
    capacityPerSecond: 10,
    durationMs: 3_000,
  });
  return world.complete('the burst', measured).finally(() => world.end());
}

test('a server that refuses work keeps its rate and recovers at once', async () => {
  const result = await measure(500);
  expect([result.offeredPerSecond, result.successfulPerSecond].map(Math.round)).toEqual([30, 10]);
  expect(result.recoveredAfterMs).toBeLessThan(100);
  expect(overloadFault(result)).toBeUndefined();
});

test('a server that queues everything fails the run', async () => {
  const result = await measure(Number.POSITIVE_INFINITY);
  expect(result.recoveredAfterMs).toBeNull();
  expect(overloadFault(result)).toContain('calls still failed');
});

test('an election fails the run', async () => {
  expect(overloadFault(await measure(500, 1_000))).toContain('elected');
});
