// @module-tag slow
/** Named clients of three simulated machines: how the members follow the file, and what each right is enough for. */
import type { Cluster } from '@quorate/cluster';
import { clientSecretOf, namedSecretOf } from '@quorate/core/internal';
import { World } from '@quorate/simulation/internal';
import { expect, test, vi } from 'vitest';
import { ServiceGroup } from '../../src/client/service-group.ts';
import { commandKind } from '../../src/format/message.ts';
import {
  AvailableKv,
  DurableActors,
  defineDurableActor,
  defineWorkflow,
  Files,
  Jobs,
  Kv,
  Locks,
  Workflows,
} from '../../src/index.ts';
import { builtInServices, simulatedWorkerModules } from '../../src/internal.ts';
import { shardOf } from '../../src/shard/shard-of.ts';
import runActor from '../../src/workflows/actor.ts';
// The time of a World would not wait for the first `Workflows.open` to load this.
import '../../src/workflows/run-client.ts';
import { troublesId } from '../../src/workflows/run-format.ts';

type Rights = Record<string, { read?: string[]; write?: string[] }>;

const names = ['a', 'b', 'c'];
const nodes = Object.fromEntries(names.map((name) => [name, `${name}:7400`]));
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';
const patient = { timeoutMs: 30_000 };
const denied = (message: string) => ({ code: 'ERR_NOT_ALLOWED', message: expect.stringContaining(message) });
const keyOf = (name: string): string => `key:${Buffer.from(name.padEnd(8)).toString('hex')}`;
const textOf = (rights: Rights): string =>
  JSON.stringify(Object.entries(rights).map(([name, own]) => ({ name, credentials: [keyOf(name)], ...own })));

const url = new URL('simulated:cart');
const cart = defineDurableActor({
  state: { count: 0 },
  tasks: { mail: new URL('mail.js', import.meta.url) },
  methods: { add: ({ state }) => ++state.count, order: ({ enqueue }) => enqueue('mail', 1) },
});
const shelf = defineDurableActor({
  state: { count: 0 },
  indexes: { byCount: ['count'] },
  methods: { add: ({ state }) => ++state.count },
});
const stateMachines = { cart: url, order: new URL('simulated:order'), shelf: new URL('simulated:shelf') };
const modules = {
  [url.href]: cart,
  [stateMachines.order.href]: runActor,
  [stateMachines.shelf.href]: shelf,
  ...simulatedWorkerModules([]),
};

class Site {
  readonly world = new World({ seed: 1 });
  readonly log: string[] = [];

  play(script: (site: Site) => Promise<void>): Promise<void> {
    return this.world.complete('the script', script(this), 600_000).finally(() => this.world.end());
  }

  /** Without a text, the file is deleted. */
  async write(text: string | undefined, machines = names): Promise<void> {
    for (const name of machines) {
      const { fileSystem } = this.world.machine(name).spawn().platform;
      await fileSystem.remove('/clients.json');
      if (text === undefined) continue;
      const file = await fileSystem.open('/clients.json', 'create');
      await file.write([Buffer.from(text)], 0);
      await file.close();
    }
  }

  startOne(here: string, hasFile = true, services = builtInServices) {
    const process = this.world
      .machine(here)
      .spawn({ modules, services, onEvent: (_, line) => this.log.push(line) });
    const options = { nodes, here, secret, stateMachines, storage: { directory: '/data' } };
    return {
      process,
      started: process.start({ ...options, ...(hasFile && { clientsFile: '/clients.json' }) }),
    };
  }

  async start(rights: Rights, withFile = names): Promise<Cluster> {
    await this.write(textOf(rights));
    const members = await Promise.all(
      names.map((here) => this.startOne(here, withFile.includes(here)).started),
    );
    for (const member of members) await member.ready(patient);
    return members[0] as Cluster;
  }

  connect(name: string, given = namedSecretOf(secret, keyOf(name))): Promise<Cluster> {
    const process = this.world.machine(name).spawn({ modules, services: builtInServices });
    return process.connect({ nodes, secret: given, ...patient });
  }

