/**
 * Fills a cluster until writes are rejected, or frees it again, and reports what it saw.
 * Arguments: `fill` or `free`, the kind of data, and the options of the cluster as JSON.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { Files, Jobs, Kv, Locks } from '@quorate/services';

const [step, kind, options] = process.argv.slice(2);
const patient = { timeoutMs: 120_000 };
const cluster = await Cluster.start(JSON.parse(options));
cluster.on('warning', () => undefined);
cluster.on('node-down', () => process.exit(1));
process.on('disconnect', () => process.exit(1));
const kv = await Kv.open(cluster, { ...(kind === 'sharded keys' && { shards: 16 }), ...patient });
// One character beyond Latin-1 doubles the size of a string in the heap, so half as much has to be written.
const text = `${'x'.repeat(8_192)}€`;
const longName = `${'x'.repeat(230)}€/`.repeat(4);
const keysOf = (prefix, value) => ({
  add: (id) => kv.put(prefix + id, value, patient),
  remove: (id) => kv.delete(prefix + id, patient),
});

const kinds = {
  keys: () => keysOf('k/', text),
  'sharded keys': () => keysOf('k/', text),
  async jobs() {
    const jobs = await Jobs.open(cluster, { work: [], ...patient });
    return {
      add: (id) =>
        jobs.enqueue(new URL('../counter.mjs', import.meta.url), text, { id: `${id}`, ...patient }),
      remove: (id) => jobs.cancel(`${id}`, patient).then(() => jobs.remove(`${id}`, patient)),
    };
  },
  async files() {
    const files = await Files.open(cluster, patient);
    // The contents are outside the heap, so long names fill it sooner.
    const pathOf = (id) => `/${longName}${id}`;
    return {
      add: (id) => files.writeFile(pathOf(id), `${id}`, patient),
      remove: (id) => files.rm(pathOf(id), { force: true, ...patient }),
    };
  },
};
const atOnce = 256;
const each = (from, call) => Promise.all(Array.from({ length: atOnce }, (_, at) => call(from + at)));
const errorOf = (promise) =>
  promise.then(
    () => undefined,
    ({ code, message, details }) => ({ code, message, details }),
  );
const { add, remove } = await kinds[kind]();

if (step === 'fill') {
  await kv.put('spare', 1, patient);
  let error;
  for (let count = 0; error === undefined; count += atOnce)
    error = await errorOf(kv.put('count', count, patient).then(() => each(count, add)));
  const { status } = await cluster.health(patient);
  const [, hasDeleted] = await Promise.all([
    errorOf(kv.put('more', 1, patient)),
    kv.delete('spare', patient),
  ]);
  const hasLocked = await (await Locks.open(cluster, { ttlMs: 60_000, ...patient })).using(
    'lock',
    () => true,
  );
  process.send({ error, status, hasDeleted, hasLocked });
} else {
  const { value: count } = await kv.get('count', patient);
  // The heap for files is so small that half of them would leave it within a megabyte of the warning.
  const share = kind === 'files' ? 3 / 4 : 1 / 2;
  for (let from = 0; from < count * share; from += atOnce) await each(from, remove);
  while ((await cluster.health(patient)).status !== 'ok' || (await errorOf(add(0)))) await sleep(100);
  process.send({ count });
}
