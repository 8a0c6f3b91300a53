// @module-tag slow
/** The services are first used while a member is down. */
import { Kv } from '@quorate/services';
import { expect, test } from 'vitest';
import { patient, Site } from '../../../consensus/test/cluster/addresses/site.ts';

test('expiring keys do not wait for a member that is known to support them', async (context) => {
  const site = await Site.of(['a', 'b', 'c'], context);
  const [a, , c] = await Promise.all([site.start('a'), site.start('b'), site.start('c')]);
  // Only a group at level 3 accepts a Date.
  await expect
    .poll(
      () =>
        a.propose(new Date(0) as never, patient).then(
          () => 'applied',
          ({ code }) => code,
        ),
      { timeout: patient.timeoutMs },
    )
    .toMatch(/applied|ERR_COMMAND_FAILED/);
  await c.stop();
  await using kv = await Kv.open(a, patient);
  await kv.put('key', 1, { ...patient, ttlMs: 600_000 });
  await using back = await Kv.open(await site.start('c'), patient);
  expect(await back.get('key', patient)).toMatchObject({ value: 1 });
});
