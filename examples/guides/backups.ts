/** A backup while the cluster serves, and a new cluster from it: `node examples/dist/guides/backups.js ./somewhere`. */
import { Cluster } from 'quorate';
import { Files, Kv, Locks } from 'quorate/services';

const root = process.argv[2] ?? './data';
let lastToken = 0;
{
  await using cluster = await Cluster.start({ nodes: 3, storage: { directory: `${root}/first` } });
  await using kv = await Kv.open(cluster);
  await using files = await Files.open(cluster);
  await using locks = await Locks.open(cluster);
  await kv.put('plan', 'ship on Friday');
  await files.writeFile('/notes/today.txt', 'buy milk');

  const { groups, missingNodes } = await cluster.backup(`${root}/friday`, { timeoutMs: 60_000 });

  console.log(`backed up ${groups} groups, ${missingNodes.length} nodes missing`);
  await kv.put('plan', 'written after the backup');
  await using lock = await locks.acquire('printer');
  lastToken = lock.token;
}

await Cluster.restore(`${root}/friday`, { directory: `${root}/second` });
await using cluster = await Cluster.start({ nodes: 3, storage: { directory: `${root}/second` } });

await using kv = await Kv.open(cluster);
await using files = await Files.open(cluster);
await using locks = await Locks.open(cluster);
console.log((await kv.get('plan'))?.value);
console.log(await files.readFile('/notes/today.txt', 'utf8'));
await using lock = await locks.acquire('printer');
console.log(`the next token is higher: ${lock.token > lastToken}`);
