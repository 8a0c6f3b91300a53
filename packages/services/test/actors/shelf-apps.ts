/** The shelves in simulated processes. */
import { World } from '@quorate/simulation/internal';
import { expect } from 'vitest';
import { DurableActors } from '../../src/index.ts';
import { type Shelf, script, shelf } from './shelf.ts';
import { storage, type Way } from './ways.ts';

export const patient = { timeoutMs: 60_000 };
export const url = new URL('simulated:shelf');
export const oneNode: Way = [['a', { storage, nodes: 1 }]];

async function start(world: World, way: Way) {
  const apps = await Promise.all(
    way.map(async ([name, options]) => {
      const process = world.machine(name).spawn({ modules: { [url.href]: shelf } });
      const cluster = await process.start({ ...options, stateMachines: { shelf: url } });
      const shelves = await DurableActors.open(cluster, 'shelf', shelf, patient);
      const run = (handler: (actor: Shelf) => unknown, options = patient) =>
        shelves.at('a', options).run(script(handler));
      return { name, process, cluster, shelves, run };
    }),
  );
  return { ...(apps[0] ?? expect.unreachable()), apps, world };
}

export function play(way: Way, story: (app: Awaited<ReturnType<typeof start>>) => Promise<void>) {
  const world = new World({ seed: 1 });
  return world.complete('the story', start(world, way).then(story), 300_000).finally(() => world.end());
}
