/** The name service of docs/guides/locks.md: a primary that says where it listens. */
import { Names } from 'quorate/services';
import { quorate } from './quorate.ts';

const { cluster } = await quorate.open();
const server = await Names.open(cluster);
const primary = await server.lock('/billing/primary'); // waits until the current primary is gone
await server.write('/billing/address', 'https://10.0.0.7:8443', { ephemeral: true, lock: primary });

const client = await Names.open(cluster);
console.log((await client.read('/billing/address'))?.contents); // https://10.0.0.7:8443
console.log(await client.check(primary.sequencer)); // true

await server.close();
console.log(await client.read('/billing/address'), await client.check(primary.sequencer)); // undefined false

await client.write('/config/mode', 'normal');
const events = client.watch('/config/mode');
console.log((await client.read('/config/mode'))?.contents); // normal
await client.write('/config/mode', 'read-only');
for await (const event of events) {
  console.log(event.type, (await client.read('/config/mode'))?.contents); // contents-changed read-only
  break;
}

await client.close();
await quorate.close();
