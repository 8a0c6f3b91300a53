/** Offers a cluster three times its capacity at a fixed rate, and then half of it. */
import type { Cluster } from '@quorate/cluster';
import { pause } from '@quorate/core/internal';
import { openLoop } from '../../measurement/load/loops.ts';
import type { Workload } from '../../measurement/load/workload.ts';
import type { OverloadResult } from '../../measurement/result.ts';

/** The largest value of `--clients`. A session accepts no more calls. */
const outstandingMax = 100_000;
const sampleEveryMs = 100;

export async function measureOverload(
  cluster: Cluster,
  operations: Workload<unknown>,
  { capacityPerSecond, durationMs }: { readonly capacityPerSecond: number; readonly durationMs: number },
): Promise<OverloadResult> {
  const { clock } = cluster;
  const calls = { started: 0, succeeded: 0, lastOkStartMs: 0, lastFailedStartMs: 0 };
  const workload: Workload<{ readonly operation: unknown; readonly startedMs: number }> = {
    next(process) {
      calls.started += 1;
      return { operation: operations.next(process), startedMs: clock.nowMs() };
    },
    ask: ({ operation }) => operations.ask(operation),
    succeeded({ operation, startedMs }, answer) {
      calls.succeeded += 1;
      calls.lastOkStartMs = Math.max(calls.lastOkStartMs, startedMs);
      operations.succeeded(operation, answer);
    },
    failed({ operation, startedMs }, error) {
      calls.lastFailedStartMs = Math.max(calls.lastFailedStartMs, startedMs);
      return operations.failed(operation, error);
    },
  };
  // The loop's meter also counts calls that were due and never started, which the cluster has not seen.
  const loop = { workload, clock, outstandingMax, meter: { record: () => undefined } };
  const memoryBytes = { before: process.memoryUsage.rss(), peak: 0 };
  const offer = async (share: number) => {
    const stop = new AbortController();
    const beganMs = clock.nowMs();
    const ended = openLoop({ ...loop, ratePerSecond: share * capacityPerSecond, signal: stop.signal });
    while (clock.nowMs() < beganMs + durationMs) {
      await pause(clock, Math.min(sampleEveryMs, durationMs));
      memoryBytes.peak = Math.max(memoryBytes.peak, process.memoryUsage.rss());
    }
    stop.abort();
    const endedMs = clock.nowMs();
    return {
      ...calls,
      endedMs,
      seconds: (endedMs - beganMs) / 1_000,
      drained: ended.then(() => clock.nowMs() - endedMs),
    };
  };
  let elections = 0;
  cluster.on('leader', () => (elections += 1));
  const burst = await offer(3);
  await (await offer(0.5)).drained;
  const drainedAfterMs = await burst.drained;
  const { lastOkStartMs, lastFailedStartMs } = calls;
  return {
    capacityPerSecond,
    offeredPerSecond: burst.started / burst.seconds,
    successfulPerSecond: burst.succeeded / burst.seconds,
    elections,
    memoryBytes,
    recoveredAfterMs:
      lastOkStartMs > lastFailedStartMs ? Math.max(0, lastFailedStartMs - burst.endedMs) : null,
    drainedAfterMs,
  };
}
