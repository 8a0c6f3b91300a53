// @module-tag slow
/** The saga example in two processes, each with OpenTelemetry's SDK. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Shop } from './shop.ts';

type Span = Record<'name' | 'traceId' | 'spanId' | 'parentId' | 'actor', string>;

test('one order is one trace from its request to its task, also with an idempotency key', async () => {
  const shop = new Shop();
  const options = { nodes: 1, storage: { directory: join(shop.folder, 'data'), shared: true } };
  const [web = expect.unreachable(), worker = expect.unreachable()] = await shop.start([options, options]);
  await web.call('actor', 'stock', 'tea', 'supply', 50, 4);
  await web.call('actor', 'payment', 'ada', 'credit', 100);
  await Promise.all([web.call('trace'), worker.call('trace'), worker.call('work', { threads: false })]);

  const purchase = { customer: 'ada', item: 'tea', count: 2, address: '12 Mill Lane' };
  const orders = Object.entries({ plain: {}, keyed: { idempotencyKey: 'once' } });
  await Promise.all(orders.map(([id, own]) => web.call('placeInSpan', id, purchase, own)));
  await expect
    .poll(() => web.call('states', 'order'), { timeout: 60_000 })
    .toMatchObject({ plain: { status: 'shipped' }, keyed: { status: 'shipped' } });

  const [ofWeb, ofWorker] = await Promise.all([web.call<Span[]>('spans'), worker.call<Span[]>('spans')]);
  expect([ofWeb.length, ofWorker.length]).toEqual([4, 2]);
  for (const [actor] of orders) {
    const request = ofWeb.find(({ name }) => name === `request ${actor}`);
    const trace = [...ofWeb, ...ofWorker].filter(({ traceId }) => traceId === request?.traceId);
    expect(trace).toMatchObject([
      { name: 'order.place', actor, parentId: request?.spanId },
      request,
      { name: expect.stringMatching(/^task .*ship\.[jt]s$/), actor, parentId: trace[0]?.spanId },
    ]);
  }
}, 180_000);
