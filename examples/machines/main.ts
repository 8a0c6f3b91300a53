/**
 * Starts three members as processes, writes keys from this process, kills the leader's process in the middle of that, and
 * checks that nothing was lost: `npm run example:machines`.
 */
import assert from 'node:assert/strict';
import { Cluster } from 'quorate';
import { Kv, servicesGroupName } from 'quorate/services';
import { freeAddresses, Members } from './members.ts';

const keys = 1_000;
const writers = 8;
const patiently = { timeoutMs: 60_000 };

// An exit kills the members and removes their folders.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));

const members = new Members(await freeAddresses(['a', 'b', 'c']));
const { nodes, clientSecret: secret } = members;
const starts = Promise.all(
  Object.entries(nodes).map(async ([name, address]) =>
    console.log(`Member ${name} runs at ${address}, in process ${await members.start(name)}.`),
  ),
);
console.log('Starting three members.');
await starts;

const cluster = await Cluster.connect({ nodes, secret, ...patiently });
const kv = await Kv.open(cluster, patiently);
// The keys are in a group of their own, which has its own leader.
const store = await cluster.openGroup(servicesGroupName, { stateMachine: servicesGroupName, ...patiently });
console.log(`A client in process ${process.pid} writes ${keys} keys.`);

/** The revision with which each write was acknowledged. */
const acknowledged = new Map<number, number>();
let next = 0;
let killing: Promise<string> | undefined;

async function write(): Promise<void> {
  for (let key = next++; key < keys; key = next++) {
    // The condition would fail if a write that is retried after the kill were applied twice.
    acknowledged.set(key, await kv.put(`key/${key}`, key, { ifRevision: 0, ...patiently }));
    if (acknowledged.size >= keys / 2) killing ??= killLeader();
  }
}

async function killLeader(): Promise<string> {
  const { leader } = store.status();
  assert(leader !== undefined);
  console.log(`Killing the leader ${leader} with SIGKILL, after ${acknowledged.size} writes.`);
  await members.kill(leader);
  return leader;
}

await Promise.all(Array.from({ length: writers }, write));
const killed = await killing;

const entries = await Promise.all(Array.from({ length: keys }, (_, key) => kv.get(`key/${key}`, patiently)));
for (const [key, entry] of entries.entries())
  assert.deepEqual([entry?.value, entry?.revision], [key, acknowledged.get(key)], `key/${key} was lost`);
assert.notEqual(store.status().leader, killed);
console.log(`${store.status().leader} has taken over, and no write has failed.`);
console.log(`Nothing was lost: all ${entries.length} keys have their value and their revision.`);

await kv.close();
await cluster.stop();
await members.killAll();
