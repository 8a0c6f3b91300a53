// @module-tag slow
/** The actors and the workflow of the manual, as they are, behind the handler and its client. */
import { Cluster } from '@quorate/cluster';
import { DurableActors, defineWorkflow, Workflows, workflowActorUrl } from '@quorate/services';
import { connect } from '@quorate/web/browser';
import { expose } from '@quorate/web/http';
import { expect, test } from 'vitest';
import { z } from 'zod';
import type cartDefinition from '../../../../examples/cart/cart.ts';
import type * as accountModule from '../../../../examples/library/actors/account.ts';
import { listen, patient } from './app.ts';

const urlOf = (name: string) => new URL(`../../../../examples/dist/${name}.js`, import.meta.url);

test("the examples' cart, account and checkout are served unchanged", async () => {
  const charged = new Map<string, number>();
  const bank = {
    charge: async (cents: number, { key }: { key: string }) => void charged.set(key, cents),
    void: async (key: string, _: { key: string }) => void charged.delete(key),
  };

  const checkout = defineWorkflow({
    steps: {
      charge: {
        run: (_, payment: string, cents: number) => bank.charge(cents, { key: payment }),
        undo: (_, payment: string) => bank.void(payment, { key: `${payment}-undo` }),
      },
    },
    async run({ id, steps, scope, waitFor }, order: { cents: number }) {
      await steps.charge(`${id}/payment`, order.cents);
      return scope(() => waitFor<string>('shipped'), { timeoutMs: 7 * 86_400_000 });
    },
  });

  const stateMachines = {
    cart: urlOf('cart/cart'),
    account: urlOf('library/actors/account'),
    checkout: workflowActorUrl,
  };
  const cart: typeof cartDefinition = (await import(stateMachines.cart.href)).default;
  const { default: account, Overpaid }: typeof accountModule = await import(stateMachines.account.href);
  await using cluster = await Cluster.start({ nodes: 1, storage: 'memory', stateMachines });
  const actors = {
    cart: await DurableActors.open(cluster, 'cart', cart, patient),
    account: await DurableActors.open(cluster, 'account', account, patient),
  };
  const workflows = { checkout: await Workflows.open(cluster, 'checkout', checkout, patient) };
  const allow = () => true;
  const api = expose(
    { actors, workflows },
    {
      path: '/api',
      identify: () => ({ id: 'ada' }),
      actors: {
        cart: { allow, methods: { add: z.string() }, view: ({ state }) => state.items },
        account: { allow, methods: { charge: z.int(), pay: z.int() }, rejections: [Overpaid] },
      },
      workflows: {
        checkout: {
          allow,
          start: z.object({ cents: z.int() }),
          notices: { shipped: z.string() },
          view: ({ status, result }) => ({ status, result }),
        },
      },
    },
  );
  const client = connect<typeof api>(await listen(api.listener));

  expect(await client.cart.at('ada').add('tea')).toBe(1);
  expect(await client.cart.get('ada')).toEqual(['tea']);

  expect(await client.account.at('ada').charge(300)).toBe(300);
  const refused = await client.account.at('ada').pay(5_000).catch(Overpaid.from);
  expect(refused).toEqual({ code: 'OVERPAID', message: 'That is too much.', details: { excess: 4_700 } });

  await client.checkout.at('order-17').start({ cents: 1_200 });
  await client.checkout.at('order-17').shipped('parcel 5');
  const run = await client.checkout.watch('order-17').until((run) => run?.status === 'completed');
  expect(run).toEqual({ status: 'completed', result: 'parcel 5' });
  expect([...charged.values()]).toEqual([1_200]);
});