  async change(text: string | undefined, machines?: string[]): Promise<void> {
    await this.write(text, machines);
    await this.world.sleep(2_500);
  }
}

async function denialsOf(cluster: Cluster): Promise<number> {
  return Object.values((await cluster.metrics()).nodes).reduce(
    (sum, node) => sum + (node.deniedRequests ?? 0),
    0,
  );
}

test('a missing or invalid file fails a start', () =>
  new Site().play(async (site) => {
    await expect(site.startOne('a').started).rejects.toThrow(/clientsFile cannot be used: .*ENOENT/);
    await site.write('[{');
    await expect(site.startOne('a').started).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  }));

test('a half-written or deleted file changes no rights, and the health shows it', () =>
  new Site().play(async (site) => {
    const rights = { report: { read: ['@services'] } };
    const member = await site.start(rights);
    await (await Kv.open(member)).put('price', 1);
    const kv = await Kv.open(await site.connect('report'));
    for (const text of [textOf({ report: { write: ['*'] } }).slice(0, -1), '', undefined]) {
      await site.change(text);
      expect(await member.health()).toMatchObject({
        status: 'degraded',
        problems: names.map((name) => expect.stringContaining(`node ${name} keeps its previous clients`)),
      });
      expect(await kv.get('price')).toMatchObject({ value: 1 });
      await expect(kv.put('price', 2)).rejects.toMatchObject(
        denied('the client report may not write @services'),
      );
      await expect(site.connect('shared', clientSecretOf(secret))).rejects.toMatchObject(
        denied('client-secret'),
      );
    }
    await site.change(textOf(rights));
    expect((await member.health()).status).toBe('ok');
  }));

test('the health shows a read of the file that hangs, but not a pause during a read', () =>
  new Site().play(async (site) => {
    const member = await site.start({ web: {} });
    const { drive, processes } = site.world.machine('b');
    const settle = drive.settle.bind(drive);
    let isStalled = true;
    drive.settle = async (operation) => {
      while (isStalled && operation.path === '/clients.json') await site.world.sleep(100);
      return settle(operation);
    };
    await site.world.sleep(1_100);
    for (const process of processes) process.pause();
    await site.world.sleep(10_000);
    for (const process of processes) process.resume();
    await site.world.sleep(100);
    expect(site.log.join()).not.toContain('hangs');
    await site.world.sleep(5_000);
    expect(await member.health()).toMatchObject({
      status: 'degraded',
      problems: [expect.stringMatching(/^node b keeps its previous clients.*a read of it hangs/)],
    });
    isStalled = false;
    await site.world.sleep(2_500);
    expect((await member.health()).status).toBe('ok');
  }));

test('a node whose thread restarts while the file is invalid says that it admits no client', () =>
  new Site().play(async (site) => {
    const member = await site.start({ web: {} });
    await site.change('[{', ['a']);
    await member.faults.restart('a');
    await site.world.sleep(5_000);
    expect((await member.health()).problems).toContainEqual(expect.stringContaining('a admits no client'));
  }));

test('the health shows different lists, a member without the file, and a right without a group', () =>
  new Site().play(async (site) => {
    const member = await site.start({ web: { write: ['cart', 'shpo', 'tenant-*', '@files'] } }, ['a', 'b']);
    await DurableActors.open(member, 'cart', cart);
    await member.transferLeadership('a');
    expect(await member.health()).toMatchObject({
      status: 'ok',
      warnings: [
        'node a grants rights that name no existing group (shpo, tenant-*)',
        expect.stringMatching(
          /^the members admit different clients: a has (\w+), b has \1, c has no clientsFile$/,
        ),
      ],
    });
    await site.change('[]', ['a']);
    expect(await member.health()).toMatchObject({
      status: 'degraded',
      problems: [expect.stringContaining('the members admit different clients')],
    });
  }));

