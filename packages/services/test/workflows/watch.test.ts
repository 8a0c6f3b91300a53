// @module-tag slow
/** `watch`, and the history that follows. */
import { defineWorkflow } from '@quorate/services';
import { expect, test } from 'vitest';
import { range } from '../contract/steps.ts';
import { startTrip, type Trip } from './agency.ts';
import { all } from './contract.ts';
import { onOneNode } from './shop.ts';

const follow = { follow: true } as const;
const waits: Trip = ({ waitFor }) => waitFor('paid');

test('watch yields what get returns, at once and after each change of that', () =>
  onOneNode(async (shop) => {
    const large = 'x'.repeat(5_000);
    const order = defineWorkflow({
      steps: { work: () => shop.sleep(500) },
      async run({ steps, waitFor }) {
        for (const _ of range(3)) await steps.work();
        await waitFor('paid').then(steps.work);
        return large;
      },
    });
    const runs = await shop.open(order);
    const run = runs.at('a');
    const statuses: unknown[] = [];
    for await (const info of runs.watch('a')) {
      expect(info).toEqual(await runs.get('a'));
      statuses.push(info?.status);
      if (info === undefined && statuses.length > 1) break;
      if (info === undefined) await run.start();
      if (info?.status === 'waiting') await run.notify('paid');
      if (info?.result === large) await run.remove();
    }
    expect(statuses).toEqual([undefined, 'running', 'waiting', 'running', 'completed', undefined]);
  }));

test('a history that follows yields each entry once, as it comes, and ends with the run', () =>
  onOneNode(async (shop) => {
    const { runs, run } = await startTrip(shop, async ({ steps, waitFor }) => {
      await Promise.all(range(120).map((at) => steps.say(`${at}`)));
      await steps.say('ask').then(() => waitFor('paid'));
    });
    const events = [];
    for await (const event of runs.history('a', follow)) {
      events.push(event);
      if (event.name === 'step say #121') await run.notify('paid');
    }
    expect(events).toHaveLength(124);
    expect(events).toEqual(await all(runs.history('a')));
    expect(await all(runs.history('a', follow))).toEqual(events);
  }));

test('a history that follows fails for a run that is unknown, removed or replaced', () =>
  onOneNode(async (shop) => {
    const notFound = { code: 'ERR_NOT_FOUND' };
    const { runs, run } = await startTrip(shop, waits);
    await expect(all(runs.history('b', follow))).rejects.toMatchObject(notFound);
    const [waiting, slow] = [runs.history('a', follow), runs.history('a', follow)];
    await Promise.all([waiting.next(), slow.next()]);
    await Promise.all([expect(waiting.next()).rejects.toMatchObject(notFound), run.remove({ force: true })]);
    await run.start();
    await run.notify('paid');
    await run.result();
    await expect(slow.next()).rejects.toMatchObject(notFound);
  }));

test.each(['watch', 'history'])(
  '%s ends when it or the workflow is closed, and fails when it is aborted',
  (kind) =>
    onOneNode(async (shop) => {
      const { runs, until } = await startTrip(shop, waits);
      await until({ status: 'waiting' });
      const aborter = new AbortController();
      const open = async (options = {}) => {
        const items =
          kind === 'watch' ? runs.watch('a', options) : runs.history('a', { ...options, ...follow });
        await items.next();
        return { items, next: items.next().catch(({ code }) => code) };
      };
      const [closed, disposed, aborted, left] = [
        await open(),
        await open(),
        await open({ signal: aborter.signal }),
        await open(),
      ];
      await shop.sleep(500);
      closed.items.close();
      await disposed.items[Symbol.asyncDispose]();
      aborter.abort();
      const done = { done: true, value: undefined };
      expect(await Promise.all([closed.next, disposed.next, aborted.next])).toEqual([
        done,
        done,
        'ERR_ABORTED',
      ]);
      await runs.close();
      expect(await left.next).toEqual(done);
    }),
);
