/**
 * Wrote `recovered/`: node write-recovered.mjs FOLDER. A later version must not write it again. `out` was recovered from
 * member a, which lacked the placed group `elsewhere`. `data` has only the retired `cluster.json` of the original.
 */
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { recover } from '@quorate/cluster/maintenance/move/recover';

const [directory, out] = ['data', 'out'].map((name) => join(process.argv[2], name));
const stateMachine = new URL('../machines/ledger.mjs', import.meta.url);
const modules = { stateMachine, stateMachines: { elsewhere: stateMachine } };
const cluster = await Cluster.start({ nodes: 2, storage: { directory }, ...modules });
await cluster.openGroup('elsewhere', { stateMachine: 'elsewhere', members: ['b'] });
await cluster.propose('kept');
await cluster.stop();
await recover(directory, out, { ...modules, from: 'a', confirm: async () => undefined });
for (const name of readdirSync(directory))
  if (name !== 'cluster.json') rmSync(join(directory, name), { recursive: true });
