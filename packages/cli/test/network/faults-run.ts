/**
 * One run of `faults.network.test.ts`. It is the first process of its own namespaces, and takes {@link RunOptions} as JSON.
 * It prints a summary, and exits with 1 if anything was wrong.
 */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { messageOf, seededRandom } from '@quorate/core';
import { Deployment, type Machine } from './deployment.ts';
import { cuts, type Fault, outages, pick, type Stage, shuffled } from './faults.ts';
import { Load, listed } from './load.ts';
import { newest } from './newest.ts';
import { changesOfMembers, upgradeSteps } from './operations.ts';
import { Router } from './router.ts';
import { until } from './until.ts';

export interface RunOptions {
  readonly algorithm: string;
  readonly seed: number;
  readonly seconds: number;
  readonly previousBuild: string | undefined;
  readonly withoutGuard: string | undefined;
}

const options: RunOptions = JSON.parse(process.argv[2] ?? '');
const { algorithm, seed, seconds, previousBuild } = options;
const router = new Router();
const folder = mkdtempSync(join(tmpdir(), 'quorate-network-'));
// The input ends when the test does, also if it is killed.
process.stdin.resume().once('end', () => exit(1, 'remove'));

let startMs = performance.now();
const elapsedSeconds = (): number => (performance.now() - startMs) / 1_000;
const note = (text: string): void =>
  appendFileSync(join(folder, 'journal.log'), `${new Date().toISOString()} ${text}\n`);
const random = seededRandom(seed).fork(algorithm);
const deployment = new Deployment({ ...options, folder, ttlMs: 3_000, lostAfterMs: 5_000 });
const stage: Stage = { deployment, router, random: random.fork('faults'), note };
const faults: Readonly<Record<string, Fault>> = { ...cuts, ...outages, ...changesOfMembers };
/** How often each kind of fault has had an effect. */
const happened = new Map(Object.keys(faults).map((kind) => [kind, 0]));

async function exit(code: number, files: 'keep' | 'remove'): Promise<never> {
  await deployment.close();
  if (files === 'remove') rmSync(folder, { recursive: true, force: true });
  process.exit(code);
}

function machines(): Machine[] {
  const quorate = previousBuild === undefined ? 'current' : 'previous';
  const plan: Machine[] = [
    { name: 'a', role: 'serve', quorate, app: 0 },
    { name: 'b', role: 'serve', quorate, app: 0 },
    { name: 'c', role: 'embedded', quorate, app: 0 },
    { name: 'old-client', role: 'client', quorate, app: 0 },
    { name: 'new-client', role: 'client', quorate: 'current', app: 0 },
  ];
  return plan.map((machine) => ({ ...machine, ...router.addMachine(machine.name) }));
}

/** The cluster has to recover from every fault by itself, and serve every kind of call again. */
async function strike(load: Load, kind: string, fault: Fault, beside?: Fault): Promise<void> {
  const [hadEffect] = await Promise.all([fault(stage), beside?.(stage)]);
  if (hadEffect) happened.set(kind, (happened.get(kind) ?? 0) + 1);
  await deployment.ready();
  note('all processes are ready');
  await load.progressed(1);
  const [problem] = [...deployment.problems, ...load.check()];
  if (problem !== undefined) throw new Error(`the run was stopped after: ${kind}`);
}

/** Faults are dealt from a shuffled deck, so that every kind comes up. A run that is too short for one deck takes longer. */
async function strikeAtRandom(load: Load): Promise<void> {
  const steps = upgradeSteps(stage);
  // The upgrades are spread over two thirds of the run, so that faults meet every mix of releases.
  const stepSeconds = (2 / 3) * (seconds / steps.length);
  for (const { kind } of steps) happened.set(kind, 0);
  const isOver = (): boolean => elapsedSeconds() > seconds && ![...happened.values()].includes(0);
  for (let decks = 0, done = 0; !isOver() && (decks < 3 || elapsedSeconds() < seconds); decks++) {
    for (const [kind, fault] of shuffled(stage.random, Object.entries(faults))) {
      if (isOver()) return;
      for (const step of steps.slice(done, Math.floor(elapsedSeconds() / stepSeconds))) {
        await strike(load, step.kind, step.run);
        done += 1;
      }
      const beside = pick(stage.random, Object.values(cuts));
      const overlaps = stage.random.chance(0.3) && kind in outages;
      if (elapsedSeconds() > seconds && happened.get(kind) !== 0) continue;
      await strike(load, kind, fault, overlaps ? beside : undefined);
      await sleep(stage.random.below(1_500));
    }
  }
}

async function expectUpgraded(): Promise<void> {
  const expected = { levels: [newest.level], app: [2], services: [newest.servicesVersion] };
  await until(
    'the upgrades to take effect',
    async () => {
      const found = await deployment.inForce();
      return !isDeepStrictEqual(found, expected) && JSON.stringify(found);
    },
    1_000,
  );
}

function lackOfProgress(load: Load): string[] {
  const least = Math.ceil(elapsedSeconds() / 10);
  return [
    ...[...happened].filter(([, count]) => count === 0).map(([kind]) => `never happened: ${kind}`),
    ...[...load.counts].filter(([, count]) => count < least).map(([name]) => `fewer than ${least} ${name}`),
    ...(load.failures.length > load.calls / 2 ? ['most calls failed'] : []),
  ];
}

let load: Load | undefined;
const problems: string[] = [];
try {
  await deployment.found(machines());
  startMs = performance.now();
  load = new Load(deployment, random.fork('load'), [300, 1_000, 2_000, 5_000]);
  await strikeAtRandom(load);
  await deployment.healthy();
  await load.finish();
  await expectUpgraded();
  problems.push(...lackOfProgress(load));
} catch (error) {
  problems.push(messageOf(error));
}
problems.unshift(...deployment.problems.slice(0, 3), ...(load?.check() ?? []));

const verdict = problems.length === 0 ? 'every history is valid' : 'FAILED';
const lines = [
  `faults: ${listed(happened)}`,
  ...(load?.summary() ?? []),
  ...problems.map((problem) => `problem: ${problem}`),
  ...(problems.length > 0 ? [`journal, logs, histories and data: ${folder}`] : []),
];
console.log(
  [`${algorithm}, seed ${seed}, ${Math.round(elapsedSeconds())} s: ${verdict}`, ...lines].join('\n  '),
);
if (problems.length === 0) await exit(0, 'remove');
await load?.save(folder);
await exit(1, 'keep');
