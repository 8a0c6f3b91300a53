// @module-tag slow
/** Rounds, and what actors and other runs send to a run. */
import { DurableActors, defineDurableActor, defineWorkflow, type Reply } from '@quorate/services';
import { simulateCluster } from '@quorate/simulation';
import { expect, expectTypeOf, test } from 'vitest';
import runActor from '../../src/workflows/actor.ts';
import { reasonOf, startTrip } from './agency.ts';
import { all, dayMs, Shop } from './contract.ts';
import { onOneNode, stateMachines } from './shop.ts';

const code = (code: string) => ({ code });

test('a round and a notice never stand for each other, whatever their names', () =>
  onOneNode(async (shop) => {
    const { run, runs, until } = await startTrip(shop, ({ waitFor, waitForRound }) =>
      Promise.all([
        waitForRound('message', 0),
        waitForRound('message', 1),
        ...['message', 'message #0', 'message #1'].map(waitFor),
      ]),
    );
    await run.notify('message #0', 'notice 0');
    expect(await run.append('other', 'other')).toBe(0);
    expect([await run.append('message', 'round 0'), await run.append('message', 'round 1')]).toEqual([0, 1]);
    await until({ status: 'waiting', waitingFor: ['notice message', 'notice message #1'] });
    await run.notify('message #1', 'notice 1');
    await run.notify('message', 'notice');
    expect(await runs.at('a').result()).toEqual(['round 0', 'round 1', 'notice', 'notice 0', 'notice 1']);
  }));

test('the loser of a race takes no round away', () =>
  onOneNode(async (shop) => {
    const { run, until } = await startTrip(shop, async ({ sleep, waitForRound }) => [
      await Promise.race([waitForRound('message', 0), sleep(100).then(() => 'late')]),
      await sleep(2_000).then(() => waitForRound('message', 0)),
    ]);
    await until({ waitingFor: ['notice message #0', 'sleep #2'] });
    await run.append('message', 'hello');
    expect(await run.result()).toEqual(['late', 'hello']);
  }));

test('append fails for a run that is unknown, cancelled or has ended, and leaves no run behind', () =>
  onOneNode(async (shop) => {
    const { run, runs, until } = await startTrip(shop, ({ steps, waitFor }) =>
      steps.book('hotel', 0, 2_000).then(() => waitFor('never')),
    );
    const early = runs.at('b', { idempotencyKey: 'early' });
    await expect(early.append('message')).rejects.toMatchObject(code('ERR_NOT_FOUND'));
    expect(await all(runs.list())).toHaveLength(1);
    await early.start();
    expect(await early.append('message')).toBe(0);
    await expect(run.append('')).rejects.toMatchObject(code('ERR_OPTION_INVALID'));
    await expect(run.append('message', Symbol())).rejects.toMatchObject(code('ERR_OPTION_INVALID'));
    await until({ status: 'waiting' });
    await run.cancel();
    await expect(run.append('message')).rejects.toMatchObject(code('ERR_CONFLICT'));
    await until({ status: 'cancelled' });
    await expect(run.append('message')).rejects.toMatchObject(code('ERR_CONFLICT'));
  }));

test('the key of a round counts for as long as its run, and not only for a day', () =>
  onOneNode(async (shop) => {
    const { runs } = await startTrip(shop, ({ waitFor }) => waitFor('never'));
    const pay = () => runs.at('a', { idempotencyKey: 'event' }).append('payment');
    expect(await pay()).toBe(0);
    await shop.cluster.skip(2 * dayMs);
    await shop.sleep(5_000);
    expect(await pay()).toBe(0);
    expect((await all(runs.history('a'))).slice(1)).toMatchObject([{ type: 'notified', value: undefined }]);
  }));

test.each([-1, 0.5, Number.NaN])('the round %d makes the run stuck', (round) =>
  onOneNode(async (shop) => {
    const { until } = await startTrip(shop, ({ waitForRound }) =>
      waitForRound('message', round).catch(reasonOf),
    );
    await until({ status: 'stuck', problem: expect.stringContaining('round') });
  }),
);

const chat = defineWorkflow({
  version: 3,
  steps: { key: ({ key }) => key },
  async run({ steps, version, waitFor, waitForRound }, input: { topic: string }) {
    const [notice, round] = [waitFor<string>('title'), waitForRound<number>('message', 1)];
    expectTypeOf(round).toEqualTypeOf<Promise<number>>();
    return { input, version, key: await steps.key(), notice: await notice, round: await round };
  },
});

