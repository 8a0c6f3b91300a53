// @module-tag slow
/** A member counts towards `ok` only if its disk could carry the quorum, and a short delay is no outage. */
import type { Cluster } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { Database } from '@quorate/sql';
import { describe, expect, test } from 'vitest';
import database from '../../sql/src/database-machine.ts';
import { World } from '../src/world/world.ts';
import { directory, ways } from './ways.ts';

const url = new URL('simulated:nothing');
const databaseUrl = new URL('../../sql/src/database-machine.js', import.meta.url);
const nothing = defineStateMachine<number, void, void, void>({ version: 1 }, () => ({
  apply: () => undefined,
  query: () => undefined,
  snapshot: () => null,
  restore: () => undefined,
}));
type Sizes = { readonly snapshotEveryBytes?: number; readonly segmentBytes?: number };
const patient = { timeoutMs: 30_000 };

async function start(world: World, way: string, sizes: Sizes) {
  const processes = (ways[way] ?? []).map(([name, options]) => ({
    process: world.machine(name).spawn({ modules: { [url.href]: nothing, [databaseUrl.href]: database } }),
    options: {
      ...options,
      ...sizes,
      stateMachine: url,
      stateMachines: { nothing: url, 'quorate-sql': databaseUrl },
    },
  }));
  const clusters = await Promise.all(processes.map(({ process, options }) => process.start(options)));
  const cluster = clusters[0] as Cluster;
  await cluster.transferLeadership('b', patient);
  await world.sleep(3_000);
  expect(await cluster.health()).toMatchObject({ status: 'ok', failuresTolerated: 1 });
  const isNetworked = way === 'several machines';
  const machineOf = (member: string) => world.machine(isNetworked ? member : 'a');
  const folder = isNetworked ? directory : `${directory}/c`;
  return { world, cluster, machineOf, folder, machine: machineOf('c') };
}

function play(
  way: string,
  script: (site: Awaited<ReturnType<typeof start>>) => Promise<void>,
  sizes: Sizes = {},
): Promise<void> {
  const world = new World({ seed: 1 });
  world.disksHaveSize = true;
  return world
    .complete('the script', start(world, way, sizes).then(script), 200_000)
    .finally(() => world.end());
}

function degradedBy(problem: RegExp) {
  return {
    status: 'degraded',
    failuresTolerated: 0,
    problems: expect.arrayContaining([expect.stringMatching(problem)]),
  };
}

describe.each(['one process', 'a shared directory', 'several machines'])('%s', (way) => {
  test('a full disk does not count, also without a database', () =>
    play(way, async ({ cluster, machine, folder }) => {
      machine.disk.fullFolder = folder;
      expect(await cluster.health()).toMatchObject(degradedBy(/^node c is low on disk space/));
      machine.disk.fullFolder = undefined;
      expect(await cluster.health()).toMatchObject({ status: 'ok', failuresTolerated: 1 });
    }));

  test('a slow disk does not count during a pause of the writes, until a trial succeeds', () =>
    play(way, async ({ world, cluster, machine, folder }) => {
      machine.drive.slowSyncs = { folder, ms: 3_000 };
      for (let count = 0; count < 8; count++) await cluster.propose(count).then(() => world.sleep(500));
      await world.sleep(60_000);
      const { diskChanges } = machine.drive;
      await world.sleep(30_000);
      expect(machine.drive.diskChanges).toBe(diskChanges);
      expect(await cluster.health()).toMatchObject(
        degradedBy(/^node c has a slow disk: its syncs take 30\d\d ms/),
      );
      machine.drive.slowSyncs = undefined;
      await world.sleep(5_000);
      expect(await cluster.health()).toMatchObject({ status: 'ok', failuresTolerated: 1 });
    }));

  test('a member whose directory was emptied fails at the next question', () =>
    play(way, async ({ cluster, machine, folder }) => {
      await machine.disk.empty(folder);
      expect(await cluster.health()).toMatchObject(
        degradedBy(/^node c has failed .*ERR_DISK_FAILED.* was deleted/),
      );
      await cluster.propose(1);
    }));

  test('a new group without a leader is no outage', () =>
    play(way, async ({ world, cluster, machineOf }) => {
      for (const member of 'abc') machineOf(member).drive.slowSyncs = { folder: directory, ms: 250 };
      await cluster.openGroup('new', { stateMachine: 'nothing', waitForLeader: false });
      expect(await cluster.health({ timeoutMs: 200 })).toMatchObject(
        degradedBy(/^no leader .* yet in group new$/),
      );
      await world.sleep(5_000);
      expect((await cluster.health()).problems).toEqual([]);
    }));
});