test('a revoked client learns of it while a member is down, and works again when it is listed', () =>
  new Site().play(async (site) => {
    const rights = { web: { write: ['@services', '@available'] } };
    await site.start(rights);
    const web = await site.connect('web');
    const [kv, available] = [await Kv.open(web), await AvailableKv.open(web)];
    site.world.machine('c').killAll();
    await site.change('[]');
    for (const call of [
      () => kv.get('a'),
      () => kv.put('a', 1),
      () => available.get('a'),
      () => web.members(),
    ])
      await expect(call()).rejects.toMatchObject(denied('revoked'));
    await site.change(textOf(rights));
    await kv.put('a', 1, patient);
  }));

test('a change of rights ends the watches that have lost theirs, and no others', () =>
  new Site().play(async (site) => {
    // As on real threads, opening the actors waits for their handlers, which a reader must be able to do.
    const member = await site.start({ report: { read: ['@services', 'cart'] } });
    const [ownKv, ownCarts] = [await Kv.open(member), await DurableActors.open(member, 'cart', cart)];
    const report = await site.connect('report');
    const keys = (await Kv.open(report)).watch('')[Symbol.asyncIterator]();
    const states = (await DurableActors.open(report, 'cart', cart)).watch('ada')[Symbol.asyncIterator]();
    await states.next();
    await site.change(textOf({ report: { read: ['cart'] } }));
    await ownKv.put('hidden', 1);
    await ownCarts.at('ada').add();
    await expect(keys.next()).rejects.toMatchObject(denied('may not read @services'));
    expect((await states.next()).value).toEqual({ count: 1 });
  }));

test('two clients in one process that watch the same keys each keep to their own rights', () =>
  new Site().play(async (site) => {
    const reads = { read: ['@services'] };
    const own = await Kv.open(await site.start({ audit: reads, report: reads }));
    const process = site.world.machine('tools').spawn({ modules, services: builtInServices });
    const watchAs = async (name: string) => {
      const client = await process.connect({ nodes, secret: namedSecretOf(secret, keyOf(name)), ...patient });
      const kv = await Kv.open(client);
      return [kv.watch(''), kv.watch('')];
    };
    const [audits, reports] = [await watchAs('audit'), await watchAs('report')];
    await site.world.sleep(500);
    await site.change(textOf({ audit: reads, report: {} }));
    await own.put('hidden', 1);
    for (const watch of reports) await expect(watch.next()).rejects.toMatchObject(denied('may not read'));
    for (const watch of audits) expect((await watch.next()).value).toMatchObject({ key: 'hidden' });
  }));

test('readers use the services without a denial, and the log of real denials is limited', () =>
  new Site().play(async (site) => {
    const member = await site.start({ report: { read: ['*'] }, monitor: {} });
    await (await Kv.open(member, { shards: 2 })).put('price', 1);
    await (await Files.open(member)).writeFile('/large', new Uint8Array(300_000));
    await (await AvailableKv.open(member)).put('hint', 2);
    const [report, monitor] = [await site.connect('report'), await site.connect('monitor')];
    const [kv, files, available] = [
      await Kv.open(report),
      await Files.open(report),
      await AvailableKv.open(report),
    ];
    await available.sync();
    expect(await kv.get('price')).toMatchObject({ value: 1 });
    expect(await files.readFile('/large')).toHaveLength(300_000);
    expect((await available.get('hint')).values).toEqual([2]);
    await (await Jobs.open(report)).close();
    await site.world.sleep(10_000);
    expect((await monitor.health()).status).toBe('ok');
    expect((await monitor.metrics()).nodes['b']?.connectedClients).toEqual({ report: 1, monitor: 1 });
    expect(await monitor.prometheus()).not.toContain('kv_keys');
    expect(await report.prometheus()).toContain('kv_keys');
    expect(await denialsOf(monitor)).toBe(0);

    await expect(files.writeFile('/large', 'new')).rejects.toMatchObject(denied('may not write @files'));
    await expect(available.put('hint', 3)).rejects.toMatchObject(denied('may not write @available'));
    const before = await denialsOf(monitor);
    for (let at = 0; at < 50; at++)
      await expect(monitor.openGroup(`new-${at}`, { stateMachine: 'cart' })).rejects.toMatchObject(
        denied('cannot create'),
      );
    expect(await denialsOf(monitor)).toBe(before + 50);
    expect(site.log.filter((line) => line.includes('the client monitor may not'))).toHaveLength(10);
    expect(await member.prometheus()).toMatch(/^quorate_node_denied_requests_total\{node="a"\} \d+$/m);
  }));

