/** An app on a shared directory imports a state machine in its own thread, while too few descriptors are free for that. */
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';

const folder = process.argv[2];
mkdirSync(folder);
// Node reads the imports of a module at the same time.
const parts = Array.from({ length: 6 }, (_, index) => `./part-${index}.mjs`);
for (const part of parts) writeFileSync(join(folder, part), '');
const ledger = new URL('../../../cluster/test/machines/ledger.mjs', import.meta.url);
const path = join(folder, 'machine.mjs');
writeFileSync(
  path,
  `${parts.map((part) => `import '${part}';`).join('')} export { default } from '${ledger}';`,
);

const cluster = await Cluster.start({ nodes: 1, storage: { directory: join(folder, 'data'), shared: true } });
await cluster.ready({ timeoutMs: 60_000 });
const open = (timeoutMs) => cluster.openGroup('ledger', { timeoutMs, stateMachine: pathToFileURL(path) });
const held = [];
try {
  for (;;) held.push(openSync('/dev/null'));
} catch {
  for (const descriptor of held.splice(0, 2)) closeSync(descriptor);
}
await open(1_000).catch(() => undefined);
for (const descriptor of held) closeSync(descriptor);
await (await open(60_000)).propose('one', { timeoutMs: 60_000 });
console.log('opened');
await cluster.stop();
