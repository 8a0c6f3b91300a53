// @module-tag slow
/** Members, guests and owners of a release before the oldest peer are refused, in every order of starts. */
import type { Cluster } from '@quorate/cluster';
import { newestFormats, oldestPeer, servicesKey } from '@quorate/consensus/format/formats';
import { World } from '@quorate/simulation/internal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Versions } from '../../cluster/src/format/guest-versions.ts';
import { RemoteCalls } from '../../cluster/src/hosts/shared-directory/remote-calls.ts';
import { NodeReporter } from '../../cluster/src/node/node-report.ts';
import { Instances } from '../../cluster/src/store/node/instances.ts';
import { Connection } from '../../core/src/socket/connection.ts';
import {
  decodeControlFrame,
  encodeControlFrame,
  frameTypeOf,
  frameTypes,
} from '../../core/src/wire/frame.ts';
import { simulateInstances } from '../../simulation/test/instances/simulate-instances.ts';
import { first, second } from '../../simulation/test/journal-versions.ts';
import { Kv, servicesGroupName } from '../src/index.ts';
import { builtInServices } from '../src/internal.ts';

const patient = { timeoutMs: 30_000 };
const refusal = (who: string) => ({
  code: 'ERR_INCOMPATIBLE',
  message: expect.stringMatching(`${who}.* Update every process to ${oldestPeer.release} first`),
});

function play(script: (world: World) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1 });
  onTestFinished(() => void vi.restoreAllMocks());
  return world.complete('the script', script(world), 600_000).finally(() => world.end());
}

/** Replaces the release in the hellos of the senders for which `changeOf` returns something. */
function changeHellos(changeOf: (name: string) => { release: string | undefined } | undefined): void {
  const { send } = Connection.prototype;
  vi.spyOn(Connection.prototype, 'send').mockImplementation(function (this: Connection, frame) {
    if (frameTypeOf(frame) !== frameTypes.hello) return send.call(this, frame);
    const hello = decodeControlFrame(frameTypes.hello, frame) as { name: string };
    const fields = Object.entries({ ...hello, ...changeOf(hello.name) });
    const changed = Object.fromEntries(fields.filter(([, value]) => value !== undefined));
    send.call(this, encodeControlFrame(frameTypes.hello, changed));
  });
}

async function servicesVersion(cluster: Cluster): Promise<number> {
  const group = await cluster.openGroup(servicesGroupName, { stateMachine: servicesKey, ...patient });
  return group.followVersion(newestFormats.services, patient);
}

describe('on machines', () => {
  const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
  const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';

  /** A cluster that has been founded and stopped. A member with a given release tells it only when it is asked. */
  async function foundedIn(world: World) {
    const releases = new Map<string, string>();
    changeHellos((name) => (releases.has(name) ? { release: undefined } : undefined));
    const { answer } = NodeReporter.prototype;
    vi.spyOn(NodeReporter.prototype, 'answer').mockImplementation(function (this: NodeReporter, question) {
      const report = answer.call(this, question);
      const release = releases.get(this.replicaOf(0)?.replica.status().node ?? '');
      if (release === undefined || !('survey' in report) || report.survey === undefined) return report;
      return { ...report, survey: { ...report.survey, release } };
    });
    const spawn = (machine: string) => world.machine(machine).spawn({ services: builtInServices });
    const start = (here: string, release?: string) => {
      if (release === undefined) releases.delete(here);
      else releases.set(here, release);
      return spawn(here).start({ nodes, here, secret, storage: { directory: '/data' } });
    };
    const founders = await Promise.all(Object.keys(nodes).map((here) => start(here)));
    for (const founder of founders) await founder.ready(patient);
    await Promise.all(founders.map((founder) => founder.stop()));
    return { start, connect: () => spawn('client').connect({ nodes, secret, ...patient }) };
  }

  test('a member or client does not start beside an old member, but does once that has 0.9.0', () =>
    play(async (world) => {
      const { start, connect } = await foundedIn(world);
      const old = await start('c', '0.7.0');
      await expect(start('a')).rejects.toMatchObject(refusal('member c runs Quorate 0.7.0'));
      await expect(connect()).rejects.toMatchObject(refusal('member c runs Quorate 0.7.0'));
      await old.stop();
      await start('c', '0.9.0');
      await (await start('a')).ready(patient);
      await (await Kv.open(await connect(), patient)).put('key', 1, patient);
    }));

  test('an old member that returns is refused, and nothing rises until it has stopped', () =>
    play(async (world) => {
      const { start } = await foundedIn(world);
      const [a, b] = await Promise.all([start('a'), start('b')]);
      const old = await start('c', '0.7.0');
      await b.stop();
      await start('b');
      await (await Kv.open(a, patient)).put('key', 1, patient);
      await world.sleep(12_000);
      expect(await servicesVersion(a)).toBe(1);
      expect((await a.health()).problems.join()).toMatch(/member c runs Quorate 0\.7\.0/);
      await old.stop();
      await world.sleep(12_000);
      expect(await servicesVersion(a)).toBe(newestFormats.services);
    }));

  test('a client whose hello names an old release is refused', () =>
    play(async (world) => {
      const { start, connect } = await foundedIn(world);
      await Promise.all(Object.keys(nodes).map((here) => start(here)));
      vi.restoreAllMocks();
      changeHellos((name) => (name.startsWith('app~') ? { release: '0.7.10' } : undefined));
      await expect(connect()).rejects.toMatchObject(refusal('runs Quorate 0.7.10'));
    }));
});

