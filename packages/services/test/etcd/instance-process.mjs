/** An instance that answers its parent's calls, one at a time. Arguments: `storage.etcd` as JSON, and a state machine. */
import { Cluster } from '@quorate/cluster';
import { Kv, Locks } from '@quorate/services';

const patient = { timeoutMs: 60_000 };
const [etcd, stateMachine] = [JSON.parse(process.argv[2]), new URL(process.argv[3])];
const cluster = await Cluster.start({ storage: { etcd }, stateMachine });
let lock;

const calls = {
  propose: (command) => cluster.propose(command, patient),
  query: (query) => cluster.query(query, patient),
  async acquire(name, ttlMs) {
    lock = await (await Locks.open(cluster, { ttlMs, ...patient })).acquire(name, patient);
    return lock.token;
  },
  isHeld: () => !lock.signal.aborted,
  putUnderLock: async (key, value) => (await Kv.open(cluster, patient)).put(key, value, { lock, ...patient }),
};

process.on('disconnect', () => process.exit());
process.on('message', async ([name, ...args]) => {
  try {
    process.send(await calls[name](...args));
  } catch ({ code, message }) {
    process.send({ code, message });
  }
});
process.send('started');