const desk = defineDurableActor({
  state: { replies: [] as unknown[] },
  methods: {
    open({ send }, names: string[], topic: string, version = 3) {
      for (const name of names) {
        const run = send<typeof chat>(name, 'a', { reply: 'noted' });
        run.start({ topic }, { version: version as 3 });
        run.notify('title', topic);
        run.append('message', 5);
        run.append('message', 6);
      }
    },
    greet({ send }) {
      const run = send<typeof chat>('order', 'nobody', { reply: 'noted' });
      run.notify('title');
      run.append('message');
      expectTypeOf(run.start).parameter(0).toEqualTypeOf<{ topic: string }>();
      expectTypeOf(run.start).parameter(1).toEqualTypeOf<{ readonly version: 3 }>();
      expectTypeOf(run).not.toHaveProperty('finish');
    },
  },
  replies: {
    noted: ({ state }, reply: Reply) => void state.replies.push(reply.ok ? reply.value : reply.error.code),
  },
});

function withDesk(play: (shop: Shop, desks: Awaited<ReturnType<typeof openDesks>>) => Promise<void>) {
  const options = { seed: 1, nodes: 1, faults: false, stateMachines: { ...stateMachines, desk } };
  return simulateCluster(options, async (cluster) => {
    const shop = new Shop([cluster], 'order', runActor);
    await play(shop, await openDesks(shop));
  });
}

const openDesks = ({ cluster }: Shop) => DurableActors.open(cluster, 'desk', desk);

test('an actor starts, notifies and appends, and each of its runs has keys of its own', () =>
  withDesk(async (shop, desks) => {
    const [orders, parcels] = [await shop.open(chat), await shop.open(chat, { name: 'parcel' })];
    const resultIn = async (runs: typeof orders) => {
      await shop.until(() => runs.get('a'), { status: 'completed' });
      return runs.at('a').result();
    };
    await desks.at('d').open(['order', 'parcel'], 'tea');
    const results = [await resultIn(orders), await resultIn(parcels)];
    // A client's call has the same prints as a message.
    await orders.at('a').start({ topic: 'tea' });
    await orders.at('a').notify('title', 'tea');
    await orders.at('a').remove();
    await desks.at('d').open(['order'], 'tea', 2);
    results.push(await resultIn(orders));
    const common = { input: { topic: 'tea' }, notice: 'tea', round: 6 };
    expect(results).toMatchObject([3, 3, 2].map((version) => ({ ...common, version })));
    expect(new Set(results.map(({ key }) => key)).size).toBe(3);
  }));

test('a message that a run cannot take fails, so that its sender learns of it', () =>
  withDesk(async (shop, desks) => {
    const orders = await shop.open(chat);
    await desks.at('early').greet();
    await shop.until(() => desks.get('early'), { replies: ['ERR_NOT_FOUND', 'ERR_NOT_FOUND'] });
    await desks.at('first').open(['order'], 'tea');
    await shop.until(() => all(orders.list()), [{ id: 'a', status: 'completed' }]);
    expect((await desks.get('first'))?.replies.slice(2)).toEqual([0, 1]);
    await desks.at('second').open(['order'], 'coffee');
    await shop.until(() => desks.get('second'), { replies: Array(4).fill('ERR_CONFLICT') });
  }));

test('a run starts another that outlives it, and gets its rounds and errors through call', () =>
  onOneNode(async (shop) => {
    const { run } = await startTrip(shop, async ({ call, scope }) => {
      const other = call<typeof chat>('parcel', 'chosen');
      const early = await other.notify('title').catch(reasonOf);
      // @ts-expect-error The definition has another version.
      await other.start({ topic: 'tea' }, { version: 2 });
      const rounds = await scope(() => Promise.all([other.append('message', 5), other.append('message', 6)]));
      expectTypeOf(rounds).toEqualTypeOf<[number, number]>();
      // @ts-expect-error The input has another type.
      const again = await other.start('coffee', { version: 3 }).catch(reasonOf);
      // @ts-expect-error There is no such option.
      const odd = await other.start({ topic: 'tea' }, { version: 3, id: 1 }).catch(reasonOf);
      return [early, rounds, again, odd];
    });
    const parcels = await shop.open(chat, { name: 'parcel' });
    expect(await run.result()).toEqual(['ERR_NOT_FOUND', [0, 1], 'ERR_CONFLICT', 'ERR_OPTION_INVALID']);
    await parcels.at('chosen').notify('title', 'late');
    expect(await parcels.at('chosen').result()).toMatchObject({ version: 2, notice: 'late', round: 6 });
  }));
