// @module-tag slow
/** The actors of release 0.3.0 move from the heap into pages while they serve. */
import { afterEach, expect, test, vi } from 'vitest';
import { Conversion } from '../../../../consensus/src/state/pages/conversion.ts';
import { oneInCi } from '../../../../core/test/ci-sample.ts';
import { limitDisk } from '../../../../simulation/test/sql/site.ts';
import { asOf } from '../releases.ts';
import { Site, tally } from './site.ts';

const three = ['a', 'b', 'c'];
const etcd = { storage: { etcd: { endpoints: ['http://localhost:2379'], prefix: '/app' } } };

afterEach(() => void vi.restoreAllMocks());

function onHeap(site: Site): Site {
  site.definition = asOf('0.3.0', tally);
  return site;
}

async function update(site: Site, name: string): Promise<void> {
  site.definition = tally;
  await site.stop(name);
  await site.start();
}

function stateOf(site: Site, name: string) {
  const states = [...(site.process(name)?.nodes.values() ?? [])].flatMap((node) => [...node.states.values()]);
  return states.find((state) => state.newestVersion === tally.version);
}

function usedBytes(site: Site, name: string): number {
  const { content } = site.world.machine(name).disk;
  return content.paths().reduce((sum, path) => sum + content.image(path).length, 0);
}

/** Starts the new release on a machine that is down, in a process that has no memory to spare. */
async function startWithoutMemory(site: Site, name: string): Promise<{ appShare: number }> {
  site.definition = tally;
  const starting = site.start();
  const memory = Object.assign(site.process(name)?.memory ?? {}, {
    appShare: 1 - (2 ** 22 + 10_000) / 2 ** 34,
  });
  await starting;
  await site.actors(name);
  return memory;
}

/** Updates all members. One loses power after it has agreed to the upgrade, and before it applies the STOP. */
async function missUpgrade(site: Site): Promise<{ down: string; up: string }> {
  const hasStop = (name: string): boolean => stateOf(site, name)?.version === tally.version;
  const { finish } = Conversion.prototype;
  let [up, down] = ['', ''];
  const spy = vi.spyOn(Conversion.prototype, 'finish');
  spy.mockImplementation(function (this: Conversion<object>, clock) {
    spy.mockRestore();
    [up, down] = [three.find(hasStop), three.find((name) => !hasStop(name))] as [string, string];
    site.world.machine(down).losePower();
    return finish.call(this, clock);
  });
  for (const name of three) await update(site, name);
  await site.until(() => down !== '');
  await site.until(() => three.every((name) => site.isConverted(name) === (name !== down)));
  await site.write(5, { at: up });
  return { down, up };
}

test.each(oneInCi([1, 2]))('seed %i serves during the conversion, in which a member is killed', (seed) =>
  onHeap(new Site(seed, three)).play(async (site) => {
    const { world } = site;
    await site.write(40, { among: 40 });
    for (const name of three) {
      // The conversion then lasts long enough for calls and a kill.
      world.machine(name).drive.slowSyncs = { folder: `/data/${name}/state`, ms: 150 };
      world.machine(name).killAll();
    }
    site.definition = tally;
    await site.start();
    let rounds = 0;
    let restarting: Promise<void> | undefined;
    for (; !three.every((name) => site.isConverted(name)); rounds++) {
      await site.write(1, { among: 40, limits: { timeoutMs: 3_000 } });
      await world.sleep(300);
      if (restarting !== undefined || !site.files('b').some((path) => path.endsWith('.tmp'))) continue;
      world.machine('b').losePower();
      restarting = site.start();
    }
    expect(restarting).toBeDefined();
    await restarting;
    expect(rounds).toBeGreaterThan(1);
    await site.audit();
    expect(site.events.join()).not.toMatch(/107374182/);
  }),
);

test.each(oneInCi([1, 2]))('seed %i: a member that was down converts when it returns', (seed) =>
  onHeap(new Site(seed, three)).play(async (site) => {
    await site.write(100);
    const { down } = await missUpgrade(site);
    const finish = vi.spyOn(Conversion.prototype, 'finish');
    await site.start();
    await site.until(() => site.isConverted(down));
    // It has not just received the pages of a peer.
    expect(finish.mock.settledResults).toMatchObject([{ type: 'fulfilled' }]);
    await site.audit();
  }),
);

