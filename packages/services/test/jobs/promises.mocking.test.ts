// @module-tag slow
/**
 * What jobs promise holds in simulation, and each test goes red under its planted bug. `SEEDS=1-100` in the environment runs
 * these seeds.
 */
import { algorithms } from '@quorate/consensus/algorithm';
import { describe, expect, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../core/test/ci-sample.ts';
import { method, type Removal, rule } from '../../../simulation/test/guards/removal.ts';
import { prepare, putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import type { TaskContext } from '../../src/index.ts';
import type { JobsTest } from './promises.ts';
import type { SimulatedJobs } from './simulated-jobs.ts';

const jobs = 'services/src/jobs';

/** Gives each task a context in which something is different. */
const withContext = (changed: () => Partial<TaskContext>): Removal =>
  rule(`${jobs}/attempt.ts#runInSpan`, (runInSpan) => (task, ...others) => {
    const run = (input: unknown, context: TaskContext) => task.run(input, { ...context, ...changed() });
    return runInSpan({ run }, ...others);
  });

prepare([withContext(() => ({}))]);
const promises = await import('./promises.ts');
const { simulateJobs } = await import('./simulated-jobs.ts');
const { patient } = await import('../contract/test-cluster.ts');
const { Kv } = await import('../../src/index.ts');

interface PlantedBug {
  readonly test: JobsTest;
  readonly bug: string;
  /** `cluster` gives the cluster once the test has begun. */
  readonly plant: (cluster: () => SimulatedJobs['cluster']) => Removal[];
  readonly red: RegExp;
}

const plantedBugs: readonly PlantedBug[] = [
  {
    test: promises.exactCount,
    bug: 'effects are written while the task runs',
    plant(cluster) {
      const put = (key: string, value: unknown) =>
        void Kv.open(cluster(), patient).then((kv) => kv.put(key, value, patient));
      return [withContext(() => ({ put }))];
    },
    red: /a put was written twice/,
  },
  {
    test: promises.pausedWorker,
    bug: 'the attempt is not checked',
    plant: () => [method('services/src/state/job-table.ts#JobTable#isPresentAttempt', () => () => true)],
    red: /the old attempt has completed the task/,
  },
  {
    test: promises.blockedLoop,
    bug: 'renewals wait for the thread of the task',
    plant() {
      let blocking: unknown;
      return [
        rule(`${jobs}/attempt.ts#runInSpan`, (runInSpan) => (...given) => {
          blocking = runInSpan(...given);
          return blocking;
        }),
        method(
          'services/src/client/service-group.ts#ServiceGroup#proposeAhead',
          (propose) =>
            async (...given) => {
              await blocking;
              return propose.call(...(given as [unknown]));
            },
        ),
      ];
    },
    red: /the task was run again/,
  },
  {
    test: promises.alwaysThrows,
    bug: 'retries are endless',
    plant: () => [method('services/src/state/job-table.ts#JobTable#hasRetries', () => () => true)],
    red: /tried without end/,
  },
  {
    test: promises.abortStops,
    bug: 'the signal is not passed',
    plant: () => [withContext(() => ({ signal: new AbortController().signal }))],
    red: /the code runs on/,
  },
  {
    test: promises.boundedMemory,
    bug: 'inputs are read ahead',
    plant: () => [method(`${jobs}/mapping.ts#Mapping#window`, () => () => Number.POSITIVE_INFINITY)],
    red: /the inputs are read ahead/,
  },
];

function simulate(
  { simulation, run }: Omit<JobsTest, 'name'>,
  algorithm: string,
  seed: number,
): Promise<void> {
  return simulateJobs({ algorithm, seed, faults: [], calm: ['weather'], ...simulation }, run);
}

function seedsOf(place: number): number[] {
  const [first = place, last = first] = process.env['SEEDS']?.split('-').map(Number) ?? [];
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

describe.each(oneInCi(algorithms, 1))('%s', (algorithm) => {
  for (const [place, one] of Object.values(promises).entries())
    test.each(seedsOf(place))(`${one.name}, seed %i`, (seed) => simulate(one, algorithm, seed));
});

for (const [place, one] of Object.values(promises).entries())
  test.each(seedsOf(place))(`threads: false: ${one.name}, seed %i`, (seed) =>
    simulate({ ...one, simulation: { ...one.simulation, threads: false } }, 'raft', seed),
  );

test('every promise has a planted bug', () => {
  expect(new Set(plantedBugs.map((planted) => planted.test))).toEqual(new Set(Object.values(promises)));
});

// The bugs lie above the protocols, so these take turns.
for (const [at, { test: tested, bug, plant, red }] of thirdInCi([...plantedBugs.entries()])) {
  const algorithm = algorithms[at % algorithms.length] as string;
  test(`${algorithm}: red when ${bug}`, async () => {
    let simulated: SimulatedJobs;
    const run = (given: SimulatedJobs): Promise<void> => {
      simulated = given;
      return tested.run(given);
    };
    await takeOut(plant(() => simulated.cluster));
    await expect(simulate({ ...tested, run }, algorithm, 1).finally(putAllBack)).rejects.toThrow(red);
  });
}
