/** A process of the previous release still starts these modules by their former URLs after an update in place. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { root } from './workspace.js';

const moved = {
  'cluster/dist/store/node/engine-actor.js': 'cluster/dist/store/node/store-actor.js',
};

export const formerPaths = Object.keys(moved).map((path) => `packages/${path}`);

export function writeFormerPaths() {
  for (const [former, present] of Object.entries(moved)) {
    const file = join(root, 'packages', former);
    const target = posix.relative(posix.dirname(former), present);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `export { default } from "./${target}";\n`);
  }
}
