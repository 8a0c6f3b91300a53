/**
 * Writes data for later versions to open: `node write-available.mjs`, in a built checkout. `backup-2` is a backup of
 * format 2 with keys of `AvailableKv`. `restored-2` was restored from it, and has not been started.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { AvailableKv } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';

const [backup, directory] = ['backup-2', 'restored-2'].map((name) => join(import.meta.dirname, name));
for (const folder of [backup, directory]) rmSync(folder, { recursive: true, force: true });

const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
const available = await AvailableKv.open(cluster, { timeoutMs: 30_000 });
for (const value of [null, 1.5, 'text', { list: [true] }]) await available.put('siblings', value);
await available.put('deleted', 1);
await available.delete('deleted');
await cluster.backup(backup);
await cluster.stop();

await Cluster.restore(backup, { directory, countFrom: 2 ** 50 });
