// @module-tag slow
/**
 * What job queues promise holds in simulation, and each test goes red under its planted bug. `SEEDS=1-100` in the environment
 * runs these seeds.
 */
import { algorithms } from '@quorate/consensus/algorithm';
import { expect, test } from 'vitest';
import { thirdInCi } from '../../../core/test/ci-sample.ts';
import { method, type Removal } from '../../../simulation/test/guards/removal.ts';
import { putAllBack, takeOut } from '../../../simulation/test/guards/take-out.ts';
import { commandKind } from '../../src/format/message.ts';
import { seedsOf } from '../contract/steps.ts';
import type { JobsTest } from '../jobs/promises.ts';
import { simulateJobs } from '../jobs/simulated-jobs.ts';
import * as promises from './promises.ts';

const state = 'services/src/state/queue';

const createsBeforeCommit = method(
  `${state}/job-queues.ts#JobQueues#commitWith`,
  (commitWith) => (self, effects, commit) => commitWith.call(self, effects, () => [commit()[0], true]),
);

const enqueuesAtOnce = method(
  'services/src/jobs/queue/queue-client.ts#QueueClient#enqueue',
  (enqueue) => (self, task, input) => enqueue.call(self, task, input, { timeoutMs: 120_000 }),
);

const plantedBugs: readonly (readonly [JobsTest, bug: string, Removal, red: RegExp])[] = [
  [
    promises.once,
    'the puts of an attempt that was replaced are written',
    method('services/src/state/services-state.ts#ServicesState#apply', (apply) => (self, command, entry) => {
      for (const [ticket, , , news] of command[0] === commandKind.workBeside ? command[2] : [])
        if (self.query(['endedJobs', [ticket]]).length > 0)
          for (const put of news[2] ?? []) apply.call(self, [commandKind.put, ...put], entry);
      return apply.call(self, command, entry);
    }),
    /a put was written twice/,
  ],
  [
    promises.onceWithShards,
    'the decision does not check the attempt',
    method(`${state}/job-queues.ts#JobQueues#checkAttempt`, () => () => undefined),
    /a put was written twice/,
  ],
  [promises.committed, 'a rejected commit creates its jobs', createsBeforeCommit, /not those of the orders/],
  [
    promises.committedWithShards,
    'jobs do not wait for the commit',
    enqueuesAtOnce,
    /not those of the orders/,
  ],
  [
    promises.oneJobForEachTick,
    'every worker that plans a tick creates a job',
    method(`${state}/job-queues.ts#JobQueues#apply`, (apply) => (self, command) => {
      if (command[0] === commandKind.planTick) {
        const order = [`cron@${command[3]}`, '', null, 0, 0, ['cron', 'task.js', 0, 0, 0, 0, 0, 2 ** 30]];
        apply.call(self, [commandKind.enqueue, [order]]);
      }
      return apply.call(self, command);
    }),
    /a tick has made two jobs/,
  ],
  [
    promises.withinConcurrency,
    'one attempt too many is allowed',
    method(
      `${state}/named-queue.ts#NamedQueue#hasRoom`,
      (hasRoom) => (self, limit) => hasRoom.call(self, limit && limit + 1),
    ),
    /the concurrency was exceeded/,
  ],
  [
    promises.withinRate,
    'the window is half as long',
    method(
      `${state}/named-queue.ts#NamedQueue#addStarts`,
      (add) => (self, atMs, count) => add.call(self, atMs - 2_000, count),
    ),
    /the rate was exceeded/,
  ],
];

function simulate({ simulation, run }: JobsTest, algorithm: string, seed: number): Promise<void> {
  return simulateJobs({ algorithm, seed, ...simulation }, run);
}

// Queues lie above the protocols, so these take turns.
for (const [place, one] of Object.values(promises).entries())
  test.each(seedsOf(place))(`${one.name}, seed %i`, (seed) =>
    simulate(one, algorithms[seed % algorithms.length] as string, seed),
  );

for (const [place, one] of Object.values(promises).entries())
  test.each(seedsOf(place))(`threads: false: ${one.name}, seed %i`, (seed) =>
    simulate({ ...one, simulation: { ...one.simulation, threads: false } }, 'raft', seed),
  );

test('every promise has a planted bug', () => {
  expect(new Set(plantedBugs.map(([tested]) => tested))).toEqual(new Set(Object.values(promises)));
});

for (const [at, [tested, bug, removal, red]] of thirdInCi([...plantedBugs.entries()])) {
  const algorithm = algorithms[at % algorithms.length] as string;
  test(`${algorithm}: red when ${bug}`, async () => {
    await takeOut([removal]);
    await expect(simulate(tested, algorithm, 1).finally(putAllBack)).rejects.toThrow(red);
  });
}
