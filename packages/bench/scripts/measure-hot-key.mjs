/**
 * Measures transactions that all increment one key, with one caller and with many, on three nodes on disk:
 * `npm run build && node packages/bench/scripts/measure-hot-key.mjs [callers] [seconds] [algorithm]`.
 * It fails if a call fails or an update is lost.
 */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';

const given = process.argv.slice(2);
const [callers, seconds] = [64, 2].map((byDefault, at) => Number(given[at] ?? byDefault));
const algorithm = given[2] ?? 'raft';
assert(
  Number.isInteger(callers) && callers > 0 && seconds > 0,
  'the arguments begin with callers and seconds',
);
const rounds = 3;

async function updatesPerSecond(kv, length) {
  await kv.put('hot', 0);
  const beganMs = performance.now();
  let updates = 0;
  const loops = Array.from({ length }, async () => {
    for (; performance.now() - beganMs < 1_000 * seconds; updates++)
      await kv.transact(async (t) => t.put('hot', (await t.get('hot')).value + 1));
  });
  await Promise.all(loops);
  const perSecond = (1_000 * updates) / (performance.now() - beganMs);
  assert.equal((await kv.get('hot')).value, updates, 'every update counts once');
  return perSecond;
}

async function measure(cluster) {
  const kv = await Kv.open(cluster);
  // This run warms up the compiler.
  await updatesPerSecond(kv, 2);
  console.log(`| updates/s of 1 caller | of ${callers} callers | ratio |\n|---|---|---|`);
  for (let round = 0; round < rounds; round++) {
    const [one, many] = [await updatesPerSecond(kv, 1), await updatesPerSecond(kv, callers)];
    console.log(`| ${Math.round(one)} | ${Math.round(many)} | ${(many / one).toFixed(2)} |`);
  }
}

const directory = await mkdtemp(join(tmpdir(), 'quorate-hot-key-'));
try {
  const cluster = await Cluster.start({ algorithm, storage: { directory } });
  await measure(cluster).finally(() => cluster.stop());
} finally {
  await rm(directory, { recursive: true });
}
