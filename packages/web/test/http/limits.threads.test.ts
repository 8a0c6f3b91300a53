// @module-tag slow
/** What one caller can hold, and what the watchers of an actor share. */
import { expose } from '@quorate/web/http';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { callerOf, eventsOf, exposeApp, heapBytes, problem, soon, spyOnWatches, startApp } from './app.ts';

const app = await startApp();
afterAll(() => app.cluster.stop());
afterEach(() => void vi.restoreAllMocks());
const { rooms } = app;
const overloaded = problem(429, 'ERR_OVERLOADED');
const bob = { user: 'bob' };
const idsOf = (name: string, length: number) => Array.from({ length }, (_, at) => `${name}-${at}`);
const topicsOf = (ids: readonly string[]) => ids.map((id) => `room/${id}`);
const fill = async (ids: readonly string[], bytes: number) => {
  for (const id of ids) await rooms.at(id).keep(id.padEnd(bytes, '.'));
};

/** The view of a room is what it keeps. */
function exposeKept(options: { callerBytesMax?: number; streamMs?: number } = {}) {
  const api = expose(app, {
    path: '/api',
    identify: ({ headers }) => ({ id: String(headers.get('user')) }),
    onError: () => {},
    ...options,
    actors: { room: { allow: () => true, methods: { keep: z.unknown() }, view: ({ state }) => state.kept } },
  });
  return callerOf(api.fetch);
}

/** Takes the heartbeat and one view, and then nothing more, as a connection does whose buffer is full. */
async function stall(send: ReturnType<typeof callerOf>['send'], topics: string[], more = {}) {
  const response = await send('watch', { body: JSON.stringify({ topics, ...more }) });
  const reader = response.body?.getReader() ?? expect.unreachable();
  onTestFinished(() => reader.cancel().catch(() => {}));
  await reader.read();
  const first = Buffer.from((await reader.read()).value ?? []).toString('utf8', 0, 200);
  return { response, reader, first };
}

test('beyond callerCallsMax a caller gets 429 at once, and others are served', async () => {
  const waiting: (() => void)[] = [];
  const allow = ({ id }: { id: string }) =>
    id !== 'held' || new Promise<boolean>((resolve) => waiting.push(() => resolve(true)));
  const { post, get, errors } = exposeApp(app, { allow, callerCallsMax: 4 });
  // The large body counts twice.
  const held = [post('room/held/keep', 1), get('room/held'), post('room/held/keep', 'a'.repeat(20_000))];
  await expect.poll(() => waiting.length, soon).toBe(3);
  const refused = [
    await post('room/free/keep', 1),
    await get('room/free'),
    await post('watch', { topics: ['room/a'] }),
  ];
  expect(refused).toMatchObject(Array(3).fill(overloaded));
  expect(await post('room/free/keep', 1, bob)).toEqual([200, 1]);
  for (const release of waiting) release();
  await Promise.all(held);
  expect(await post('room/free/keep', 2)).toEqual([200, 2]);
  expect(errors).toMatchObject([{ message: expect.stringContaining('"ada" has reached callerCallsMax') }]);
});

test('by default, hundreds of visitors with one id call, read and watch at once', async () => {
  const { post, get, watch } = exposeApp(app);
  const visits = idsOf('visit', 300).map(async (id) => {
    const [[called], [read], stream] = await Promise.all([
      post(`room/${id}/keep`, 1),
      get(`room/${id}`),
      watch([`room/${id}`]),
    ]);
    return [called, read, (await stream.next())?.['event']];
  });
  expect(await Promise.all(visits)).toEqual(Array(300).fill([200, 200, 'view']));
});

test('unsent views count against their caller until they are taken, also after their stream has ended', async () => {
  const ids = idsOf('unsent', 3);
  await fill(ids, 50_000);
  const { send, get, watch } = exposeKept({ callerBytesMax: 90_000 });
  const watches = spyOnWatches(app);
  const open = await watch(topicsOf(ids.slice(2)));
  const stalled = [];
  for (const topic of topicsOf(ids.slice(0, 2)))
    stalled.push(await stall(send, [topic], { streamMs: 1_000 }));
  await expect
    .poll(() => watches.mock.calls.map(([, signal]) => signal.aborted), soon)
    .toEqual([false, true, true]);
  expect(await get('room/none')).toMatchObject(overloaded);
  expect(await open.next()).toMatchObject({ problem: { status: 429 } });
  expect(await get('room/none', bob)).toEqual([200, null]);
  while (!(await stalled[0]?.reader.read())?.done);
  expect(await get('room/none')).toEqual([200, null]);
});

