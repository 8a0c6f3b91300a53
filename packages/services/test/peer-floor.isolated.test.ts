// @module-tag slow
/** Members, guests and owners of a release before the oldest peer are refused, in every order of starts. */
import type { Cluster } from '@quorate/cluster';
import { newestFormats, oldestPeer, servicesKey } from '@quorate/consensus/format/formats';
import { World } from '@quorate/simulation/internal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ownerName } from '../../cluster/src/hosts/shared-directory/roster.ts';
import { NodeMachines } from '../../cluster/src/node/node-machines.ts';
import { Instances } from '../../cluster/src/store/node/instances.ts';
import { Proposals } from '../../consensus/src/replica/proposals.ts';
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
const secret = '5f0c1e7a9b3d48c6a2e4f6081b3d5c79';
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

  /** A cluster that has been founded and stopped. The hellos of an old member name no release. */
  async function foundedIn(world: World) {
    const old = new Set<string>();
    changeHellos((name) => (old.has(name) ? { release: undefined } : undefined));
    const spawn = (machine: string) => world.machine(machine).spawn({ services: builtInServices });
    const start = (here: string, age?: 'old') => {
      if (age === undefined) old.delete(here);
      else old.add(here);
      return spawn(here).start({ nodes, here, secret, storage: { directory: '/data' } });
    };
    const founders = await Promise.all(Object.keys(nodes).map((here) => start(here)));
    for (const founder of founders) await founder.ready(patient);
    await Promise.all(founders.map((founder) => founder.stop()));
    return { start, connect: () => spawn('client').connect({ nodes, secret, ...patient }) };
  }

  test('a member or client does not start beside an old member, but does once that is updated', () =>
    play(async (world) => {
      const { start, connect } = await foundedIn(world);
      const old = await start('c', 'old');
      await expect(start('a')).rejects.toMatchObject(refusal('member c runs a release of Quorate before'));
      await expect(connect()).rejects.toMatchObject(refusal('member c runs a release of Quorate before'));
      await old.stop();
      await start('c');
      await (await start('a')).ready(patient);
      await (await Kv.open(await connect(), patient)).put('key', 1, patient);
    }));

  test('an old member that returns is refused, and nothing rises until it has stopped', () =>
    play(async (world) => {
      const { start } = await foundedIn(world);
      const [a, b] = await Promise.all([start('a'), start('b')]);
      const old = await start('c', 'old');
      await b.stop();
      await start('b');
      await (await Kv.open(a, patient)).put('key', 1, patient);
      await world.sleep(12_000);
      expect(await servicesVersion(a)).toBe(1);
      expect((await a.health()).problems.join()).toMatch(/member c runs a release of Quorate before/);
      await old.stop();
      await world.sleep(12_000);
      expect(await servicesVersion(a)).toBe(newestFormats.services);
    }));

  test.each([
    [undefined, 'the client .* runs a release of Quorate before'],
    ['0.8.10', 'the client .* runs Quorate 0.8.10'],
  ])('a client whose hello has the release %s is refused', (release, who) =>
    play(async (world) => {
      const { start, connect } = await foundedIn(world);
      await Promise.all(Object.keys(nodes).map((here) => start(here)));
      vi.restoreAllMocks();
      let told = release;
      changeHellos((name) => (name.startsWith('app~') ? { release: told } : undefined));
      await expect(connect()).rejects.toMatchObject(refusal(who));
      told = oldestPeer.release;
      await (await Kv.open(await connect(), patient)).put('key', 1, patient);
    }),
  );
});

describe('in a shared directory', () => {
  const options = { storage: { directory: '/data', shared: true } };
  const spawn = (world: World) => world.machine('host').spawn({ services: builtInServices });

  /** The hellos of the guests, or those of the owner, name `told.release`. */
  function tellRelease(role: 'guest' | 'owner') {
    const told: { release: string | undefined } = { release: oldestPeer.release };
    changeHellos((name) =>
      (role === 'owner' ? name === ownerName : name.startsWith('app~')) ? told : undefined,
    );
    return told;
  }

  test.each([
    ['guest', 'the guest'],
    ['owner', 'the owner of the directory'],
  ] as const)('a start fails if the %s is old, and not if it is the oldest peer', (role, who) =>
    play(async (world) => {
      const told = tellRelease(role);
      await spawn(world).start(options);
      told.release = undefined;
      await expect(spawn(world).start(options)).rejects.toMatchObject(refusal(who));
      told.release = oldestPeer.release;
      await (await Kv.open(await spawn(world).start(options), patient)).put('key', 1, patient);
    }),
  );

  test('a running guest that is refused holds up the upgrade until it has stopped', () =>
    play(async (world) => {
      const told = tellRelease('guest');
      const former = await spawn(world).start(options);
      const guest = await spawn(world).connect({ directory: '/data' });
      await former.stop();
      told.release = undefined;
      const owner = await spawn(world).start(options);
      await world.sleep(5_000);
      await Kv.open(owner, patient);
      await world.sleep(5_000);
      expect(await servicesVersion(owner)).toBeLessThan(oldestPeer.services);
      await guest.stop();
      await world.sleep(8_000);
      expect(await servicesVersion(owner)).toBe(newestFormats.services);
    }));

  test('an owner that has just started raises nothing before a running guest has dialled again', () =>
    play(async (world) => {
      const told = tellRelease('guest');
      // With addresses a cluster begins below the newest level, and this keeps it there.
      const member = { ...options, nodes: { a: 'host:7400' }, here: 'a', secret };
      const earlier = vi
        .spyOn(NodeMachines.prototype, 'guestsLevel', 'get')
        .mockReturnValue(oldestPeer.level);
      const former = await spawn(world).start(member);
      const guest = await spawn(world).connect({ directory: '/data' });
      await world.sleep(1_000);
      await former.stop();
      earlier.mockRestore();
      told.release = undefined;
      // The pauses between the guest's attempts grow meanwhile.
      await world.sleep(5_000);
      const raised = vi.spyOn(Proposals.prototype, 'proposeLevel');
      await spawn(world).start(member);
      await world.sleep(15_000);
      expect(raised).not.toHaveBeenCalled();
      await guest.stop();
      await world.sleep(15_000);
      expect(raised).toHaveBeenCalledWith(newestFormats.level);
    }));

  test('a running guest warns once of an old owner, and joins the next one', () =>
    play(async (world) => {
      const told = tellRelease('owner');
      const former = await spawn(world).start(options);
      const guest = await spawn(world).connect({ directory: '/data' });
      const warnings: string[] = [];
      guest.on('warning', ({ message }) => void warnings.push(message));
      await former.stop();
      told.release = undefined;
      const old = await spawn(world).start(options);
      await world.sleep(10_000);
      expect(warnings).toEqual([refusal('the owner of the directory').message]);
      await old.stop();
      told.release = oldestPeer.release;
      await spawn(world).start(options);
      await (await Kv.open(guest, patient)).put('key', 1, patient);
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