test.each([1, 2])('the transaction of a reader runs again after a conflict, in %d shards', (shards) =>
  new Site().play(async (site) => {
    const member = await site.start({ report: { read: ['@services'] } });
    // Listing the locks must leave the layout open.
    for await (const lock of (await Locks.open(member)).list('')) expect.unreachable(lock.name);
    const own = await Kv.open(member, { shards });
    const report = await site.connect('report');
    const kv = await Kv.open(report);
    let runs = 0;
    const count = await kv.transact(async (t) => {
      let found = 0;
      for await (const _ of t.list('orders/')) found += 1;
      if (++runs < 6) await own.put(`orders/${runs}`, 1);
      return found;
    }, patient);
    expect([count, await denialsOf(report)]).toEqual([5, 0]);
  }),
);

test('a reader never misses a key that moves between shards', () =>
  new Site().play(async (site) => {
    const own = await Kv.open(await site.start({ report: { read: ['@services'] } }), { shards: 2 });
    const keys = [0, 1].map((shard) => [...'abcdefgh'].find((key) => shardOf(key, 2) === shard) as string);
    const leave = (shard: number) =>
      own.transact((t) => {
        t.delete(keys[shard] as string);
        t.put(keys[1 - shard] as string, 1);
      });
    const report = await site.connect('report');
    const kv = await Kv.open(report);
    let runs = 0;
    // In the first run, the key leaves each shard just before that is read or validated.
    let turn: Promise<unknown> = Promise.resolve();
    for (const shard of [0, 1]) {
      const group = await ServiceGroup.open(report, `quorate-services-${shard}`, patient);
      const query = group.query.bind(group);
      vi.spyOn(group, 'query').mockImplementation((asked, options) => {
        if (runs > 1 || asked[0] !== 'validate') return query(asked, options);
        turn = turn
          .then(() => leave(shard))
          .then(() => site.world.sleep(100))
          .then(() => query(asked, options));
        return turn;
      });
    }
    const count = await kv.transact(async (t) => {
      runs += 1;
      let found = 0;
      for (const [shard, key] of keys.entries()) {
        if (runs === 1) await leave(shard);
        if (await t.get(key)) found += 1;
      }
      return found;
    }, patient);
    expect([count, runs]).toEqual([1, 2]);
  }));

test('a reader of shards gets past the locks of an abandoned transaction without a writer', () =>
  new Site().play(async (site) => {
    await site.start({ report: { read: ['@services'] }, writer: { write: ['@services'] } });
    const writer = await site.connect('writer');
    await (await Kv.open(writer, { shards: 2 })).put('price', 1);
    const kv = await Kv.open(await site.connect('report'));
    const home = shardOf('price', 2);
    const shard = await writer.openGroup(`quorate-services-${home}`, { stateMachine: 'quorate-services' });
    await shard.propose([
      commandKind.prepare,
      [home, 0],
      [1 - home],
      { keys: [], ranges: [] },
      [['price', 2]],
    ]);
    site.world.machine('writer').killAll();
    const beganMs = site.world.time.nowMs;
    expect(await kv.get('price', patient)).toMatchObject({ value: 1 });
    expect(site.world.time.nowMs - beganMs).toBeGreaterThan(1_000);
  }));

test.each([
  ['at its start', ['cart', '@services']],
  ['later', ['*']],
])('a client that is restricted %s moves no jobs', (_, write) =>
  new Site().play(async (site) => {
    const member = await site.start({ web: { write } });
    const web = await site.connect('web');
    const carts = await DurableActors.open(web, 'cart', cart, { jobs: await Jobs.open(web) });
    await site.change(textOf({ web: { write: ['cart', '@services'] } }));
    await carts.at('ada').order();
    await site.world.sleep(5_000);
    const jobs = await Jobs.open(member, { work: [] });
    expect(await jobs.queues()).toEqual([]);
    expect(await denialsOf(web)).toBe(0);
    await DurableActors.open(member, 'cart', cart, { jobs });
    await site.world.sleep(5_000);
    expect(await jobs.queues()).toHaveLength(1);
  }),
);

