/**
 * Writes the folder `started` for later versions to open, after a build: `npx tsx write-started.ts`. Its snapshot and its log
 * each have a schedule with a start, and a prepared transaction whose reads name expiries.
 */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Jobs, Kv, servicesGroupName } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';
import { commandKind } from '../../src/format/message.ts';

const directory = join(import.meta.dirname, 'started', 'raft');
const patient = { timeoutMs: 60_000 };
const task = new URL('../compute/task.mjs', import.meta.url);

for (const part of ['early', 'late']) {
  const snapshots = part === 'early' && { snapshotEveryBytes: 4_096 };
  const cluster = await Cluster.start({
    nodes: 1,
    storage: { directory },
    segmentBytes: 4_096,
    ...snapshots,
  });
  const kv = await Kv.open(cluster, patient);
  const jobs = await Jobs.open(cluster, { ...patient, work: [] });
  await jobs.schedule(part, task, ['echo'], { everyMs: 1_000, delayMs: 90 * 365 * 86_400_000, ...patient });
  const key = `${part}/key`;
  const revision = await kv.put(key, 1, { ttlMs: 2_000, ...patient });
  const expiresAtMs = (await kv.get(key, patient))?.expiresAtMs;
  while ((await kv.get(key, patient)) !== undefined) await setTimeout(100);
  // The key has expired, so only a version that understands the expiries accepts these reads.
  const reads = {
    keys: [[key, revision, expiresAtMs]],
    ranges: [[`${part}/`, null, null, 1, revision, false, [expiresAtMs]]],
  };
  const group = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName, ...patient });
  await group.propose([commandKind.prepare, [0, 0], [], reads, []], patient);
  await jobs.close();
  if (snapshots) for (const letter of 'abcd') await kv.put('filler', letter.repeat(2_048), patient);
  else await cluster.faults.kill('a');
  await cluster.stop();
}
