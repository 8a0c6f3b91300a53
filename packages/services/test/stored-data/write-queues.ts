/**
 * Writes the folder `queues` for later versions to open, after a build: `npx tsx write-queues.ts`. As in `write.ts`, `early` is
 * in snapshots and `late` only in the log. One node keeps it small.
 */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Jobs, Kv } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const task = new URL('../compute/task.mjs', import.meta.url);
const decadesMs = 90 * 365 * 86_400_000;

async function writeAll(jobs: Jobs, kv: Kv, queue: string): Promise<void> {
  const options = (name: string) => ({ id: `${queue}/${name}`, queue, keepMs: decadesMs, retries: 0 });
  await jobs.configure(queue, { concurrency: 2, rateLimit: { max: 100, perMs: decadesMs } });
  await jobs.wait(await jobs.enqueue(task, ['echo', { n: 1 }], options('completed')));
  await jobs.wait(await jobs.enqueue(task, ['throw'], options('failed'))).catch(() => undefined);
  await jobs.enqueue(task, ['echo'], { ...options('delayed'), delayMs: decadesMs });
  await jobs.configure(queue, { paused: true });
  await jobs.cancel(await jobs.enqueue(task, ['echo'], options('cancelled')));
  await kv.transact((t) => jobs.enqueue(task, ['echo', queue], { ...options('waiting'), transaction: t }));
  await jobs.schedule(queue, task, ['echo'], {
    cron: '0 0 1 1 *',
    timezone: 'Europe/Berlin',
    runAt: new Date('2200-01-02'),
  });
  await jobs.schedule('removed', task, ['echo'], { everyMs: decadesMs });
  await jobs.unschedule('removed');
  await jobs.run(task, ['throw'], { id: `${queue}/run`, retries: 0 }).catch(() => undefined);
}

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: join(import.meta.dirname, 'queues', algorithm) };
  await using cluster = await Cluster.start({
    algorithm,
    nodes: 1,
    storage,
    snapshotEveryBytes: 65_536,
    segmentBytes: 4_096,
  });
  const jobs = await Jobs.open(cluster, { concurrency: 1 });
  const kv = await Kv.open(cluster);
  await writeAll(jobs, kv, 'early');
  const snapshots = () =>
    readdirSync(join(storage.directory, 'a', 'snapshots'))
      .filter((name) => name.endsWith('snap'))
      .join();
  for (const before = snapshots(); snapshots() === before; ) await kv.put('filler', 0);
  const early = snapshots().split(',');
  await writeAll(jobs, kv, 'late');
  await cluster.stop();
  for (const name of snapshots().split(','))
    if (!early.includes(name)) rmSync(join(storage.directory, 'a', 'snapshots', name));
}
