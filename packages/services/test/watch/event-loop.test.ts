// @module-tag slow
/** One change wakes many watchers, each of which takes simulated time. */
import type { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor, Kv, Locks } from '../../src/index.ts';
import { builtInServices } from '../../src/internal.ts';

const room = defineDurableActor({ state: { said: 0 }, methods: { say: ({ state }) => ++state.said } });
const url = new URL('simulated:room');
type Watched = readonly [watch: () => AsyncIterable<unknown>, change: () => Promise<unknown>];

const services: Record<string, (cluster: Cluster) => Promise<Watched>> = {
  async actors(cluster) {
    const rooms = await DurableActors.open(cluster, 'room', room);
    return [() => rooms.watch('hall'), () => rooms.at('hall').say()];
  },
  async keys(cluster) {
    const kv = await Kv.open(cluster);
    await kv.put('hall', 0);
    return [() => kv.watch('hall', { initial: true }), () => kv.put('hall', 1)];
  },
  async locks(cluster) {
    const locks = await Locks.open(cluster);
    return [() => locks.holders('hall'), () => locks.acquire('hall')];
  },
};

test.each(Object.entries(services))('200 watchers of %s let the event loop run', async (_, open) => {
  const world = new World({ seed: 1 });
  const process = world.machine('a').spawn({ services: builtInServices, modules: { [url.href]: room } });
  /** The turn of the app's event loop in which each item arrived. */
  const turns: number[] = [];
  const consume = async (items: AsyncIterable<unknown>) => {
    let count = 0;
    for await (const _item of items) {
      turns.push(process.turns);
      process.clock.spend(1);
      if (++count === 2) return;
    }
  };
  const script = async () => {
    const options = { nodes: 1, storage: { directory: '/data' }, stateMachines: { room: url } };
    const [watch, change] = await open(await process.start(options));
    const watchers = Array.from({ length: 200 }, () => consume(watch()));
    await world.sleep(1_000);
    await Promise.all([change(), ...watchers]);
  };
  await world.complete('the script', script(), 60_000).finally(() => world.end());
  expect(turns).toHaveLength(400);
  expect(Math.max(...turns.map((turn, at) => turns.lastIndexOf(turn) - at))).toBeLessThan(10);
});
