// @module-tag slow
/** No repair, move or change of members fills a node. The clusters are real, and their heaps are simulated. */
import type { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test, vi } from 'vitest';
import { builtInServices } from '../../src/definitions.ts';
import { AvailableKv, Files, Kv } from '../../src/index.ts';
import { simulatedWorkerModules } from '../../src/internal.ts';

const patient = { timeoutMs: 60_000 };
const noMemory = { code: 'ERR_OVERLOADED', details: { resource: 'memory' } };

/** A cluster with as many shards as nodes. Each key under `heavy/` takes one percent of a heap. */
class Site {
  readonly world = new World({ seed: 1 });
  /** By node, the percent of its heap that something else takes. */
  readonly taken = new Map<string, number>();
  peakPercent = 0;
  freeBytes = 2 ** 39;
  cluster!: Cluster;
  kv!: Kv;
  readonly #process = this.world.machine('host').spawn({
    modules: simulatedWorkerModules([]),
    services: builtInServices,
    weigh: (states): number => {
      const node = [...this.#process.nodes.values()].find((worker) => worker.states === states);
      let percent = this.taken.get(node?.name ?? '') ?? 0;
      for (const { number, name } of states.get(0)?.catalog.entries() ?? []) {
        const state = states.get(number);
        if (state?.isMachineInForce && name.startsWith('quorate-services'))
          percent += (state.ask(['count', 'heavy/', null, true]) as [number])[0];
      }
      this.peakPercent = Math.max(this.peakPercent, percent);
      return percent / 100;
    },
  });

  async start(nodes: number, percentPerShard: number): Promise<void> {
    const { content } = this.world.machine('host').disk;
    const mount = content.mount.bind(content);
    const space = async () => ({ totalBytes: 2 ** 40, freeBytes: this.freeBytes });
    vi.spyOn(content, 'mount').mockImplementation(() => ({ ...mount(), space }));
    const options = {
      nodes,
      storage: { directory: '/data' },
      segmentBytes: 131_072,
      snapshotEveryBytes: 32_768,
    };
    this.cluster = (await this.#process.start(options)) as Cluster;
    this.kv = await Kv.open(this.cluster, { shards: nodes, lostAfterMs: 3_000, ...patient });
    const keys = Array.from({ length: 500 }, (_, at) => `heavy/${at}`);
    for (let shard = 0; shard < nodes; shard++) {
      const own = keys.filter((key) => this.kv.shardOf(key) === shard).slice(0, percentPerShard);
      await Promise.all(own.map((key) => this.kv.put(key, 'x'.repeat(2_000), patient)));
    }
  }

  /** The members of each shard. */
  async placement(): Promise<string[]> {
    return (await this.kv.shards()).map(({ members }) => members.join(''));
  }

  async lose(node: string): Promise<void> {
    await this.cluster.faults.kill(node);
    await this.world.sleep(10_000);
  }

  async problems(): Promise<string> {
    return (await this.cluster.health()).problems.join('\n');
  }

  async writeToAllShards(): Promise<void> {
    await Promise.all(Array.from({ length: 20 }, (_, at) => this.kv.put(`light/${at}`, at)));
  }
}

function withSite(nodes: number, percentPerShard: number, script: (site: Site) => Promise<void>) {
  return () => {
    const site = new Site();
    const played = site.start(nodes, percentPerShard).then(() => script(site));
    return site.world.complete('the script', played, 200_000).finally(() => site.world.end());
  };
}

test(
  'a repair that would fill the heaps waits, says why, and continues when there is room',
  withSite(4, 20, async (site) => {
    await site.lose('d');
    expect(site.peakPercent).toBe(60);
    await site.writeToAllShards();
    expect(await site.problems()).toMatch(/the repair waits for room.*node [abc] has no room.*its heap/);
    await expect(site.kv.rebalance()).rejects.toMatchObject(noMemory);

    await site.kv.deletePrefix('heavy/');
    await site.world.sleep(5_000);
    expect(await site.placement()).toEqual(['abc', 'abc', 'abc', 'abc']);
    expect(await site.problems()).not.toContain('room');
  }),
);

test(
  'a repair that only just fits is made',
  withSite(4, 18, async (site) => {
    await site.lose('d');
    expect(await site.placement()).toEqual(['abc', 'abc', 'abc', 'abc']);
  }),
);

test(
  'a copy that is larger than its estimate is dropped, and is not tried again',
  withSite(4, 20, async (site) => {
    // This group has most of the stored bytes but takes no heap, so the shards look small.
    const files = await Files.open(site.cluster, patient);
    for (let at = 0; at < 200; at++) await files.writeFile(`/${at}`, `${at}`.padEnd(4_000));
    const before = await site.placement();
    await site.lose('d');
    expect(site.peakPercent).toBe(80);
    site.peakPercent = 0;
    await site.world.sleep(35_000);
    expect(site.peakPercent).toBe(60);
    expect(await site.placement()).toEqual(before);
    await site.writeToAllShards();
    expect(await site.problems()).toContain('the repair waits for room');
  }),
);

