// @module-tag slow
/** Streams of views: what they show, when they end, and what they cost. */
import { spawn } from 'node:child_process';
import { systemClock } from '@quorate/core';
import { expose } from '@quorate/web/http';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { callerOf, exposeApp, heapBytes, listen, soon, spyOnWatches, startApp } from './app.ts';

const app = await startApp();
afterAll(() => app.cluster.stop());
afterEach(() => void vi.restoreAllMocks());
const { rooms } = app;
const { watch, send } = exposeApp(app);
const anybody = { path: '/api', identify: () => ({ id: 'ada' }) };
const allow = () => true;

test('a stream has the headers for proxies, and ignores unknown fields', async () => {
  const response = await send('watch', { body: '{"topics":["room/plain"],"streamMs":1,"later":true}' });
  expect(Object.fromEntries(response.headers)).toEqual({
    'content-type': 'text/event-stream',
    'cache-control': 'no-store, no-transform',
    'x-accel-buffering': 'no',
    'quorate-caller': '_e5DDUC9V97qwYbNl5ADPQ',
    'access-control-expose-headers': 'quorate-caller',
  });
  expect(await response.text()).toBe(
    ':\n\nevent: view\ndata: {"topic":"room/plain","view":null}\n\nevent: renew\ndata: {}\n\n',
  );
});

test('each caller gets its own view, a hidden change sends nothing, and a ban hides its own change', async () => {
  await rooms.at('own').post('eve', '1');
  const [ada, bob] = [await watch(['room/own']), await watch(['room/own'], { user: 'bob' })];
  for (const stream of [ada, bob]) expect(await stream.next()).toMatchObject({ view: ['eve: 1'] });
  await rooms.at('own').ban(['bob']);
  expect(await bob.next()).toMatchObject({ view: null });
  await rooms.at('own').post('eve', '2');
  expect(await ada.next()).toMatchObject({ view: ['eve: 1', 'eve: 2'] });
  await rooms.at('own').post('eve', '3');
  await rooms.at('own').ban([]);
  expect(await bob.next()).toMatchObject({ view: ['eve: 1', 'eve: 2', 'eve: 3'] });
});

test('a refused topic gets a problem, and the others continue', async () => {
  const refused = {
    'room/staff': 403,
    'hall/a': 404,
    'room/a/post': 404,
    room: 404,
    'room/..': 400,
    'room/\n\n%ff': 400,
  };
  const stream = await watch([...Object.keys(refused), 'room/rest']);
  const statuses: Record<string, unknown> = {};
  for (const _ of Object.keys(refused)) {
    const event = await stream.next();
    statuses[String(event?.['topic'])] = Object(event?.['problem']).status;
  }
  expect(statuses).toEqual(refused);
  expect(await stream.next()).toEqual({ event: 'view', topic: 'room/rest', view: null });
  await rooms.at('rest').post('eve', '1');
  expect(await stream.next()).toMatchObject({ view: ['eve: 1'] });
});

test('a stream with a topic that has failed is renewed after ten seconds, so that a repair shows', async () => {
  const timers = vi.spyOn(systemClock, 'after');
  const stream = await watch(['room/sound']);
  await stream.next();
  const retries = () => timers.mock.calls.filter(([ms, run]) => ms === 10_000 && run.name === 'renew');
  expect(retries()).toEqual([]);
  const read = rooms.read.bind(rooms);
  vi.spyOn(rooms, 'read').mockImplementation((id, parts) =>
    id === 'broken' ? Promise.reject(new Error('broken')) : read(id, parts),
  );
  const failing = await watch(['room/sound', 'room/broken']);
  expect([await failing.next(), await failing.next()]).toContainEqual(
    expect.objectContaining({ topic: 'room/broken', problem: expect.objectContaining({ status: 500 }) }),
  );
  expect(retries()).toHaveLength(1);
  retries()[0]?.[1]();
  expect(await failing.next()).toMatchObject({ event: 'renew' });
});

