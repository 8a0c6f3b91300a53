/**
 * Writes the folder `suspended` for later versions to open, after a build: `npx tsx write-suspended.ts`. A snapshot holds a
 * suspended job. The logs after it suspend and resume jobs, and decide transactions whose leases last or have ended.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Kv, servicesGroupName } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { commandKind } from '../../src/format/message.ts';

const noReads = { keys: [], ranges: [] };

for (const algorithm of ['raft', 'multi-paxos'] as const) {
  const storage = { directory: mkdtempSync(join(tmpdir(), 'quorate-suspended-')) };
  const cluster = await Cluster.start({
    algorithm,
    nodes: 1,
    storage,
    snapshotEveryBytes: 16_384,
    segmentBytes: 4_096,
  });
  const kv = await Kv.open(cluster);
  const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
  const lease = await root.propose([commandKind.grant, 3_600_000]);
  const open = (key: string) =>
    root.propose([commandKind.openJob, { key, module: 'task.js', retries: 0, lease, hash: '' }, [key]]);
  await open('suspended');
  const resumed = await open('resumed');
  await root.propose([commandKind.suspendJobs]);
  await kv.put('filler', 'x'.repeat(16_384));
  await root.propose([commandKind.work, lease, [], 9]);
  await root.propose([commandKind.suspendJobs]);
  await root.propose([commandKind.resumeJob, resumed]);
  for (const [key, leases] of [
    ['committed', [lease]],
    ['rejected', [lease, 999]],
  ]) {
    const id = await root.propose([commandKind.prepare, [0, 0], [], noReads, [[key, 1]]]);
    await root.propose([commandKind.decide, id, true, { leases }]);
    await root.propose([commandKind.decide, id, false, {}]);
  }
  // So that a mark of the hash follows these commands.
  for (const key of 'abcd') await kv.delete(key);
  // Before the stop, which saves a snapshot of everything.
  const filter = (path: string): boolean => !basename(path).startsWith('lock.');
  cpSync(storage.directory, join(import.meta.dirname, 'suspended', algorithm), { recursive: true, filter });
  await cluster.stop();
  rmSync(storage.directory, { recursive: true });
}
