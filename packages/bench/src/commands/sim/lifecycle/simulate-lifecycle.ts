/** One seed of `quorate-bench sim --lifecycle`: an app is installed, operated under faults, and checked. */
import { invariant } from '@quorate/core';
import { drawWeighted, type MachinesResult, oneOf } from '@quorate/simulation/internal';
import { crashAnyMember } from './crash.ts';
import { DirectorySite } from './directory-site.ts';
import { endureDiskFault } from './disk-faults.ts';
import {
  askDeposedLeader,
  crowded,
  crowdShards,
  fillHeap,
  loseCommits,
  outrunFollower,
  relyOnReplacement,
  resizeTo,
} from './drills.ts';
import { endureKilledWorkers } from './killed-workers.ts';
import { endureLastingFault } from './lasting-fault.ts';
import { MachinesSite } from './machines-site.ts';
import { migrate } from './migration.ts';
import { Operator } from './operator.ts';
import { type Drill, isDiskFault, isStore, type Plan, planOf, type Way } from './plan.ts';
import {
  deploy,
  loseMajority,
  loseMembers,
  resize,
  restoreBackup,
  restoreDiskImage,
  rollBack,
  runScripts,
  swapAlgorithm,
} from './procedures.ts';
import { describeError, Run } from './run.ts';
import { MemberSite, type Site } from './site.ts';
import { endureSlowWork } from './slow-work.ts';
import { StoreSite } from './store-site.ts';

export interface LifecycleResult extends MachinesResult {
  readonly way: Way;
  readonly plan: Plan;
  /** What the operator did and saw, and the faults. */
  readonly story: readonly string[];
}

const proceduresPerSeed = 3;
const virtualMsMax = 1_500_000;

const forAll = [
  [deploy, 3],
  [rollBack, 2],
  [restoreBackup, 1],
] as const;
const forMembers = [
  [resize, 3],
  [loseMembers, 5],
  [loseMajority, 1],
  [swapAlgorithm, 1],
] as const;

const drillsOnStores: Partial<Record<Drill, (operator: Operator) => Promise<void>>> = {
  crashAnyMember,
  fillHeap,
  loseCommits,
};
const drillsOfMembers: Partial<Record<Drill, (operator: Operator<MemberSite>) => Promise<void>>> = {
  askDeposedLeader,
  crashAnyMember,
  crowdShards,
  fillHeap,
  outrunFollower,
  relyOnReplacement,
};

export async function simulateLifecycle(options: {
  readonly seed: number;
  /** The algorithm that the members start with. Default: chosen by the seed. A seed on a store has none. */
  readonly algorithm?: string | undefined;
  readonly keepTrace?: boolean;
  /** Default: drawn from the seed. */
  readonly plan?: Plan;
  /** Draws other delays for the same plan, for a seed that no longer reaches its subject. Default: 0. */
  readonly timing?: number;
}): Promise<LifecycleResult> {
  const { seed, plan = planOf(seed), keepTrace = false, timing = 0 } = options;
  const run = new Run(seed, plan, keepTrace, timing);
  const { world, story, ledger } = run;
  const { way } = plan;
  world.disksHaveSize = isDiskFault(plan.lastingFault);
  const drawn = isStore(way) ? undefined : oneOf(run.random, ['raft', 'multi-paxos']);
  const algorithm = drawn === undefined ? way : (options.algorithm ?? drawn);
  const violation = await world
    .complete('the operator', play(run, algorithm), virtualMsMax)
    .then(() => undefined, describeError);
  const { checksum } = world.trace;
  const outcome = { violation, acknowledged: ledger.acknowledged, virtualMs: run.nowMs, story: [...story] };
  const result = { seed, way, plan, algorithm, ...outcome, checksum, trace: world.trace.text() };
  world.end();
  return result;
}

function play(run: Run, algorithm: string): Promise<void> {
  const { way } = run.plan;
  if (isStore(way)) return operate(new StoreSite(run), [...forAll, [runScripts, 3]]);
  const procedures = [...forAll, ...forMembers, [runScripts, way === 'one-process' ? 0 : 1] as const];
  return way === 'machines'
    ? operate(new MachinesSite(run, algorithm), [...procedures, [restoreDiskImage, 1]])
    : operate(new DirectorySite(run, algorithm), procedures);
}

async function operate<AnySite extends Site>(
  site: AnySite,
  procedures: readonly (readonly [(operator: Operator<AnySite>) => Promise<void>, weight: number])[],
): Promise<void> {
  if (site.run.plan.drill === 'crowdShards') site.configuration = { ...site.configuration, ...crowded };
  const { run, configuration } = site;
  const operator = new Operator(site);
  run.tell(`release ${configuration.release} is installed, with shards: ${configuration.shards}`);
  if (run.has('sqlMachine')) run.tell('the state machine of the app uses SQL');
  site.install();
  if (run.random.chance(0.3)) operator.faults.strike();
  await operator.requireWrites();
  // A migration takes the place of two procedures. The third then meets actors of three releases.
  if (run.has('catalog')) await operator.awaitHealth().then(() => migrate(operator));
  for (let count = run.has('catalog') ? 2 : 0; count < proceduresPerSeed; count++) {
    await operator.awaitHealth();
    await drawWeighted(run.random, procedures)(operator);
  }
  await operator.finish();
  if (run.has('killedWorkers')) await endureKilledWorkers(operator);
  if (run.plan.drill !== undefined) await checkGuarantees(operator, run.plan.drill);
}

async function checkGuarantees(operator: Operator, drill: Drill): Promise<void> {
  const { slowWork, lastingFault } = operator.run.plan;
  await operator.awaitHealth();
  if (hasMembers(operator) && operator.site.members.length < 3) await resizeTo(operator, 3);
  if (slowWork !== undefined) await endureSlowWork(operator, slowWork);
  const drilling = hasMembers(operator)
    ? drillsOfMembers[drill]?.(operator)
    : drillsOnStores[drill]?.(operator);
  invariant(drilling !== undefined, `this way to run has the drill ${drill}`);
  await drilling;
  await operator.settle();
  await operator.run.withoutErrors('although the health is ok', () =>
    operator.anyServer.withApp((app) => app.writeEachKind().then(() => app.audit())),
  );
  await operator.reconcile();
  if (lastingFault === undefined) return;
  if (!isDiskFault(lastingFault)) await endureLastingFault(operator, lastingFault);
  else if (hasMembers(operator)) await endureDiskFault(operator, lastingFault);
}

function hasMembers(operator: Operator): operator is Operator<MemberSite> {
  return operator.site instanceof MemberSite;
}
