// @module-tag slow
/** Fixed seeds of `sim --lifecycle`. Each has its plan, so that a new feature of the simulation does not change it. */

import { afterAll, describe, expect, test } from 'vitest';
import { isInCi } from '../../../../core/test/ci-sample.ts';
import type { Plan } from '../../../dist/commands/sim/lifecycle/plan.js';
import type { LifecycleResult } from '../../../dist/commands/sim/lifecycle/simulate-lifecycle.js';
import { seedPool } from '../../../dist/commands/sim/simulate-seeds.js';

/** The seeds run in a thread, because the module runner of vitest makes them much slower. */
const pool = seedPool(1);
afterAll(() => pool.destroy());

const timingsMax = 30;

async function passing(seed: number, plan: Plan, timing = 0) {
  const result: LifecycleResult = await pool.run({ seed, plan, timing }, { name: 'simulateLifecycle' });
  const story = result.story.join('\n');
  expect(result.violation, `timing ${timing}\n${story}`).toBeUndefined();
  return { ...result, story };
}

/** Any change of the product shifts the timing, so a seed gets other delays until it reaches its subject. All must pass. */
async function reaching(seed: number, plan: Plan, subject: RegExp, first = 0) {
  let timing = first;
  let { story } = await passing(seed, plan, timing);
  while (!subject.test(story) && ++timing < first + timingsMax)
    ({ story } = await passing(seed, plan, timing));
  expect(story).toMatch(subject);
  if (timing > first) process.stdout.write(`seed ${seed} reaches ${subject} sooner with timing: ${timing}\n`);
}

test.each<[number, RegExp, Plan]>([
  [
    49,
    /quorate recover/,
    { way: 'one-process', features: ['bank', 'longLocks'], drill: 'relyOnReplacement' },
  ],
  [
    57,
    /quorate restore/,
    { way: 'shared-directory', features: ['bank', 'takeOverLock'], drill: 'crowdShards' },
  ],
  [
    10,
    /quorate restore/,
    { way: 'machines', features: ['bank'], drill: 'crashAnyMember', lastingFault: 'memory' },
  ],
  [
    5,
    /all instances stop/,
    { way: 'etcd', features: ['bank', 'auctions'], drill: 'crashAnyMember', lastingFault: 'drift' },
  ],
  [
    68,
    /lacks the latest commits.*all instances restart/s,
    { way: 'postgres', features: ['bank', 'keyedCalls'], drill: 'loseCommits' },
  ],
])('seed %i passes, reaches %s, and repeats its trace', async (seed, step, plan) => {
  const first = await passing(seed, plan);
  expect(first.story).toMatch(step);
  expect(first.acknowledged).toBeGreaterThan(10);
  // In CI, one way on members and one on a store stand for the others.
  if (!isInCi || plan.way === 'machines' || plan.way === 'postgres')
    expect((await passing(seed, plan)).checksum).toBe(first.checksum);
});

test('calls with an idempotency key take effect once on machines, also after a restore', async () => {
  await reaching(10, { way: 'machines', features: ['keyedCalls'] }, /quorate restore/);
});

