// @module-tag slow
/**
 * The services in a cluster with addresses, over TLS on loopback. Members a and b and the clients are `Cluster` objects in
 * this process. Member c is a process that has not imported the services. The tests share the cluster and run in order.
 */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type ActorSource, Cluster, registerService, type ServiceActors } from '@quorate/cluster';
import { clientSecretOf, newSecret } from '@quorate/core/internal';
import {
  AvailableKv,
  availableActorName,
  blockActorName,
  Files,
  Jobs,
  Kv,
  Locks,
  Names,
} from '@quorate/services';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type Child, Children, patient } from '../processes/child.ts';

const machines = new URL('../../../cluster/test/machines/', import.meta.url);
const ledger = new URL('ledger.mjs', machines);
const task = new URL('../compute/task.mjs', import.meta.url);
const polling = { timeout: patient.timeoutMs, interval: 100 };
const content = Buffer.from(Array.from({ length: 5_000 }, (_, at) => at % 251));
const secret = newSecret();
const nodes: Record<string, string> = {};
const clusters: Cluster[] = [];
let endChildren: () => unknown;
let children: Children<string>;
let a: Cluster;
let b: Cluster;
let c: Child<string>;
/** Has the client secret. */
let client: Cluster;
/** A client with the full secret. */
let admin: Cluster;

/** Below the range from which the system assigns ports, so that none is taken while its member is down. */
async function spareAddress(): Promise<string> {
  for (;;) {
    const port = randomInt(20_000, 30_000);
    const server = createServer().listen(port, '127.0.0.1');
    if (!(await once(server, 'listening').then(Boolean, () => false))) continue;
    await once(server.close(), 'close');
    if (!Object.values(nodes).includes(`127.0.0.1:${port}`)) return `127.0.0.1:${port}`;
  }
}

function optionsOf(here: string) {
  const storage = { directory: join(children.folder, here) };
  return { nodes, here, secret, storage, startTimeoutMs: patient.timeoutMs };
}

async function kept(starting: Promise<Cluster>): Promise<Cluster> {
  const cluster = await starting;
  clusters.push(cluster);
  return cluster;
}

const start = (here: string, module = ledger): Promise<Cluster> =>
  kept(Cluster.start({ ...optionsOf(here), stateMachines: { ledger: module } }));

/** Sends a message that no call of the service would send. The references come from the `spawn` with which it opens. */
async function ask(cluster: Cluster, node: string, actor: string, message: unknown): Promise<unknown> {
  let actors: ServiceActors | undefined;
  const source: ActorSource = {
    ...{ clock: cluster.clock, stopped: cluster.stopped },
    ...{ members: cluster.members.bind(cluster), openGroup: cluster.openGroup.bind(cluster) },
    async spawn<M, R>(...given: Parameters<Cluster['spawn']>) {
      actors = await cluster.spawn(...given);
      return actors as ServiceActors<M, R>;
    },
  };
  await (await (actor === blockActorName ? Files : AvailableKv).open(source, patient)).close();
  return actors?.at(node).ask(message, patient);
}

const failureOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'no failure',
    ({ code, message }) => `${code}: ${message}`,
  );

beforeAll(async () => {
  children = new Children((end) => {
    endChildren = end as () => unknown;
  });
  for (const name of ['a', 'b', 'c']) nodes[name] = await spareAddress();
  c = children.start('../addresses/bare-member.mjs', JSON.stringify({ ...optionsOf('c'), ledger }));
  [a, b] = await Promise.all([start('a', new URL('ledger-upgraded.mjs', machines)), start('b')]);
  await children.until('c has started', () => c.messages.length > 0);
  client = await kept(Cluster.connect({ ...patient, nodes, secret: clientSecretOf(secret) }));
  admin = await kept(Cluster.connect({ ...patient, nodes, secret }));
  await Promise.all([a.ready(patient), b.ready(patient)]);
});

afterAll(async () => {
  await Promise.all(clusters.map((cluster) => cluster.stop()));
  await endChildren();
});

test('a client uses files that no member has opened, and health names the member without the module', async () => {
  // With the client secret, a group is created only if the leader has its module, and c lacks it.
  await using files = await vi.waitFor(async () => {
    await admin.transferLeadership('a', patient);
    return Files.open(client, { ...patient, blockBytes: 1_024 });
  }, polling);
  await files.writeFile('/report', content, patient);
  expect(await files.readFile('/report', patient)).toEqual(content);
  await expect
    .poll(() => admin.health(), polling)
    .toMatchObject({
      status: 'degraded',
      problems: expect.arrayContaining(['node c lacks the module of the state machine quorate-services']),
    });
});

