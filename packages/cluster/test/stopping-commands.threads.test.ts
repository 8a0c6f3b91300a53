// @module-tag slow
/** A command that a state machine cannot get through is named, and the runbook's cure works. */
import type { Cluster } from '@quorate/cluster';
import { expect, onTestFinished, test, vi } from 'vitest';
import { machineUrl, startCluster, temporaryDirectory } from './running-cluster.ts';

const patient = { timeoutMs: 30_000 };
const polling = { timeout: 30_000, interval: 50 };
const stateMachine = machineUrl('stopping');

async function expectProblem(cluster: Cluster, problem: RegExp): Promise<void> {
  await expect
    .poll(async () => (await cluster.health({ timeoutMs: 400 })).problems, polling)
    .toContainEqual(expect.stringMatching(problem));
}

test.each([
  ['hang', /in apply\(\) of the state machine of group orders, at position 2\b/],
  ['hang later', /in wake\(\) of the state machine of group orders, after position 2\b/],
])('the health and the errors of calls say where %j hangs', async (command, place) => {
  const stateMachines = { orders: stateMachine };
  const cluster = await startCluster({ nodes: 1, storage: 'memory', stateMachines, stopTimeoutMs: 1_000 });
  const orders = await cluster.openGroup('orders', { stateMachine: 'orders', ...patient });
  await orders.propose('count', patient);
  orders.propose(command, patient).catch(() => undefined);
  await expectProblem(cluster, place);
  await expect(orders.propose('count', { timeoutMs: 200 })).rejects.toThrow(place);
});

test('an exit is named only if it happened in apply, and a corrected apply keeps all commands', async () => {
  const options = { nodes: 1, stateMachine, storage: { directory: temporaryDirectory() } };
  const cluster = await startCluster({ ...options, restart: false });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => void warnings.push(message));
  await cluster.propose('count', patient);
  await expect(cluster.propose('throw', patient)).rejects.toThrow('rejected');
  await cluster.faults.pause('a');
  await expectProblem(cluster, /^node a has not answered within \d+ ms$/);
  await cluster.faults.heal();

  cluster.propose('exit', patient).catch(() => undefined);
  const place = /in apply\(\) of the state machine of the default group, at position 3\b/;
  await expectProblem(cluster, new RegExp(`^node a is down \\(exit ${place.source}`));
  expect(warnings).toContainEqual(expect.stringMatching(place));
  await cluster.stop();

  vi.stubEnv('STOPPING_IS_FIXED', 'yes');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await (await startCluster(options)).query(null, patient)).toBe(2);
});
