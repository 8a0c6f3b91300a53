// @module-tag slow
/** Disk errors, catch-up and maintenance of a state on disk. `sim --lifecycle` combines the operations with faults. */
import { Cluster } from '@quorate/cluster';
import { inspectDirectoryOn } from '@quorate/cluster/maintenance/inspection/inspect-directory';
import { recover } from '@quorate/cluster/maintenance/move/recover';
import { split } from '@quorate/cluster/maintenance/move/split';
import { describe, expect, test } from 'vitest';
import { type ledger, machines, names, patient, Site } from './site.ts';

async function fill(site: Site, rounds = 6, ballastBytes = 20_000): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    await site.write('a', 8, { bytes: 9_000, ballastBytes });
    await site.world.sleep(100);
  }
}

/** Afterwards the node has no page in memory. */
async function restart(site: Site, name: string): Promise<void> {
  await site.stop([name]);
  await site.start();
  await site.at(name).ready(patient);
}

function damage(site: Site, name: string): void {
  for (let page = 20; page < 30; page++)
    site.world
      .machine(name)
      .disk.content.overwrite(`${site.files(name)[0]}`, page * 4_096 + 99, Buffer.from('damage'));
}

async function problemsOf(site: Site, name: string): Promise<string> {
  const process = site.world.machine(name).spawn();
  return (await inspectDirectoryOn(process.platform, '/data').finally(() => process.kill())).problems.join();
}

