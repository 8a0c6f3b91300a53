/**
 * Writes the folder `suspects` for later versions to open, after a build. Its snapshot and its log each have what version 7
 * has added. The clock is set back, so that the results have expired for every reader:
 *
 *     node --require ./yesterday.cjs write-suspects.mjs
 */
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { servicesGroupName } from '@quorate/services';
import { Cluster } from '../../../../test/fixtures/entries.mjs';

const kind = { grant: 3, openJob: 18, enqueue: 50, workApart: 65 };
const directory = join(import.meta.dirname, 'suspects', 'raft');
const [snapshots, firstSnapshots] = [join(directory, 'a', 'snapshots'), `${directory}-snapshots`];
const module = 'packages/services/test/stored-data/replaced.js';
const trace = `${'a'.repeat(32)}${'b'.repeat(16)}0`;

for (const part of ['early', 'late']) {
  const cluster = await Cluster.start({ nodes: 1, storage: { directory }, segmentBytes: 16_384 });
  const root = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName });
  while ((await root.followVersion(7)) < 7) await sleep(10);
  const work = (lease, queue, count, reports = []) =>
    root.propose([kind.workApart, lease, reports, count, count, [queue], [], 9, true]);
  const open = (id) =>
    root.propose([kind.openJob, { key: `id "${id}"`, module, retries: 0, lease: 0, hash: '' }, [0], trace]);

  const terms = [part, module, 0, 0, 0, 0, 0, 3_600_000];
  await root.propose([kind.enqueue, [1, 2].map((at) => [`${part}-${at}`, '', 0, 0, 0, terms, trace])]);
  for (let losses = 0; losses < 9; losses++) {
    await work(await root.propose([kind.grant, 200]), part, 2);
    await root.query(['readyJobs', [part]], { wait: true });
  }
  // This lease expires after the next start, which is the tenth loss of both jobs.
  const lease = await root.propose([kind.grant, part === 'early' ? 7_000 : 2_000]);
  await work(lease, part, 2);
  const job = await open(`${part}-result`);
  await open(`${part}-run`);
  await work(lease, 'default', 2);
  await work(lease, 'default', 0, [[job, 0, 1, ['complete', 0, []]]]);
  await cluster.stop();
  if (part === 'early') cpSync(snapshots, firstSnapshots, { recursive: true });
}
rmSync(snapshots, { recursive: true });
cpSync(firstSnapshots, snapshots, { recursive: true });
rmSync(firstSnapshots, { recursive: true });
