/** A primary that says where it listens: `node examples/dist/guides/locks-names.js ./data`. */
import { Cluster } from 'quorate';
import { Names } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using server = await Names.open(cluster);
const primary = await server.lock('/billing/primary'); // waits until the current primary is gone
await server.write('/billing/address', 'https://10.0.0.7:8443', { ephemeral: true, lock: primary });

await using client = await Names.open(cluster);
console.log((await client.read('/billing/address'))?.contents, await client.check(primary.sequencer));
await server.close();
console.log((await client.read('/billing/address'))?.contents, await client.check(primary.sequencer));
