/**
 * Measures writes while three nodes with default options save a large `SnapshotMap`, beside the same writes in the calm
 * before: `npm run build && node packages/bench/scripts/measure-saving.mjs [MB] [rounds]`.
 * It needs four times that size in memory, and nine times in the temporary directory.
 *
 * Writes begin at a steady rate, whether or not earlier ones were answered, so a pause counts for all that it delays.
 */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/consensus';
import { percentile } from './percentile.mjs';

const [megabytes, rounds] = [Number(process.argv[2] ?? 1_000), Number(process.argv[3] ?? 3)];
for (const count of [megabytes, rounds]) {
  assert(Number.isInteger(count) && count > 0, 'the arguments are a size in MB and a number of rounds');
}
const records = megabytes * 1_000;
const writesPerMs = 2;
const calmMs = 2_000;
const nodes = ['a', 'b', 'c'];
const directory = await mkdtemp(join(tmpdir(), 'quorate-saving-'));

async function isSaving() {
  const names = await Promise.all(nodes.map((node) => readdir(join(directory, node, 'snapshots'))));
  return names.flat().some((name) => name.endsWith('.tmp'));
}

async function untilSaved() {
  while (await isSaving()) await sleep(100);
}

/** Fills the log until a snapshot is due. */
async function beginSaving(cluster) {
  const padding = new Uint8Array(256 * 1024);
  while (!(await isSaving())) await cluster.propose({ first: 0, count: 0, padding });
}

async function writeUntil(cluster, end) {
  const beganMs = performance.now();
  const writes = [];
  let isOver = false;
  const over = end.finally(() => {
    isOver = true;
  });
  while (!isOver) {
    const nowMs = performance.now();
    while (writes.length < (nowMs - beganMs) * writesPerMs) {
      const written = cluster.propose({ first: randomInt(records), count: 1 });
      writes.push(written.then(() => performance.now() - nowMs));
    }
    await sleep(1);
  }
  await over;
  const seconds = (performance.now() - beganMs) / 1_000;
  const latencies = await Promise.all(writes);
  const [p50, p99, max] = [0.5, 0.99, 1].map((share) => percentile(latencies, share));
  return { seconds, p50, p99, max };
}

function medianOf(results, field) {
  return percentile(
    results.map((result) => result[field]),
    0.5,
  );
}

async function measure(cluster) {
  for (let first = 0; first < records; first += 1_000) await cluster.propose({ first, count: 1_000 });
  // The garbage of the filling is collected before the calm is measured.
  await writeUntil(cluster, sleep(4_000));
  const phases = { calm: [], saving: [] };
  for (let round = 0; round < rounds; round++) phases.calm.push(await writeUntil(cluster, sleep(calmMs)));
  for (let round = 0; round < rounds; round++) {
    await beginSaving(cluster);
    phases.saving.push(await writeUntil(cluster, untilSaved()));
  }
  // The third snapshot takes the place of the first.
  if (rounds >= 3) phases['removing an old snapshot'] = [await writeUntil(cluster, sleep(calmMs))];
  assert.equal(await cluster.query(null), records);
  console.log(`| ${megabytes} MB | s | p50, ms | p99, ms | longest, ms |\n|---|---|---|---|---|`);
  for (const [phase, results] of Object.entries(phases)) {
    const cells = ['seconds', 'p50', 'p99', 'max'].map((field) => medianOf(results, field).toFixed(1));
    console.log(`| ${phase} | ${cells.join(' | ')} |`);
  }
  const ratio = medianOf(phases.saving, 'p99') / medianOf(phases.calm, 'p99');
  console.log(`\np99 while saving is ${ratio.toFixed(2)} times the calm's`);
}

try {
  const stateMachine = new URL('./records-machine.mjs', import.meta.url);
  const cluster = await Cluster.start({ stateMachine, storage: { directory } });
  await measure(cluster).finally(() => cluster.stop());
} finally {
  await rm(directory, { recursive: true });
}
