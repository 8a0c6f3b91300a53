// @module-tag slow
/** Actors on a disk that loses power, fills up or is damaged. */
import { expect, test } from 'vitest';
import { limitDisk } from '../../../../simulation/test/sql/site.ts';
import { asOf } from '../releases.ts';
import { patient, Site, tally } from './site.ts';

const three = ['a', 'b', 'c'];

/** @returns false if the work ended before that write */
async function cutPower(site: Site, write: number, work: () => Promise<unknown>): Promise<boolean> {
  const { world } = site;
  const machine = world.machine('a');
  let left = write;
  machine.disk.plugInto((operation) => {
    const { kind, path } = operation;
    const counts = kind !== 'read' && kind !== 'list' && /\/(state|snapshots)/.test(path);
    if (counts && --left === 0) world.time.after(0, () => machine.losePower());
    return machine.drive.settle(operation);
  });
  await Promise.race([work(), site.until(() => site.process() === undefined)]);
  const hasStruck = left <= 0;
  left = 0;
  if (hasStruck) await site.until(() => site.process() === undefined);
  await site.start();
  return hasStruck;
}

test('a power cut at any write of a save loses nothing', () =>
  new Site(1).play(async (site) => {
    await site.write(40, { among: 40 });
    let write = 0;
    const save = async () => {
      await site.write(4, { among: 40 });
      if (site.process() !== undefined) await site.stop();
    };
    while (await cutPower(site, ++write, save)) await site.audit();
    expect(write).toBeGreaterThan(15);
  }));

test.each([2])('seed %i loses nothing if three members lose power under load', (seed) =>
  new Site(seed, three).play(async (site) => {
    const { world } = site;
    for (let round = 0; round < 2; round++) {
      const blackOut = () => three.map((name) => world.machine(name).losePower());
      await site.write(100);
      world.machine('b').drive.strikeAtWrite(blackOut, 1 + world.random.below(150));
      while (site.process() !== undefined) await site.write(20);
      await site.start();
    }
    await site.audit();
  }),
);

test('a power cut at any write of a conversion loses nothing', async () => {
  let write = 0;
  for (let hasStruck = true; hasStruck; ) {
    const site = new Site(++write);
    site.definition = asOf('0.3.0', tally);
    await site.play(async () => {
      await site.write(4, { bytes: 3_000 });
      await site.stop();
      site.definition = tally;
      hasStruck = await cutPower(site, write, async () => {
        await site.start();
        await site.write(2);
        await site.until(() => site.files().some((path) => path.endsWith('.db')) || !site.process());
        await site.world.sleep(200);
      });
      await site.until(() => site.isConverted());
      await site.audit();
      await site.stop();
      expect(site.files()).toHaveLength(1);
    });
  }
  expect(write).toBeGreaterThan(25);
});

test('a full disk rejects calls that add data, and removing actors makes room', () => {
  const site = new Site(1);
  const usage = limitDisk(site.world, 'a', 3);
  return site.play(async () => {
    const large = { among: 1_000_003, bytes: 40_000 };
    const fill = async (): Promise<void> => {
      for (let count = 0; count < 80; count++) await site.write(1, large);
    };
    await expect(fill()).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
    // The message of the last call may wait for room too.
    usage.totalBytes *= 2;
    await site.audit();
    usage.totalBytes /= 2;
    await expect(fill()).rejects.toMatchObject({ code: 'ERR_DISK_FULL' });
    const actors = await site.actors();
    for await (const { id } of actors.list('', patient)) await actors.at(id, patient).remove();
    for (let count = 0; count < 5; count++) {
      // The file does not shrink, so the disk has room for the unsaved pages of only a few calls.
      await site.world.sleep(2_000);
      await site.write(1, large);
    }
    expect(usage.peakBytes).toBeLessThan(usage.totalBytes);
  });
});

test('writes that the disk refuses lose nothing', () =>
  new Site(1).play(async (site) => {
    const { disk, drive } = site.world.machine('a');
    await site.write(200);
    let isFull = true;
    disk.plugInto((operation) =>
      isFull && operation.kind === 'write' && operation.path.includes('/state/')
        ? Promise.reject(Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' }))
        : drive.settle(operation),
    );
    const writing = (async () => {
      for (let round = 0; isFull && round < 30; round++) await site.write(20);
    })();
    await site.until(async () => /cannot save/.test(await site.problems()));
    site.world.machine('a').losePower();
    isFull = false;
    await writing;
    await site.start();
    await site.audit();
  }));

test('damage to any page stops the replica, and never gives a wrong result', () =>
  new Site(1, ['a'], { snapshotEveryBytes: 2 ** 24 }).play(async (site) => {
    const machine = site.world.machine('a');
    await site.write(30, { among: 30, bytes: 900 });
    await site.audit();
    await site.stop();
    const [path = ''] = site.files();
    const intact = await machine.disk.copy();
    const codes: unknown[] = [];
    for (let page = 0; page < intact.content.image(path).length / 4_096; page++) {
      machine.insertDisk(await intact.copy());
      const read = async () => {
        // Every other page is damaged under the running process.
        if (page % 2 === 1) await site.start().then(() => site.actors());
        machine.disk.content.overwrite(path, page * 4_096 + 4_000, Buffer.from('damage'));
        await site.start();
        const actors = await site.actors();
        for (let id = 0; id < 30; id++) {
          if (id % 2 === 0) expect((await actors.get(`${id}`, { timeoutMs: 1_000 }))?.calls).toHaveLength(1);
          else await actors.at(`${id}`, { timeoutMs: 1_000 }).echo(0);
        }
      };
      site.events.length = 0;
      const error = await read().catch((thrown) => thrown);
      if (error === undefined) continue;
      expect([error.message, ...site.events].join()).toContain(`page ${page} is damaged`);
      codes.push(error.code);
    }
    expect(codes.length).toBeGreaterThan(5);
    expect(codes.filter((code) => code === undefined || code === 'ERR_COMMAND_FAILED')).toEqual([]);
  }));

test('idle actors cause no disk write', () =>
  new Site(1, three).play(async (site) => {
    const changes = () => three.map((name) => site.world.machine(name).drive.diskChanges);
    await site.write(100);
    await site.audit();
    await site.world.sleep(30_000);
    const before = changes();
    // The scan for damage begins after a minute.
    await site.world.sleep(90_000);
    expect(changes()).toEqual(before);
  }));

test('actors in memory are rejected when it is full, and may use the pages of removed ones', () =>
  new Site(1, ['a'], { storage: 'memory' }).play(async (site) => {
    const large = { among: 1_000_003, bytes: 20_000 };
    await site.write(30, large);
    await site.audit();
    Object.assign(site.process()?.memory ?? {}, { leakedShare: 0.8 });
    await site.until(async () => /no memory/.test(await site.problems()));
    await expect(site.write(1, large)).rejects.toMatchObject({ code: 'ERR_OVERLOADED' });
    const actors = await site.actors();
    for await (const { id } of actors.list('', patient)) await actors.at(id, patient).remove();
    await site.write(1, large);
  }));
