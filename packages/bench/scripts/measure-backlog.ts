/**
 * What a backlog costs, after a build: `npx tsx packages/bench/scripts/measure-backlog.ts [JOBS]`. It enqueues and completes the same number of jobs
 * behind a thousand, and behind a million, that are waiting or delayed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/consensus';
import { Jobs } from '@quorate/services';

const task = new URL('../../services/test/compute/task.mjs', import.meta.url);
const patient = { timeoutMs: 120_000 };
const measured = 20_000;

async function repeat(count: number, step: (at: number) => Promise<unknown>): Promise<string> {
  const [beganMs, cpu] = [performance.now(), process.cpuUsage()];
  let next = 0;
  const lanes = Array.from({ length: 1_024 }, async () => {
    while (next < count) await step(next++);
  });
  await Promise.all(lanes);
  const { user, system } = process.cpuUsage(cpu);
  return `${Math.round((1_000 * count) / (performance.now() - beganMs))}/s, ${Math.round((user + system) / count)} µs of CPU each`;
}

/** The share of one core, once the last snapshots have been written. */
async function idleCpu(): Promise<string> {
  const percents: number[] = [];
  while (percents.length < 5 || (percents.length < 60 && median(percents) > 3)) {
    const cpu = process.cpuUsage();
    await sleep(1_000);
    const { user, system } = process.cpuUsage(cpu);
    percents.push((user + system) / 10_000);
  }
  return `${median(percents).toFixed(1)} % after ${percents.length} s`;
}

const median = (values: readonly number[]): number => values.slice(-5).sort((a, b) => a - b)[2] as number;

const directory = mkdtempSync(join(tmpdir(), 'quorate-backlog-'));
try {
  await using cluster = await Cluster.start({ nodes: 3, storage: { directory } });
  await using producer = await Jobs.open(cluster, { work: [] });
  let backlog = 0;
  for (const wanted of [0, 1_000, Number(process.argv[2] ?? 1_000_000)]) {
    const optionsOf = (at: number) => ({ ...patient, priority: -1, delayMs: at % 2 && 86_400_000 + at });
    await repeat(wanted - backlog, (at) => producer.enqueue(task, ['echo', at], optionsOf(at)));
    backlog = wanted;
    const ids: string[] = [];
    const enqueued = await repeat(measured, async (at) =>
      ids.push(await producer.enqueue(task, ['echo', at], patient)),
    );
    const worker = await Jobs.open(cluster, { work: ['default'] });
    const completed = await repeat(measured, (at) => producer.wait(ids[at] as string));
    await worker.close();
    const memory = `${Math.round(process.memoryUsage.rss() / 2 ** 20)} MiB`;
    // The first round only warms up.
    if (wanted === 0) continue;
    console.log(
      `behind ${wanted}: enqueued ${enqueued}; completed ${completed}; ${memory}; idle ${await idleCpu()}`,
    );
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