test('an idle stream gets a heartbeat every ten seconds', async () => {
  const timers = vi.spyOn(systemClock, 'after');
  const reader = (await send('watch', { body: '{"topics":["room/idle"]}' })).body?.getReader();
  onTestFinished(() => reader?.cancel());
  const next = async () => Buffer.from((await reader?.read())?.value ?? []).toString();
  expect([await next(), await next()]).toEqual([':\n\n', expect.stringContaining('event: view')]);
  for (const count of [1, 2]) {
    const heard = next();
    await rooms.get('idle');
    const beats = timers.mock.calls.filter(([ms, run]) => ms === 10_000 && run.name === 'beat');
    expect(beats).toHaveLength(count);
    beats.at(-1)?.[1]();
    expect(await heard).toBe(':\n\n');
  }
});

test('a client cannot make a stream outlast streamMs', async () => {
  const stream = await exposeApp(app, { streamMs: 1_000 }).watch(['room/a'], {}, { streamMs: 3_600_000 });
  const events = [await stream.next(), await stream.next(), await stream.next()];
  expect(events).toMatchObject([{ event: 'view' }, { event: 'renew' }, undefined]);
}, 20_000);

test('a newcomer never gets a read that began before it came', async () => {
  await rooms.at('late').post('eve', '1');
  const read = rooms.read.bind(rooms);
  let release: (() => void) | undefined;
  vi.spyOn(rooms, 'read').mockImplementationOnce(async (id, parts) => {
    const old = await read(id, parts);
    await new Promise<void>((resolve) => {
      release = resolve;
    });
    return old;
  });
  const first = await watch(['room/late']);
  await expect.poll(() => release, soon).toBeDefined();
  // The newcomer may have seen this on another instance.
  await rooms.at('late').post('eve', '2');
  const newcomer = (await watch(['room/late'])).next();
  await rooms.get('late');
  release?.();
  expect(await newcomer).toMatchObject({ view: ['eve: 1', 'eve: 2'] });
  expect(await first.next()).toMatchObject({ event: 'view' });
});

test('a slow reader skips views', async () => {
  const [slow, quick] = [await watch(['room/slow']), await watch(['room/slow'])];
  await Promise.all([slow.next(), quick.next()]);
  for (let count = 1; count <= 5; count++) {
    await rooms.at('slow').post('eve', 'a');
    expect((await quick.next())?.['view']).toHaveLength(count);
  }
  expect((await slow.next())?.['view']).toHaveLength(5);
});

test('two kinds on the same actors do not share what they read', async () => {
  await rooms.at('twice').post('eve', '1');
  const view = (actor: { collections: object }) => Object.keys(actor.collections);
  const actors = { one: { allow, read: { lines: {} }, view }, two: { allow, read: { notes: {} }, view } };
  const api = expose({ actors: { one: rooms, two: rooms } }, { ...anybody, actors });
  const stream = await callerOf(api.fetch).watch(['one/twice', 'two/twice']);
  expect(new Set([await stream.next(), await stream.next()])).toEqual(
    new Set([
      { event: 'view', topic: 'one/twice', view: ['lines'] },
      { event: 'view', topic: 'two/twice', view: ['notes'] },
    ]),
  );
});

type Kept = { list: number[]; map: Map<number, Set<number>> };
test.each<[string, (kept: Kept) => unknown]>([
  ['sorts an array', ({ list }) => list.sort()],
  ['changes a Map', ({ map }) => map.delete(1)],
  ['changes a Set in it', ({ map }) => map.get(1)?.add(2)],
  ['is async', async () => 1],
  ['has promises inside', () => [1, 2].map(() => Promise.reject(new Error('a secret')))],
  ['is async, and rejects', () => Promise.reject(new Error('a secret'))],
])('a view that %s gives 500', async (_, view) => {
  await rooms.at('shared').keep({ list: [2, 1], map: new Map([[1, new Set([1])]]) });
  const onError = vi.fn();
  const actors = {
    room: { allow, view: (actor: { state: { kept: unknown } }) => view(actor.state.kept as Kept) },
  };
  const { get, watch } = callerOf(expose(app, { ...anybody, onError, actors }).fetch);
  expect((await get('room/shared'))[0]).toBe(500);
  expect(await (await watch(['room/shared'])).next()).toMatchObject({ problem: { status: 500 } });
  expect(onError.mock.calls).toEqual(Array(2).fill([expect.any(TypeError)]));
});