test.each([
  ['a repair', 'b', (site: Site) => site.lose('e')],
  ['a removal', 'a', (site: Site) => site.cluster.reconfigure({ members: ['a', 'b', 'c', 'd'] })],
])('%s passes over a node without room', (_, full, act) =>
  withSite(5, 5, async (site) => {
    const countOn = async (node: string) =>
      (await site.placement()).filter((members) => members.includes(node)).length;
    site.taken.set(full, 57);
    await act(site);
    expect([await countOn(full), await countOn('e')]).toEqual([3, 0]);
  })(),
);

test(
  'a removal fails before any shard moves, if each shard would fit but not all of them',
  withSite(5, 17, async (site) => {
    const before = await site.placement();
    await expect(site.cluster.reconfigure({ members: ['a', 'b', 'c'] })).rejects.toMatchObject(noMemory);
    expect(await site.placement()).toEqual(before);
    expect(await site.problems()).toBe('');
    // The failed change has released its reservations.
    await site.cluster.reconfigure({ members: ['a', 'b', 'c', 'd'] });
    expect(site.peakPercent).toBe(68);
  }),
);

test(
  'a removal fails if the disks have no room',
  withSite(4, 10, async (site) => {
    site.freeBytes = 10_000;
    await expect(site.cluster.reconfigure({ members: ['a', 'b', 'c'] })).rejects.toMatchObject({
      code: 'ERR_OVERLOADED',
      details: { resource: 'disk' },
    });
  }),
);

test(
  'a full node cannot join',
  withSite(3, 1, async (site) => {
    site.taken.set('d', 76);
    await expect(site.cluster.reconfigure({ members: ['a', 'b', 'c', 'd'] })).rejects.toMatchObject(noMemory);
    expect(site.cluster.status().members).toEqual(['a', 'b', 'c']);
    await site.writeToAllShards();
  }),
);

test(
  'a replacement with a smaller heap copies only what fits, and the rest when it has room',
  withSite(3, 20, async (site) => {
    await site.cluster.faults.kill('c');
    site.taken.set('c', 45);
    await expect(site.cluster.replace('c')).rejects.toThrow(/node c has no room.*its heap/);
    await site.world.sleep(3_000);
    expect(site.peakPercent).toBeLessThan(74);
    expect(await site.problems()).toMatch(/node c waits for room.*its heap/);
    site.taken.clear();
    await site.cluster.replace('c');
    expect(await site.problems()).not.toContain('room');
    await site.cluster.faults.kill('a');
    await site.writeToAllShards();
  }),
);

test(
  'a member of a full cluster can be replaced',
  withSite(3, 25, async (site) => {
    await site.cluster.replace('c');
    await site.cluster.faults.kill('a');
    await site.kv.deletePrefix('heavy/', patient);
    expect(await site.kv.get('heavy/0')).toBeUndefined();
  }),
);

test(
  'a node without room gets the keys of AvailableKv only when it has room again',
  withSite(3, 1, async (site) => {
    const available = await AvailableKv.open(site.cluster, patient);
    for (let at = 0; at < 20; at++) await available.put(`${at}`, 'x'.repeat(20_000));
    await site.world.sleep(2_000);
    // The groups are copied, because a replacement may become as full as its peers.
    for (const node of 'abc') site.taken.set(node, 80);
    await expect(site.cluster.replace('c')).rejects.toThrow(
      /quorate-available.*not enough memory.*node c uses/,
    );
    site.taken.clear();
    await site.world.sleep(2_000);
    await site.cluster.replace('c');
  }),
);

test(
  'the memory of AvailableKv does not count as that of the shards',
  withSite(4, 2, async (site) => {
    const available = await AvailableKv.open(site.cluster, patient);
    for (let at = 0; at < 55; at++) await available.put(`${at}`, 'x'.repeat(2_000));
    for (const node of 'abcd') site.taken.set(node, 55);
    await site.lose('d');
    expect(await site.placement()).toEqual(['abc', 'abc', 'abc', 'abc']);
  }),
);

test('on several machines, the replacement of a member without room fails with the reason', () => {
  const world = new World({ seed: 1 });
  const nodes = { a: 'a:7400', b: 'b:7400', c: 'c:7400' };
  const start = (here: string, directory: string) => {
    const options = { nodes, here, secret: '5f0c1e7a9b3d48c6a2e4f6081b3d5c79', storage: { directory } };
    // An empty replica of the store is as heavy as a full one, so the replacement has no room for the data.
    const weigh = (states: ReadonlyMap<number, unknown>) => (states.size > 1 ? 0.5 : 0);
    const process = world
      .machine(here)
      .spawn({ modules: simulatedWorkerModules([]), services: builtInServices, weigh });
    return process.start(options) as Promise<Cluster>;
  };
  const script = async (): Promise<void> => {
    const [a, , c] = await Promise.all([start('a', '/data'), start('b', '/data'), start('c', '/data')]);
    await (await Kv.open(a, patient)).put('key', 'x'.repeat(100_000), patient);
    await c.stop();
    start('c', '/blank').catch(() => undefined);
    await world.sleep(5_000);
    await expect(a.replace('c')).rejects.toThrow(/node c has no room/);
  };
  return world.complete('the script', script(), 200_000).finally(() => world.end());
});