test.each(['free disk space', 'memory'])('a member that returns without %s to convert says so', (lacking) => {
  const site = onHeap(new Site(1, three));
  const disks = new Map(three.map((name) => [name, limitDisk(site.world, name, 1_024)]));
  return site.play(async () => {
    await site.write(30, { bytes: 20_000 });
    await site.world.sleep(3_000);
    const { down, up } = await missUpgrade(site);
    const disk = disks.get(down) as { totalBytes: number };
    if (lacking === 'memory') await startWithoutMemory(site, down);
    else {
      disk.totalBytes = usedBytes(site, down) + 2 ** 19;
      await site.start();
    }
    const problem = new RegExp(`needs .* of ${lacking} to convert .*, and restart the node`);
    await site.until(async () => site.isConverted(down) || problem.test(await site.problems(up)));
    expect(site.isConverted(down)).toBe(false);
    // The copy from before the power cut no longer takes space.
    if (lacking !== 'memory') expect(site.files(down)).toEqual([]);
    await site.write(5, { at: up });
    await site.stop(down);
    disk.totalBytes = 2 ** 30;
    await site.start();
    await site.until(() => site.isConverted(down));
    await site.audit();
  });
});

test('a conversion waits for disk space, and the health says so', () => {
  const site = onHeap(new Site(1, three));
  const usage = limitDisk(site.world, 'b', 1_024);
  return site.play(async () => {
    await site.write(30, { bytes: 60_000 });
    await site.world.sleep(3_000);
    usage.totalBytes = usedBytes(site, 'b') + 3 * 2 ** 20;
    for (const name of three) await update(site, name);
    await site.until(async () => /node b needs .* of free disk space to convert/.test(await site.problems()));
    await site.write(10);
    await site.world.sleep(10_000);
    expect(site.isConverted()).toBe(false);
    // A member that has reported its copy keeps it through a shortage.
    const memory = Object.assign(site.process('c')?.memory ?? {}, { appShare: 1 });
    await site.until(async () => /node c needs .* of memory to convert/.test(await site.problems()));
    usage.totalBytes = 2 ** 30;
    await site.until(() => three.every((name) => site.isConverted(name)));
    memory.appShare = 0;
    await site.until(async () => (await site.problems()) === '');
    await site.audit();
  });
});

test.each([
  ['a directory', {}],
  ['etcd', etcd],
])('a conversion on %s waits for memory, and the health says so', (_, options) =>
  onHeap(new Site(1, ['a'], options)).play(async (site) => {
    await site.write(50);
    await site.stop();
    const memory = await startWithoutMemory(site, 'a');
    await site.until(async () => /needs .* of memory to convert/.test(await site.problems()));
    expect(site.isConverted()).toBe(false);
    memory.appShare = 0;
    await site.until(() => site.isConverted());
    await site.write(100);
    await site.stop();
    await site.start();
    await site.audit();
  }),
);

test('on etcd, a conversion waits for every instance, and one that it has missed waits for memory', () =>
  onHeap(new Site(1, ['a', 'b'], etcd)).play(async (site) => {
    await site.write(50);
    await update(site, 'a');
    await site.stop('b');
    const memory = await startWithoutMemory(site, 'b');
    await site.world.sleep(20_000);
    expect(await site.problems('b')).toMatch(/needs .* of memory to convert .* work without collections/);
    expect([site.isConverted('a'), site.isConverted('b')]).toEqual([false, false]);

    site.process('b')?.pause();
    await site.until(() => site.isConverted('a'));
    site.process('b')?.resume();
    await site.world.sleep(15_000);
    expect(await site.problems('b')).toMatch(/cannot serve them until then. Give the process more memory/);
    expect(site.isConverted('b')).toBe(false);
    await site.write(10);
    memory.appShare = 0;
    await site.until(() => site.isConverted('b'));
    await site.audit('b');
  }));

test("a conversion waits for room in etcd's quota, and the health says so", () => {
  const site = onHeap(new Site(1, ['a', 'b'], etcd));
  const { etcd: server } = site.world;
  const connect = server.connect.bind(server);
  let quotaBytes = 2 ** 30;
  const space = async () => {
    const usedBytes = server.data.under('/app').reduce((sum, { value }) => sum + value.length, 0);
    const { revision } = server.data;
    return { usedBytes, sizeBytes: usedBytes, quotaBytes, isQuotaKnown: true, revision, wasCompacted: true };
  };
  server.connect = (clock) => Object.assign(connect(clock), { space });
  return site.play(async () => {
    await site.write(200, { bytes: 2_100 });
    quotaBytes = 2.5 * 2 ** 20;
    for (const name of site.members) await update(site, name);
    await site.world.sleep(20_000);
    const problems = await site.problems();
    const neededBytes = Number(/needs a quota of (.*) MiB in etcd to convert/.exec(problems)?.[1]) * 2 ** 20;
    expect(problems).toMatch(/Raise the quota/);
    expect(site.isConverted()).toBe(false);
    await site.write(5);
    quotaBytes = 1.1 * neededBytes;
    await site.until(() => site.members.every((name) => site.isConverted(name)));
    await site.write(200, { bytes: 2_100 });
    await site.audit();
    expect(site.events.join()).not.toMatch(/no room for a snapshot/);
  });
});
