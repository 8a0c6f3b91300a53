/**
 * A program that writes to a cluster until it is killed. It prints each acknowledged id on a line. Arguments:
 * directory, algorithm, prefix of the ids.
 */
import { Cluster } from '@quorate/cluster';

const [directory, algorithm, prefix] = process.argv.slice(2);
const cluster = await Cluster.start({
  algorithm,
  storage: { directory },
  stateMachine: new URL('../machines/ledger.mjs', import.meta.url),
  segmentBytes: 8 * 1024,
  snapshotEveryBytes: 8 * 1024,
});
// On a busy machine the frequent snapshots are slow enough for a warning, which must not reach stderr.
cluster.on('warning', () => {});

let next = 0;
async function writeForEver() {
  while (true) {
    const id = `${prefix}-${next++}`;
    await cluster.propose(id);
    process.stdout.write(`${id}\n`);
  }
}
await Promise.all(Array.from({ length: 64 }, writeForEver));
