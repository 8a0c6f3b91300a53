/** A file outlives a node: `node examples/dist/guides/files.js ./data`. */
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { Cluster } from 'quorate';
import { Files } from 'quorate/services';

await using cluster = await Cluster.start({ nodes: 3, storage: { directory: process.argv[2] ?? './data' } });
await using files = await Files.open(cluster);
await files.writeFile('/notes/today.txt', 'buy milk');
await files.appendFile('/notes/today.txt', ' and bread');
await pipeline(createReadStream(import.meta.filename), files.createWriteStream('/code/main.js'));
console.log(await files.readdir('/'));

// Small files are in the replicated state. This one is stored as a block.
await files.writeFile('/images/blank.raw', Buffer.alloc(100_000));

await cluster.faults.kill('b');
console.log(await files.readFile('/notes/today.txt', 'utf8'));
const { lacking } = await files.check();
for (const { paths, missing } of lacking) console.log(`${paths} lacks ${missing} of 3 copies`);
