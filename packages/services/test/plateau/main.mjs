/** `npm run soak:plateau`: checks that memory, disk and descriptors stop growing while the live data is constant. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command, Option } from 'commander';
import { undoOnInterrupt } from '../../../bench/dist/platform/cleanup.js';
import { removeIfLeft } from '../../../bench/dist/platform/watchdog.js';
import { measureDirectory, measureProcess } from './gauges.mjs';
import { startLoad } from './load.mjs';
import { judge } from './verdict.mjs';

const coreShare = 0.5;
const stallMs = 600_000;

const command = new Command('npm run soak:plateau --')
  .description('Load a real cluster, and fail if a figure still grows in the last third.')
  .addOption(
    new Option('--way <name>', 'where the cluster runs')
      .choices(['process', 'members', 'postgres', 'rows'])
      .default('process'),
  )
  .option('--minutes <count>', 'duration; a slow machine may need longer', Number, 30)
  .option('--short', 'fill no histories, take few samples, and allow growth')
  .option('--plant', 'leak memory, actors and clients, so that the run must fail')
  .option('--plant-lost-write', 'acknowledge one write without making it, so that the audit must fail')
  .option('--json <file>', 'append each sample to this file')
  .addHelpText(
    'after',
    `
Ways:
  process   three nodes in this process, without faults or an audit
  members   three member processes and a restricted client
  postgres  three instances on a temporary server
  rows      the same, with the actors in rows, and their views

The last three use the inbox, and need Debian's postgresql. In their first third,
processes are killed, paused and left without descriptors, the app is deployed with
a migration, an index and a column, and a backup is taken. At the end, the
acknowledged writes, the calls of the inbox, the index, the view and the restored
backup are audited. A crash of a node, or any other error in a log, fails the run.

Example:
  npm run soak:plateau -- --way members --minutes 3 --short`,
  )
  .parse();
const { way, minutes, short, plant, plantLostWrite, json } = command.opts();
if (!(minutes >= 0 && minutes < Infinity)) command.error('error: --minutes must be a number, 0 or more');
if (plantLostWrite && way === 'process')
  command.error('error: --plant-lost-write needs --way members, postgres or rows');
if (plant && short) command.error('error: --plant cannot fail a run with --short, which allows growth');

const sampleCount = short ? 6 : 60;
/** A busy machine lengthens the run, because too little work would hide a leak. */
const roundsPerSampleMin = short ? 3 : 15;

const directory = mkdtempSync(join(tmpdir(), 'quorate-plateau-'));
const removeDirectory = () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
process.on('exit', removeDirectory);
undoOnInterrupt(removeDirectory);
removeIfLeft({ directory });
const stall = setTimeout(() => command.error(`error: no progress for ${stallMs / 60_000} minutes`), stallMs);

function report(line) {
  stall.refresh();
  console.log(`${process.uptime().toFixed().padStart(5)} s  ${line}`);
}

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

/** Takes the samples in the time that remains, and prints them. @returns whether the figures pass */
async function observe({ round, measure, dataDirectory }) {
  const samples = [];
  let rounds = 0;
  // If the faults have overrun their third on a busy machine, the run becomes longer.
  const untilMs = Math.max(minutes * 60_000, way === 'process' || short ? 0 : 3 * performance.now());
  while (samples.length < sampleCount) {
    const endMs = performance.now() + (untilMs - performance.now()) / (sampleCount - samples.length);
    // Large snapshots are being written much of the time, so the smallest size since the last sample counts.
    let stored = measureDirectory(dataDirectory);
    for (let done = 0; done < roundsPerSampleMin || performance.now() < endMs; done++) {
      await round(++rounds);
      await pace();
      const now = measureDirectory(dataDirectory);
      if (now.disk < stored.disk) stored = now;
    }
    const [sample, seconds] = [{ ...(await measure()), ...stored }, Math.round(process.uptime())];
    if (json !== undefined) appendFileSync(json, `${JSON.stringify({ seconds, rounds, ...sample })}\n`);
    const resident = Object.keys(sample)
      .filter((name) => name.startsWith('resident'))
      .reduce((sum, name) => sum + sample[name], 0);
    if (samples.push(sample) % 5 === 0 || short)
      report(`Sample ${samples.length}/${sampleCount}: ${rounds} rounds, ${resident.toFixed()} MiB resident`);
  }

  // PostgreSQL's files keep the size of their peak. The rare snapshots of the largest group raise that by about 30 MiB,
  // at any point of a run. Its live rows have the usual allowance.
  const figures = judge(samples, ['postgres', 'rows'].includes(way) ? { disk: 48 } : {});
  const print = (name, cells) =>
    console.log(name.padEnd(28) + cells.map((cell) => cell.padStart(10)).join(''));
  print('MiB or count, after', ['1/3', '2/3', '3/3', 'may grow']);
  for (const { name, levels, allowed, grows } of figures)
    print(name, [...[...levels, allowed].map((value) => value.toFixed(2)), grows ? 'GROWS' : 'ok']);
  const growing = figures.filter(({ grows }) => grows).length;
  report(`${growing} of ${figures.length} figures still grow after ${rounds} rounds.`);
  return growing === 0 || short;
}

async function runHere() {
  const load = await startLoad(directory, plant);
  if (!short) {
    report('Filling the histories.');
    await load.fill(pace);
    report('They are full.');
  }
  const isLevel = await observe({ round: load.round, measure: measureProcess, dataDirectory: directory });
  await load.stop();
  return isLevel;
}

async function runInProcesses() {
  // The loader has a thread, so it is registered only where this process is not the one that is measured.
  (await import('tsx/esm/api')).register();
  const { runUnderFaults } = await import('./faults.ts');
  const flags = { isShort: short === true, isLeaking: plant === true, losesWrite: plantLostWrite === true };
  return runUnderFaults({ way, directory, faultsUntilMs: minutes * 20_000, ...flags, report, observe });
}

const hasPassed = await (way === 'process' ? runHere() : runInProcesses());
report(hasPassed ? `Passed${short ? ', without a verdict on growth' : ''}.` : 'FAILED.');
// Planted clients would keep the process alive.
process.exit(hasPassed ? 0 : 1);
