// @module-tag slow
/**
 * The real handler and the real client on a simulated cluster, in virtual time. Users log in and out while their tabs
 * call and watch, answers get lost, instances restart, and runs are removed and started again by another owner.
 * `SEEDS=1-100` in the environment runs these seeds.
 */
import { simulateCluster } from '@quorate/simulation';
import { connect } from '@quorate/web/browser';
import { expose } from '@quorate/web/http';
import { expect, onTestFinished, test } from 'vitest';
import { oneInCi, thirdInCi } from '../../../../core/test/ci-sample.ts';
import { range, seedsOf } from '../../../../services/test/contract/steps.ts';
import { callerOf } from '../app.ts';
import { exposeApp, openApp, stateMachines } from './app.ts';
import { simulateGlobals } from './globals.ts';
import { layerWith, plantedBugs } from './planted-bugs.ts';
import { play } from './play.ts';
import { Stage } from './stage.ts';

const layer = { expose, connect };
const seeds = process.env['SEEDS']
  ? seedsOf(0)
  : oneInCi(range(6).map((at) => range(4).map((seed) => 4 * at + seed + 1))).flat();

test.each(seeds)('what belongs to one user stays with that user, seed %i', async (seed) => {
  const { violations, submissions } = await play(seed, layer);
  expect(violations.slice(0, 3)).toEqual([]);
  expect(new Set(submissions.flatMap(({ outcomes }) => outcomes)).size).toBe(3);
});

test("a watcher does not get another's run that has the same id and the same time of its start", async () => {
  await simulateCluster({ seed: 1, nodes: 1, faults: false, stateMachines }, async (cluster) => {
    onTestFinished(simulateGlobals(cluster.clock, cluster.random));
    const stage = new Stage(cluster, layer);
    stage.isBusy = false;
    stage.sessions.set('session', 'ada');
    const app = await openApp(cluster, () => undefined);
    const { run } = app.workflows;
    const stream = await callerOf(exposeApp(stage, cluster, app).fetch).watch(['run/a'], {
      cookie: 'session',
    });
    expect(await stream.next()).toMatchObject({ view: null });
    await run.at('b').start({ token: 0, user: 'ada' });
    for (const node of cluster.nodes) cluster.faults.jumpClock(node, -5_000);
    await run.at('a').start({ token: 1, user: 'ada' });
    const first = await stream.next();
    await run.at('a').remove({ force: true });
    expect(await stream.next()).toMatchObject({ view: null });
    await run.at('a').start({ token: 2, user: 'bob' });
    expect(first).toMatchObject({ view: { owners: ['ada'], version: (await run.get('a'))?.startedAtMs } });
    expect(await stream.next()).toMatchObject({ problem: { status: 403 } });
    await stream.close();
  });
});

test('a seed plays the same each time', async () => {
  expect(await play(1, layer)).toEqual(await play(1, layer));
});

test.each(thirdInCi(Object.entries(plantedBugs)))('the model fails when %s', async (_, bug) => {
  const spoiled = await layerWith(bug);
  for (const at of range(100)) {
    const { violations } = await play(at + 1, spoiled);
    if (violations.some((one) => one.startsWith(bug.finding))) return;
  }
  expect.fail('It has found nothing.');
});
