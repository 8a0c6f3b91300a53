// @module-tag slow
/** Members that are wiped, copied, foreign or badly linked. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { test } from '../platforms/both-platforms.ts';
import { platform } from '../platforms/test-platform.ts';
import { type Member, patient, Site, spareAddress, until } from './site.ts';

const names = ['a', 'b', 'c'];
const long = { timeout: 600_000 };

const roleOf = (member: Member, node: string) => member.status().nodes[node]?.role;

test('a wiped member has no vote until it is replaced', long, async (context) => {
  const site = await Site.of(names, context);
  const start = (here: string) => site.start(here, { algorithm: 'multi-paxos' });
  const [a, b, c] = await Promise.all([start('a'), start('b'), start('c')]);
  await a.propose('before', patient);
  await c.stop();
  await platform.files.remove(join(site.folder, 'c'));
  await expect(a.replace('c', patient)).rejects.toThrow(
    /c is unreachable at .* start its process on an empty directory/,
  );

  const blank = await start('c');
  await site.logged(/^\[c\] member c is a learner and has no vote: call replace\('c'\)/);
  expect(await blank.query('all', patient)).toEqual([['before', 1]]);
  expect(await a.health({ timeoutMs: 20_000 })).toMatchObject({ status: 'degraded' });
  await expect(blank.ready({ timeoutMs: 300 })).rejects.toMatchObject({ code: 'ERR_NO_QUORUM' });

  expect(await a.replace('c', patient)).toBe(2);
  await blank.ready(patient);
  await b.stop();
  await a.propose('after', patient);
  expect(await blank.query('size', patient)).toBe(2);
});

test('a copy of a member is rejected, beside it and in its place', long, async (context) => {
  const site = await Site.of(names, context);
  const [a, , first] = await Promise.all([site.start('a'), site.start('b'), site.start('c')]);
  await first.stop();
  for (const copy of ['old', 'twin'])
    await platform.files.copyFolder(join(site.folder, 'c'), join(site.folder, copy));
  const c = await site.start('c');
  await a.propose({ id: 'after the copy', fill: new Uint8Array(50_000) }, patient);
  await c.query('size', { ...patient, node: 'c' });
  // The members tell each other their positions in every ping, and always in a hello.
  await c.stop();
  const again = await site.start('c');
  await again.query('size', { ...patient, node: 'c' });

  const twin = await site.start('c', { listen: await spareAddress() }, 'twin');
  await site.logged(/^\[twin\] c: the disk of c holds less than it has acknowledged/);
  await site.logged(/^\[[ab]\] [ab]: rejected a connection: the disk of c holds less/);
  await twin.stop();
  await again.ready(patient);
  await again.stop();

  const old = await site.start('c', {}, 'old');
  await until('the copy has failed', () => roleOf(old, 'c') === 'failed');
  await old.stop();
  // The verdict is on its disk, so it holds even if the other members forget.
  await expect(site.start('c', {}, 'old')).rejects.toThrow(/It must not vote: empty the directory/);
  expect(await a.query('size', patient)).toBe(1);
});

test('a member of another cluster is rejected, and both sides say so', long, async (context) => {
  const site = await Site.of(['a', 'b'], context);
  const alone = (here: string) => site.start(here, { nodes: { [here]: site.nodes[here] as string } });
  const [a, b] = await Promise.all([alone('a'), alone('b')]);
  await Promise.all([a.propose('of a', patient), b.propose('of b', patient)]);
  await b.stop();
  const misled = await site.start('b');
  await site.logged(/^\[b\] b: no link to a at 127\S+ expected cluster \w+, but reached cluster \w+$/);
  await site.logged(/^\[a\] a: rejected a connection: expected cluster \w+, but reached cluster \w+$/);
  expect(await a.query('all', patient)).toEqual([['of a', 1]]);
  expect(await misled.query('all', patient)).toEqual([['of b', 1]]);

  const swapped = site.connect({ nodes: { b: site.nodes['a'] as string }, secret: site.secret });
  await expect(swapped).rejects.toMatchObject({ code: 'ERR_FOREIGN_DATA' });
  await a.stop();
  await expect(site.start('b', {}, 'a')).rejects.toThrow(/belongs to member a, and the option here names b/);
  expect(site.lines.join()).not.toContain(site.secret);
});

test('one-way and half-open links cost a leader its place, and no command', {
  ...long,
  onlyReal: 'relays lose the bytes of TLS connections',
}, async (context) => {
  const site = await Site.of(names, context);
  const relays = await Promise.all(
    names.flatMap((from) =>
      names
        .filter((to) => to !== from)
        .map(async (to) => ({ from, to, relay: await site.relayTo(site.nodes[to] as string) })),
    ),
  );
  await Promise.all(
    names.map((here) => {
      const through = relays.filter(({ from }) => from === here).map(({ to, relay }) => [to, relay.address]);
      return site.start(here, { nodes: { ...site.nodes, ...Object.fromEntries(through) } });
    }),
  );
  const client = await site.connect();
  const lose = (node: string | undefined, sent: boolean, received: boolean): void => {
    for (const { from, to, relay } of relays) {
      relay.loses.there = (from === node && sent) || (to === node && received);
      relay.loses.back = (to === node && sent) || (from === node && received);
    }
  };
  const ids: string[] = [];
  const propose = (id: string) => client.propose(ids[ids.push(id) - 1] as string, patient);

  for (const [fault, sent, received] of [
    ['mute', true, false],
    ['deaf', false, true],
    ['half open', true, true],
  ] as const) {
    await propose(`before ${fault}`);
    await until('there is a leader', () => client.status().leader !== undefined);
    const leader = client.status().leader as string;
    lose(leader, sent, received);
    await propose(fault);
    // Had the old leader kept a lease, it would answer from its own state.
    expect(await client.query('size', { ...patient, consistency: 'lease' })).toBe(ids.length);
    expect(client.status().leader).not.toBe(leader);
    lose(undefined, false, false);
    expect(await client.query('all', { ...patient, node: leader })).toEqual(ids.map((id) => [id, 1]));
  }
});
