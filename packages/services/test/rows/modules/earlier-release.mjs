/** Runs a built release on the prefix `/old`. When its input ends, it tries `/app`. It prints each outcome. */
import { once } from 'node:events';

const [release, url, folder] = process.argv.slice(2);
const { Cluster } = await import(`${release}/packages/consensus/dist/index.js`);
const { Kv } = await import(`${release}/packages/services/dist/index.js`);
const patient = { timeoutMs: 60_000 };
const start = (postgres) => Cluster.start({ storage: { postgres }, startTimeoutMs: patient.timeoutMs });
const show = async (work) =>
  console.log(await work.then(String, ({ code, message }) => `${code} ${message}`));

const cluster = await start({ url, prefix: '/old' });
const kv = await Kv.open(cluster, patient);
await show(kv.increment('visits', 1, patient));
await once(process.stdin.resume(), 'end');
await cluster.backup(`${folder}/old`);
await show(start(url));
await show(Cluster.backup(`${folder}/rows`, { postgres: url, close: true }));
await show(Cluster.restore(`${folder}/old`, { postgres: url }));
await show(kv.increment('visits', 1, patient));
process.exit();
