// @module-tag slow
/** One read of an actor's state and collections, in simulated processes. */
import { World } from '@quorate/simulation/internal';
import { expect, expectTypeOf, test } from 'vitest';
import { collection, DurableActors, defineDurableActor } from '../../src/index.ts';
import { keysOf, runLater, type Shelf } from './shelf.ts';
import { oneNode, patient, play, url } from './shelf-apps.ts';
import { storage, type Way, ways } from './ways.ts';

const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

function append({ state, collections: { items, others } }: Shelf): void {
  const count = items.size + 1;
  state['count'] = count;
  for (const one of [items, others]) one.set(count, `line ${count}`);
}

test.for(Object.entries<Way>(ways))('beside writers, all parts are from one moment: %s', ([, way]) =>
  play(way, async ({ world, apps, shelves, run }) => {
    await run(append);
    const writing = apps.map(async (app) => {
      for (const _ of upTo(30)) await app.run(append);
    });
    const seen = new Set<unknown>();
    while (!seen.has(1 + 30 * apps.length)) {
      const read = await shelves.read('a', { items: { reverse: true, limit: 1 }, others: { limit: 0 } });
      const { items, others } = read?.collections ?? expect.unreachable();
      expect([items.entries[0]?.[0], items.size, others.size]).toEqual(Array(3).fill(read?.state['count']));
      seen.add(items.size);
      await world.sleep(0.1);
    }
    await Promise.all(writing);
    expect(seen.size).toBeGreaterThan(10);
  }),
);

test('a slice has its bounds, and hasMore is false at the end of its range', () =>
  play(oneNode, async ({ shelves, run }) => {
    await run((actor) => upTo(101).map(() => append(actor)).length);
    for (const [items, keys, hasMore] of [
      [{}, upTo(101).slice(1), true],
      [{ from: 100 }, [100, 101], false],
      [{ from: 3, to: 5, limit: 2 }, [3, 4], false],
      [{ to: 5, reverse: true, limit: 2 }, [4, 3], true],
      [{ limit: 0 }, [], true],
      [{ from: 5, to: 3 }, [], false],
    ] as const) {
      const entries = keys.map((key) => [key, `line ${key}`]);
      expect((await shelves.read('a', { items }))?.collections).toEqual({
        items: { entries, hasMore, size: 101 },
      });
    }
    expect(await shelves.read('a', {})).toEqual({ state: { count: 101 }, collections: {} });
  }));

test('it creates and syncs nothing, but follows a timer that is due', () =>
  play(oneNode, async ({ world, cluster, shelves, run }) => {
    await run((actor) =>
      runLater(actor, 5_000, (later) => {
        world.spend(300);
        append(later);
      }),
    );
    const due = world.sleep(5_000);
    await world.sleep(2_000);
    const syncs = async () => (await cluster.metrics()).nodes['a']?.syncs.total ?? expect.unreachable();
    const before = await syncs();
    expect(await shelves.read('b', { items: {} })).toBeUndefined();
    expect((await shelves.read('a', { items: {} }))?.collections.items).toEqual({
      entries: [],
      hasMore: false,
      size: 0,
    });
    expect(await syncs()).toBe(before);
    await due;
    await world.sleep(100);
    expect(await shelves.read('a', { items: {} })).toMatchObject({
      state: { count: 1 },
      collections: { items: { size: 1 } },
    });
  }));

test('a large answer is cut, but not before the first entry of a collection', () =>
  play(oneNode, async ({ shelves, run }) => {
    await run(({ collections }) => {
      for (const key of upTo(8))
        for (const one of [collections.items, collections.others]) one.set(key, 'x'.repeat(100_000));
    });
    const { collections } = (await shelves.read('a', { items: {}, others: {} })) ?? expect.unreachable();
    expect(Object.values(collections).map(({ entries, hasMore }) => [keysOf(entries), hasMore])).toEqual([
      [upTo(6), true],
      [[0], true],
    ]);
  }));

test('an unknown collection or option is rejected', () =>
  play(oneNode, async ({ shelves }) => {
    const options = [
      true,
      undefined,
      [],
      { follow: true },
      { timeoutMs: 1 },
      { limit: -1 },
      { reverse: 1 },
      { from: {} },
    ];
    for (const wanted of [
      undefined,
      null,
      'items',
      [],
      new Map(),
      { item: {} },
      ...options.map((items) => ({ items })),
    ])
      await expect(shelves.read('a', wanted as never)).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
    const many = Object.fromEntries(upTo(17).map((at) => [at, {}]));
    await expect(shelves.read('a', many as never)).rejects.toThrow('up to 16 collections');
  }));

test('the result is typed, and its state has had the migrations of the caller', async () => {
  const collections = { items: collection<string, number>(), notes: collection<number, string>() };
  const older = defineDurableActor({
    state: { euros: 2 },
    collections,
    methods: { add: (actor) => actor.collections.items.set('tea', 1) },
  });
  const newer = defineDurableActor({
    state: { cents: 0 },
    migrations: [({ euros }: { euros: number }) => ({ cents: 100 * euros })],
    collections,
    methods: {},
  });
  const world = new World({ seed: 1 });
  const story = async (): Promise<void> => {
    const process = world.machine('a').spawn({ modules: { [url.href]: older } });
    const cluster = await process.start({ storage, nodes: 1, stateMachines: { cart: url } });
    await (await DurableActors.open(cluster, 'cart', older, patient)).at('a').add();
    const carts = await DurableActors.open(cluster, 'cart', newer, patient);
    const read = (await carts.read('a', { items: { from: 't' } })) ?? expect.unreachable();
    expect([read.state, read.collections.items.entries]).toEqual([{ cents: 200 }, [['tea', 1]]]);
    expectTypeOf(read.collections.items.entries).toEqualTypeOf<[string, number][]>();
    expectTypeOf<keyof typeof read.collections>().toEqualTypeOf<'items'>();
    // @ts-expect-error the keys are strings
    await carts.read('a', { items: { from: 1 } });
  };
  await world.complete('the story', story(), 300_000).finally(() => world.end());
});
