/** A group that is opened by name: `node examples/dist/named-groups/main.js ./data`. */
import { Cluster } from 'quorate';
import type counter from '../counter/counter.ts';

await using cluster = await Cluster.start({
  stateMachines: { counter: new URL('../counter/counter.js', import.meta.url) },
  storage: { directory: process.argv[2] ?? './data' },
});
const visits = await cluster.openGroup<typeof counter>('visits', { stateMachine: 'counter' });
console.log('visits:', await visits.propose({ add: 1 }));
