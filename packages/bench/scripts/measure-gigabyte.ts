/**
 * Measures a large file on four nodes with three copies: `npm run build && npx tsx packages/bench/scripts/measure-gigabyte.ts [MB]`.
 * It needs five times that room in the temporary directory, and fails if memory or repair miss their bounds.
 */
import assert from 'node:assert/strict';
import { createHash, randomFillSync } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/consensus';
import { Files } from '@quorate/services';
import { blocksOnDisk } from '../../services/test/files/blocks-on-disk.ts';

const megabytes = Number(process.argv[2] ?? 1_000);
assert(Number.isInteger(megabytes) && megabytes > 0, 'the argument is a size in MB');
const nodes = ['a', 'b', 'c', 'd'];
const replicas = 3;
const chunkBytes = 1e6;
const directory = await mkdtemp(join(tmpdir(), 'quorate-gigabyte-'));
const source = join(directory, 'source');
const data = join(directory, 'data');

async function secondsOf(run: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await run();
  return (performance.now() - beganMs) / 1_000;
}

async function printRate(what: string, run: () => Promise<unknown>): Promise<void> {
  console.log(`${what}: ${Math.round(megabytes / (await secondsOf(run)))} MB/s`);
}

/** @returns its SHA-256 */
async function writeSource(): Promise<string> {
  const hash = createHash('sha256');
  const chunk = Buffer.alloc(chunkBytes);
  const file = await open(source, 'w');
  for (let at = 0; at < megabytes; at++) {
    hash.update(randomFillSync(chunk));
    await file.writeFile(chunk);
  }
  await file.sync();
  await file.close();
  return hash.digest('hex');
}

async function measurePlainCopy(count: number): Promise<void> {
  const paths = Array.from({ length: count }, (_, at) => join(directory, `copy-${at}`));
  const chunk = Buffer.alloc(chunkBytes);
  const from = await open(source);
  const copies = await Promise.all(paths.map((path) => open(path, 'w')));
  await printRate(`plain copy to ${count} synced file(s)`, async () => {
    while ((await from.read(chunk)).bytesRead > 0)
      await Promise.all(copies.map((copy) => copy.writeFile(chunk)));
    await Promise.all(copies.map((copy) => copy.sync()));
  });
  await Promise.all([from, ...copies].map((file) => file.close()));
  await Promise.all(paths.map((path) => rm(path)));
}

/** Looks at the disks, so that only the repair in the background is measured. */
async function untilCopies(blocks: readonly string[], among: readonly string[]): Promise<void> {
  for (;;) {
    const held = await Promise.all(among.map(async (node) => new Set(await blocksOnDisk(data, node))));
    if (blocks.every((block) => held.filter((names) => names.has(block)).length === replicas)) return;
    await sleep(500);
  }
}

/** @returns the longest that a small write and its read took, in ms */
async function lightLoad(files: Files, signal: AbortSignal): Promise<number> {
  let longestMs = 0;
  for (let at = 0; !signal.aborted; at++) {
    const bytes = randomFillSync(Buffer.alloc(10_000));
    const seconds = await secondsOf(async () => {
      await files.writeFile(`/load/${at % 10}`, bytes);
      assert.deepEqual(await files.readFile(`/load/${at % 10}`), bytes);
    });
    longestMs = Math.max(longestMs, 1_000 * seconds);
    await sleep(100);
  }
  return longestMs;
}

async function measureTransfer(files: Files): Promise<number> {
  const before = process.memoryUsage.rss();
  let peak = before;
  const sampler = setInterval(() => {
    peak = Math.max(peak, process.memoryUsage.rss());
  }, 10);
  await printRate('in, 3 synced copies', () =>
    pipeline(createReadStream(source, { highWaterMark: 2 ** 20 }), files.createWriteStream('/large')),
  );
  const copy = await open(join(directory, 'copy'), 'w');
  await printRate('out, to a synced file', async () => {
    for await (const chunk of files.createReadStream('/large')) await copy.writeFile(chunk);
    await copy.sync();
  });
  await copy.close();
  clearInterval(sampler);
  const grownMb = Math.round((peak - before) / 1e6);
  console.log(`resident memory: ${Math.round(before / 1e6)} MB before, at most ${grownMb} MB more`);
  await rm(join(directory, 'copy'));
  return grownMb;
}

async function measureRepair(cluster: Cluster, files: Files): Promise<number> {
  const blocks = [...new Set((await Promise.all(nodes.map((node) => blocksOnDisk(data, node)))).flat())];
  await untilCopies(blocks, nodes);
  const loaded = new AbortController();
  const load = lightLoad(files, loaded.signal);
  const repaired = await secondsOf(async () => {
    await cluster.faults.kill('b');
    await untilCopies(blocks, ['a', 'c', 'd']);
  });
  console.log(`${blocks.length} blocks have 3 copies again ${repaired.toFixed(1)} s after the kill`);
  await cluster.faults.restart('b');
  const trimmed = await secondsOf(() => untilCopies(blocks, nodes));
  console.log(`no excess copy remains ${trimmed.toFixed(1)} s after the node has returned`);
  loaded.abort();
  console.log(`the slowest small write and read meanwhile: ${Math.round(await load)} ms`);
  return repaired;
}

async function measureSmallFiles(files: Files): Promise<void> {
  const paths = Array.from({ length: 1_000 }, (_, at) => `/small/${at}`);
  const calls = {
    written: (path: string) => files.writeFile(path, randomFillSync(Buffer.alloc(1_000))),
    read: (path: string) => files.readFile(path),
  };
  for (const [what, call] of Object.entries(calls)) {
    const seconds = await secondsOf(() => Promise.all(paths.map((path) => call(path))));
    console.log(`files of 1 kB ${what}, side by side: ${Math.round(paths.length / seconds)} a second`);
  }
}

try {
  const digest = await writeSource();
  await measurePlainCopy(1);
  await measurePlainCopy(replicas);
  await using cluster = await Cluster.start({ nodes: nodes.length, storage: { directory: data } });
  await using files = await Files.open(cluster, { replicas });
  const grownMb = await measureTransfer(files);
  const repairedSeconds = await measureRepair(cluster, files);
  await measureSmallFiles(files);
  const hash = createHash('sha256');
  for await (const chunk of files.createReadStream('/large')) hash.update(chunk);
  assert.equal(hash.digest('hex'), digest);
  const { lacking, excess } = await files.check();
  assert.deepEqual({ lacking, excess }, { lacking: [], excess: 0 });
  assert(grownMb < 200, 'resident memory has to grow by less than 200 MB');
  assert(repairedSeconds < 60, 'the copies have to be there within 60 s');
} finally {
  await rm(directory, { recursive: true });
}
