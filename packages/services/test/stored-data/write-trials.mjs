/**
 * Writes the folder `trials` for later versions to open, after a build. Its snapshot and its log each end with a job that is
 * on trial under version 8, and whose lease expires after the next start.
 */
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { servicesGroupName } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const kind = { grant: 3, enqueue: 50, workBeside: 66 };
const directory = join(import.meta.dirname, 'trials', 'raft');
const [node, beforeStop] = [join(directory, 'a'), `${directory}-before-stop`];
const keepMs = 90 * 365 * 86_400_000;

for (const part of ['early', 'late']) {
  const cluster = await Cluster.start({ nodes: 1, storage: { directory }, segmentBytes: 16_384 });
  const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
  while ((await root.followVersion(8)) < 8) await sleep(10);
  const work = async (ttlMs) =>
    root.propose([kind.workBeside, await root.propose([kind.grant, ttlMs]), [], 1, 1, [part], [], 1, null]);
  if (part === 'late') await root.query(['finishedJobs', ['early']], { wait: true });
  await root.propose([kind.enqueue, [[part, '', 0, 0, 0, [part, 'task.js', 0, 0, 0, 0, 0, keepMs]]]]);
  for (let losses = 0; losses < 9; losses++) {
    await work(500);
    await root.query(['readyJobs', [part]], { wait: true });
  }
  while ((await work(3_000)).rival?.[1] !== 'trial') await sleep(500);
  // A stop writes a snapshot, and the late job has to stay in the log.
  if (part === 'late') cpSync(node, beforeStop, { recursive: true });
  await cluster.stop();
}
rmSync(node, { recursive: true });
renameSync(beforeStop, node);
