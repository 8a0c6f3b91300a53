// @module-tag slow
/** Founding, secrets, changes and shared directories in a networked cluster, over real TLS. */
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster } from '@quorate/cluster';
import { inspectDirectory } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { clientSecretOf, newSecret } from '@quorate/core/internal';
import { test, vi } from 'vitest';
import { MemberReports } from '../../dist/app/member-reports.js';
import { patient, portOf, Site, spareAddress, until } from './site.ts';

const long = { timeout: 600_000 };
const ledger = new URL('../machines/ledger.mjs', import.meta.url);

function accepts(address: string, host = '127.0.0.1'): Promise<boolean> {
  const socket = connect(portOf(address), host);
  return once(socket, 'connect')
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
}

test.concurrent(
  'silence founds no cluster, and neither do founders that disagree',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b', 'c'], { onTestFinished });
    const brief = { startTimeoutMs: 1_500 };
    for (const failed of await Promise.all(
      ['a', 'b'].map((here) => site.start(here, brief).catch((error) => error)),
    ))
      expect(failed).toMatchObject({ code: 'ERR_NO_QUORUM', details: { reasons: { c: /ECONNREFUSED/ } } });
    expect(await accepts(site.nodes['a'] as string)).toBe(false);

    const starts = [
      site.start('a', { startTimeoutMs: 8_000 }),
      site.start('b', { startTimeoutMs: 8_000 }),
      site.start('c', { algorithm: 'multi-paxos', startTimeoutMs: 8_000 }),
    ];
    const errors = await Promise.all(starts.map((start) => start.catch((error) => error)));
    expect(errors.map(({ code }) => code)).toEqual(Array(3).fill('ERR_FOREIGN_DATA'));
    expect(errors[0].message).toContain('c wants multi-paxos on a, b, c, and this process raft on a, b, c');

    // No member has pledged, so corrected options are enough.
    const [a] = await Promise.all([site.start('a', { here: ['a'] }), site.start('b'), site.start('c')]);
    expect(await a.propose('first', patient)).toEqual({ id: 'first', position: 1 });
  },
);

test.concurrent(
  'a founder that has gone is not pledged, and may return on another disk',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b', 'c'], { onTestFinished });
    const leaving = new AbortController();
    const first = site.start('a');
    const gone = site.start('b', { signal: leaving.signal }, 'lost').catch(() => undefined);
    await site.logged(/^\[a\] waiting to found or join a cluster: c at [^;]*$/);
    leaving.abort();
    await gone;
    // Twice the longest back-off of a's attempts, which have no event.
    await sleep(2_500);
    const third = site.start('c');
    await site.logged(/^\[c\] waiting to found or join a cluster: b at [^;]*$/);
    const [a] = await Promise.all([first, site.start('b'), third]);
    expect(await a.propose('first', patient)).toMatchObject({ position: 1 });
  },
);

test.concurrent(
  'a member listens on its own address only, and says why it cannot',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a'], { onTestFinished });
    const address = site.nodes['a'] as string;
    const other = createServer().listen(portOf(address), '127.0.0.1');
    await once(other, 'listening');
    await expect(site.start('a')).rejects.toMatchObject({ code: 'ERR_LISTEN_FAILED', details: { address } });
    await once(other.close(), 'close');

    const a = await site.start('a');
    expect([await accepts(address), await accepts(address, '127.0.0.2')]).toEqual([true, false]);
    await a.stop();
    await once(other.listen(portOf(address), '127.0.0.1'), 'listening');
    await expect(site.start('a')).rejects.toMatchObject({ code: 'ERR_LISTEN_FAILED' });
    other.close();
    const storage = { directory: join(site.folder, 'a') };
    const listen = await spareAddress();
    const hidden = await site.start('a', { listen });
    const byList = site.connect({ nodes: [listen], secret: site.secret, timeoutMs: 5_000 });
    await expect(byList).rejects.toThrow(/none at the address that the cluster has for it/);
    await (await site.connect({ nodes: { a: listen }, secret: site.secret })).propose('by name', patient);
    await hidden.stop();
    await expect(Cluster.start({ storage })).rejects.toThrow(/belongs to member a of a networked cluster/);
  },
);

test.concurrent(
  'a secret is rotated, and the client secret cannot administer',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b'], { onTestFinished });
    const { nodes } = site;
    const next = newSecret();
    // A secret that was read from a file.
    const secret = [`\uFEFF${site.secret}\r\n`, next];
    const both = await site.start('a', { here: ['a', 'b'], secret });
    await expect(site.connect({ nodes, secret: newSecret() })).rejects.toMatchObject({
      code: 'ERR_NOT_ALLOWED',
    });
    await site.logged(/^\[a\] a: rejected a connection: .* is not authenticated: it has a different secret/);

    const client = await site.connect({ nodes: [nodes['b'] as string], secret: clientSecretOf(next) });
    expect(client.here).toEqual([]);
    await client.propose('one', patient);
    expect(client.status().nodes).toMatchObject({ a: { address: nodes['a'] }, b: { address: nodes['b'] } });
    // Nor can it leave a group behind that cannot run, even if it skips its own check.
    const create = () => client.openGroup('unknown', { ...patient, stateMachine: ledger });
    await expect(create()).rejects.toThrow('group unknown was not created: a lacks the module');
    const unchecked = vi.spyOn(MemberReports.prototype, 'firstVersion').mockResolvedValueOnce(1);
    await expect(create()).rejects.toThrow('the leader lacks version 1 of the state machine unknown');
    unchecked.mockRestore();
    await both.openGroup('named', { ...patient, stateMachine: ledger });
    const placed = await client.openGroup('named', { ...patient, stateMachine: ledger });
    // The members know `second` as the key of a state machine, so a client cannot give that name to another one.
    await both.openGroup('second', { ...patient, stateMachine: ledger });
    await both.removeGroup('second', patient);
    await expect(client.openGroup('second', { ...patient, stateMachine: 'named' })).rejects.toThrow(
      'its name belongs to',
    );
    const denied = [
      () => client.transferLeadership('a', patient),
      () => client.removeGroup('named', patient),
      () => client.reconfigure({ algorithm: 'multi-paxos' }, patient),
      () => placed.reconfigure({ algorithm: 'multi-paxos' }, patient),
      () => client.replace('a', patient),
      () => client.backup(join(site.folder, 'backup'), patient),
    ];
    for (const call of denied)
      await expect(call(), String(call)).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });

    const admin = await site.connect({ nodes, secret: next });
    await admin.transferLeadership('b', patient);
    expect(await admin.removeGroup('named', patient)).toBe(true);
    expect(await admin.reconfigure({ algorithm: 'multi-paxos' }, patient)).toBe(2);
    expect(await client.query('all', patient)).toEqual([['one', 1]]);
  },
);

