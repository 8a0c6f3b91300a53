/**
 * A program whose leader's disk hangs in the kernel. The cluster continues without it, and the program must be able to
 * end. Started with `held-disk-calls.pnp.cjs`. Arguments: a directory; `stop` or `exit`, the way in which it ends.
 */
import { execFileSync } from 'node:child_process';
import { Cluster } from '@quorate/cluster';

const [directory, end] = process.argv.slice(2);
const cluster = await Cluster.start({
  storage: { directory },
  stateMachine: new URL('../machines/ledger.mjs', import.meta.url),
  stopTimeoutMs: 1_000,
});
await cluster.query('size');
execFileSync('mkfifo', [`${directory}/${cluster.status().leader}.held-fdatasyncSync`]);
await cluster.propose('while it hangs', { timeoutMs: 20_000 });
console.log('acknowledged');
if (end === 'exit') process.exit();
await cluster.stop();
console.log('stopped');
