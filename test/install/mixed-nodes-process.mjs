/** A member or a client of `mixed-nodes.install.test.ts`, which calls these functions by messages. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from 'quorate';
import { Kv, Locks } from 'quorate/services';

const stateMachine = new URL('./mixed-nodes-machine.mjs', import.meta.url);
const patient = { timeoutMs: 60_000 };
const failures = [];
let cluster;

const functions = {
  async start(options) {
    cluster = await Cluster.start({ ...options, stateMachine });
    cluster.on('node-failed', (failure) => failures.push(failure));
    await cluster.ready(patient);
    return process.version;
  },
  async connect(options) {
    cluster = await Cluster.connect(options);
  },
  lead: (member) => cluster.transferLeadership(member, patient),
  /** Each loop writes more entries than lie between two comparisons of the replicas' hashes. */
  async use() {
    let message;
    for (let at = 0; at < 100; at++) {
      await cluster.propose(`{"at":${at / 7},"text":"grün 😀"}`, patient);
      message = await cluster.propose('{"at":1,}', patient).catch((error) => error.message);
    }
    const [kv, locks] = [await Kv.open(cluster, patient), await Locks.open(cluster, patient)];
    const count = ((await kv.get('count', patient))?.value ?? 0) + 1;
    const lock = await locks.acquire('count', patient);
    for (let at = 0; at < 100; at++) await kv.put(`key é ${at}`, { at, text: '😀'.repeat(at) }, patient);
    await kv.put('count', count, { lock, ...patient });
    await Promise.all([kv.close(patient), locks.close(patient)]);
    return { count, token: lock.token, message };
  },
  async view() {
    const parsed = [];
    for (const node of cluster.status().members) parsed.push(await cluster.query(null, { node, ...patient }));
    const count = (await (await Kv.open(cluster, patient)).get('count', patient))?.value;
    let health = await cluster.health();
    for (let attempt = 0; attempt < 100 && health.status !== 'ok'; attempt++)
      health = await sleep(100).then(() => cluster.health());
    return { status: health.status, failures, parsed, count };
  },
};

process.on('message', ([name, given]) =>
  functions[name](...given).then(
    (result) => process.send({ result }),
    ({ code, message }) => process.send({ error: { code, message } }),
  ),
);