test('so do large answers, but a view that many streams share counts once', async () => {
  await fill(['answer'], 50_000);
  const { send, get } = exposeKept({ callerBytesMax: 90_000 });
  const unread = [await send('room/answer'), await send('room/answer')];
  expect(await get('room/none')).toMatchObject(overloaded);
  await Promise.all([unread[0]?.json(), unread[1]?.body?.cancel()]);

  await rooms.at('crowd').keep('small');
  const crowd = await Promise.all(Array.from({ length: 20 }, () => stall(send, ['room/crowd'])));
  const next = crowd.map(({ reader }) => reader.read());
  await fill(['crowd'], 50_000);
  for (const { value } of await Promise.all(next)) expect(value?.length).toBeGreaterThan(50_000);
  expect(await get('room/none')).toEqual([200, null]);
});

test('calls that were admitted together keep no more results than fit, and a repetition gets its own', async () => {
  const { send } = exposeKept({ callerBytesMax: 90_000 });
  const keep = (id: string, length = 50_000) =>
    send(`room/${id}/keep`, {
      body: JSON.stringify(id.padEnd(length, '.')),
      headers: { 'idempotency-key': id },
    });
  const ids = idsOf('result', 10);
  const [small, ...answers] = await Promise.all([keep('small', 1), ...ids.map((id) => keep(id))]);
  expect(await small.json()).toBe('small');
  expect(answers.map(({ status }) => status).sort()).toEqual([200, 200, ...Array(8).fill(504)]);
  const bodies = await Promise.all(answers.map((answer) => answer.json()));
  const dropped = answers.findIndex(({ status }) => status === 504);
  expect(bodies[dropped]).toMatchObject({ code: 'ERR_OUTCOME_UNKNOWN', mayHaveTakenEffect: true });
  const id = ids[dropped] ?? '';
  await rooms.at(id).keep('later');
  expect(await (await keep(id)).json()).toBe(id.padEnd(50_000, '.'));
  expect(await rooms.get(id)).toMatchObject({ kept: 'later' });
});

test('stalled streams of many large actors keep no states, and get all views when they resume', async () => {
  const [ids, bytes] = [idsOf('large', 100), 200_000];
  await fill(ids, bytes);
  const { send } = exposeKept();
  const read = rooms.read.bind(rooms);
  const reads = { running: 0, most: 0, done: 0 };
  // A spy would keep the results.
  Object.assign(rooms, {
    read: (...given: Parameters<typeof read>) => {
      reads.most = Math.max(reads.most, ++reads.running);
      return read(...given).finally(() =>
        Object.assign(reads, { running: reads.running - 1, done: reads.done + 1 }),
      );
    },
  });
  onTestFinished(() => void Reflect.deleteProperty(rooms, 'read'));
  const before = heapBytes();
  const { response, reader, first } = await stall(send, topicsOf(ids));
  await expect.poll(() => reads.done, soon).toBe(ids.length);
  await expect
    .poll(() => heapBytes() - before, { ...soon, interval: 500 })
    .toBeLessThan((ids.length * bytes) / 4);
  expect(reads.most).toBeLessThanOrEqual(32);

  reader.releaseLock();
  const [stream, seen] = [eventsOf(response), new Set([/room\/large-\d+/.exec(first)?.[0]])];
  while (seen.size < ids.length) {
    const { topic, view } = Object(await stream.next());
    expect(view).toBe(topic.slice('room/'.length).padEnd(bytes, '.'));
    seen.add(topic);
  }
});

test("a caller's reads take turns, and do not delay those of another", async () => {
  const { get } = exposeApp(app);
  const read = rooms.read.bind(rooms);
  const begun: string[] = [];
  const gate = { open: () => {} };
  const opened = new Promise<void>((open) => Object.assign(gate, { open }));
  vi.spyOn(rooms, 'read').mockImplementation(async (id, parts) => {
    if (begun.push(id) && id !== 'other') await opened;
    return read(id, parts);
  });
  const many = idsOf('turn', 100).map((id) => get(`room/${id}`));
  await expect.poll(() => begun.length, soon).toBeGreaterThan(0);
  expect(await get('room/other', bob)).toEqual([200, null]);
  expect(begun.length).toBe(32 + 1);
  gate.open();
  expect(await Promise.all(many)).toEqual(Array(100).fill([200, null]));
});