test('a process that could not save the keys of AvailableKv makes no backup', async () => {
  c.process.send(['backup', join(children.folder, 'incomplete')]);
  await children.until('c has answered', () => c.messages.length > 1);
  expect(c.messages[1]).toMatch(/^ERR_MODULE_INVALID: node [ab] runs the service actor quorate-available/);
});

test('after a late import the member takes part, and the controller gives it its blocks', async () => {
  c.process.send(['import']);
  await expect.poll(() => admin.health(), polling).toMatchObject({ status: 'ok', problems: [] });
  const blocks = () => ask(admin, 'c', blockActorName, { type: 'list', from: '' });
  await expect.poll(blocks, polling).toMatchObject({ names: { length: 5 } });
});

test('a group that too few members can run makes every process unavailable, and its errors name them', async () => {
  const open = (options: object) => a.openGroup('lonely', { stateMachine: ledger, ...options });
  await open({ ...patient, waitForLeader: false });
  const lacks = 'lacks the module of the state machine lonely';
  await expect
    .poll(() => failureOf(open({ timeoutMs: 300 })), polling)
    .toBe(
      `ERR_NO_QUORUM: group lonely exists, but had no leader with a quorum in time: b ${lacks}, c ${lacks}`,
    );
  await expect
    .poll(() => client.health(), polling)
    .toMatchObject({
      status: 'unavailable',
      problems: ['no leader with a quorum in group lonely', `node b ${lacks}`, `node c ${lacks}`],
    });
  await expect(admin.backup(join(children.folder, 'never'), patient)).rejects.toMatchObject({
    code: 'ERR_MODULE_INVALID',
    details: { nodes: ['b', 'c'] },
  });
  await admin.removeGroup('lonely', patient);
});

test('a group begins at the highest version that all members have', async () => {
  await a.openGroup('mixed', { ...patient, stateMachine: 'ledger' });
  const group = await b.openGroup('mixed', { ...patient, stateMachine: 'ledger' });
  await group.propose('one', patient);
  expect(await group.query('all', patient)).toEqual([['one', 1]]);
  await admin.removeGroup('mixed', patient);
});

test('a client with `work` runs jobs on a worker that no member knows of', async () => {
  await using jobs = await Jobs.open(client, { ...patient, work: [] });
  await using _worker = await Jobs.open(client, { ...patient, work: ['default'], concurrency: 1 });
  expect(await jobs.run(task, ['echo', 1], patient)).toBe(1);
});

test('a client is told if no member takes tasks, and runs jobs as soon as one does', async () => {
  await using jobs = await Jobs.open(client, patient);
  await expect
    .poll(() => failureOf(jobs.run(task, ['echo', 1], { timeoutMs: 300 })), polling)
    .toMatch(/^ERR_NOT_FOUND: the job was not submitted, because no member takes tasks \(asked a, b, c\)/);
  await using _workers = await Jobs.open(a, { ...patient, concurrency: 1 });
  const [length] = await jobs.run<[number]>(task, ['read', { path: '/report' }], patient);
  expect(length).toBe(content.length);
});

test('a client uses transactions, locks, names and AvailableKv, and is warned of a short ttlMs', async () => {
  const warnings: string[] = [];
  client.on('warning', ({ message }) => warnings.push(message));
  await using kv = await Kv.open(client, { ...patient, shards: 2 });
  await using locks = await Locks.open(client, { ...patient, ttlMs: 600_000 });
  await using names = await Names.open(client, { ...patient, ttlMs: 600_000 });
  await using available = await AvailableKv.open(client, patient);
  await kv.transact((transaction) => {
    for (const key of ['w', 'x', 'y', 'z']) transaction.put(key, 1);
  }, patient);
  await using lock = await locks.acquire('x', patient);
  await kv.put('x', 2, { ...patient, lock });
  await names.write('/name', 3, patient);
  await available.put('cart', 4, patient);
  await available.sync(patient);
  expect([(await kv.get('x', patient))?.value, (await kv.get('z', patient))?.value]).toEqual([2, 1]);
  expect((await names.read('/name', patient))?.contents).toBe(3);
  expect((await available.get('cart', { ...patient, node: 'c' })).values).toEqual([4]);

  await (await Locks.open(client, { ...patient, ttlMs: 4_999 })).close(patient);
  await expect
    .poll(() => warnings.filter((line) => line.includes('ttlMs')), polling)
    .toEqual([expect.stringMatching(/ttlMs of 4999 .* at least 6000/)]);
});

