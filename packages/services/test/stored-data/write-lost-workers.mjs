/**
 * A build of 0.5.0 has written the folder `jobs-0.5.0` with this. Its snapshot and its log each have an unexpired result
 * of `run`, and three jobs that have lost their workers together: those of the snapshot nine times, and the others twice.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Jobs } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { writer } from './release-task.mjs';

const storage = { directory: join(import.meta.dirname, 'jobs-0.5.0') };
const task = new URL('./release-task.mjs', import.meta.url);
const patient = { timeoutMs: 600_000 };
const ttlMs = 2_000;
writer.release = '0.5.0';

async function write(part, losses, hangingJobs) {
  const cluster = await Cluster.start({ nodes: 1, storage, segmentBytes: 32_768 });
  const jobs = await Jobs.open(cluster, { ...patient, threads: false, ttlMs });
  await jobs.run(task, 'return', { ...patient, id: `${part}-result` });
  for (const id of [`${part}-1`, `${part}-2`]) await jobs.enqueue(task, 'hang', { ...patient, id });
  jobs.run(task, 'hang', { ...patient, id: `${part}-run` }).catch(() => undefined);
  for (let lost = 0; lost <= losses; lost++) {
    while (writer.hanging < hangingJobs) await sleep(50);
    writer.hanging = 0;
    // A blocked event loop cannot renew the lease.
    if (lost < losses) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3 * ttlMs);
  }
  await jobs.close({ drainMs: 0 });
  return cluster;
}

await (await write('snapshot', 7, 3)).stop();
await write('log', 2, 6);
// Stopping the cluster would write another snapshot. The lock files that remain are not stored.
process.exit();
