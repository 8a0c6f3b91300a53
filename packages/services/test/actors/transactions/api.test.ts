/** The types of transactions, and the input that is refused before anything is sent. */
import { expect, expectTypeOf, test } from 'vitest';
import { upTo } from '../../../../core/test/sequences.ts';
import { defineDurableActor } from '../../../src/index.ts';
import { Site } from '../pages/site.ts';
import { openWallets } from './contract.ts';
import wallet from './wallet.mjs';

const valid = { state: 0, methods: {} };

test.for([
  [{ version: 1, transactions: {} }, /transactions.*version/],
  [{ transactions: { pay: async (): Promise<number> => 0 } }, /transactions\.pay.*a synchronous function/],
  [{ transactions: Object.fromEntries([['then', () => 0]]) }, /transactions.*await/],
  [{ methods: { 'quorate.transact:pay': () => 0 } }, /does not begin with "quorate.transact:"/],
] as const)('an invalid definition is rejected: $1', ([mistake, message]) => {
  expect(() => defineDurableActor({ ...valid, ...(mistake as object) })).toThrow(message);
});

test('invalid ids and names are refused without a cluster, and the types are inferred', () => {
  const site = new Site(1, ['a', 'b'], { stateMachines: { wallets: new URL('simulated:tally') } });
  site.definition = wallet;
  return site.play(async () => {
    const wallets = await openWallets(site.cluster());
    const ids = ['a', 'b'];
    const fixed = wallets.transact(ids);
    ids.push('c');
    expect(await fixed.balances()).toEqual([0, 0]);
    site.world.machine('b').losePower();
    const refused = (text: string) => ({
      code: 'ERR_OPTION_INVALID',
      message: expect.stringContaining(text),
    });
    for (const [given, text] of [
      [[], '1 to 32'],
      [upTo(33).map(String), 'has 33 ids'],
      [['a', 'b', 'a'], 'names the actor "a" twice'],
      [['a', ''], 'option id'],
      [['a', 'x'.repeat(1_025)], 'option id'],
      [['a', wallets.at('b')], 'spans one definition'],
      ['a', 'an array'],
      [undefined, 'an array'],
    ] as const)
      await expect(wallets.transact(given as never).balances()).rejects.toMatchObject(refused(text));
    // @ts-expect-error a method is no transaction
    await expect(fixed.add(1)).rejects.toMatchObject(refused('has no transaction "add"; allowed: transfer'));
    // @ts-expect-error a transaction is no method
    await expect(wallets.at('a').transfer(1)).rejects.toMatchObject(refused('has no method'));
    expectTypeOf(fixed.transfer).toEqualTypeOf<(cents: number) => Promise<number>>();
  });
});
