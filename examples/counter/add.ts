/** The first program of the README: `node examples/dist/counter/add.js`, twice. */
import { Cluster } from 'quorate';
import type counter from './counter.ts';

const stateMachine = new URL('./counter.ts', import.meta.url);
const storage = { directory: './counter-data' };
const cluster = await Cluster.start<typeof counter>({ nodes: 3, stateMachine, storage });
console.log(await cluster.propose({ add: 1 }));
await cluster.stop();
