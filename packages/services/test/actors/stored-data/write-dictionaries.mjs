/**
 * Writes a folder for later versions to open: `node write-dictionaries.mjs FOLDER`. A build of 0.3.0 wrote
 * `dictionaries-0.3.0`, and one with level 5 `dictionaries`. The same calls are once in a snapshot and once in the log.
 */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { DurableActors } from '@quorate/services';

const directory = process.argv[2];
const stateMachines = {
  words: new URL('../words.mjs', import.meta.url),
  versioned: new URL('../words-versioned.mjs', import.meta.url),
};
const patient = { timeoutMs: 60_000 };

async function write(part) {
  const cluster = await Cluster.start({
    nodes: 1,
    stateMachines,
    storage: { directory },
    segmentBytes: 16_384,
  });
  for (const [name, url] of Object.entries(stateMachines)) {
    const actors = await DurableActors.open(cluster, name, (await import(url)).default, patient);
    for (const word of ['tea', 'valueOf']) await actors.at(part, patient).count('ann', word);
  }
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
