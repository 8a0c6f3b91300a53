/**
 * Measures a start after many commands of 16 bytes, on three nodes with default options, after `kill -9` and after an
 * orderly stop: `npm run build && node packages/bench/scripts/measure-start.mjs [commands] [starts] [alone]`.
 * With `alone` each caller has a session of its own, so that each command is an entry.
 *
 * Each start is a process of its own, timed from its beginning to the answer of a linearizable read. This is plain
 * JavaScript, because a loader would add its time and memory to every thread.
 */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '@quorate/consensus';
import { percentile } from './percentile.mjs';

const outstanding = 1_024;

/** In the child: starts, adds commands, and reports. It then waits to be killed, unless it is to stop. */
async function serve({ directory, commands, stops, isAlone }) {
  const stateMachine = new URL('./tally-machine.mjs', import.meta.url);
  const cluster = await Cluster.start({ stateMachine, storage: { directory } });
  const count = await cluster.query(null);
  const seconds = performance.now() / 1_000;
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const command = new Uint8Array(16);
  let left = commands;
  const propose = async () => {
    const caller = isAlone ? cluster.session() : cluster;
    while (left-- > 0) await caller.propose(command);
  };
  await Promise.all(Array.from({ length: outstanding }, propose));
  if (stops) await cluster.stop();
  const cpuSeconds = (userCPUTime + systemCPUTime) / 1e6;
  process.send({ count, seconds, cpuSeconds, megabytes: (maxRSS * 1_024) / 1e6 });
}

async function runChild(order) {
  const child = fork(new URL(import.meta.url));
  const exited = once(child, 'exit');
  child.send(order);
  const [report] = await Promise.race([once(child, 'message'), exited]);
  child.kill('SIGKILL');
  await exited;
  assert(report?.count !== undefined, 'the child has ended without a report');
  return report;
}

async function printStarts(what, { starts, count, ...order }) {
  const reports = [];
  for (let at = 0; at < starts; at++) reports.push(await runChild({ ...order, commands: 0 }));
  for (const report of reports) assert.equal(report.count, count);
  const median = (field, digits) =>
    percentile(
      reports.map((report) => report[field]),
      0.5,
    ).toFixed(digits);
  console.log(
    `| ${what} | ${median('seconds', 2)} | ${median('cpuSeconds', 2)} | ${median('megabytes', 0)} |`,
  );
}

async function measure(commands, starts, isAlone) {
  for (const count of [commands, starts]) {
    assert(Number.isInteger(count) && count > 0, 'the arguments are the numbers of commands and of starts');
  }
  const directory = await mkdtemp(join(tmpdir(), 'quorate-start-'));
  try {
    console.log('| start | first answer, s | CPU, s | peak resident, MB |\n|---|---|---|---|');
    await runChild({ directory, commands: 0, stops: true });
    await printStarts('without commands', { directory, starts, count: 0, stops: true });
    await runChild({ directory, commands, stops: false, isAlone });
    await printStarts('after kill -9', { directory, starts, count: commands, stops: false });
    await runChild({ directory, commands: 0, stops: true });
    await printStarts('after an orderly stop', { directory, starts, count: commands, stops: true });
  } finally {
    await rm(directory, { recursive: true });
  }
}

const [commands = 1e7, starts = 3, way] = process.argv.slice(2);
if (process.send === undefined) await measure(Number(commands), Number(starts), way === 'alone');
else process.on('message', serve);
