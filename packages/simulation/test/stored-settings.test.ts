/** A start warns of a stored setting only if the app has passed another value for it. */
import type { ClusterOptions } from '@quorate/cluster';
import { defineStateMachine } from '@quorate/consensus';
import { expect, test } from 'vitest';
import { World } from '../src/world/world.ts';
import { directory } from './ways.ts';

const stateMachine = new URL('simulated:empty');
const empty = defineStateMachine({ version: 1 }, () => ({
  apply: () => null,
  query: () => null,
  snapshot: () => null,
  restore: () => undefined,
}));

test.for<[Partial<ClusterOptions>, ofOwner: string[], ofGuest: string[]]>([
  [{}, [], []],
  [{ algorithm: 'multi-paxos', nodes: 2 }, [], []],
  [{ algorithm: 'raft' }, ['swap'], ['swap']],
  [{ algorithm: 'multi-paxos', acceptQuorum: 3 }, ['differs'], []],
  [{ nodes: 3 }, ['differs'], []],
  [{ groups: 1 }, ['differs'], []],
])('with %j, the owner warns of %j and a guest of %j', async ([given, ...expected]) => {
  const world = new World({ seed: 1 });
  const warningsOf = async (options: Partial<ClusterOptions>) => {
    const process = world.machine('a').spawn({ modules: { [stateMachine.href]: empty } });
    const cluster = await process.start({ stateMachine, storage: { directory, shared: true }, ...options });
    await cluster.ready();
    return process.warnings
      .filter((line) => line.includes('precedence'))
      .map((line) => (line.includes('swap to raft') ? 'swap' : 'differs'));
  };
  const script = async () => {
    await warningsOf({ algorithm: 'multi-paxos', acceptQuorum: 2, nodes: 2, groups: 2 });
    world.end();
    return [await warningsOf(given), await warningsOf(given)];
  };
  expect(await world.complete('the starts', script()).finally(() => world.end())).toEqual(expected);
});
