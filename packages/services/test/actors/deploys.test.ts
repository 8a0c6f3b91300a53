// @module-tag slow
/** An app with migrations is deployed and rolled back, in each way to run. */
import { World } from '@quorate/simulation/internal';
import { describe, expect, test } from 'vitest';
import { type DurableActor, DurableActors, defineDurableActor } from '../../src/index.ts';
import { take } from '../calm-cluster.ts';
import { type Way, ways } from './ways.ts';

const patient = { timeoutMs: 60_000 };
const url = new URL('simulated:item');
const tooOld = { code: 'ERR_UPGRADE_PENDING', message: expect.stringContaining('"tea" has had migration 1') };

type Actor = DurableActor<Record<string, unknown>>;
const release = (state: Actor['state'], migrations: ((state: { price: number }) => unknown)[] = []) =>
  defineDurableActor({
    state,
    migrations,
    timers: { close: ({ state }: Actor) => void Object.assign(state, { isClosed: true }) },
    methods: {
      touch() {},
      closeIn: ({ nowMs, setTimer }: Actor, ms: number) => setTimer('close', nowMs + ms),
    },
  });
const withoutPrice = release({});
const withPrice = release({ price: 5 });
const withCents = release({ cents: 0 }, [({ price, ...rest }) => ({ ...rest, cents: price * 100 })]);

describe.each(Object.entries<Way>(ways))('%s', (_, way) => {
  async function deploy(world: World, definition: typeof withPrice) {
    world.end();
    const starts = way.map(([name, options]) =>
      world
        .machine(name)
        .spawn({ modules: { [url.href]: definition } })
        .start({ ...options, stateMachines: { item: url } }),
    );
    const cluster = (await Promise.all(starts))[0] ?? expect.unreachable();
    const items = await DurableActors.open(cluster, 'item', definition, patient);
    await world.sleep(15_000);
    return { cluster, items };
  }

  function play(script: (world: World) => Promise<void>): Promise<void> {
    const world = new World({ seed: 1 });
    return world.complete('the script', script(world), 600_000).finally(() => world.end());
  }

  test('every kind of read gives a dormant actor the default of a release that it has slept through', () =>
    play(async (world) => {
      await (await deploy(world, withoutPrice)).items.at('tea', patient).touch();
      await deploy(world, withPrice);
      const { items } = await deploy(world, withCents);
      const state = { cents: 500 };
      expect(await items.get('tea', patient)).toEqual(state);
      expect(await take(items.list('', patient), 1)).toEqual([{ id: 'tea', state }]);
      expect(await take(items.watch('tea'), 1)).toEqual([state]);
      await items.at('tea', patient).touch();
      expect(await items.get('tea', patient)).toEqual(state);
    }));

  test('after a rollback only the converted actor fails, and its timer runs with the next deploy', () =>
    play(async (world) => {
      await (await deploy(world, withCents)).items.at('tea', patient).closeIn(5_000);
      const { cluster, items } = await deploy(world, withPrice);
      const problems = expect.arrayContaining([expect.stringContaining('the actor "tea" has had migration')]);
      expect(await cluster.health()).toMatchObject({ status: 'degraded', problems });
      await expect(items.get('tea', patient)).rejects.toMatchObject(tooOld);
      await expect(items.at('tea', patient).touch()).rejects.toMatchObject(tooOld);
      await expect(take(items.watch('tea'), 1)).rejects.toMatchObject(tooOld);
      await items.at('water', patient).closeIn(0);
      const [tea, water] = await take(items.list('', patient), 2);
      expect(() => tea?.state).toThrow('has had migration 1');
      expect(water?.state).toEqual({ price: 5, isClosed: true });
      const again = await deploy(world, withCents);
      expect(await again.items.get('tea', patient)).toEqual({ cents: 0, isClosed: true });
      expect((await again.cluster.health()).problems.join()).not.toContain('tea');
    }));

  test('actors that have dropped their version report the one that couriers of 0.3.0 expect', () =>
    play(async (world) => {
      const code = {
        state: {},
        methods: { make: ({ state }: Actor) => void Object.assign(state, { all: Object.create(null) }) },
      };
      const previous = defineDurableActor({ ...code, version: 1 });
      await deploy(world, previous as never);
      const definition = defineDurableActor({ ...code, previous });
      const { cluster } = await deploy(world, definition as never);
      const items = await DurableActors.open(cluster, 'item', definition, patient);
      await items.at('tea', patient).make();
      // Only the newest version keeps a dictionary.
      expect(Object.getPrototypeOf(Reflect.get((await items.get('tea', patient)) ?? {}, 'all'))).toBe(null);
      const group = await cluster.openGroup('item', { ...patient, stateMachine: 'item', version: 2 ** 30 });
      expect(await group.followVersion(2 ** 31, patient)).toBe(2 ** 30);
    }));
});
