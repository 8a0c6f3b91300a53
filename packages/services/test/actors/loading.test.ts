/** The handler thread takes longer to load the module than a call may take. */
import type { Cluster } from '@quorate/cluster';
import { World } from '@quorate/simulation/internal';
import { expect, test } from 'vitest';
import { DurableActors, defineDurableActor } from '../../src/index.ts';
import { storage, type Way, ways } from './ways.ts';

const loadMs = 1_000;
const brief = { timeoutMs: loadMs / 2 };
const saysLoading = expect.stringMatching(/[abc] is still loading the actors' module/);
const url = new URL('simulated:cart');
const cart = defineDurableActor({ state: { count: 0 }, methods: { add: ({ state }) => ++state.count } });
const modules = { [url.href]: cart };
const stateMachines = { cart: url };

function play(script: (world: World) => Promise<void>) {
  const world = new World({ seed: 1 });
  world.handlerLoadMs = loadMs;
  return world.complete('the script', script(world), 120_000).finally(() => world.end());
}

/** `cluster` is that of the last process. */
async function start(world: World, way: Way) {
  const processes = way.map(([machine]) => world.machine(machine).spawn({ modules }));
  const clusters = await Promise.all(
    processes.map((process, at) => process.start({ storage, ...way[at]?.[1], stateMachines })),
  );
  const cluster = clusters.at(-1) as Cluster;
  await cluster.ready();
  return { cluster, threads: () => processes.reduce((sum, one) => sum + one.handlerStarts, 0) };
}

test.for(Object.entries(ways))('with %s, opening covers the loading in a single thread', ([, way]) =>
  play(async (world) => {
    const { cluster, threads } = await start(world, way);
    const fromMs = world.time.nowMs;
    const carts = await DurableActors.open(cluster, 'cart', cart);
    // The leader reports the end of the loading at once, and not at the next renewal of the watch.
    expect(world.time.nowMs - fromMs).toBeLessThan(loadMs + 250);
    expect(await carts.at('ada', brief).add()).toBe(1);
    expect(threads()).toBe(1);
  }),
);

test('after a restart, the thread of the likely leader loads during the election', () =>
  play(async (world) => {
    const first = await start(world, ways['one process']);
    await DurableActors.open(first.cluster, 'cart', cart);
    await first.cluster.stop();
    const process = world.machine('a').spawn({ modules });
    const replicas = () => [...process.nodes.values()].flatMap((node) => [...node.replicas]);
    let isEarly = false;
    world.check = () => {
      const isLed = replicas().some(
        ({ group, replica }) => group !== 0 && replica.status().role === 'leader',
      );
      isEarly ||= process.handlerStarts > 0 && !isLed;
      return undefined;
    };
    const carts = await DurableActors.open(await process.start({ storage, stateMachines }), 'cart', cart);
    expect(await carts.at('ada', brief).add()).toBe(1);
    expect([isEarly, process.handlerStarts]).toEqual([true, 1]);
  }));

test('an opening and a call that expire during the loading say so', () =>
  play(async (world) => {
    const { cluster } = await start(world, [['a', { storage }]]);
    await expect(DurableActors.open(cluster, 'cart', cart, brief)).rejects.toMatchObject({
      code: 'ERR_NO_QUORUM',
      message: saysLoading,
    });
    const carts = await DurableActors.open(cluster, 'cart', cart);
    const group = await cluster.openGroup('cart', { stateMachine: 'cart' });
    await cluster.faults.kill(group.status().leader as string);
    await expect(carts.at('ada', { timeoutMs: 0.8 * loadMs }).add()).rejects.toMatchObject({
      message: saysLoading,
    });
  }));

test('the default timeout of opening allows a longer loading than that of a call', () =>
  play(async (world) => {
    world.handlerLoadMs = 6_000;
    const { cluster } = await start(world, [['a', { storage, nodes: 1 }]]);
    const carts = await DurableActors.open(cluster, 'cart', cart);
    expect(await carts.at('ada', brief).add()).toBe(1);
  }));

test('actors whose thread cannot load the module can be opened and read', () =>
  play(async (world) => {
    world.handlerLoadMs = 40_000;
    const { cluster } = await start(world, [['a', { storage, nodes: 1 }]]);
    const carts = await DurableActors.open(cluster, 'cart', cart, { timeoutMs: 35_000 });
    expect(await carts.get('ada')).toBeUndefined();
  }));
