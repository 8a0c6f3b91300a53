// @module-tag slow
/** An actor on every node. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, type ClusterOptions, type ServiceActors } from '@quorate/cluster';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ledgerUrl, machineUrl, temporaryDirectory } from './running-cluster.ts';

const visits = machineUrl('visits-actor');
const patient = { timeoutMs: 20_000 };

async function start(options: Partial<ClusterOptions> = {}): Promise<Cluster> {
  const cluster = await Cluster.start({ storage: 'memory', ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** The actor starts a moment after its node. */
function askSoon(actors: ServiceActors, node: string, message: string): Promise<unknown> {
  return vi.waitFor(() => actors.at(node).ask(message, patient), { timeout: 20_000 });
}

test('it runs on nodes that were down, restart or join, with their disk, their peers and the groups', async () => {
  const directory = temporaryDirectory();
  const cluster = await start({ storage: { directory }, stateMachines: { ledger: ledgerUrl } });
  await cluster.faults.kill('c');
  const actors = await cluster.spawn('visits', visits, { argument: { size: 7 }, ...patient });
  expect(await actors.at('a').ask('visit', patient)).toBe(1);
  expect(readdirSync(join(directory, 'a/services/visits'))).toEqual(['0']);

  await cluster.faults.restart('c');
  await cluster.faults.restart('a');
  expect(await askSoon(actors, 'a', 'visit')).toBe(2);
  await cluster.reconfigure({ members: ['a', 'b', 'c', 'd'] }, patient);
  expect(actors.nodes).toEqual(['a', 'b', 'c', 'd']);
  await vi.waitFor(
    async () =>
      expect(await actors.at('d').ask('peers', patient)).toEqual(
        actors.nodes.map((node) => [node, { size: 7 }]),
      ),
    { timeout: 20_000 },
  );

  expect(await actors.at('d').ask('propose', patient)).toEqual([expect.anything(), actors.nodes]);
  const ledger = await cluster.openGroup('ledger', { stateMachine: 'ledger' });
  expect(await ledger.query('all')).toEqual([['d', 1]]);
});

test('what cannot run is refused, and an actor that throws is restarted with a warning', async () => {
  const cluster = await start({ nodes: 1 });
  const warnings: string[] = [];
  cluster.on('warning', ({ message }) => warnings.push(message));
  await expect(cluster.spawn('visits', ledgerUrl)).rejects.toMatchObject({ code: 'ERR_MODULE_INVALID' });
  const actors = await cluster.spawn('visits', visits);
  await cluster.spawn('visits', visits);
  for (const refused of [
    () => cluster.spawn('visits', visits, { argument: 1 }),
    () => cluster.spawn('../up', visits),
    () => cluster.spawn('other', visits, { argument: () => 1 }),
  ])
    await expect(refused()).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });

  await expect(actors.at('a').ask('throw', patient)).rejects.toMatchObject({ code: 'ERR_ACTOR_FAILED' });
  expect(await actors.at('a').ask('visit', patient)).toBe(1);
  await vi.waitFor(() => expect(warnings.join()).toContain('on purpose'));
  await cluster.stop();
  await expect(cluster.spawn('visits', visits)).rejects.toMatchObject({ code: 'ERR_STOPPED' });
});
