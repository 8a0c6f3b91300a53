/**
 * Writes the folder `first` for later versions to open, after a build: `node write.mjs`. The same calls are once in a
 * snapshot and once in the log behind it. Both leave a timer that is set, one that has failed, and a job in the outbox.
 */

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DurableActors, Jobs } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import notebook from '../notebook.mjs';

const directory = join(import.meta.dirname, 'first');
const stateMachines = { notebook: new URL('../notebook.mjs', import.meta.url) };
const patient = { timeoutMs: 60_000 };

async function write(part) {
  const cluster = await Cluster.start({
    nodes: 1,
    stateMachines,
    storage: { directory },
    segmentBytes: 16_384,
  });
  const jobs = await Jobs.open(cluster, { ...patient, work: [] });
  const relaying = await DurableActors.open(cluster, 'notebook', notebook, { ...patient, jobs });
  await relaying.at(part).report(`${part}: relayed`);
  await sleep(2_000);
  await relaying.close();
  const notebooks = await DurableActors.open(cluster, 'notebook', notebook);
  await notebooks.at(part).setTimer('ring', 0);
  await notebooks.at(part).setTimer('fail', 0);
  await notebooks.at(part).write(new Map([[1n, new Date(2)]]));
  await notebooks.at(part).setTimer('ring', 90 * 365 * 86_400_000);
  await notebooks.at(part).report(`${part}: waiting`);
  await notebooks.at('removed').write(part);
  await notebooks.at('removed').remove();
  await cluster.stop();
}

const snapshots = join(directory, 'a', 'snapshots');
const earlier = mkdtempSync(join(tmpdir(), 'quorate-snapshots-'));
await write('snapshot');
cpSync(snapshots, earlier, { recursive: true });
await write('log');
rmSync(snapshots, { recursive: true });
cpSync(earlier, snapshots, { recursive: true });
rmSync(earlier, { recursive: true });
