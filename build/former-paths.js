/**
 * A process of 0.8.0 still starts these modules by their former URLs after an update in place. Delete this file, and
 * `consensus/side-entry.cjs`, when 0.8.0 can no longer be a peer.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { root } from './workspace.js';

const moved = {
  'consensus/dist/node/node-actor.js': 'cluster/dist/node/node-actor.js',
  'consensus/dist/node/trial-task.js': 'cluster/dist/node/trial-task.js',
  'consensus/dist/store/node/engine-actor.js': 'cluster/dist/store/node/store-actor.js',
  'consensus/dist/store/node/replay-actor.js': 'cluster/dist/store/node/replay-actor.js',
  'consensus/dist/platform/handlers/handler-entry.js': 'consensus/dist/handlers/handler-entry.js',
  'consensus/dist/sql/database-machine.js': 'sql/dist/database-machine.js',
  'consensus/dist/sql/side/read-task.js': 'sql/dist/side/read-task.js',
  'consensus/dist/sql/side/write-task.js': 'sql/dist/side/write-task.js',
  'consensus/dist/sql/transactions/draft-task.js': 'sql/dist/transactions/draft-task.js',
};

export const formerPaths = Object.keys(moved).map((path) => `packages/${path}`);

export function writeFormerPaths() {
  for (const [former, present] of Object.entries(moved)) {
    const file = join(root, 'packages', former);
    const target = posix.relative(posix.dirname(former), present);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(
      file,
      former.endsWith('-entry.js') ? `import "${target}";\n` : `export { default } from "${target}";\n`,
    );
  }
}