test('a caller holds a tenth of watchesMax, all hold no more than that, and onError hears of it once', async () => {
  // The limit for calls does not apply to the body of a watch.
  const { watch, errors } = exposeApp(app, { watchesMax: 20, bodyBytesMax: 1 });
  const refusedOf = async (user: string, count: number) => {
    const topics = Array.from({ length: count }, (_, at) => `room/limit-${at}`);
    const stream = await watch(topics, { user });
    let refused = 0;
    for (const _ of topics) if (Object((await stream.next())?.['problem']).status === 429) refused++;
    return { refused, close: stream.close };
  };
  const first = await refusedOf('user-0', 3);
  expect([first.refused, (await refusedOf('user-0', 1)).refused]).toEqual([1, 1]);
  for (let user = 1; user < 10; user++) expect((await refusedOf(`user-${user}`, 2)).refused).toBe(0);
  expect((await refusedOf('user-10', 2)).refused).toBe(2);
  await first.close();
  expect((await refusedOf('user-10', 2)).refused).toBe(0);
  expect(errors).toMatchObject([{ code: 'ERR_OVERLOADED', message: expect.stringContaining('"user-0"') }]);
});

/** Opens so many streams, and prints a line when all have got a first view, and another when all have the last one. */
const watchersProgram = `
  const [url, count] = [process.argv[1], Number(process.argv[2])];
  const seen = { first: 0, last: 0 };
  const open = (user) => new Promise((opened) => {
    const headers = { user: 'user-' + user, 'content-type': 'application/json' };
    require('node:http').request(url + '/watch', { method: 'POST', headers, agent: false }, (response) => {
      const wanted = new Set(['first', 'last']);
      response.on('data', (bytes) => {
        for (const word of wanted)
          if (bytes.includes(word) && wanted.delete(word) && ++seen[word] === count) console.log(word);
      });
      opened();
    }).end('{"topics":["room/crowd"]}');
  });
  for (let lane = 0; lane < 50; lane++)
    (async () => { for (let user = lane; user < count; user += 50) await open(user); })();
`;

test('2,000 watchers of one actor take at most 40 kB each, with one watch and at most 20 reads a second', async () => {
  const count = 2_000;
  const api = expose(app, {
    ...anybody,
    streamMs: 600_000,
    actors: { room: { allow, view: ({ state }) => state.kept } },
  });
  const url = await listen(api.listener);
  await rooms.at('crowd').keep('first');
  const [reads, watches] = [vi.spyOn(rooms, 'read'), spyOnWatches(app)];
  const [bytesBefore, beganAtMs] = [heapBytes(), performance.now()];

  const child = spawn(process.execPath, ['-e', watchersProgram, url, String(count)]);
  onTestFinished(() => void child.kill());
  let printed = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (printed += text));
  await expect.poll(() => printed, { timeout: 60_000 }).toBe('first\n');
  const readsAtFirst = reads.mock.calls.length;
  expect(readsAtFirst).toBeLessThanOrEqual(1 + (performance.now() - beganAtMs) / 50);
  const bytesEach = (heapBytes() - bytesBefore) / count;

  // These changes are hidden, so delivering them does not slow the reads down.
  const [busyAtMs, busyMs] = [performance.now(), 1_500];
  while (performance.now() < busyAtMs + busyMs) await rooms.at('crowd').post('eve', 'a');
  const readsPerSecond =
    (1_000 * (reads.mock.calls.length - readsAtFirst - 1)) / (performance.now() - busyAtMs);
  await rooms.at('crowd').keep('last');
  await expect.poll(() => printed, { timeout: 60_000 }).toBe('first\nlast\n');

  console.log(`${Math.round(bytesEach)} bytes for each watcher, ${readsPerSecond.toFixed(1)} reads a second`);
  expect(bytesEach).toBeLessThan(40_000);
  expect(readsPerSecond).toBeLessThanOrEqual(20);
  expect(watches).toHaveBeenCalledOnce();
  child.kill();
  await expect.poll(() => watches.mock.calls[0]?.[1].aborted, soon).toBe(true);
});

test('changes and newcomers together cause at most 20 reads a second', async () => {
  const reads = vi.spyOn(rooms, 'read');
  const beganAtMs = performance.now();
  const { watch } = exposeApp(app);
  // Each newcomer asks for a read as well.
  while (performance.now() < beganAtMs + 500)
    await Promise.all([rooms.at('busy').keep(performance.now()), watch(['room/busy'])]);
  expect(reads.mock.calls.length).toBeLessThanOrEqual(1 + (performance.now() - beganAtMs) / 49);
});
