/** Writes the folder `marked`, after a build. Its last mark has a hash of the code, and one call follows that mark. */
import { join } from 'node:path';
import { DurableActors } from '@quorate/services';
import { Cluster } from '../../../../../test/fixtures/entries.mjs';
import notebook from '../notebook.mjs';

const cluster = await Cluster.start({
  nodes: 1,
  stateMachines: { notebook: new URL('../notebook.mjs', import.meta.url) },
  storage: { directory: join(import.meta.dirname, 'marked') },
  segmentBytes: 16_384,
});
const notebooks = await DurableActors.open(cluster, 'notebook', notebook);
for (const note of ['marked', 'unmarked']) await notebooks.at('a').write(note);
// Delete the lock files afterwards.
process.kill(process.pid, 'SIGKILL');
