// @module-tag slow
/** Keys, files and jobs keep working when their leader no longer answers at the address that the others have for it. */
import type { Cluster } from '@quorate/cluster';
import { Files, Jobs, Kv } from '@quorate/services';
import { expect, test } from 'vitest';
import { patient, Site, spareAddress, until } from '../../../cluster/test/addresses/site.ts';

const names = ['a', 'b', 'c'];
const long = { timeout: 600_000 };
const polling = { timeout: patient.timeoutMs, interval: 100 };
const task = new URL('../compute/task.mjs', import.meta.url);

/** @returns a function that uses each service once */
async function openServices(cluster: Cluster): Promise<(key: string) => Promise<void>> {
  const kv = await Kv.open(cluster, patient);
  const files = await Files.open(cluster, patient);
  const jobs = await Jobs.open(cluster, { ...patient, concurrency: 1 });
  return async (key) => {
    const [path, content] = [`/${key}`, key.repeat(2_000)];
    await kv.put(key, 1, patient);
    await files.writeFile(path, content, patient);
    expect(Buffer.from(await files.readFile(path, patient)).toString()).toBe(content);
    expect((await jobs.run<[number]>(task, ['read', { path }], patient))[0]).toBe(content.length);
  };
}

async function giveLeadsToA(a: Cluster): Promise<void> {
  await a.transferLeadership('a', patient);
  for (const name of ['quorate-services', 'quorate-files']) {
    const group = await a.openGroup(name, { stateMachine: 'quorate-services', ...patient });
    await group.transferLeadership('a', patient);
  }
}

test('a leader whose port drops everything hands over, and reports why', long, async (context) => {
  const site = await Site.of(names, context);
  const listen = site.nodes['a'] as string;
  const firewall = await site.relayTo(listen);
  site.nodes['a'] = firewall.address;
  const [a, b] = await Promise.all([site.start('a', { listen }), site.start('b'), site.start('c')]);
  const useAsMember = await openServices(b);
  const useAsClient = await openServices(await site.connect());
  Object.assign(firewall.loses, { there: true, back: true });
  const problems = async () => (await a.health()).problems.join('\n');
  await expect.poll(problems, polling).toContain('node a accepts no connections from b, c');
  await site.logged(/^\[b\] .*a is running, but cannot be dialled at/);
  await giveLeadsToA(a);
  await Promise.all([useAsMember('member'), useAsClient('client')]);
});

test('running members and clients follow a leader to its new address', long, async (context) => {
  const site = await Site.of(names, context);
  const [before, b] = await Promise.all([site.start('a'), site.start('b'), site.start('c')]);
  const client = await site.connect();
  const useAsMember = await openServices(b);
  const useAsClient = await openServices(client);
  await before.stop();
  const address = await spareAddress();
  const a = await site.start('a', { nodes: { ...site.nodes, a: address } });
  for (const one of [b, client, await site.connect()])
    await until('the new address is in use', () => one.status().nodes['a']?.address === address);
  await a.ready(patient);
  await giveLeadsToA(a);
  await Promise.all([useAsMember('member'), useAsClient('client')]);
  await expect.poll(() => client.health(), polling).toMatchObject({ status: 'ok' });
});
