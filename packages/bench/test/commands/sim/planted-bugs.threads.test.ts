// @module-tag slow
/** Random seeds of `sim --lifecycle` find the planted bugs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { Piscina } from 'piscina';
import { afterAll, expect, test } from 'vitest';
import { isInCi, thirdInCi } from '../../../../core/test/ci-sample.ts';
import { isDiskFault, type Plan, planOf } from '../../../src/commands/sim/lifecycle/plan.ts';
import type { LifecycleResult } from '../../../src/commands/sim/lifecycle/simulate-lifecycle.ts';
import { type PlantedBug, plantedBugs } from './planted-bugs.ts';
import type { Task } from './planted-task.ts';

const packages = new URL('../../../../', import.meta.url);

/** The seeds run in a thread, because the module runner of vitest makes them much slower. */
const pool = new Piscina<Task, LifecycleResult>({
  filename: new URL('planted-entry.mjs', import.meta.url).href,
  maxThreads: 1,
  minThreads: 1,
  execArgv: [],
  resourceLimits: { maxYoungGenerationSizeMb: 64 },
  workerData: plantedBugs
    .flatMap(({ removals }) => removals.filter((removal) => removal.kind === 'function'))
    .map(({ file, name }) => ({ url: new URL(file, packages).href, name })),
});
afterAll(() => pool.destroy());

const seedsFile = new URL('planted-seeds.json', import.meta.url);
const seeds: Record<string, Candidate> = JSON.parse(readFileSync(seedsFile, 'utf8'));
const isSearching = process.env['QUORATE_FIND_SEEDS'] === '1';
const seedMax = 300;
const timingsMax = 8;
const advice = isSearching
  ? `no seed up to ${seedMax} finds the bug`
  : 'its seed no longer finds the bug. Run: QUORATE_FIND_SEEDS=1 npx vitest run sim/planted-bugs';

interface Candidate {
  readonly seed: number;
  readonly plan: Plan;
  readonly timing?: number;
}

/**
 * Any change of the product shifts the timing, so a stored seed that misses gets other delays for the same plan.
 * A search instead tries other seeds, each with the plan that it draws.
 */
function candidatesOf(planted: PlantedBug): Candidate[] {
  const stored = seeds[planted.bug];
  const timings = Array.from({ length: isSearching ? 1 : timingsMax }, (_, timing) => timing);
  const known =
    stored === undefined
      ? []
      : timings.map((timing) => ({ ...stored, timing: (stored.timing ?? 0) + timing }));
  if (!isSearching) return known;
  const needsDrills = (planted.drill ?? planted.lastingFault ?? planted.slowWork) !== undefined;
  const drawn = Array.from({ length: seedMax }, (_, at) => ({ seed: at + 1, plan: planOf(at + 1) }))
    .filter(({ plan }) => suits(plan, planted))
    .map((candidate) => (needsDrills ? candidate : withoutDrills(candidate)));
  return [...known, ...drawn];
}

function suits(plan: Plan, { features = [], ...wanted }: PlantedBug): boolean {
  const choices = ['way', 'drill', 'lastingFault', 'slowWork'] as const;
  return (
    features.every((feature) => plan.features.includes(feature)) &&
    choices.every((choice) => wanted[choice] === undefined || wanted[choice] === plan[choice])
  );
}

function withoutDrills(candidate: Candidate): Candidate {
  const { drill: _drill, lastingFault: _fault, ...plan } = candidate.plan;
  return { ...candidate, plan };
}

async function candidateThatFinds(planted: PlantedBug): Promise<Candidate> {
  for (const candidate of candidatesOf(planted)) {
    const task = { ...candidate, bug: planted.bug };
    const { seed, violation = 'no violation' } = await pool.run(task);
    const isFound = planted.red.test(violation);
    if (isSearching || !isFound) process.stdout.write(`${planted.bug}, seed ${seed}: ${violation}\n`);
    if (isFound) return candidate;
  }
  throw new Error(advice);
}

/** A whole run begins with the procedures, unless a disk fault gives the disks a size. So it can stand for both. */
function controlOf(candidate: Candidate): Candidate {
  const whole = Object.values(seeds)
    .filter(({ plan }) => plan.drill !== undefined && !isDiskFault(plan.lastingFault))
    .map((stored) => ({ timing: 0, ...stored }));
  return whole.find((other) => isDeepStrictEqual(withoutDrills(other), candidate)) ?? candidate;
}

/** CI relies on the text of the violation, which is specific to the bug. The runs without it would double its time. */
const runsControls = !isInCi;

/** These bugs only spoil a report or delay calls, and their seeds are among the longest. */
const losesNoData = /^the health ignores|its new address|does not pause|cannot apply soon|thread of the node/;

/** Several bugs share a seed, which has to run only once without them. */
const passed = new Set<string>();

for (const planted of thirdInCi(plantedBugs))
  test(`a seed fails only if ${planted.bug}`, {
    ...(isSearching && { timeout: 0 }),
    tags: losesNoData.test(planted.bug) ? ['nightly'] : [],
  }, async () => {
    const candidate = await candidateThatFinds(planted);
    const options = controlOf(candidate);
    const key = JSON.stringify(options);
    if (runsControls && !passed.has(key)) {
      const { violation, story } = await pool.run(options);
      expect(violation, `${key} fails without the bug too:\n${story.join('\n')}`).toBeUndefined();
      passed.add(key);
    }
    seeds[planted.bug] = candidate;
    if (isSearching) writeFileSync(seedsFile, `${JSON.stringify(seeds, null, 2)}\n`);
  });
