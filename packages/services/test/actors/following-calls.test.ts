/** A keyed call that follows another in flight never counts without it. */
import { describe, expect, test } from 'vitest';
import { internalsOfOpened } from '../../src/actors/durable-actors.ts';
import { DurableActors } from '../../src/index.ts';
import { checkoutOf } from './checkout.ts';
import { patient, Site } from './pages/site.ts';

const etcd = { storage: { etcd: { endpoints: ['http://localhost:2379'], prefix: '/app' } } };
const alone = { code: 'ERR_COMMAND_FAILED', details: { code: 'ERR_CONFLICT' } };

describe.each([
  ['members', {}],
  ['etcd', etcd],
])('on %s', (_, options) => {
  test('a follower runs behind a result or a rejection, and neither behind an error nor alone', () => {
    const definition = checkoutOf();
    return Object.assign(new Site(1, ['a', 'b'], options), { definition }).play(async (site) => {
      const carts = await DurableActors.open(site.cluster(), 'tally', definition, patient);
      const at = (idempotencyKey: string, formerKey?: string) =>
        internalsOfOpened
          .get(carts)
          ?.until(2 ** 50, 'ada', { ...patient, idempotencyKey }, formerKey) as ReturnType<typeof carts.at>;
      const outcomes = await Promise.all(
        [
          at('a').add(),
          at('b', 'a').take(5),
          at('c', 'b').take(1),
          at('d', 'c').checkout(),
          at('e', 'd').add(),
          at('f', 'e').add(),
        ].map((call) => call.catch((error: unknown) => error)),
      );
      expect(outcomes).toMatchObject([
        1,
        { details: { code: 'TOO_FEW' } },
        0,
        { message: 'the cart is empty' },
        alone,
        alone,
      ]);
      await expect(at('g', 'unsent').add()).rejects.toMatchObject(alone);
      expect(await carts.get('ada', patient)).toEqual({ items: 0 });
      // The key of a follower is that of an ordinary call, and its failure has used none.
      expect([await at('e').add(), await at('c').take(1)]).toEqual([1, 0]);
    });
  });
});
