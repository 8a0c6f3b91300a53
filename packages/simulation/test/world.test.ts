// @module-tag slow
/** The real `Cluster` runs on the simulated platform in each of the four ways, and a seed repeats its run. */
import type { Cluster, ClusterOptions } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { World } from '../src/world/world.ts';
import { type Ledger, ledger, patient } from './on-etcd/ledger.ts';
import { directory, nodes, secret, ways } from './ways.ts';

const stateMachine = new URL('simulated:ledger');
const modules = { [stateMachine.href]: ledger };

async function play(
  way: string,
  script: (world: World, start: () => Promise<Cluster<Ledger>>) => Promise<void>,
) {
  const world = new World({ seed: 1 });
  const start = async () => {
    const starts = ways[way]?.map(([name, options]) =>
      world
        .machine(name)
        .spawn({ modules })
        .start<Ledger>({ ...options, stateMachine }),
    );
    return (await Promise.all(starts ?? []))[0] as Cluster<Ledger>;
  };
  await world.complete('the script', script(world, start)).finally(() => world.end());
  return world.trace.checksum;
}

test.each(Object.keys(ways))(
  '%s: dead threads are restarted, and the data survives a power failure',
  async (way) => {
    const once = () =>
      play(way, async (world, start) => {
        const first = await start();
        await first.propose('one', patient);
        const threads = () => world.machine('a').processes.flatMap((process) => [...process.nodes.values()]);
        const before = threads();
        for (const thread of before) thread.crash();
        expect(threads()).toEqual([]);
        await first.propose('two', patient);
        await world.sleep(3_000);
        expect(threads()).toHaveLength(before.length);
        expect(await first.health()).toMatchObject({ status: 'ok' });

        for (const name of Object.keys(nodes)) world.machine(name).losePower();
        const second = await start();
        await second.ready();
        expect(await second.query(null, patient)).toEqual(['one', 'two']);
        await second.stop();
      });
    expect(await once()).toBe(await once());
  },
);

test.each(['several machines', 'etcd'])('%s: a start says so if the thread of its node ends', async (way) => {
  const codes = new Set<unknown>();
  for (let turns = 0; !codes.has(undefined); turns += 2)
    await play(way, async (world, start) => {
      const starting = start();
      const [process] = world.machine('a').processes;
      let dueTurn: number | undefined;
      world.check = () => {
        if (process === undefined || process.nodes.size === 0 || process.nodeStarts > 1) return;
        dueTurn ??= process.turns + turns;
        if (process.turns >= dueTurn) for (const thread of process.nodes.values()) thread.crash();
        return undefined;
      };
      codes.add(
        await starting.then(
          () => undefined,
          (error) => error.code,
        ),
      );
    });
  expect([...codes]).toEqual(['ERR_STOPPED', undefined]);
});

test('a replaced member keeps its old folder, and a stop frees the directory', () =>
  play('one process', async (world, start) => {
    const cluster = await start();
    await cluster.propose('one');
    await cluster.replace('c');
    await expect(start()).rejects.toMatchObject({ code: 'ERR_DIRECTORY_IN_USE' });
    await cluster.stop();
    expect(
      (await world.machine('a').disk.content.list(directory)).filter((name) => /^c\b/.test(name)),
    ).toHaveLength(2);
    expect(await (await start()).query(null)).toEqual(['one']);
  }));

test.each([1, 3])(
  'a member is wiped by replace after an interrupted growth, with groups: %i',
  async (groups) => {
    await play('one process', async (world) => {
      const machine = world.machine('a');
      const start = () => machine.spawn({ modules }).start({ storage: { directory }, stateMachine, groups });
      const first = await start();
      world.check = () => void (first.status().members.includes('d') && machine.killAll());
      first.reconfigure({ members: ['a', 'b', 'c', 'd'] }).catch(() => undefined);
      while (machine.processes.length > 0) await world.sleep(100);
      world.check = () => undefined;
      const second = await start();
      await world.sleep(15_000);
      expect(await second.health()).toMatchObject({ status: 'ok' });
      await second.replace('d');
      expect(await machine.disk.content.list(directory)).toContain('d.replaced-1');
    });
  },
);

test('a result keeps its types while a founder of the cluster is paused', () =>
  play('several machines', async (world) => {
    const dates = defineStateMachine({ version: 1 }, () => ({
      apply: () => new Date(0),
      query: () => null,
      snapshot: () => null,
      restore: () => undefined,
    }));
    const [a] = await Promise.all(
      Object.keys(nodes).map(async (here) => {
        const process = world.machine(here).spawn({ modules: { [stateMachine.href]: dates } });
        const cluster = await process.start({ storage: { directory }, nodes, here, secret, stateMachine });
        if (here === 'c') process.pause();
        return cluster;
      }),
    );
    expect(await a?.propose(null, patient)).toEqual(new Date(0));
    expect(await a?.propose(new Date(1), patient)).toEqual(new Date(0));
  }));

test('etcd: a machine with a wrong clock does not outvote the others by crashing repeatedly', () =>
  play('etcd', async (world) => {
    const dates = defineStateMachine({ version: 1 }, () => ({
      apply: (_, { timeMs }) => timeMs,
      query: () => null,
      snapshot: () => null,
      restore: () => undefined,
    }));
    const startOn = (name: string) =>
      world
        .machine(name)
        .spawn({ modules: { [stateMachine.href]: dates } })
        .start({ ...ways['etcd']?.[0]?.[1], stateMachine } as ClusterOptions);
    const [right] = await Promise.all([startOn('a'), startOn('b')]);
    const firstMs = Number(await right.propose(null, patient));
    world.machine('c').jumpWall(3_600_000);
    for (let lives = 0; lives < 4; lives++) {
      const wrong = await startOn('c');
      await world.sleep(500);
      for (const dateMs of await Promise.all([right, wrong].map((one) => one.propose(null, patient))))
        expect(Number(dateMs) - firstMs).toBeLessThan(60_000);
      world.machine('c').killAll();
    }
  }));

test('a shared directory: the status of a guest shows a change as soon as that has resolved', () =>
  play('one process', async (world) => {
    const options = { storage: { directory, shared: true }, nodes: ['a'] };
    await world.machine('a').spawn().start(options);
    const guest = await world.machine('a').spawn().start(options);
    for (let round = 0; round < 100; round++) {
      const algorithm = round % 2 === 0 ? 'multi-paxos' : 'raft';
      const epoch = await guest.reconfigure({ algorithm });
      expect(guest.status()).toMatchObject({ epoch, algorithm });
    }
  }));
