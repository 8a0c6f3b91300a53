/**
 * Writes a folder for later versions to open: `node write-dictionaries.mjs FOLDER`. A build of 0.3.0 wrote
 * `dictionaries-0.3.0`, and one with level 5 `dictionaries`. The same calls are once in a snapshot and once in the log,
 * and so is a recorded default, which is named after its part.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DurableActors } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';

const directory = process.argv[2];
const modules = mkdtempSync(join(tmpdir(), 'quorate-modules-'));
const patient = { timeoutMs: 60_000 };

async function write(part) {
  const stateMachines = {
    words: pathToFileURL(join(modules, `${part}.mjs`)),
    versioned: new URL('../words-versioned.mjs', import.meta.url),
  };
  writeFileSync(
    stateMachines.words,
    `import { defineDurableActor } from '${import.meta.resolve('@quorate/services')}';
    import { words } from '${import.meta.resolve('../words.mjs')}';
    export default defineDurableActor({ ...words, state: { ...words.state, ${part}: 5 } });`,
  );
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

const folders = ['snapshots', 'state'];
const earlier = mkdtempSync(join(tmpdir(), 'quorate-snapshots-'));
await write('snapshot');
for (const folder of folders)
  cpSync(join(directory, 'a', folder), join(earlier, folder), { recursive: true });
await write('log');
for (const folder of folders) rmSync(join(directory, 'a', folder), { recursive: true });
cpSync(earlier, join(directory, 'a'), { recursive: true });
for (const folder of [earlier, modules]) rmSync(folder, { recursive: true });
