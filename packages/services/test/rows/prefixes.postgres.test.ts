/** The option `prefix` of collections on rows. */
import { test } from 'vitest';
import { expectPrefixes } from '../actors/prefixes.ts';
import { onRows, Site } from './site.ts';

test('a prefix selects whole elements, in handlers, reads and followers', { timeout: 120_000 }, async () => {
  await using site = new Site();
  const stateMachines = { orders: new URL('../actors/prefixes.mjs', import.meta.url) };
  const { cluster } = await site.start(onRows(await site.server('fsync=off')), undefined, { stateMachines });
  await expectPrefixes(cluster);
});
