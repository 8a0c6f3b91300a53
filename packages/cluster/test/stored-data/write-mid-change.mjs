/**
 * Writes `mid-change`: `node write-mid-change.mjs CHECKOUT`, with a build of commit 74fd9261. That release changed all
 * groups at once. Here the request for group 0 is lost, so it stays on a, b and c while group 1 moves to a and d.
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';

const packageFolder = resolve(process.argv[2], 'packages/consensus');
const { Cluster } = await import(join(packageFolder, 'dist/index.js'));
const { Client } = await import(join(packageFolder, 'dist/internal.js'));
const stateMachine = new URL(`file://${packageFolder}/test/cluster/machines/ledger.mjs`);
const directory = join(import.meta.dirname, 'mid-change');
const patient = { timeoutMs: 60_000 };
rmSync(directory, { recursive: true, force: true });

const cluster = await Cluster.start({ groups: 2, stateMachine, storage: { directory }, segmentBytes: 4_096 });
const { reconfigure } = Client.prototype;
Client.prototype.reconfigure = () => {
  Client.prototype.reconfigure = reconfigure;
  return Promise.reject(new Error('lost'));
};
await assert.rejects(cluster.reconfigure({ members: ['a', 'd'] }, patient), /lost/);
for (const group of [0, 1]) await cluster.group(group).propose('old', patient);
assert.deepEqual(
  [0, 1].map((group) => cluster.group(group).status().members.join('')),
  ['abc', 'ad'],
);
await cluster.stop();
