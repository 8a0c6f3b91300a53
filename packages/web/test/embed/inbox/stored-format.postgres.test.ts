/** What an inbox holds is passed on by every later release. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { eventually, openShop, patient, postgres, useShops } from './shop.ts';

useShops();

test('the entries of format 1 count, and one of a later format waits', async () => {
  await postgres.sql('SET ROLE shop', readFileSync(new URL('./format-1.sql', import.meta.url), 'utf8'));
  const shop = await openShop({ inbox: true });
  const until = (left: string) =>
    eventually(async () =>
      expect(
        await shop.sql("SELECT string_agg(number || ' ' || state, ', ' ORDER BY number) FROM inbox.entries"),
      ).toBe(left),
    );
  await until('3 waiting, 8 refused, 9 doubtful, 10 waiting');
  // This is the call of the instance that has claimed the third entry.
  const idempotencyKey = 'inbox:00000000-0000-0000-0000-000000000003:1';
  await shop.actors.ledger.at('a', { idempotencyKey, ...patient }).add('kept by its key');
  await shop.sql('UPDATE inbox.entries SET due_at = NULL');
  await until('8 refused, 9 doubtful, 10 waiting');
  const packed = { at: new Date(5), big: 2n ** 60n, set: new Set([1]), none: undefined };
  expect(await shop.tokensOf('a')).toStrictEqual([packed, { from: 'SQL' }, 'kept by its key']);
  expect(await shop.workflows.order.at('o', patient).result()).toEqual([7n, 8]);
  expect([await shop.jobs.wait('packed', patient), await shop.jobs.wait('json', patient)]).toEqual([9n, 10]);

  await shop.sql(
    'UPDATE inbox.entries SET format = 2 WHERE number = 10; DELETE FROM inbox.entries WHERE number = 9',
  );
  await eventually(async () =>
    expect(await shop.sql('SELECT error FROM inbox.entries WHERE number = 10')).toContain('a later release'),
  );
  expect(await shop.tokensOf('doubtful')).toBeUndefined();
});
