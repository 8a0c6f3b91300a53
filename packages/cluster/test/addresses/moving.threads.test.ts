// @module-tag slow
/**
 * Every address of a cluster changes at once, and members and clients find each other again.
 *
 * `QUORATE_NAME_LATE_MS=30000 npx vitest run addresses/moving` lets a name resolve that late.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { test } from '../platforms/both-platforms.ts';
import { sleep } from '../platforms/waiting.ts';
import { type Member, patient, portOf, Site, spareAddress, until } from './site.ts';

const long = { timeout: 600_000 };
const lateMs = Number(process.env['QUORATE_NAME_LATE_MS'] ?? 1_500);
const names = ['a', 'b', 'c'];
const stateMachine = new URL('./hosts-file.mjs', import.meta.url);
await import(stateMachine.href);

function setHosts(site: Site, hosts: Readonly<Record<string, string>>): void {
  const path = join(site.folder, 'hosts.json');
  writeFileSync(`${path}.new`, JSON.stringify(hosts));
  renameSync(`${path}.new`, path);
  vi.stubEnv('QUORATE_TEST_HOSTS', path);
}

const reachesAll = (client: Member): Promise<void> =>
  until('all members are healthy', async () => (await client.health()).status === 'ok');

test('all names get other IP addresses, and two of them resolve late', {
  ...long,
  onlyReal: 'it resolves host names',
}, async (context) => {
  const site = await Site.of(names, context);
  for (const name of names) site.nodes[name] = `${name}.invalid:${portOf(site.nodes[name] as string)}`;
  const startAll = () => Promise.all(names.map((here) => site.start(here, { stateMachine })));
  setHosts(site, { 'a.invalid': '127.0.0.2', 'b.invalid': '127.0.0.3', 'c.invalid': '127.0.0.4' });
  const members = await startAll();
  const client = await site.connect();
  await client.propose('before', patient);
  await Promise.all(members.map((member) => member.stop()));

  setHosts(site, { 'a.invalid': '127.0.0.3' });
  const restarted = startAll();
  const during = client.propose('during', patient);
  await sleep(lateMs);
  setHosts(site, { 'a.invalid': '127.0.0.3', 'b.invalid': '127.0.0.4', 'c.invalid': '127.0.0.2' });
  expect(await during).toMatchObject({ position: 2 });
  for (const one of [...(await restarted), client]) await reachesAll(one);
});

test(
  'a client finds members with new addresses through the address that it was given',
  long,
  async (context) => {
    const site = await Site.of(names, context);
    const startAll = () => Promise.all(names.map((here) => site.start(here)));
    const members = await startAll();
    const seed = site.nodes['a'] as string;
    const client = await site.connect({ nodes: [seed], secret: site.secret });
    await client.propose('before', patient);
    await Promise.all(members.map((member) => member.stop()));

    Object.assign(site.nodes, { a: await spareAddress(), b: seed, c: await spareAddress() });
    await startAll();
    expect(await client.propose('after', patient)).toMatchObject({ position: 2 });
    await reachesAll(client);
    expect(client.status().nodes).toMatchObject({ a: { address: site.nodes['a'] }, b: { address: seed } });
  },
);

test('a client that knows no current address says to restart it, not to recover', long, async (context) => {
  const site = await Site.of(names, context);
  const stateMachines = { ledger: new URL('../machines/ledger.mjs', import.meta.url) };
  const startAll = () => Promise.all(names.map((here) => site.start(here, { stateMachines })));
  const [first, ...others] = await startAll();
  const client = await site.connect();
  const placed = await client.openGroup('placed', { stateMachine: 'ledger', members: names, ...patient });
  await client.propose('before', patient);
  const advice = /this client reaches no member \(.*restart it with the current `nodes`\)$/;
  const problems = async () => (await client.health()).problems.join('; ');

  await Promise.all(others.map((member) => member.stop()));
  expect(await problems()).not.toMatch(/reaches no member/);
  await first?.stop();
  for (const name of names) site.nodes[name] = await spareAddress();
  await startAll();

  await until('the health has the advice', async () => advice.test(await problems()));
  const brief = { timeoutMs: 300 };
  await expect(client.propose('lost', brief)).rejects.toThrow(advice);
  await expect(placed.propose('lost', brief)).rejects.toThrow(advice);
  await expect(client.members(brief)).rejects.toThrow(advice);
  await expect(client.ready(brief)).rejects.toThrow(advice);
  const restarted = await site.connect();
  expect(await restarted.propose('after', patient)).toMatchObject({ position: 2 });
});

test('a link to a removed node does not count as reaching a member', long, async (context) => {
  const site = await Site.of(['a'], context);
  await site.start('a');
  site.nodes['b'] = await spareAddress();
  const successor = await site.start('b');
  const client = await site.connect();
  await client.reconfigure({ members: ['b'] }, patient);
  await successor.stop();
  await until('the link has ended', () => client.status().nodes['b']?.role === 'unreachable');
  expect((await client.health()).problems).toContainEqual(expect.stringContaining('reaches no member'));
});