describe('on several machines', () => {
  const way = 'several machines';

  test('a member without an older segment of its log does not count, but keeps running', () =>
    play(
      way,
      async ({ cluster, machine }) => {
        for (let count = 0; count < 100; count++) await cluster.propose(count);
        const [oldest = ''] = machine.disk.content
          .paths()
          .filter((path) => path.endsWith('.log'))
          .sort();
        await machine.disk.content.remove(oldest);
        expect(await cluster.health()).toMatchObject(degradedBy(/^node c has lost files .*\.log\).*replace/));
        expect(cluster.status().nodes['c']).toMatchObject({ role: 'follower' });
      },
      { segmentBytes: 4096 },
    ));

  test('a member does not count without its snapshot, until the next one, or without its database', () =>
    play(
      way,
      async ({ world, cluster, machine }) => {
        const db = await Database.open(cluster, 'shop', patient);
        await db.run('create table t (v)', [], patient);
        const write = async () => {
          for (let count = 0; count < 4; count++)
            await db.run('insert into t values (?)', ['x'.repeat(20_000)], patient);
          await world.sleep(3_000);
          expect((await cluster.health()).problems).toEqual([]);
        };
        for (const extension of ['.qsnap', '.db']) {
          await write();
          const newest = machine.disk.content
            .paths()
            .filter((path) => path.endsWith(extension))
            .sort()
            .at(-1);
          await machine.disk.content.remove(newest ?? '');
          expect(await cluster.health()).toMatchObject(
            degradedBy(new RegExp(`^node c has lost files .*${newest}`)),
          );
        }
      },
      { snapshotEveryBytes: 4096, segmentBytes: 4096 },
    ));

  test('one slow sync is no problem', () =>
    play(way, async ({ world, cluster, machine, folder }) => {
      machine.drive.slowSyncs = { folder, ms: 3_000 };
      await cluster.propose(1);
      await world.sleep(2_000);
      // The trial is slower than the answer, so it cannot be what clears the suspicion.
      machine.drive.slowSyncs = { folder, ms: 500 };
      await world.sleep(5_000);
      expect((await cluster.health()).problems).toEqual([]);
    }));

  test('a member that writes to a deleted log fails without a question', () =>
    play(way, async ({ world, cluster, machine, folder }) => {
      await machine.disk.empty(folder);
      await cluster.propose(1);
      await world.sleep(12_000);
      expect(machine.processes[0]?.cluster?.status().nodes['c']).toMatchObject({ role: 'failed' });
    }));

  test('replace rejects a member that still runs on its deleted log', () =>
    play(way, async ({ cluster, machine, folder }) => {
      await machine.disk.empty(folder);
      await expect(cluster.replace('c')).rejects.toThrow(
        /c has failed.*start its process on an empty directory/,
      );
    }));

  test('one slow answer of the leader is no outage, but the silence of a majority is', () =>
    play(way, async ({ world, cluster, machineOf }) => {
      machineOf('b').processes[0]?.pause();
      expect(await cluster.health({ timeoutMs: 400 })).toMatchObject(degradedBy(/^node b has not answered/));
      machineOf('c').processes[0]?.pause();
      expect((await cluster.health({ timeoutMs: 200 })).status).toBe('unavailable');
      await world.sleep(5_000);
      expect((await cluster.health()).status).toBe('unavailable');
    }));

  test('a group that waits for a slow member gets no advice to recover', () =>
    play(way, async ({ world, cluster, machineOf }) => {
      await cluster.openGroup('pair', { stateMachine: 'nothing', members: ['a', 'c'] });
      await world.sleep(11_000);
      machineOf('c').processes[0]?.pause();
      await world.sleep(1_100);
      const { status, problems } = await cluster.health({ timeoutMs: 200 });
      expect([status, problems.join()]).toEqual(['unavailable', expect.not.stringContaining('recover')]);
      await world.sleep(5_000);
      expect((await cluster.health()).problems.join()).toContain('quorate recover');
    }));
});
