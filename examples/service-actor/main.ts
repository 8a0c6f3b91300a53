/** Code on every node: `node examples/dist/service-actor/main.js`. */
import { Cluster } from 'quorate';

await using cluster = await Cluster.start({ nodes: 3, storage: 'memory' });
const actors = await cluster.spawn<string, string>('notes', new URL('./notes.js', import.meta.url));
for (const node of actors.nodes) console.log(await actors.at(node).ask('hello', { timeoutMs: 5_000 }));
