// @module-tag slow
/** Databases on disks that are nearly full. */
import { expect, test } from 'vitest';
import { limitDisk, machines, names, patient, Site } from './site.ts';

const mebibyte = 2 ** 20;

/** Leaves c stopped with a database of 3 MB, and so far behind that it needs an image. */
async function leaveBehind(site: Site): Promise<void> {
  for (let row = 0; row < 17; row++) await site.write('a', 1, { bytes: 200_000 });
  await site.audit();
  await site.stop(['c']);
  for (let round = 0; round < 6; round++) {
    await site.write('a', 2, { ballastBytes: 40_000 });
    await site.world.sleep(100);
  }
}

async function problemsOf(site: Site): Promise<string> {
  await site.world.sleep(2_000);
  return (await site.at('a').health()).problems.join();
}

test('a transfer waits with the reason until there is room for one more copy', () =>
  new Site(1).play(async (site) => {
    await leaveBehind(site);
    const usage = limitDisk(site.world, 'c', 6);
    await site.start();
    const problems = await problemsOf(site);
    expect(problems).toMatch(/receiving the database needs 3\.\d MiB/);
    expect(problems).toMatch(/c is low on disk space.*catching up/);
    expect(site.files('c', '.db')).toHaveLength(1);
    usage.totalBytes = 8.5 * mebibyte;
    await site.audit();
    expect(await problemsOf(site)).toBe('');
    expect(site.files('c')).toHaveLength(1);
    expect(usage.peakBytes).toBeLessThan(7.5 * mebibyte);
  }));

test.each([1, 5, 9, 13, 17])(
  'a power failure %i disk calls after a transfer leaves one copy in the end',
  (calls) =>
    new Site(2).play(async (site) => {
      await leaveBehind(site);
      limitDisk(site.world, 'c', 8.5);
      const machine = site.world.machine('c');
      let left = calls;
      machine.disk.plugInto((call) => {
        if (left < calls || site.files('c', '.db').length > 1) left -= 1;
        return left > 0 ? machine.drive.settle(call) : new Promise(() => undefined);
      });
      await site.start();
      await site.until(() => left <= 0);
      machine.losePower();
      machine.insertDisk(machine.disk);
      await site.start();
      await site.audit();
      await site.until(() => site.files('c').length === 1);
    }),
);

const row = { id: 1, bytes: 40_000, ballast: '.'.repeat(40_000) };

/** @returns how many rows were added before the rejection */
async function fillUp(site: Site, at: string): Promise<number> {
  let rows = 0;
  const fill = async (): Promise<void> => {
    for (; rows < 200; rows++) await site.at(at).propose(row, patient);
  };
  // Saves in progress give some space back.
  for (let before = -1; before < rows; await site.world.sleep(1_500)) {
    before = rows;
    await expect(fill()).rejects.toMatchObject({ code: 'ERR_DISK_FULL', details: { resource: 'disk' } });
  }
  return rows;
}

test.each(['one process', 'a shared directory', 'a follower'])(
  'writes stop before the disk of %s is full, and resume with free pages or more room',
  (way) => {
    const isLocal = way !== 'a follower';
    const [site, at] = isLocal ? [new Site(1, []), 'host'] : [new Site(1), 'a'];
    const usage = isLocal ? limitDisk(site.world, at, 9) : limitDisk(site.world, 'c', 6);
    if (!isLocal) limitDisk(site.world, 'a', 10_000);
    return site.play(async () => {
      const storage = { directory: '/data', shared: way === 'a shared directory' };
      if (isLocal)
        await site
          .spawn(at)
          .start({ ...machines, snapshotEveryBytes: 65_536, nodes: 3, storage, segmentBytes: 131_072 });
      const cluster = site.at(at);
      await cluster.transferLeadership('a', patient);
      const rows = await fillUp(site, at);
      expect(rows).toBeGreaterThan(30);
      expect(await cluster.query('swallow', patient)).toEqual([{ n: rows }]);
      expect((await cluster.health()).problems.join()).toMatch(/c is low on disk space/);
      const together = [cluster.propose(row, patient), cluster.propose({ deletes: 10 }, patient)];
      expect((await Promise.allSettled(together)).map(({ status }) => status)).toEqual([
        'rejected',
        'fulfilled',
      ]);
      expect(await cluster.query('swallow', patient)).toEqual([{ n: rows - 10 }]);
      await site.world.sleep(1_500);
      expect(await fillUp(site, at)).toBeGreaterThan(7);
      expect(usage.peakBytes).toBeLessThan(usage.totalBytes);
      usage.totalBytes *= 2;
      await site.world.sleep(1_500);
      await cluster.propose(row, patient);
    });
  },
);

test('short commands that generate more than a member has room for are rejected', () =>
  new Site(1).play(async (site) => {
    await site.stop(['c']);
    const usage = limitDisk(site.world, 'c', 6);
    await site.start();
    await site.at('a').transferLeadership('c', patient);
    await site.world.sleep(1_500);
    const generate = (bytes: number) => site.at('a').propose({ id: 1, bytes }, patient);
    await expect(generate(7 * mebibyte)).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
    await generate(1_000);
    const together = await Promise.allSettled(Array.from({ length: 14 }, () => generate(mebibyte / 2)));
    const n = 1 + together.filter(({ status }) => status === 'fulfilled').length;
    await site.world.sleep(1_500);
    expect(usage.peakBytes).toBeLessThan(usage.totalBytes);
    expect(await site.at('a').query('swallow', patient)).toEqual([{ n }]);
  }));

test('a member that has lost its disk copies nothing onto one that is too small', () =>
  new Site(1, names, 2 ** 26).play(async (site) => {
    for (let row = 0; row < 6; row++) await site.write('a', 1, { bytes: 400_000, ballastBytes: 400_000 });
    await site.stop(['c']);
    site.world.machine('c').wipe();
    const usage = limitDisk(site.world, 'c', 2);
    await site.start();
    await site.world.sleep(2_000);
    await expect(site.at('a').replace('c')).rejects.toMatchObject({ details: { resource: 'disk' } });
    expect(usage.peakBytes).toBeLessThan(mebibyte);
    usage.totalBytes *= 10;
    await site.at('a').replace('c');
    await site.audit();
  }));

test('a member that has missed the first state machine receives its database without unpacking it', () =>
  new Site(1).play(
    async (site) => {
      const machine = site.world.machine('c');
      await site.stop(['c']);
      await site.start();
      // It agrees to the upgrade, but never stores it.
      machine.disk.plugInto(() => new Promise(() => undefined));
      await site.stop(['a', 'b']);
      await site.start();
      await site.write('a', 1);
      machine.losePower();
      machine.insertDisk(machine.disk);
      for (let row = 0; row < 6; row++) await site.write('a', 1, { bytes: 50_000, ballastBytes: 50_000 });
      await site.world.sleep(15_000);
      const kinds = new Set<string | undefined>();
      machine.disk.plugInto((call) => {
        for (const path of site.files('c')) kinds.add(path.split('.')[1]);
        return machine.drive.settle(call);
      });
      await site.start();
      await site.audit();
      expect([...kinds]).toEqual(['part', 'db']);
      machine.losePower();
      await site.start();
      await site.audit();
    },
    { stateMachine: undefined as never },
  ));