test('a backup by a client includes the keys of AvailableKv', async () => {
  const folder = join(children.folder, 'backup');
  expect((await admin.backup(folder, patient)).missingNodes).toEqual([]);
  expect(readFileSync(join(folder, 'contents.jsonl'), 'utf8')).toContain(availableActorName);
});

test('the client secret allows no maintenance', async () => {
  await using files = await Files.open(client, patient);
  await using kv = await Kv.open(client, patient);
  const round = { token: 2 ** 40, life: '' };
  const blockMessages = [
    { type: 'begin', token: round.token },
    { type: 'remove', round, uploads: { revision: 0, marks: [] }, names: [] },
    { type: 'copy', name: '0'.repeat(64), sources: ['b'], marks: [] },
    { type: 'poll', scrubEveryMs: 1_000 },
    { type: 'leave' },
  ];
  const requests = [
    ['seal', 'id'],
    ['unseal', 'id'],
    ['begin', 'id'],
    ['merge', 'keys', []],
  ];
  const calls = [
    files.check(patient),
    kv.rebalance(patient),
    client.backup(join(children.folder, 'forbidden'), patient),
    ...blockMessages.map((message) => ask(client, 'a', blockActorName, message)),
    ...requests.map((request) => ask(client, 'a', availableActorName, request)),
  ];
  for (const failure of await Promise.all(calls.map(failureOf)))
    expect(failure).toMatch(/^ERR_NOT_ALLOWED: .*full secret/);
});

test("a member's process reports the metrics of its own node, and a client those of all", async () => {
  expect((await b.metrics(patient)).up).toEqual({ b: 1 });
  expect(Object.keys((await client.metrics(patient)).nodes).sort()).toEqual(['a', 'b', 'c']);
});

test('the controller moves with the lead of group 0, and other processes show its problems', async () => {
  const controllers = new Set<unknown>();
  registerService('watched', async (cluster, signal, { isForHandOver }) => {
    if (isForHandOver) return {};
    controllers.add(cluster);
    signal.addEventListener('abort', () => controllers.delete(cluster));
    return { problems: async () => [`seen by ${(cluster as Cluster).here}`] };
  });
  await client.openGroup('watched', { ...patient, stateMachine: 'quorate-services' });
  for (const member of [a, b]) {
    const [name = ''] = member.here;
    // An election may undo the transfer on a machine that is overloaded.
    const leading = async (): Promise<string[]> => {
      await admin.transferLeadership(name, patient);
      return [...controllers].map((cluster) => (cluster as Cluster).here.join());
    };
    await expect.poll(leading, polling).toEqual([name]);
    await expect
      .poll(async () => (await leading()) && (await client.health()).problems, polling)
      .toEqual([`seen by ${name}`]);
  }
  await admin.removeGroup('watched', patient);
});

test('a member that has restarted is ready only when it has the keys of AvailableKv', async () => {
  await using available = await AvailableKv.open(client, patient);
  await available.put('kept', 1, { ...patient, node: 'a' });
  await b.stop();
  b = await start('b');
  await b.ready(patient);
  const [, , isEmpty] = (await ask(b, 'b', availableActorName, ['status'])) as unknown[];
  expect(isEmpty).toBe(false);
});

test('a new member needs every module, and gets its data in a change that a client makes', async () => {
  // The slow tests may run without the others.
  c.process.send(['import']);
  await using files = await Files.open(admin, { ...patient, blockBytes: 1_024, replicas: 4 });
  await files.writeFile('/everywhere', content, patient);
  await expect.poll(() => admin.health(), polling).toMatchObject({ status: 'ok' });
  nodes['d'] = await spareAddress();
  const d = await start('d');
  const members = ['a', 'b', 'c', 'd'];
  await a.openGroup('lonely', { ...patient, stateMachine: ledger, waitForLeader: false });
  await expect
    .poll(() => failureOf(admin.reconfigure({ members }, patient)), polling)
    .toMatch(/^ERR_MODULE_INVALID: nothing was changed: node d lacks the module of the state machine lonely/);
  await admin.removeGroup('lonely', patient);
  await admin.reconfigure({ members }, patient);
  // The change fills the new member, unless the controller's repair is quicker.
  await expect
    .poll(() => files.check({ ...patient, repair: false }), polling)
    .toMatchObject({ lacking: [], unreachable: [] });
  await d.ready(patient);
});
