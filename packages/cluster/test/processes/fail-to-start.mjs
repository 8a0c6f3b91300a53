/**
 * A program that cannot start a cluster, prints the reason, and must then end by itself. Arguments: a directory, or
 * nothing for data in memory; the path of a state machine, or nothing for the ledger.
 */
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';

const [directory, machine] = process.argv.slice(2);
await Cluster.start({
  nodes: 1,
  storage: directory ? { directory } : 'memory',
  stateMachine: machine ? pathToFileURL(machine) : new URL('../machines/ledger.mjs', import.meta.url),
}).catch(({ code, message }) => console.log(code, message));