describe.each([
  ['Raft', 1],
  ['Multi-Paxos', 2],
])('%s', (_, seed) => {
  const play = (script: (site: Site) => Promise<void>) => () => new Site(seed).play(script);

  test.each([
    ['EIO', 'command'],
    ['EIO', 'query'],
    ['damaged', 'command'],
    ['damaged', 'query'],
  ])('%s on the leader does not become the result of a %s that catches it', (fault, call) =>
    new Site(seed).play(async (site) => {
      await fill(site);
      await restart(site, 'c');
      await site.at('a').transferLeadership('c', patient);
      if (fault === 'damaged') damage(site, 'c');
      else site.at('c').faults.disk('c', { fail: { errno: 'EIO', on: ['read'] } });
      await site.world.sleep(100);
      const result = await (call === 'query'
        ? site.at('c').query('swallow', patient)
        : site.at('c').propose('swallow', patient));
      expect(result).toEqual([{ n: site.acknowledged.length }]);
      await site.until(() => site.events.some((line) => line.includes(fault)));
      await site.audit(['a', 'b']);
    }),
  );

  test(
    'the scan and inspect find damage that no statement reads, and replace repairs it',
    play(async (site) => {
      await fill(site);
      await restart(site, 'c');
      expect(await problemsOf(site, 'c')).toBe('');
      damage(site, 'c');
      expect(await problemsOf(site, 'c')).toMatch(/1\.db: page 20 is damaged/);
      await site.until(() => site.events.some((line) => line.includes('page 20 is damaged')));
      expect((await site.at('a').health()).status).toBe('degraded');
      site.world.machine('c').wipe();
      await site.start();
      await Promise.all([site.at('a').replace('c', patient), fill(site)]);
      await site.audit();
    }),
  );

  test(
    'a file of pages from an earlier time is rejected',
    play(async (site) => {
      await fill(site);
      const [{ content }, [path = '']] = [site.world.machine('c').disk, site.files('c')];
      const earlier = content.image(path);
      await fill(site);
      await site.stop(['c']);
      content.overwrite(path, 0, earlier);
      expect(await problemsOf(site, 'c')).toMatch(/does not belong/);
      await expect(site.start()).rejects.toThrow(/does not belong/);
    }),
  );

  test(
    'a leader that cannot save its pages bounds them, hands over, and is reported',
    play(async (site) => {
      await site.at('a').transferLeadership('c', patient);
      const { disk, drive } = site.world.machine('c');
      let isFull = true;
      disk.plugInto((call) =>
        isFull && call.kind === 'write' && call.path.includes('/state/')
          ? Promise.reject(new Error('ENOSPC'))
          : drive.settle(call),
      );
      await fill(site, 15, 0);
      expect((await site.at('a').metrics()).nodes['a']?.databaseBytes).toBeGreaterThan(900_000);
      expect((await site.at('c').metrics()).nodes['c']?.databaseUnsavedBytes).toBeLessThan(300_000);
      expect(await site.at('c').prometheus()).toMatch(/database_unsaved_bytes\{node="c"\} \d{6}\n/);
      expect((await site.at('a').health()).problems.join()).toMatch(/c .*cannot save/);
      isFull = false;
      await site.audit();
      expect((await site.at('a').health()).status).toBe('ok');
    }),
  );

  test('commands that wait for room continue as soon as a merge has freed some pages', () =>
    new Site(seed, ['a'], 2 ** 22).play(async (site) => {
      const { disk, drive } = site.world.machine('a');
      let syncs = 0;
      // The merge of four pieces never gets beyond its third.
      disk.plugInto((call) =>
        call.kind === 'datasync' && call.path.includes('/state/') && ++syncs > 3
          ? new Promise(() => undefined)
          : drive.settle(call),
      );
      await site.write('a', 1, { bytes: 4e6 });
      await site.write('a', 1);
      expect([site.acknowledged.length, syncs > 1]).toEqual([2, true]);
    }));

  test(
    'a follower that has missed some merges, or a restart of the others, gets no image',
    play(async (site) => {
      await fill(site);
      await site.stop(['c']);
      await fill(site, 6, 0);
      await site.start();
      await site.audit();
      await site.stop();
      await site.start();
      await site.audit();
      await site.stop(['c']);
      await site.write('a', 2);
      await site.stop(['a', 'b']);
      await site.start();
      await site.audit();
      expect(site.files('c')).toEqual(['/data/c/state/0/1.db']);
    }),
  );

  test('a follower that has missed 1 MB of commands gets no image after two restarts of the others', () =>
    new Site(seed, names, 2 ** 21).play(async (site) => {
      await fill(site, 15);
      await site.stop(['c']);
      // These pages make several snapshots due.
      for (let round = 0; round < 12; round++) {
        await site.write('a', 8, { bytes: 30_000, ballastBytes: 11_000 });
        await site.world.sleep(100);
      }
      await site.stop(['a', 'b']);
      await site.start(['a', 'b']);
      await site.write('a', 2);
      for (const name of 'ab') site.world.machine(name).losePower();
      await site.start();
      await site.audit();
      expect(site.files('c')).toEqual(['/data/c/state/0/1.db']);
    }));

  test(
    'a transfer continues after the receiver has restarted',
    play(async (site) => {
      await site.stop(['c']);
      await site.write('a', 6, { bytes: 2_000_000 });
      await fill(site, 2);
      const machine = site.world.machine('c');
      let written = 0;
      machine.disk.plugInto((call) => {
        if (call.kind === 'write' && call.path.endsWith('.part')) written += call.bytes;
        return machine.drive.settle(call);
      });
      site.world.routes.limit('c', 50);
      await site.start();
      await site.until(() => written > 11e6);
      if (seed === 1) machine.killAll();
      else await site.stop(['c']);
      await site.start();
      await site.audit();
      expect(written).toBeLessThan(19e6);
    }),
  );

  test(
    'an interrupted transfer continues while merges go on, and leaves no copies behind',
    play(async (site) => {
      const { world } = site;
      await site.stop(['c']);
      await fill(site, 30);
      const { disk, drive } = world.machine('c');
      const written = new Map<string, number>();
      const images = () => [...written.values()].filter((bytes) => bytes > 500_000).length;
      disk.plugInto((call) => {
        if (call.kind === 'write' && call.path.endsWith('.part'))
          written.set(call.path, (written.get(call.path) ?? 0) + call.bytes);
        return drive.settle(call);
      });
      world.routes.limit('c', 5);
      await site.start();
      await site.until(() => images() > 0);
      for (const name of 'ab') world.routes.cut(name, 'c', 20_000);
      await fill(site, 4, 5_000);
      expect(names.flatMap((name) => site.files(name)).join()).toContain('.tmp');
      await site.audit();
      expect(images()).toBe(1);
      await site.until(() =>
        names.every((name) => site.files(name).length === 1 && site.files(name, '.qsnap').length === 1),
      );
    }),
  );

  test(
    'a joiner that stores its image for longer than the stall timeout delays no write',
    play(async (site) => {
      await site.at('a').reconfigure({ members: ['a'] }, patient);
      await fill(site, 30);
      const machine = site.world.machine('b');
      machine.wipe();
      let slowWrites = 9;
      machine.disk.plugInto((call) =>
        call.kind === 'write' && call.path.includes('/state/') && slowWrites-- > 0
          ? site.world.sleep(1_500)
          : machine.drive.settle(call),
      );
      await site.start(['b']);
      const added = site.at('a').reconfigure({ members: ['a', 'b'] }, { stallTimeoutMs: 5_000 });
      // The leader does not answer by the first deadline, which progress has extended.
      site.world.time.after(3_000, () => void site.at('a').faults.pause('a'));
      site.world.time.after(5_400, () => void site.at('a').faults.resume('a'));
      while (!(await Promise.race([added, site.world.sleep(500)])))
        await site.at('a').propose('swallow', { timeoutMs: 3_000 });
      expect(slowWrites).toBeLessThanOrEqual(0);
      await site.audit(['a', 'b']);
    }),
  );

  test(
    'a named group is placed, moved, and removed with its files',
    play(async (site) => {
      const group = await site
        .at('a')
        .openGroup<typeof ledger>('one', { stateMachine: 'ledger', members: ['a'] });
      const holders = () => names.filter((name) => site.files(name, '/state/4096/').length > 0).join('');
      for (let id = 1; id < 7; id++) await group.propose({ id, bytes: 90_000 }, patient);
      await group.reconfigure({ members: ['b', 'c'] }, patient);
      await site.until(() => holders() === 'bc');
      expect(await group.query('swallow', patient)).toEqual([{ n: 6 }]);
      await site.stop(['c']);
      await site.at('a').removeGroup('one', patient);
      await site.start();
      await site.until(() => holders() === '');
    }),
  );

  test(
    'a swap, a backup under load, restore, split and recover keep the data',
    play(async (site) => {
      const a = site.world.machine('a');
      const ship = async (folders: Record<string, string>, from = a.disk): Promise<void> => {
        for (const name of names) site.world.machine(name).wipe();
        for (const [name, folder] of Object.entries(folders))
          await from.copyFolder(folder, site.world.machine(name).disk, '/data');
        await site.start(Object.keys(folders));
      };
      await Promise.all([
        fill(site),
        site.at('a').reconfigure({ algorithm: seed === 1 ? 'multi-paxos' : 'raft' }, patient),
      ]);
      const saved = site.acknowledged.length;
      await Promise.all([site.at('a').backup('/backup'), fill(site)]);
      site.acknowledged.length = saved;
      await Cluster.restore('/backup', a.spawn().on({ directory: '/restored' }));
      await split('/restored', '/out', a.spawn().platform);
      await ship({ a: '/out/a', b: '/out/b', c: '/out/c' });
      await fill(site);
      await site.audit();
      a.losePower();
      await recover(
        '/data',
        '/recovered',
        site.spawn('a').on({ ...machines, confirm: async () => undefined }),
      );
      await ship({ a: '/recovered' });
      await site.audit(['a']);
    }),
  );

  test(
    'a process takes over a shared directory',
    play(async (site) => {
      const start = () =>
        site
          .spawn('host')
          .start({ ...machines, storage: { directory: '/data', shared: true }, snapshotEveryBytes: 65_536 });
      await site.stop();
      await start();
      await start();
      await site.write('host', 40, { bytes: 9_000 });
      await site.until(() => site.files('host', '.db').length > 0);
      site.process('host').kill();
      expect(await site.at('host').query('swallow', patient)).toEqual([{ n: site.acknowledged.length }]);
    }),
  );
});
