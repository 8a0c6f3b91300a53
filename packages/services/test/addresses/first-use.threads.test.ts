// @module-tag slow
/** The services are first used while a member is down. */
import { Kv } from '@quorate/services';
import { expect } from 'vitest';
import { patient, Site } from '../../../cluster/test/addresses/site.ts';
import { test } from '../../../cluster/test/platforms/both-platforms.ts';
import { untilPasses } from '../../../cluster/test/platforms/waiting.ts';

test('expiring keys do not wait for a member that is known to support them', async (context) => {
  const site = await Site.of(['a', 'b', 'c'], context);
  const [a, , c] = await Promise.all([site.start('a'), site.start('b'), site.start('c')]);
  // Only a group at level 3 accepts a Date.
  const outcome = () =>
    a.propose(new Date(0) as never, patient).then(
      () => 'applied',
      ({ code }) => code,
    );
  await untilPasses(
    async () => expect(await outcome()).toMatch(/applied|ERR_COMMAND_FAILED/),
    patient.timeoutMs,
  );
  await c.stop();
  await using kv = await Kv.open(a, patient);
  await kv.put('key', 1, { ...patient, ttlMs: 600_000 });
  await using back = await Kv.open(await site.start('c'), patient);
  expect(await back.get('key', patient)).toMatchObject({ value: 1 });
});
