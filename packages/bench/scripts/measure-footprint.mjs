/**
 * What a cluster on disk costs to start and to keep, with one node and with three. Each figure is the median of three
 * fresh processes. After a build: `node packages/bench/scripts/measure-footprint.mjs`
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';

async function percentOfCore(work) {
  const [before, fromMs] = [process.cpuUsage(), performance.now()];
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 10 / (performance.now() - fromMs);
}

async function measure(nodes, directory) {
  const cluster = await Cluster.start({ nodes, storage: { directory } });
  const kv = await Kv.open(cluster);
  await kv.put('key', 0);
  const firstWriteMs = performance.now();
  await sleep(2_000);
  const idlePercent = await percentOfCore(() => sleep(2_000));
  const residentMB = process.memoryUsage.rss() / 1e6;
  const tenCallsPercent = await percentOfCore(async () => {
    for (let call = 0; call < 30; call++)
      await Promise.all([call % 2 === 0 ? kv.put('key', call) : kv.get('key'), sleep(100)]);
  });
  await cluster.stop();
  return { firstWriteMs, residentMB, idlePercent, tenCallsPercent };
}

function measureInChild(nodes) {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-footprint-'));
  try {
    return JSON.parse(execFileSync(process.execPath, [import.meta.filename, String(nodes), directory]));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const [given, directory] = process.argv.slice(2);
if (directory !== undefined) console.log(JSON.stringify(await measure(Number(given), directory)));
else
  for (const nodes of [1, 3]) {
    const runs = Array.from({ length: 3 }, () => measureInChild(nodes));
    const medianOf = (name) => runs.map((run) => run[name]).sort((one, other) => one - other)[1];
    console.log(`nodes: ${nodes}`);
    for (const name of Object.keys(runs[0])) console.log(`  ${name}: ${medianOf(name).toFixed(1)}`);
  }
