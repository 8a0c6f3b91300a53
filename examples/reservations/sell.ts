/** Sells seats through a swap of algorithms and the loss of the leader. The comments show what it prints. */
import { Cluster } from 'quorate';
import type sales from './sales.ts';
import { Taken } from './sales.ts';

await using cluster = await Cluster.start<typeof sales>({
  algorithm: 'raft',
  nodes: 3,
  stateMachine: new URL('./sales.js', import.meta.url),
  storage: { directory: process.argv[2] ?? './sales-data' },
});

console.log(await cluster.propose({ type: 'sell', seats: ['1A', '1B'], buyer: 'ada' })); // 2
console.log(await cluster.query({ type: 'buyer', seat: '1B' })); // ada

await cluster.propose({ type: 'sell', seats: ['1C', '1B'], buyer: 'alan' }).catch((error) => {
  console.log(error.code, Taken.from(error)?.details); // ERR_COMMAND_FAILED { seat: '1B' }
});
console.log(await cluster.query({ type: 'buyer', seat: '1C' })); // null

await cluster.reconfigure({ algorithm: 'multi-paxos' });
console.log(await cluster.propose({ type: 'sell', seats: ['2A'], buyer: 'alan' })); // 3
console.log(cluster.status().algorithm); // multi-paxos

await cluster.faults.kill(cluster.status().leader ?? 'a');
console.log(await cluster.propose({ type: 'sell', seats: ['2B'], buyer: 'eve' }, { timeoutMs: 30_000 })); // 4
