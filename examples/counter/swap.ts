/** The state machine of the README: `node examples/dist/counter/swap.js`. */
import { Cluster } from 'quorate';
import type counter from './counter.ts';

const stateMachine = new URL('./counter.ts', import.meta.url);
const cluster = await Cluster.start<typeof counter>({ algorithm: 'raft', stateMachine, storage: 'memory' });
console.log(await cluster.propose({ add: 1 })); // 1
await cluster.reconfigure({ algorithm: 'multi-paxos' });
await cluster.faults.kill(cluster.status().leader ?? 'a');
console.log(await cluster.propose({ add: 1 }, { timeoutMs: 30_000 })); // 2
console.log(cluster.status().algorithm, await cluster.query('value')); // multi-paxos 2
await cluster.stop();
