/**
 * Writes a folder for later versions to open: `node write-effects.mjs FOLDER`. A build of 0.3.0 wrote `effects-0.3.0`, and an
 * earlier one `effects`. `local-outbox` has version 6 of the services, and `paged` has its actors in pages.
 * The same calls are once in a snapshot and once in the log behind it. Both leave a timer, a stuck
 * and an outgoing message, and awaited jobs.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DurableActors, Jobs } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import account from '../account.mjs';

const directory = process.argv[2];
const module = new URL('../account.mjs', import.meta.url);
const patient = { timeoutMs: 60_000 };

async function write(part) {
  const stateMachines = { left: module, right: module };
  const cluster = await Cluster.start({
    nodes: 1,
    stateMachines,
    storage: { directory },
    segmentBytes: 16_384,
  });
  const jobs = await Jobs.open(cluster, { ...patient, work: [] });
  const left = await DurableActors.open(cluster, 'left', account, { ...patient, jobs });
  const actor = left.at(part, patient);
  await actor.note('x'.repeat(600));
  await actor.setTimer('ring', 0);
  await actor.setTimer('ring', 90 * 365 * 86_400_000);
  await actor.ask('right', part, 'note', 1n);
  await actor.ask('left', 'stuck', 'missing');
  await actor.ask('later', part, 'note', 2n);
  await actor.report(part);
  await left.at('removed', patient).note(part);
  await left.at('removed', patient).remove();
  await sleep(4_000);
  await cluster.stop();
}

const folders = ['snapshots', 'state'];
const earlier = mkdtempSync(join(tmpdir(), 'quorate-snapshots-'));
await write('snapshot');
for (const folder of folders)
  cpSync(join(directory, 'a', folder), join(earlier, folder), { recursive: true });
await write('log');
for (const folder of folders) rmSync(join(directory, 'a', folder), { recursive: true });
cpSync(earlier, join(directory, 'a'), { recursive: true });
rmSync(earlier, { recursive: true });
