/** An app that uses up its file descriptors, begins all kinds of work, and frees them when the health names the cause. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { Jobs, Kv } from '@quorate/services';
import { Database } from '@quorate/sql';
import { useUpDescriptors } from './descriptors.mjs';

const patient = { timeoutMs: 60_000 };
const storage = { directory: process.argv[2] };
const cluster = await Cluster.start({ nodes: 1, storage, segmentBytes: 65_536, snapshotEveryBytes: 65_536 });
const deaths = [];
cluster.on('node-down', ({ reason }) => deaths.push(reason));
const kv = await Kv.open(cluster, patient);
const jobs = await Jobs.open(cluster, { ...patient, concurrency: 1 });
const db = await Database.open(cluster, 'shop', patient);
await db.run('create table totals (total)', [], patient);

const numbers = 'with recursive n(i) as (select 1 union all select i + 1 from n where i < 100000)';
async function fillSegments() {
  for (let count = 0; count < 8; count++) await kv.put(`key-${count}`, 'x'.repeat(40_000), patient);
}
const free = useUpDescriptors();
const work = Promise.all([
  jobs.run(new URL('../compute/task.mjs', import.meta.url), ['echo', 49], { ...patient, retries: 0 }),
  db.run(`${numbers} insert into totals select sum(i) from n`, [], patient),
  cluster.openGroup('ledger', {
    ...patient,
    stateMachine: new URL('../../../cluster/test/machines/ledger.mjs', import.meta.url),
  }),
  sleep(300).then(fillSegments),
]);
// A node reads its memory once a second.
await sleep(1_200);
const { problems } = await cluster.health({ timeoutMs: 2_000 });
free();

const [result] = await work;
const rows = await db.query('select total from totals', [], patient);
const last = await kv.get('key-7', patient);
console.log(JSON.stringify({ problems, result, rows, length: last?.value.length, deaths }));
await cluster.stop();
