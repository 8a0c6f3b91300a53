/**
 * Compares writes on three nodes with the baseline that runs no protocol, on Node 22.18 or later:
 * `npm run build && node packages/bench/scripts/measure-writes.ts [rounds]`.
 * Each run has a new process and a bare loop, because in `quorate-bench run` the calling thread stays warm between runs.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Cluster } from '@quorate/cluster';
import { median } from '../dist/measurement/samples.js';
import { Pipeline } from '../dist/runner/limit/pipeline.js';

type Side = 'baseline' | 'raft' | 'multi-paxos';
type Rates = Record<'cold' | 'warm', number>;

interface Target {
  write(value: string): Promise<unknown>;
  stop(): Promise<unknown>;
}

const counter = `import { defineStateMachine } from '${import.meta.resolve('@quorate/consensus')}';
export default defineStateMachine({ version: 1 }, () => {
  let count = 0;
  return { apply: () => ++count, query: () => count, snapshot: () => count, restore: (saved) => { count = saved; } };
});`;

async function start(side: Side, directory: string, inFlight: number): Promise<Target> {
  if (side === 'baseline') {
    const groupBytesMax = inFlight * 80;
    const pipeline = await Pipeline.start({ mode: 'decoded', nodes: 3, directory, groupBytesMax });
    return { write: (value) => pipeline.submit(value), stop: () => pipeline.stop() };
  }
  const stateMachine = pathToFileURL(join(directory, 'counter.mjs'));
  writeFileSync(stateMachine, counter);
  const storage = { directory: join(directory, 'data') };
  const cluster = await Cluster.start({ algorithm: side, nodes: 3, stateMachine, storage });
  return { write: (value) => cluster.propose(value), stop: () => cluster.stop() };
}

async function rateOf(target: Target, inFlight: number, durationMs: number): Promise<number> {
  const [value, beganMs] = ['x'.repeat(16), performance.now()];
  let [writes, isOver] = [0, false];
  setTimeout(() => (isOver = true), durationMs);
  const loops = Array.from({ length: inFlight }, async () => {
    for (; !isOver; writes++) await target.write(value);
  });
  await Promise.all(loops);
  return (1_000 * writes) / (performance.now() - beganMs);
}

async function measure(side: Side, inFlight: number): Promise<Rates> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-writes-'));
  process.on('exit', () => rmSync(directory, { recursive: true }));
  const target = await start(side, directory, inFlight);
  // The first write waits for the election.
  await target.write('first');
  const cold = await rateOf(target, inFlight, 1_000);
  await rateOf(target, inFlight, 7_000);
  const warm = await rateOf(target, inFlight, 2_000);
  await target.stop();
  return { cold, warm };
}

function measureInNewProcess(side: Side, inFlight: number): Rates {
  console.error(`Measuring ${side} with ${inFlight} in flight.`);
  const words = [import.meta.filename, '--side', side, `${inFlight}`];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' }));
}

function compare(roundCount: number): void {
  const lines = [1, 64, 1_024].flatMap((inFlight) => {
    const rounds = Array.from({ length: roundCount }, () => ({
      baseline: measureInNewProcess('baseline', inFlight),
      raft: measureInNewProcess('raft', inFlight),
      'multi-paxos': measureInNewProcess('multi-paxos', inFlight),
    }));
    return (['cold', 'warm'] as const).map((phase) => {
      const ratioOf = (side: Side): string =>
        median(rounds.map((round) => round[side][phase] / round.baseline[phase])).toFixed(2);
      const rate = Math.round(median(rounds.map(({ raft }) => raft[phase])));
      return `| ${inFlight} | ${phase} | ${rate} | ${ratioOf('raft')} | ${ratioOf('multi-paxos')} |`;
    });
  });
  console.log('| In flight | | Raft, per second | Raft, ratio to the baseline | Multi-Paxos, ratio |');
  console.log(['|---|---|---|---|---|', ...lines].join('\n'));
}

const [first = '3', side, inFlight] = process.argv.slice(2);
if (first === '--side') console.log(JSON.stringify(await measure(side as Side, Number(inFlight))));
else {
  assert(/^[1-9]\d*$/.test(first), 'the only argument is the number of rounds, 1 or more');
  compare(Number(first));
}
