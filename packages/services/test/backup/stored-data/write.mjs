/**
 * Writes data for later versions to open: `node write.mjs`, in a built checkout. `backup-1` is a backup of format 1, with
 * two shards and a file. `restored-1` is a cluster that was restored from it, and has written a key and a snapshot since.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Files, Kv } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';

const [backup, directory] = ['backup-1', 'restored-1'].map((name) => join(import.meta.dirname, name));
for (const folder of [backup, directory]) rmSync(folder, { recursive: true, force: true });

const first = await Cluster.start({ nodes: 1, storage: 'memory' });
const [kv, files] = [await Kv.open(first, { shards: 2 }), await Files.open(first, { replicas: 1 })];
for (const key of ['one', 'two', 'three']) await kv.put(key, key.length);
await files.writeFile('/note', 'kept');
await first.backup(backup);
await first.stop();

await Cluster.restore(backup, { directory, countFrom: 2 ** 50 });
const second = await Cluster.start({
  nodes: 1,
  storage: { directory },
  segmentBytes: 4_096,
  snapshotEveryBytes: 4_096,
});
const later = await Kv.open(second);
for (let at = 0; at < 3; at++) await later.put('later', 'x'.repeat(3_000));
await later.put('later', 5);
await second.stop();
