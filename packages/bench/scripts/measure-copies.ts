/**
 * Measures a file on three nodes beside a plain copy that writes and syncs as many replicas, in rounds that take turns:
 * `npm run build && npx tsx packages/bench/scripts/measure-copies.ts [mebibytes] [rounds]`.
 * Each round needs nine times that room in the temporary directory.
 */
import assert from 'node:assert/strict';
import { createHash, randomFillSync } from 'node:crypto';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/cluster';
import { Files } from '@quorate/services';
import { median } from '../src/measurement/samples.ts';

const [mebibytes = 128, rounds = 5] = process.argv.slice(2).map(Number);
assert(
  [mebibytes, rounds].every((count) => Number.isInteger(count) && count > 0),
  'the arguments are a size in MiB and a number of rounds',
);
const replicas = 3;
const chunks = Array.from({ length: mebibytes }, () => Buffer.alloc(2 ** 20));
const directory = await mkdtemp(join(tmpdir(), 'quorate-copies-'));

/** @param hashes how often each chunk is hashed on its way */
async function copyPlainly(name: string, hashes: number): Promise<void> {
  const copies = await Promise.all(
    Array.from({ length: replicas }, (_, at) => open(join(directory, `${name}-${at}`), 'w')),
  );
  for (const chunk of chunks) {
    const written = Promise.all(copies.map((copy) => copy.writeFile(chunk)));
    for (let at = 0; at < hashes; at++) createHash('sha256').update(chunk).digest();
    await written;
  }
  await Promise.all(copies.map((copy) => copy.sync()));
  await Promise.all(copies.map((copy) => copy.close()));
}

try {
  await using cluster = await Cluster.start({
    nodes: replicas,
    storage: { directory: join(directory, 'data') },
  });
  await using files = await Files.open(cluster, { replicas });
  const works = [
    { name: 'plain copy', run: (round: number) => copyPlainly(`plain-${round}`, 0) },
    {
      name: 'plain copy, 4 times SHA-256',
      run: (round: number) => copyPlainly(`hashed-${round}`, replicas + 1),
    },
    { name: 'files.writeFile', run: (round: number) => files.writeFile(`/${round}`, chunks) },
  ].map((work) => ({ ...work, seconds: [] as number[], cpuMs: [] as number[] }));
  // Nothing is removed between the rounds, because that keeps the disk busy.
  for (let round = 0; round < rounds; round++) {
    for (const chunk of chunks) randomFillSync(chunk);
    for (const { run, seconds, cpuMs } of works) {
      const [beganMs, cpuBefore] = [performance.now(), process.cpuUsage()];
      await run(round);
      const { user, system } = process.cpuUsage(cpuBefore);
      seconds.push((performance.now() - beganMs) / 1_000);
      cpuMs.push((user + system) / 1_000);
    }
  }
  console.log(`${mebibytes} MiB to ${replicas} synced copies, medians of ${rounds} rounds`);
  console.log('| work | MiB/s | CPU ms per MiB | share |\n|---|---|---|---|');
  const plain = works[0]?.seconds ?? [];
  for (const { name, seconds, cpuMs } of works) {
    const share = median(seconds.map((own, round) => (plain[round] as number) / own));
    const figures = [
      Math.round(mebibytes / median(seconds)),
      (median(cpuMs) / mebibytes).toFixed(1),
      share.toFixed(2),
    ];
    console.log(`| ${[name, ...figures].join(' | ')} |`);
  }
} finally {
  await rm(directory, { recursive: true });
}
