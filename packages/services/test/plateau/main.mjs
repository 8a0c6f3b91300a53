/** `npm run soak:plateau`: checks that memory, disk and descriptors stop growing while the live data is constant. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { measureDirectory, measureProcess } from './gauges.mjs';
import { startLoad } from './load.mjs';
import { judge } from './verdict.mjs';

const sampleCount = 60;
/** A busy machine lengthens the run, because too little work would hide a leak. */
const roundsPerSampleMin = 15;
const coreShare = 0.5;
const stallMs = 600_000;

const command = new Command('npm run soak:plateau --')
  .description('Load a real cluster, and fail if a figure still grows in the last third.')
  .option('--minutes <count>', 'duration; a slow machine may need longer', Number, 30)
  .option('--plant', 'leak memory, actors and clients, so that the run must fail')
  .option('--json <file>', 'append each sample to this file')
  .parse();
const { minutes, plant, json } = command.opts();
if (!(minutes >= 0 && minutes < Infinity)) command.error('error: --minutes must be a number, 0 or more');

const directory = mkdtempSync(join(tmpdir(), 'quorate-plateau-'));
process.on('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
const stall = setTimeout(() => command.error(`error: no progress for ${stallMs / 60_000} minutes`), stallMs);

let [usedMs, dueMs] = [0, 0];
/** Waits until the process has used no more than its share of a core. It saves up for a few seconds at most. */
async function pace() {
  stall.refresh();
  const { user, system } = process.cpuUsage();
  const totalMs = (user + system) / 1_000;
  dueMs = Math.max(dueMs + (totalMs - usedMs) / coreShare, performance.now() - 5_000);
  usedMs = totalMs;
  await sleep(Math.max(0, dueMs - performance.now()));
}

console.log('Filling the histories.');
const load = await startLoad(directory, plant);
await load.fill(pace);
console.log(`They are full after ${Math.round(process.uptime())} s.`);
const samples = [];
let rounds = 0;
while (samples.length < sampleCount) {
  const endMs = performance.now() + (minutes * 60_000 - performance.now()) / (sampleCount - samples.length);
  // Large snapshots are being written much of the time, so the smallest size since the last sample counts.
  let stored = measureDirectory(directory);
  for (let done = 0; done < roundsPerSampleMin || performance.now() < endMs; done++) {
    await load.round(++rounds);
    await pace();
    const now = measureDirectory(directory);
    if (now.disk < stored.disk) stored = now;
  }
  const [sample, seconds] = [{ ...(await measureProcess()), ...stored }, Math.round(process.uptime())];
  if (json !== undefined) appendFileSync(json, `${JSON.stringify({ seconds, rounds, ...sample })}\n`);
  if (samples.push(sample) % 5 === 0)
    console.log(
      `${samples.length}/${sampleCount}: ${seconds} s, ${rounds} rounds, ${sample.resident.toFixed()} MiB resident`,
    );
}
await load.stop();

const figures = judge(samples);
const print = (name, cells) => console.log(name.padEnd(24) + cells.map((cell) => cell.padStart(10)).join(''));
print('MiB or count, after', ['1/3', '2/3', '3/3', 'may grow']);
for (const { name, levels, allowed, grows } of figures)
  print(name, [...[...levels, allowed].map((value) => value.toFixed(1)), grows ? 'GROWS' : 'ok']);
const growing = figures.filter(({ grows }) => grows).length;
const share = (usedMs / performance.now()).toFixed(2);
console.log(`${growing} of ${figures.length} figures still grow (${rounds} rounds, ${share} of a core).`);
// Planted clients would keep the process alive.
process.exit(growing === 0 ? 0 : 1);
