/** The option `prefix` of collections in the log. */
import { World } from '@quorate/simulation/internal';
import { expectTypeOf, test } from 'vitest';
import type { PrefixRange } from '../../src/index.ts';
import orders from './prefixes.mjs';
import { expectPrefixes } from './prefixes.ts';
import { storage } from './ways.ts';

test('a prefix selects whole elements, in handlers, reads and followers', async () => {
  const [world, url] = [new World({ seed: 1 }), new URL('simulated:orders')];
  const app = world.machine('a').spawn({ modules: { [url.href]: orders } });
  const story = app.start({ storage, stateMachines: { orders: url } }).then(expectPrefixes);
  await world.complete('the story', story, 300_000).finally(() => world.end());
});

test('the types of a prefix and its bounds follow those of the key', () => {
  type Range = PrefixRange<[string, number]>;
  expectTypeOf<{ prefix: [string]; from: number }>().toExtend<Range>();
  expectTypeOf<{ prefix: [string, number] }>().toExtend<Range>();
  expectTypeOf<{ prefix: [string]; from: string }>().not.toExtend<Range>();
  expectTypeOf<{ prefix: [number] }>().not.toExtend<Range>();
  expectTypeOf<PrefixRange<string>>().toBeNever();
});
