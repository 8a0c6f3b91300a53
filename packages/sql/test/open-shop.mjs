/** Opens a database in a directory and writes to it: node open-shop.mjs DIRECTORY. */
import { Cluster } from '@quorate/cluster';
import { Database } from '@quorate/sql';

const patient = { timeoutMs: 60_000 };
const cluster = await Cluster.start({
  nodes: 1,
  storage: { directory: process.argv[2] },
  startTimeoutMs: 60_000,
});
try {
  await (await Database.open(cluster, 'shop', patient)).run('create table t (a)', [], patient);
  console.log('written');
} catch ({ code, message }) {
  console.log(code, message);
}
await cluster.stop();
