// @module-tag slow
/** Schedules that start runs. */
import { defineWorkflow, Jobs } from '@quorate/services';
import { expect, test } from 'vitest';
import { all, dayMs } from './contract.ts';
import { onOneNode } from './shop.ts';

const release = (version: number) =>
  defineWorkflow({
    version,
    steps: { key: ({ key }) => key },
    run: async (flow, input: unknown) => ({ input, version: flow.version, key: await flow.steps.key() }),
  });
const nightly = { cron: '0 3 * * *' };

test('a schedule keeps the version of its input, belongs to its workflow, and needs no worker where it is made', () =>
  onOneNode(async (shop) => {
    const client = await shop.open(release(1), { work: false });
    const [orders, parcels] = [await shop.open(release(2)), await shop.open(release(2), { name: 'parcel' })];
    for (const _ of ['first', 'again']) await client.schedule('nightly', new Date(5), nightly);
    await parcels.schedule('nightly', undefined, nightly);
    await shop.cluster.skip(2 * dayMs);
    const runs = await all(orders.list());
    expect(runs.map(({ result }) => result)).toMatchObject(Array(2).fill({ input: new Date(5), version: 1 }));
    expect(runs.map(({ id }) => Number(id.replace('nightly@', '')) % dayMs)).toEqual([
      3 * 3_600_000,
      3 * 3_600_000,
    ]);

    expect([await client.unschedule('nightly'), await orders.unschedule('nightly')]).toEqual([true, false]);
    await shop.cluster.skip(dayMs);
    const others = await all(parcels.list());
    expect(await all(orders.list())).toEqual(runs);
    expect(others.map(({ result }) => result)).toMatchObject(Array(3).fill({ input: undefined, version: 2 }));
    expect(new Set([...runs, ...others].map(({ result }) => result?.key)).size).toBe(5);
  }));

test('a schedule is replaced by name, and its runs may overlap', () =>
  onOneNode(async (shop) => {
    const orders = await shop.open(defineWorkflow({ run: ({ waitFor }, name: string) => waitFor(name) }));
    await orders.schedule('often', 'old', nightly);
    await orders.schedule('often', 'new', { everyMs: 1_000 });
    await shop.until(() => all(orders.list()), Array(3).fill({ waitingFor: ['notice new'] }));
  }));

test('a tick waits for a worker of its workflow, and no other worker takes it', () =>
  onOneNode(async (shop) => {
    await Jobs.open(shop.cluster.addClient('ordinary'), { threads: false });
    const client = await shop.open(release(1), { work: false });
    await client.schedule('nightly', 'tea', nightly);
    await shop.cluster.skip(dayMs);
    expect(await all(client.list())).toEqual([]);
    await shop.open(release(1));
    await shop.until(() => all(client.list()), [{ status: 'completed' }]);
  }));

test('an invalid schedule is rejected', () =>
  onOneNode(async (shop) => {
    const orders = await shop.open(release(1), { work: false });
    for (const call of [
      () => orders.schedule('', 1, nightly),
      () => orders.schedule('\0troubles', 1, nightly),
      () => orders.schedule('a', Symbol(), nightly),
      () => orders.schedule('a', 1, {}),
      () => orders.schedule('a', 1, { cron: 'at night' }),
      // @ts-expect-error The queue is the workflow's own.
      () => orders.schedule('a', 1, { ...nightly, queue: 'mine' }),
      () => orders.unschedule(''),
    ])
      await expect(call()).rejects.toMatchObject({ code: 'ERR_OPTION_INVALID' });
  }));