describe('in a shared directory', () => {
  const options = { storage: { directory: '/data', shared: true } };
  const spawn = (world: World) => world.machine('host').spawn({ services: builtInServices });

  /** No hello names a release, and the version of the services in this kind of call is `told.version`. */
  function tellServices(kind: 'versions' | 'roster') {
    const told = { version: oldestPeer.services - 1, modules: [] as unknown[] };
    const changed = (versions: Versions) =>
      versions.map(([key, version]) => [key, key === servicesKey ? told.version : version]);
    changeHellos(() => ({ release: undefined }));
    const { notify } = RemoteCalls.prototype;
    vi.spyOn(RemoteCalls.prototype, 'notify').mockImplementation(function (
      this: RemoteCalls,
      to,
      method,
      given,
    ) {
      if (method === 'offer') told.modules.push(...(given as [unknown, unknown, unknown[]])[2]);
      if (method !== kind) return notify.call(this, to, method, given);
      if (kind === 'versions') return notify.call(this, to, method, changed(given as Versions));
      const roster = JSON.parse(given as string);
      notify.call(this, to, method, JSON.stringify({ ...roster, versions: changed(roster.versions) }));
    });
    return told;
  }

  test.each([
    ['guest', 'versions', 'the guest'],
    ['owner', 'roster', 'the owner of the directory'],
  ] as const)('a start fails if the %s is old, and not if it has 0.9.0', (_, kind, who) =>
    play(async (world) => {
      const told = tellServices(kind);
      await spawn(world).start(options);
      await expect(spawn(world).start(options)).rejects.toMatchObject(refusal(who));
      expect(told.modules).toEqual([]);
      told.version = oldestPeer.services;
      await (await Kv.open(await spawn(world).start(options), patient)).put('key', 1, patient);
      expect(told.modules).not.toEqual([]);
    }),
  );

  test('a running guest that is refused holds up the upgrade until it has stopped', () =>
    play(async (world) => {
      const told = tellServices('versions');
      told.version = oldestPeer.services;
      const former = await spawn(world).start(options);
      const guest = await spawn(world).connect({ directory: '/data' });
      await former.stop();
      told.version -= 1;
      const owner = await spawn(world).start(options);
      await world.sleep(5_000);
      await Kv.open(owner, patient);
      await world.sleep(5_000);
      expect(await servicesVersion(owner)).toBe(told.version);
      await guest.stop();
      await world.sleep(8_000);
      expect(await servicesVersion(owner)).toBe(newestFormats.services);
    }));
});

test('on a store, an old instance that tells no formats and starts later holds up the upgrade', () => {
  const stateMachines = { [servicesKey]: { ...second, servesPrevious: true as const } };
  return simulateInstances({ seed: 1, stateMachine: first, stateMachines }, async (run) => {
    const instance = await run.start();
    const { list } = Instances.prototype;
    const listing = vi.spyOn(Instances.prototype, 'list').mockImplementation(async function (
      this: Instances,
    ) {
      return [...(await list.call(this)), { name: 'web-1', writer: 'old', level: 4, groups: [] }];
    });
    onTestFinished(() => listing.mockRestore());
    const group = await instance.cluster.openGroup('built-in', { stateMachine: servicesKey, version: 1 });
    await run.sleep(5_000);
    expect(await group.followVersion(2)).toBe(1);
    listing.mockRestore();
    await run.sleep(15_000);
    expect(await group.followVersion(2)).toBe(2);
  });
});