test.each([
  ['at its start', ['cart', '@services']],
  ['later', ['*']],
])('a client that was restricted %s moves jobs once it has all rights', (_, write) =>
  new Site().play(async (site) => {
    const member = await site.start({ web: { write } });
    const web = await site.connect('web');
    const jobs = await Jobs.open(web, { work: [] });
    await using carts = await DurableActors.open(web, 'cart', cart, { jobs });
    await site.change(textOf({ web: { write: ['cart', '@services'] } }));
    await carts.at('ada').order();
    await DurableActors.open(member, 'cart', cart);
    await site.world.sleep(10_000);
    expect(site.log).toContainEqual(expect.stringMatching(/are waiting, .* or set jobs\.root/));
    await site.change(textOf({ web: { write: ['*'] } }));
    await site.world.sleep(5_000);
    expect(await jobs.queues()).toHaveLength(1);
  }),
);

test('the resources of services that a member imports after its start reach its node', () =>
  new Site().play(async (site) => {
    await site.write(textOf({ web: { write: ['@services'] } }));
    const members = names.map((here) => site.startOne(here, true, []));
    for (const { started } of members) await started;
    for (const { process } of members)
      for (const service of builtInServices) process.platform.services?.add(service);
    await (await Kv.open(await site.connect('web'), patient)).put('price', 1);
  }));

test('a client with restricted rights cannot open a worker of a workflow, even with the right to the services', () =>
  new Site().play(async (site) => {
    await site.start({ shop: { write: ['order', '@services'] } });
    const opening = Workflows.open(await site.connect('shop'), 'order', defineWorkflow({ run: () => 1 }));
    await expect(opening).rejects.toMatchObject(denied('work: false'));
  }));

test("the right to a workflow's group is enough for its runs, and reaches no other actor", () =>
  new Site().play(async (site) => {
    const order = defineWorkflow({ version: 1, run: ({ waitFor }) => waitFor('paid') });
    await Workflows.open(await site.start({ shop: { write: ['order'] } }), 'order', order, patient);
    const client = await site.connect('shop');
    const run = (await Workflows.open(client, 'order', order, { work: false })).at('a');
    await run.start();
    const actors = await DurableActors.open(client, 'order', runActor);
    const { runId = '', epoch = 0 } = (await actors.get('a')) ?? {};
    for (const options of [{}, { idempotencyKey: 'once' }])
      for (const call of [
        () => actors.at('a', options).ask([runId, epoch], 'key', '', { kind: 'child', to: ['cart', 'c'] }),
        () => actors.at('b', options).startChild(['cart', 'c', '', ''], 1, ''),
        () => actors.at(troublesId, options).remove(),
      ])
        await expect(call()).rejects.toMatchObject({ code: 'ERR_NOT_ALLOWED' });
    expect(await run.append('message')).toBe(0);
    await run.notify('paid', 5);
    expect(await run.result()).toBe(5);
    await run.remove();
  }));

test('the query of a restricted client says that a member has to build the index', () =>
  new Site().play(async (site) => {
    const member = await site.start({ shop: { write: ['shelf'] } });
    const shelves = await DurableActors.open(await site.connect('shop'), 'shelf', shelf, patient);
    await shelves.at('one', patient).add();
    await expect(shelves.query('byCount')).rejects.toMatchObject({
      code: 'ERR_UPGRADE_PENDING',
      message: expect.stringContaining("a process of the app that has a member's rights"),
    });
    await DurableActors.open(member, 'shelf', shelf, patient);
    expect((await shelves.query('byCount', {}, patient)).actors).toMatchObject([{ id: 'one' }]);
  }));