test.concurrent(
  'a new member joins, and is found by those that do not list it',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b'], { onTestFinished });
    const [a, b] = await Promise.all([site.start('a'), site.start('b')]);
    const client = await site.connect();
    await client.propose('before', patient);
    const members = ['a', 'b', 'c'];
    await expect(a.reconfigure({ members }, patient)).rejects.toThrow(
      /c is unreachable .*Nothing was changed/,
    );

    const address = await spareAddress();
    const c = await site.start('c', { nodes: { ...site.nodes, c: address } });
    await until('c learns', () => (c.status().nodes['c']?.appliedIndex ?? 0) > 0);
    expect(await a.reconfigure({ members }, patient)).toBe(2);
    await c.ready(patient);
    await a.transferLeadership('c', patient);
    await until('the client has reached c', () => client.status().nodes['c']?.role === 'leader');
    await until('b has stored the address', () =>
      readFileSync(join(site.folder, 'b/cluster.json'), 'utf8').includes(address),
    );

    const lost = once(client, 'node-unreachable');
    await b.stop();
    expect(await lost).toMatchObject([{ node: 'b' }]);
    expect(client.status().nodes['b']?.role).toBe('unreachable');
    await client.propose('after', patient);
    expect(await client.query('size', patient)).toBe(2);
  },
);

test.concurrent(
  'a leader that stops hands over, without an election',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b', 'c'], { onTestFinished });
    // Without hints, an election would come only after the timeout.
    const options = {
      peerDownHints: false,
      electionTimeoutMs: [4_000, 5_000],
      stopTimeoutMs: 60_000,
    } as const;
    const members = await Promise.all(['a', 'b', 'c'].map((here) => site.start(here, options)));
    const client = await site.connect();
    await client.propose('before', patient);
    for (const node of ['a', 'b', 'c']) await client.query('size', { ...patient, node });
    const { leader } = client.status();
    await members.find(({ here }) => here[0] === leader)?.stop();
    await client.propose('after', { timeoutMs: 3_000 });
    expect(client.status().leader).not.toBe(leader);
  },
);

test.concurrent(
  'the guests of a shared directory reach the other machines, and take over',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b'], { onTestFinished });
    const directory = join(site.folder, 'a');
    const shared = { storage: { directory, shared: true } };
    const [one, other, b] = await Promise.all([
      site.start('a', shared),
      site.start('a', shared),
      site.start('b'),
    ]);
    const [owner, guest] = one.here.length > 0 ? [one, other] : [other, one];
    const script = await site.connect({ directory });
    await b.transferLeadership('b', patient);
    await Promise.all([guest.propose('guest', patient), script.propose('script', patient)]);
    await owner.stop();
    await script.propose('after', patient);
    await until('the guest has taken over', () => guest.here.length > 0);
    expect([guest.here, await guest.query('size', patient)]).toEqual([['a'], 3]);
  },
);

test.concurrent(
  'a restarted member is ready only when its named groups have caught up',
  long,
  async ({ expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b', 'c'], { onTestFinished });
    const start = (here: string) => site.start(here, { stateMachines: { named: ledger } });
    const [a, , first] = await Promise.all([start('a'), start('b'), start('c')]);
    const group = await a.openGroup('named', { ...patient, stateMachine: 'named' });
    await first.stop();
    for (let at = 0; at < 20; at++)
      await group.propose({ id: `${at}`, fill: new Uint8Array(2 ** 20) }, patient);
    const c = await start('c');
    await c.ready(patient);
    const { nodes } = await c.metrics(patient);
    expect(nodes['c']?.appliedCommands).toBe(20);
  },
);

test.concurrent.for(['first', 'with-version'])(
  'directories of format 5 open: founded, and pledged (%s)',
  long,
  async (name, { expect, onTestFinished }) => {
    const site = await Site.of(['a', 'b', 'c'], { onTestFinished });
    // a and b have founded the cluster and hold its commands. c was stopped right after its pledge.
    cpSync(join(import.meta.dirname, 'format-5', name), site.folder, { recursive: true });
    expect(await inspectDirectory(join(site.folder, 'a'))).toMatchObject({
      problems: [],
      nodes: [{ role: 'member' }],
    });
    const [a, c] = await Promise.all([site.start('a'), site.start('c')]);
    await c.propose('later', patient);
    expect(await a.query('all', patient)).toEqual([
      ['stored', 1],
      ['later', 1],
    ]);
  },
);
