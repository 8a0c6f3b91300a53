/**
 * Wrote `unmerged/`: node write-unmerged.mjs FOLDER. A later version must not write it again. The table `first` is only in
 * the file of pages, and `second` only in the snapshot, as after a crash just before a merge.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { Cluster, Database } from '../../../test/fixtures/entries.mjs';

const directory = process.argv[2];
const path = `${directory}/a/state/4096/1.db`;

async function run(text) {
  const cluster = await Cluster.start({ nodes: 1, storage: { directory }, segmentBytes: 4_096 });
  await (await Database.open(cluster, 'shop')).run(text);
  await cluster.stop();
}

await run("create table first as select 'merged' a");
const before = readFileSync(path);
await run("create table second as select 'unmerged' b");
writeFileSync(path, before);
