/** The examples of the guide to workflows, against a bank whose answers can come too late. */
import { DurableActors, defineDurableActor, defineWorkflow, type Reply, Workflows } from '@quorate/services';
import { simulateCluster, type WorkloadCluster } from '@quorate/simulation';
import { expect, test } from 'vitest';
import { all, dayMs } from './contract.ts';
import { stateMachines } from './shop.ts';

function newShop(cluster: Pick<WorkloadCluster, 'sleep'>) {
  const charges = new Map<string, number>();
  const voided = new Set<string>();
  const bank = {
    async charge(cents: number, { key }: { key: string }) {
      if (key.endsWith('/slow card')) await cluster.sleep(50_000);
      if (!voided.has(key)) charges.set(key, cents);
    },
    async void(payment: string, _: { key: string }) {
      voided.add(payment);
      charges.delete(payment);
    },
  };

  const charge = {
    run: (_: unknown, payment: string, cents: number) => bank.charge(cents, { key: payment }),
    undo: (_: unknown, payment: string) => bank.void(payment, { key: `${payment}-undo` }),
    attemptTimeoutMs: 10_000,
  };

  const checkout = defineWorkflow({
    steps: {
      charge: {
        run: (_, payment: string, cents: number) => bank.charge(cents, { key: payment }),
        undo: (_, payment: string) => bank.void(payment, { key: `${payment}-undo` }),
        attemptTimeoutMs: 10_000,
      },
    },
    async run({ id, steps, scope, waitFor }, order: { cents: number }) {
      await steps.charge(`${id}/payment`, order.cents);
      return scope(() => waitFor<string>('shipped'), { timeoutMs: 7 * 86_400_000 });
    },
  });
  return { charges, charge, checkout };
}

const simulate = (play: (cluster: WorkloadCluster) => Promise<void>, more = {}) =>
  simulateCluster(
    {
      seed: 1,
      nodes: 1,
      faults: false,
      stateMachines: { ...stateMachines, ...more, checkout: stateMachines.order },
    },
    play,
  );

test('an order keeps its charge if it is shipped within a week', () =>
  simulate(async (cluster) => {
    const { charges, checkout } = newShop(cluster);
    const checkouts = await Workflows.open(cluster, 'checkout', checkout);
    for (const id of ['order-17', 'order-18']) await checkouts.at(id).start({ cents: 1_200 });
    const shown: unknown[] = [];
    const show = (status: unknown, waitingFor?: readonly string[]) => {
      shown.push(status);
      if (waitingFor?.includes('notice shipped')) void checkouts.at('order-17').notify('shipped', 'parcel 5');
    };
    for await (const run of checkouts.watch('order-17')) {
      show(run?.status, run?.waitingFor);
      if (run?.endedAtMs !== undefined) break;
    }
    expect(shown.slice(-3)).toEqual(['waiting', 'running', 'completed']);
    await cluster.skip(8 * dayMs);
    expect([...charges]).toEqual([['order-17/payment', 1_200]]);
    expect((await checkouts.get('order-18'))?.error).toMatchObject({ code: 'ERR_ASK_TIMEOUT' });
  }));

test('a fallback charges only the second card, although the first charge arrives late', () =>
  simulate(async (cluster) => {
    const { charges, charge } = newShop(cluster);
    const fallback = defineWorkflow({
      steps: { charge },
      async run(
        { id, steps, scope },
        { card, otherCard, cents }: { card: string; otherCard: string; cents: number },
      ) {
        try {
          await scope(() => steps.charge(`${id}/${card}`, cents), { timeoutMs: 30_000 });
        } catch {
          await steps.charge(`${id}/${otherCard}`, cents);
        }
      },
    });
    const run = (await Workflows.open(cluster, 'order', fallback)).at('a');
    await run.start({ card: 'slow card', otherCard: 'other card', cents: 5 });
    await run.result();
    await cluster.sleep(60_000);
    expect([...charges]).toEqual([['a/other card', 5]]);
  }));

test('a cancelled plan keeps the months that were paid', () =>
  simulate(async (cluster) => {
    const { charges, charge } = newShop(cluster);
    const plan = defineWorkflow({
      steps: { charge },
      async run({ id, steps, scope, sleepUntil }, dates: number[]) {
        for (const [month, dateMs] of dates.entries()) {
          await sleepUntil(dateMs);
          await scope(() => steps.charge(`${id}/${month}`, 900), { final: true });
        }
      },
    });
    const run = (await Workflows.open(cluster, 'order', plan)).at('a');
    await run.start([1, 2, 30].map((days) => cluster.clock.wallMs() + days * dayMs));
    await cluster.skip(3 * dayMs);
    await run.cancel();
    await expect(run.result()).rejects.toMatchObject({ code: 'ERR_ABORTED' });
    expect([...charges.keys()]).toEqual(['a/0', 'a/1']);
  }));

interface Answered {
  round: number;
  answer: string;
}

