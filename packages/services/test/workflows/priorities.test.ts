// @module-tag slow
// @module-tag rotating
/** Runs that have begun go first, and yet no load holds up the starts, the timers or the schedules for ever. */
import { defineWorkflow } from '@quorate/services';
import { expect, test } from 'vitest';
import { range } from '../contract/steps.ts';
import { all, type stock } from './contract.ts';
import { onOneNode } from './shop.ts';

test('most runs of a burst begin only after the first have ended', () =>
  onOneNode(async (shop) => {
    const begun = new Set<string>();
    const order = defineWorkflow({
      steps: { work: (_, id: string) => shop.sleep(50).then(() => begun.add(id).size) },
      async run({ id, steps, call }) {
        for (const _ of range(3)) await steps.work(id).then(() => call<typeof stock>('stock', id).add(1));
        return steps.work(id);
      },
    });
    const client = await shop.open(order, { work: false });
    await Promise.all(range(40).map((at) => client.at(`${at}`).start()));
    await shop.open(order, { concurrency: 2 });
    const counts = await Promise.all(range(40).map((at) => client.at(`${at}`).result()));
    expect(Math.min(...counts)).toBeLessThan(15);
  }));

test.each(['starts', 'calls', 'notices'])(
  'a standing load of %s starves no start, timer or schedule',
  (load) =>
    onOneNode(async (shop) => {
      const order = defineWorkflow({
        steps: { work: () => shop.sleep(200) },
        async run({ id, steps, call, sleep, waitForRound }, kind: string) {
          if (kind === 'probe') return sleep(2_000);
          for (let round = 0; ; round++) {
            await steps.work();
            if (kind === 'starts') return;
            await (kind === 'calls'
              ? call<typeof stock>('stock', id).add(1)
              : waitForRound('message', round));
          }
        },
      });
      const [runs, worker] = [
        await shop.open(order, { work: false }),
        await shop.open(order, { concurrency: 2 }),
      ];
      let isLoaded = true;
      // Each of the six has work again as soon as its last is done, so the two slots are never free.
      const loads = range(6).map(async (at) => {
        if (load !== 'starts') await runs.at(`${at}`).start(load);
        for (let count = 0; isLoaded && load === 'starts'; count++)
          await runs
            .at(`${at} ${count}`)
            .start(load)
            .then(runs.at(`${at} ${count}`).result);
        if (load !== 'notices') return;
        for await (const info of runs.watch(`${at}`)) {
          if (!isLoaded) break;
          if (info?.status === 'waiting') await runs.at(`${at}`).append('message');
        }
      });
      await shop.sleep(1_000);
      await runs.at('probe').start('probe');
      await runs.schedule('tick', 'probe', { everyMs: 2_000 });
      await runs.at('probe', { timeoutMs: 30_000 }).result();
      await shop.until(async () => (await all(runs.list('tick')))[0], { status: 'completed' });
      isLoaded = false;
      await Promise.all(loads);
      await worker.close();
    }),
);
