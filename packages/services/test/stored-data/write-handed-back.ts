/**
 * Writes the folder `handed-back` for later versions to open, after a build: `npx tsx write-handed-back.ts`. Its log has the
 * queue commands of version 4, and it has no snapshot.
 */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Jobs } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const directory = join(import.meta.dirname, 'handed-back', 'raft');
const options = { timeoutMs: 60_000, keepMs: 90 * 365 * 86_400_000 };
const task = new URL('../compute/task.mjs', import.meta.url);

const cluster = await Cluster.start({ nodes: 1, storage: { directory }, segmentBytes: 4_096 });
const jobs = await Jobs.open(cluster, { concurrency: 1, timeoutMs: 60_000 });
await jobs.enqueue(task, ['echo'], { ...options, id: 'cancelled', delayMs: options.keepMs });
await jobs.cancelAll({ queue: 'default', state: 'delayed' });
await jobs.enqueue(new URL('../compute/no-task.mjs', import.meta.url), null, { ...options, id: 'waiting' });
await jobs.wait(await jobs.enqueue(task, ['echo'], { ...options, id: 'completed' }));
await jobs.close();
await cluster.stop();
const snapshots = join(directory, 'a', 'snapshots');
for (const name of readdirSync(snapshots)) rmSync(join(snapshots, name));