describe('seeds that have found a fault', () => {
  test('a command that changes the members and exits leaves no repair lock behind', async () => {
    const plan: Plan = { way: 'machines', features: ['bank'] };
    const { story } = await passing(48, plan);
    const [, doneAt, okAt] =
      /([\d.]+) s +members b: done.*?([\d.]+) s +the health at \w+ is ok/s.exec(story) ?? [];
    expect(Number(okAt) - Number(doneAt), story).toBeLessThan(8);
  });

  test('a guest of a shared directory rebalances the shards', async () => {
    const plan: Plan = { way: 'shared-directory', features: ['bank', 'history'], slowWork: 'commands' };
    const { story } = await passing(69, plan);
    expect(story).toMatch(/members a,c,d,e: done.*rebalance: done/s);
    expect(story).not.toContain('could not be moved');
  });

  test('a new member whose thread crashes during the start fails with the right error', async () => {
    const plan: Plan = { way: 'machines', features: ['bank', 'sqlMachine'] };
    await reaching(10196, plan, /the thread of node e crashes/);
  });

  test('a wrong clock gets no second vote when its instance is killed and restarted', async () => {
    const plan: Plan = { way: 'etcd', features: ['bank', 'sqlMachine', 'longLocks'] };
    await reaching(10661, plan, /clock of app3 is off.*app3 is killed/s);
  });

  test('the status of a guest shows its swap', async () => {
    const plan: Plan = { way: 'shared-directory', features: ['bank'], slowWork: 'handlers' };
    await reaching(20505, plan, /swap multi-paxos: done/);
  });

  test('a member that is wiped and at once lists only itself founds no second cluster', async () => {
    const plan: Plan = { way: 'machines', features: ['bank', 'longLocks'] };
    await reaching(30030, plan, /c starts blank, and its file lists c\n/);
  });

  test('the health says how to get rid of a file that a recovery has lost', async () => {
    const plan: Plan = { way: 'machines', features: ['bank', 'sqlMachine'] };
    await reaching(200836, plan, /quorate files rm \S+ as the health suggests/);
  });

  test('a key may expire late if one of only two running instances has a wrong clock', async () => {
    const plan: Plan = { way: 'etcd', features: ['bank'], slowWork: 'commands' };
    await reaching(200867, plan, /clock of app3 is off by 24 h.*app2 restarts/s);
  });

  test('a process that is paused during its start still joins the shared directory', async () => {
    const plan: Plan = { way: 'shared-directory', features: ['bank'] };
    await reaching(400065, plan, / 0\.\d+ s +fault: app3 is paused for 5000 ms/);
  });

  test('the health is not ok while a follower has a gap in its log under Multi-Paxos', async () => {
    const plan: Plan = {
      way: 'machines',
      features: ['bank', 'sqlMachine'],
      drill: 'outrunFollower',
      lastingFault: 'drift',
    };
    await reaching(46, plan, /swap multi-paxos: done.*entries behind.*is ok\n.* crashes/s);
  });

  test('a hand-over that a slow line has caused is not blamed on the slow handlers after it', async () => {
    const plan: Plan = {
      way: 'machines',
      features: ['bank', 'keyedCalls', 'auctions'],
      slowWork: 'handlers',
      drill: 'outrunFollower',
      lastingFault: 'appMemory',
    };
    await reaching(950092, plan, /carries 1 Mbit.*runs slow handlers/s);
  });

  test('the health of an instance on etcd reports the wrong clock of another', async () => {
    const plan: Plan = {
      way: 'etcd',
      features: ['bank', 'sqlMachine'],
      drill: 'crashAnyMember',
      lastingFault: 'drift',
    };
    await reaching(41, plan, /clock of \w+ is off by -5 s from now on\n.*degraded.*another instance/);
  });

  test('the health blames the wrong clock while a crashed instance still counts on etcd', async () => {
    const plan: Plan = {
      way: 'etcd',
      features: ['sqlMachine'],
      drill: 'crashAnyMember',
      lastingFault: 'drift',
    };
    await reaching(41, plan, /another instance whose clock is .*until its lease expires/, 4);
  });

  test('a deletion ends a shortage of memory whose confirmation waits for a snapshot', async () => {
    const plan: Plan = {
      way: 'etcd',
      features: ['bank', 'history'],
      slowWork: 'handlers',
      drill: 'fillHeap',
    };
    await reaching(560123, plan, /the app deletes that data/);
  });

  test('a repair does not rely on room that was reserved before the shard grew', async () => {
    const plan: Plan = {
      way: 'shared-directory',
      features: ['bank'],
      slowWork: 'handlers',
      drill: 'crowdShards',
    };
    await reaching(560187, plan, /rebalance: done.*fills each heap.*has no room/s);
  });

  test('an interrupted recovery may announce the loss of a recent file twice', async () => {
    const plan: Plan = { way: 'machines', features: ['bank'] };
    await reaching(560132, plan, /recover: its process has ended.*quorate files rm/s, 17);
  });

  test('two clocks that are wrong one after the other expire no key', async () => {
    const plan: Plan = { way: 'machines', features: ['bank', 'sqlMachine'] };
    await reaching(560226, plan, /b is corrected.*c is off by 24 h.*b is destroyed/s);
  });

  test('a client that knows no running member says what to do', async () => {
    const plan: Plan = { way: 'machines', features: [] };
    await reaching(400270, plan, /client gets the current nodes, as it suggests/, 20);
  });

  test('a crash beside a slow line fails no write under a short lease', async () => {
    const plan: Plan = {
      way: 'machines',
      features: ['bank', 'history'],
      slowWork: 'statements',
      drill: 'outrunFollower',
      lastingFault: 'oneWay',
    };
    await reaching(345878124, plan, /the line of c is slow.*a crashes\n/s);
  });

  test('a member can be replaced after the drill with a paused leader', async () => {
    const plan: Plan = {
      way: 'one-process',
      features: ['bank', 'sqlMachine'],
      drill: 'askDeposedLeader',
      lastingFault: 'deletedDisk',
    };
    await reaching(12310141, plan, /paused and cut off.*quorate replace/s);
  });

  test('a snapshot that entries have overtaken does not keep a slow line busy', async () => {
    const plan: Plan = {
      way: 'machines',
      features: ['bank'],
      drill: 'outrunFollower',
      lastingFault: 'deletedDisk',
    };
    await reaching(31120114, plan, /the line of e is slow.*c crashes\n/s);
  });

  test('a plain SQL write outwaits several stalled transactions', async () => {
    const plan: Plan = {
      way: 'etcd',
      features: ['bank', 'sqlBank'],
      drill: 'fillHeap',
      lastingFault: 'appMemory',
    };
    await reaching(770015, plan, /the app deletes that data/);
  });

  test.each<[number, Plan]>([
    [49, { way: 'one-process', features: ['bank', 'longLocks'] }],
    [2017, { way: 'one-process', features: ['bank'] }],
    [2049, { way: 'shared-directory', features: ['bank'] }],
  ])('the health says how to end an abandoned change: %i', async (seed, plan) => {
    await reaching(seed, plan, /quorate members \S+ as the health suggests/);
  });

  test('a short lease that is lost beside a slow line can be acquired again', async () => {
    const plan: Plan = {
      way: 'machines',
      features: ['bank', 'history'],
      drill: 'crashAnyMember',
      lastingFault: 'deletedDisk',
    };
    await passing(31140160, plan);
  });

  test('an instance on PostgreSQL accepts data again once it has seen the deletion of another', async () => {
    const plan: Plan = { way: 'postgres', features: ['bank', 'sqlMachine'], drill: 'fillHeap' };
    await reaching(13, plan, /the app deletes that data/);
  });

  test('a job that finished beside a wrong clock is kept', async () => {
    const plan: Plan = { way: 'machines', features: ['bank'] };
    await reaching(31130100, plan, /the clock of b is off by -1 h/);
  });

  test('a timer that migrates its actor waits for a minute if a heap is full', async () => {
    const plan: Plan = {
      way: 'postgres',
      features: ['bank', 'history', 'catalog', 'scratchFaults'],
      slowWork: 'statements',
    };
    await passing(96400134, plan);
  });

  test('an instance that verifies its snapshots does not fall behind the slow commands of the others', async () => {
    const plan: Plan = {
      way: 'postgres',
      features: ['bank'],
      slowWork: 'commands',
      drill: 'crashAnyMember',
      lastingFault: 'drift',
    };
    await passing(95000016, plan);
  });
});
