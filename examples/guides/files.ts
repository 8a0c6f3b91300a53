/** The code of docs/guides/files.md, and a file that outlives a node. */
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { Files } from 'quorate/services';
import { quorate } from './quorate.ts';

const { cluster } = await quorate.open();
const files = await Files.open(cluster);

await files.writeFile('/notes/today.txt', 'buy milk');
await files.appendFile('/notes/today.txt', ' and bread');
await pipeline(createReadStream(import.meta.filename), files.createWriteStream('/code/main.js'));
console.log(await files.readdir('/')); // [ 'code', 'notes' ]

const { revision } = await files.writeFile('/reports/may.txt', 'first draft', { ifRevision: 0 });
await files.writeFile('/reports/may.txt', 'final version', { ifRevision: revision });

const firstWord = files.createReadStream('/reports/may.txt', { start: 0, end: 4, encoding: 'utf8' });
for await (const chunk of firstWord) console.log(chunk); // final

const info = await files.stat('/reports/may.txt');
const body = await files.readFile('/reports/may.txt', { ifRevision: info.revision });
console.log(body.length === info.size); // true

await files.rename('/reports', '/archive');
console.log(await files.readdir('/archive')); // [ 'may.txt' ]
await files.rm('/archive', { recursive: true });

// Small files are in the replicated state. This one is stored as a block.
await files.writeFile('/images/blank.raw', Buffer.alloc(100_000));

await cluster.faults.kill('b');
console.log(await files.readFile('/notes/today.txt', 'utf8'));
const { lacking } = await files.check();
for (const { paths, missing } of lacking) console.log(`${paths} lacks ${missing} of 3 copies`);

await quorate.close();
