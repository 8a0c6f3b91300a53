/** Enters a raffle, which remembers its entries: `node examples/dist/raffle/main.js ./raffle-data`, twice. */
import { Cluster } from 'quorate';
import type raffle from './raffle.js';

const cluster = await Cluster.start<typeof raffle>({
  algorithm: 'raft', // or 'multi-paxos'
  stateMachine: new URL('./raffle.js', import.meta.url),
  storage: { directory: process.argv[2] ?? './raffle-data' },
});
console.log('entry', await cluster.propose('Ann'));
console.log(JSON.stringify(await cluster.query('state')));
await cluster.stop();