/** The web server only sends, so that the test decides when a worker is free. */
async function openChat(cluster: WorkloadCluster) {
  const answered: string[] = [];
  const chat = defineWorkflow({
    steps: {
      answer(_, round: number, text: string): Answered {
        answered.push(text);
        return { round, answer: `${text} ${round}` };
      },
    },
    async run({ steps, sleep, waitForRound }) {
      for (let round = 0; ; round++) {
        const text = await Promise.race([waitForRound<string>('message', round), sleep(3_600_000)]);
        if (text === undefined) return;
        await steps.answer(round, text);
      }
    },
  });
  const chats = await Workflows.open(cluster, 'order', chat, { work: false });

  async function ask(id: string, text: string, requestId: string): Promise<string> {
    const round = await chats.at(id, { idempotencyKey: requestId }).append('message', text);
    for await (const { type, value } of chats.history(id, { follow: true, timeoutMs: 60_000 })) {
      const found = value as Answered | undefined;
      if (type === 'completed' && found?.round === round) return found.answer;
    }
    throw new Error('The chat has ended without an answer');
  }
  return { answered, chats, ask, work: () => Workflows.open(cluster, 'order', chat) };
}

test('a chat answers each message, and ends after an idle hour', () =>
  simulate(async (cluster) => {
    const { answered, chats, ask, work } = await openChat(cluster);
    await work();
    await chats.at('ann').start();
    const answers = await Promise.all(['1', '1', '2'].map((requestId) => ask('ann', 'Hello', requestId)));
    expect(answers).toEqual(['Hello 0', 'Hello 0', 'Hello 1']);
    await cluster.sleep(1_000);
    await cluster.skip(dayMs);
    await chats.at('ann').result();
    await expect(ask('ann', 'Anybody?', '3')).rejects.toMatchObject({ code: 'ERR_CONFLICT' });
    expect(answered).toEqual(['Hello', 'Hello']);
  }));

test('a message that is accepted while no worker is free is answered, or its sender learns otherwise', () =>
  simulate(async (cluster) => {
    const { answered, chats, ask, work } = await openChat(cluster);
    const worker = await work();
    for (const id of ['early', 'late']) await chats.at(id).start();
    await cluster.sleep(1_000);
    await worker.close();

    await expect(ask('early', 'In time', '1')).rejects.toMatchObject({ code: 'ERR_ASK_TIMEOUT' });
    await cluster.skip(3_600_000);
    // The idle hour is in the history before this message, so the run will return without reading it.
    const asked = Promise.allSettled([ask('early', 'In time', '1'), ask('late', 'Too late', '2')]);
    await cluster.sleep(5_000);
    await work();
    expect(await asked).toMatchObject([
      { value: 'In time 0' },
      { reason: { message: 'The chat has ended without an answer' } },
    ]);
    expect(answered).toEqual(['In time']);
  }));

test('an actor and a schedule start runs', async () => {
  const { checkout } = newShop({ sleep: async () => undefined });
  const cart = defineDurableActor({
    state: { cents: 1_200, hasStarted: false },
    methods: {
      buy({ id, state, send }) {
        const run = send<typeof checkout>('checkout', id, { reply: 'started' });
        run.start({ cents: state.cents }, { version: 1 });
      },
    },
    replies: {
      started({ state }, { ok }: Reply) {
        state.hasStarted = ok;
      },
    },
  });
  await simulate(
    async (cluster) => {
      const checkouts = await Workflows.open(cluster, 'checkout', checkout);
      const carts = await DurableActors.open(cluster, 'cart', cart);
      await carts.at('ann').buy();
      await checkouts.schedule('rent', { cents: 90_000 }, { cron: '0 9 1 * *', timezone: 'Europe/Berlin' });
      await cluster.skip(dayMs);
      expect(await carts.get('ann')).toMatchObject({ hasStarted: true });
      expect(await all(checkouts.list())).toMatchObject([
        { id: 'ann' },
        { id: expect.stringMatching(/^rent@\d+$/) },
      ]);
    },
    { cart },
  );
});

test('version 3 takes back a change, and heals the runs that a return to version 1 has left stuck', () =>
  simulate(async (cluster) => {
    const charged: string[] = [];
    const charge = (_: unknown, cents: number, currency = 'cents') =>
      void charged.push(`${cents} ${currency}`);
    const release = (version: number) =>
      defineWorkflow({
        version,
        steps: { charge },
        async run(flow, cents: number) {
          const { steps } = flow;
          await (flow.version === 2 ? steps.charge(cents, 'EUR') : steps.charge(cents));
          await flow.waitFor('shipped');
        },
      });
    const deploy = (version: number) => Workflows.open(cluster, 'order', release(version));

    const second = await deploy(2);
    await second.at('a').start(5);
    await cluster.sleep(1_000);
    await second.close();

    const first = await deploy(1);
    await first.at('a').notify('shipped');
    await cluster.sleep(5_000);
    expect(await first.get('a')).toMatchObject({ status: 'stuck' });
    await first.close();

    const third = await deploy(3);
    await third.at('a').result();
    await third.at('b').start(7);
    await cluster.sleep(1_000);
    expect(charged).toEqual(['5 EUR', '7 cents']);
  }));
