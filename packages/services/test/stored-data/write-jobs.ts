/**
 * Writes the folder `jobs` for later versions to open, after a build: `npx tsx write-jobs.ts`. As in `write.ts`, `early` is in
 * snapshots and `late` only in the log. One node keeps it small.
 */
import { join } from 'node:path';
import { Jobs, Kv } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const task = new URL('../compute/task.mjs', import.meta.url);

async function writeAll(jobs: Jobs, part: string): Promise<void> {
  const key = `${part}/signed`;
  await jobs.run(task, ['sign', { key, durationMs: 0 }], { id: key });
  await jobs.run(task, ['throw'], { id: `${part}/failed`, retries: 0 }).catch(() => undefined);
  const unfinished = { key: `${part}/unfinished`, durationMs: 1_500 };
  await new Promise((onProgress) => {
    jobs.run(task, ['sign', unfinished], { id: unfinished.key, onProgress }).catch(() => undefined);
  });
}

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: join(import.meta.dirname, 'jobs', algorithm) };
  await using cluster = await Cluster.start({
    algorithm,
    nodes: 1,
    storage,
    snapshotEveryBytes: 16_384,
    segmentBytes: 4_096,
  });
  const jobs = await Jobs.open(cluster, { concurrency: 2, ttlMs: 1_000 });
  const kv = await Kv.open(cluster);
  await Promise.all([1, 2].map(() => jobs.run(task, ['compute', 500])));
  await writeAll(jobs, 'early');
  await kv.put('filler', 'x'.repeat(16_384));
  await jobs.run(task, ['compute', 100]);
  await writeAll(jobs, 'late');
  for (const part of ['early', 'late'])
    if ((await kv.get(`${part}/unfinished`)) !== undefined)
      throw new Error('the machine is too busy: try again');
}
