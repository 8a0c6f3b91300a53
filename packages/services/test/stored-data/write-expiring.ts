/**
 * Writes the folder `expiring` for later versions to open, after a build: `npx tsx write-expiring.ts`. The keys under `early`
 * are in snapshots of version 2, and those under `late` only in the logs, which hold every command for keys of that version.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Kv } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const tenYears = { ttlMs: 3_653 * 24 * 3_600_000 };

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: mkdtempSync(join(tmpdir(), 'quorate-expiring-')) };
  for (const part of ['early', 'late']) {
    await using cluster = await Cluster.start({ algorithm, nodes: 1, storage, segmentBytes: 4_096 });
    await using kv = await Kv.open(cluster, { shards: 2, replicas: 1 });
    await kv.put(`${part}/put`, 1, { ...tenYears, timeoutMs: 30_000 });
    await kv.put(`${part}/conditional`, 1, { ...tenYears, ifRevision: 0 });
    for (const by of [1, 2]) await kv.increment(`${part}/counter`, by, tenYears);
    await kv.put(`${part}/deleted/1`, 1);
    await kv.deletePrefix(`${part}/deleted/`);
    await kv.transact(async (t) => {
      for await (const { value } of t.list(`${part}/`, { reverse: true, limit: 1 }))
        t.put(`${part}/listed`, value, tenYears);
    });
    await kv.put(`${part}/expired`, 1, { ttlMs: 1 });
    while ((await kv.get(`${part}/expired`)) !== undefined);
    if (part === 'early') continue;
    // Before the stop, which saves snapshots.
    const filter = (path: string): boolean => !basename(path).startsWith('lock.');
    cpSync(storage.directory, join(import.meta.dirname, 'expiring', algorithm), { recursive: true, filter });
  }
  rmSync(storage.directory, { recursive: true });
}
