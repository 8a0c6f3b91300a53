/** Reads of each kind, and changes of a running cluster: `node examples/dist/guides/members.js ./data`. */
import { Cluster } from 'quorate';
import type counter from '../counter/counter.ts';

await using cluster = await Cluster.start<typeof counter>({
  algorithm: 'raft',
  nodes: ['a', 'b', 'c'],
  stateMachine: new URL('../counter/counter.js', import.meta.url),
  storage: { directory: process.argv[2] ?? './data' },
});
await cluster.propose({ add: 1 });

const reads = [
  await cluster.query('value'), // linearizable: the leader answers; nothing is written
  await cluster.query('value', { node: 'b' }), // also linearizable, served by node b
  await cluster.query('value', { consistency: 'lease' }), // skips the quorum while the lease is valid
  await cluster.query('value', { consistency: 'session' }), // sees this session's reads and writes
  await cluster.query('value', { consistency: 'eventual', node: 'c' }), // may be stale
];
console.log('reads:', reads.join(' '));

const orders = cluster.session('orders-worker-7'); // an ID that survives a restart
console.log('as orders-worker-7:', await orders.propose({ add: 1 }));

await cluster.transferLeadership('b');
console.log('leader:', cluster.status().leader);

let epoch = await cluster.reconfigure({ algorithm: 'multi-paxos' });
console.log(`epoch ${epoch}:`, cluster.status().algorithm);

epoch = await cluster.reconfigure({ members: ['b', 'c', 'd', 'e', 'f'] });
console.log(`epoch ${epoch}:`, cluster.status().members.join(' '));

epoch = await cluster.replace('c'); // after a lost disk: starts empty, catches up, and votes again
console.log(`epoch ${epoch}:`, 'c is back');

await cluster.faults.kill(cluster.status().leader ?? 'b');
console.log('without its leader:', await cluster.propose({ add: 1 }));
