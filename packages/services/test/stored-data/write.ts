/**
 * Writes data for later versions to open, after a build: `npx tsx write.ts NAME`. NAME becomes a folder beside this file,
 * with a directory for each algorithm. Every kind of state is there twice: `early` in snapshots, `late` only in the log.
 *
 * `keys-locks-names` was written by the first version of the services.
 */
import { join } from 'node:path';
import { Kv, Locks, Names } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const [name] = process.argv.slice(2);
if (name === undefined) throw new Error('Usage: npx tsx write.ts NAME');

async function writeAll(cluster: Cluster, part: string): Promise<void> {
  const ttlMs = 3_600_000;
  const kv = await Kv.open(cluster);
  const locks = await Locks.open(cluster, { ttlMs });
  const names = await Names.open(cluster, { ttlMs });
  const lock = await locks.acquire(part, { value: 'holder' });
  locks.acquire(part).catch(() => undefined);
  await locks.using('released', () => kv.put(`${part}/deleted`, 1));
  await kv.delete(`${part}/deleted`);
  await kv.transact((t) => t.put(`${part}/object`, { bytes: Uint8Array.of(7) }), { lock });
  await kv.put(`${part}/leased`, 'text', { lease: await kv.lease({ ttlMs: 3_000 }) });
  await names.write(`/${part}/sequencer`, (await names.lock(`/${part}`)).sequencer, { ephemeral: true });
}

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: join(import.meta.dirname, name, algorithm) };
  await using cluster = await Cluster.start({
    algorithm,
    storage,
    snapshotEveryBytes: 16_384,
    segmentBytes: 4_096,
  });
  await writeAll(cluster, 'early');
  await (await Kv.open(cluster)).put('filler', 'x'.repeat(12_000));
  await writeAll(cluster, 'late');
}
