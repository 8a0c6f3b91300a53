/**
 * Writes the folder `batches` for later versions to open, after a build: `npx tsx write-batches.ts`. Its logs hold every kind
 * of command that a batch can hold, and refusals. No snapshot covers them, so a start has to come to the same results.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Kv, Locks } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: mkdtempSync(join(tmpdir(), 'quorate-batches-')) };
  const cluster = await Cluster.start({ algorithm, nodes: 1, storage, segmentBytes: 4_096 });
  const kv = await Kv.open(cluster, { shards: 2, replicas: 1 });
  const locks = await Locks.open(cluster, { ttlMs: 3_600_000 });
  const both = ['both/0', 'both/2'];
  if (new Set(both.map((key) => kv.shardOf(key))).size < 2) throw new Error('the keys are in one shard');
  const lock = await locks.acquire('{one}', { mode: 'shared', value: 'holder', lockDelayMs: 5 });
  await Promise.all([1, 2].map(() => locks.using('released', () => undefined)));
  await Promise.allSettled([
    kv.put('{one}/new', { n: 1 }, { ifRevision: 0 }),
    kv.put('{one}/new', 'refused', { ifRevision: 0 }),
    kv.put('{one}/deleted', 1),
    kv.put('{one}/guarded', 2, { lock }),
    kv.delete('{one}/deleted'),
  ]);
  await kv.transact(async (t) => {
    const listed = [];
    for await (const entry of t.list('{one}/')) listed.push(entry);
    t.put('{one}/listed', listed.length);
    t.delete('{one}/deleted');
  });
  for (const letter of 'ab') {
    await kv.transact(async (t) => {
      for (const key of both) t.put(key, ((await t.get<string>(key))?.value ?? '') + letter);
    });
  }
  // So that the last `forget` is in the logs, and a mark of the hash behind it.
  for (const key of [...both, ...both]) await kv.delete(key, { ifRevision: 0 }).catch(() => false);
  // Before the stop, which saves snapshots.
  const filter = (path: string): boolean => !basename(path).startsWith('lock.');
  cpSync(storage.directory, join(import.meta.dirname, 'batches', algorithm), { recursive: true, filter });
  await cluster.stop();
  rmSync(storage.directory, { recursive: true });
}
