// @module-tag slow
/** Callers that send or read slowly, or wait, keep no right and no live view beyond `streamMs`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, test } from 'vitest';
import { exposeApp, problem, startApp } from './app.ts';

const app = await startApp();
afterAll(() => app.cluster.stop());
const streamMs = 1_000;
const { send, post, get, watch } = exposeApp(app, { streamMs });

test.concurrent.for([
  ['room/slow/post', '"a"'],
  ['watch', '{"topics":["room/slow"]}'],
])('a body for %s that takes longer is refused', async ([path = '', text = ''], { expect }) => {
  async function start(body: ReadableStreamDefaultController<Uint8Array>) {
    await sleep(1.5 * streamMs);
    body.enqueue(Buffer.from(text));
    body.close();
  }
  expect((await send(path, { body: new ReadableStream({ start }) })).status).toBe(408);
  expect(await app.rooms.get('slow')).toBeUndefined();
});

test('a wait ends with it', { timeout: 25_000 }, async () => {
  await post('report/waits/start', 5);
  expect(await get('report/waits', { prefer: 'wait=30' })).toMatchObject([200, { cents: 5 }]);
});

test('a reader that has taken nothing hears of each topic before the stream ends', async () => {
  const stream = await watch(['room/open', 'room/staff']);
  await sleep(1.5 * streamMs);
  const refusal = (topic: string, status: number, code: string) => ({
    topic,
    problem: problem(status, code)[1],
  });
  expect([await stream.next(), await stream.next(), await stream.next()]).toMatchObject([
    refusal('room/open', 503, 'ERR_NO_QUORUM'),
    refusal('room/staff', 403, 'ERR_NOT_ALLOWED'),
    { event: 'renew' },
  ]);
});
