// @module-tag slow
/** The handler on real sockets: its mounts, clients that leave or stall, and random requests. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import * as http2 from 'node:http2';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { systemClock } from '@quorate/core';
import { expose } from '@quorate/web/http';
import fc from 'fast-check';
import Fastify from 'fastify';
import { afterAll, afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { callerOf, exposeApp, heapBytes, listen, problem, soon, spyOnWatches, startApp } from './app.ts';

const app = await startApp();
afterAll(() => app.cluster.stop());
afterEach(() => void vi.restoreAllMocks());
const { rooms } = app;

async function expectServed(url: string, id: string): Promise<void> {
  const { post, get, watch } = callerOf(fetch, url);
  const stream = await watch([`room/${id}`]);
  expect(await stream.next()).toMatchObject({ view: null });
  expect(await post(`room/${id}/post`, 'a')).toEqual([200, 1]);
  expect(await stream.next()).toMatchObject({ view: ['ada: a'] });
  expect(await get(`room/${id}`)).toEqual([200, ['ada: a']]);
  await stream.close();
}

function open(url: string, head: string, body: Uint8Array | string = ''): Socket {
  const socket = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {});
  socket.write(Buffer.concat([Buffer.from(`${head}\r\nHost: app\r\n\r\n`, 'latin1'), Buffer.from(body)]));
  return socket;
}

const headOf = (line: string, bytes: number) =>
  `${line} HTTP/1.1\r\nUser: ada\r\nContent-Type: application/json\r\nContent-Length: ${bytes}`;

async function statusOf(socket: Socket): Promise<number> {
  const [bytes] = await once(socket, 'data', { signal: AbortSignal.timeout(soon.timeout) });
  socket.destroy();
  return Number(String(bytes).split(' ')[1]);
}

test('node:http', async () => expectServed(await listen(exposeApp(app).api.listener), 'node'));

test('Fastify, with the headers and the session that its hooks have set', async () => {
  const identify = (_: Request, { session }: { session: string }) => ({ id: session });
  const { api } = exposeApp(app, { identify });
  const fastify = Fastify({ forceCloseConnections: true });
  onTestFinished(() => fastify.close());
  fastify.addHook('preHandler', async (request, reply) => {
    Object.assign(request, { session: 'ada' });
    reply.header('access-control-expose-headers', 'x-own');
  });
  await fastify.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, _body, done) => done(null));
    scope.all('/api/*', async (request, reply) => {
      reply.hijack();
      for (const [name, value] of Object.entries(reply.getHeaders())) reply.raw.setHeader(name, value ?? '');
      await api.listener(Object.assign(request.raw, { session: Reflect.get(request, 'session') }), reply.raw);
    });
  });
  const url = `${await fastify.listen({ host: '127.0.0.1', port: 0 })}/api`;
  await expectServed(url, 'fastify');
  const { headers } = await fetch(`${url}/room/fastify`);
  expect(headers.get('access-control-expose-headers')).toContain('x-own');
});

test('below a mount that rewrites the URL, identify gets what middleware has added', async () => {
  const identify = (_: Request, incoming: IncomingMessage & { user: string }) => ({ id: incoming.user });
  const { api } = exposeApp(app, { identify });
  const url = await listen((incoming, outgoing) => {
    Object.assign(incoming, {
      user: 'ada',
      originalUrl: incoming.url,
      url: incoming.url?.slice('/api'.length),
    });
    void api.listener(incoming, outgoing.setHeader('set-cookie', 'a=1'));
  });
  await expectServed(url, 'mounted');
  expect((await fetch(`${url}/room/mounted`)).headers.get('set-cookie')).toBe('a=1');
  const response = await api.fetch(new Request(`${url}/room/mounted`), { user: 'ada' });
  expect(await response.json()).toEqual(['ada: a']);
});

test('behind a parser of bodies, the answer is 500, and onError says why', async () => {
  const { api, errors } = exposeApp(app);
  const url = await listen((incoming, outgoing) =>
    text(incoming).then(() => api.listener(incoming, outgoing)),
  );
  expect(await callerOf(fetch, url).post('room/parsed/keep', 1)).toMatchObject(
    problem(500, 'ERR_COMMAND_FAILED'),
  );
  expect(errors).toMatchObject([{ message: expect.stringContaining('mount the handler before any parser') }]);
});

test.each([
  ['TRACE /api/room/a', 405],
  ['HEAD /api/room/a', 405],
  ['OPTIONS *', 404],
  ['GET //api/room/a', 404],
  ['GET /apiary/room/a', 404],
  ['GET http://app/api/room/a?query', 200],
  ['GET /api/room/a/../staff', 403],
])('%s gets %i', async (line, status) => {
  const url = await listen(exposeApp(app).api.listener);
  expect(await statusOf(open(url, headOf(line, 0)))).toBe(status);
});

test('after a body that is too large, the connection serves the next request', async () => {
  const url = await listen(exposeApp(app).api.listener);
  const head = headOf('POST /api/room/a/keep', 0).replace('Content-Length: 0', 'Transfer-Encoding: chunked');
  const next = 'GET /api/room/none HTTP/1.1\r\nHost: app\r\nUser: ada\r\nConnection: close\r\n\r\n';
  const socket = open(url, head, `400000\r\n${' '.repeat(0x400000)}\r\n0\r\n\r\n${next}`);
  expect((await text(socket)).match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 413', 'HTTP/1.1 200']);
});

test('a client that leaves aborts the signal of its request, and holds no watch', async () => {
  const identified: Request[] = [];
  const identify = async (request: Request) => {
    identified.push(request);
    await once(request.signal, 'abort');
    return { id: 'ada' };
  };
  const { api, errors } = exposeApp(app, { identify });
  const [served, watches] = [[] as Promise<void>[], spyOnWatches(app)];
  const url = await listen((incoming, outgoing) => served.push(api.listener(incoming, outgoing)));
  const body = '{"topics":["room/left"]}';
  const sockets = [body, '{'].map((sent) => open(url, headOf('POST /api/watch', body.length), sent));
  await expect.poll(() => identified.length, soon).toBe(2);
  for (const socket of sockets) socket.destroy();
  await Promise.all(served);
  expect([watches.mock.calls, errors]).toEqual([[], []]);
});

test('over HTTP/2, a stream that the client cancels ends its watch', async () => {
  const { api } = exposeApp(app);
  const served: Promise<void>[] = [];
  const server = http2.createServer((...given) => served.push(Reflect.apply(api.listener, undefined, given)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const session = http2.connect(`http://127.0.0.1:${Object(server.address()).port}`);
  onTestFinished(() => session.close(() => server.close()));
  const watches = spyOnWatches(app);
  const headers = {
    ':method': 'POST',
    ':path': '/api/watch',
    'content-type': 'application/json',
    user: 'ada',
  };
  const stream = session.request(headers).end('{"topics":["room/http2"]}').resume();
  await expect.poll(() => watches.mock.calls.length, soon).toBe(1);
  stream.close(http2.constants.NGHTTP2_CANCEL);
  await expect.poll(() => watches.mock.calls[0]?.[1].aborted, soon).toBe(true);
  await Promise.all(served);
});

test('a client that stops reading costs bounded memory, and loses its connection after a minute', async () => {
  let changes = 0;
  const view = () => `${++changes}`.padEnd(2 ** 21);
  const api = expose(app, {
    path: '/api',
    identify: () => ({ id: 'ada' }),
    actors: { room: { allow: () => true, view } },
  });
  const [reads, timers] = [vi.spyOn(rooms, 'read'), vi.spyOn(systemClock, 'after')];
  let served: Promise<void> | undefined;
  const url = await listen((incoming, outgoing) => (served = api.listener(incoming, outgoing)));
  const body = '{"topics":["room/stalled"]}';
  const socket = open(url, headOf('POST /api/watch', body.length), body).pause();
  onTestFinished(() => void socket.destroy());
  while (reads.mock.calls.length < 20) await rooms.at('stalled').keep(performance.now());
  // The buffers of the two sockets take some views.
  expect(changes).toBeGreaterThan(0);
  expect(changes).toBeLessThan(12);
  timers.mock.calls.findLast(([ms, run]) => ms === 60_000 && String(run).includes('destroy'))?.[1]();
  await served;
}, 30_000);

test('random requests get the headers of a 2xx or 4xx answer at once, within a cap on memory', async () => {
  const { api, errors } = exposeApp(app);
  const url = await listen(api.listener);
  const mostly = <Value>(usual: fc.Arbitrary<Value>, rare: fc.Arbitrary<Value>) =>
    fc.oneof({ arbitrary: usual, weight: 9 }, rare);
  const anyText = fc.oneof(fc.string(), fc.string({ unit: 'binary' }));
  const anySegment = fc.oneof(
    anyText.map(encodeURIComponent),
    fc.stringMatching(/^[!-~]{0,12}$/),
    fc.constantFrom(
      '',
      '..',
      '%2e',
      '%2F',
      '%00',
      '%ED%A0%80',
      '__proto__',
      'constructor',
      'view',
      'x'.repeat(2_000),
    ),
  );
  const id = mostly(fc.constantFrom('a', 'b', 'staff'), anySegment);
  const topic = fc
    .tuple(mostly(fc.constantFrom('room', 'report'), anySegment), id)
    .map((parts) => parts.join('/'));
  const json = fc.oneof(fc.jsonValue({ stringUnit: 'binary' }), anyText, fc.integer(), fc.boolean());
  const anyBody = fc.oneof(
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    fc
      .tuple(fc.constantFrom('[', '{"a":', '"\\ud800', '1e9', ' ', '[[],'), fc.nat(100_000))
      .map(([part, count]) => Buffer.from(part.repeat(count))),
  );
  const bodyOf = (value: fc.Arbitrary<unknown>) =>
    mostly<Buffer>(
      value.map((one) => Buffer.from(JSON.stringify(one))),
      anyBody,
    );
  const methods = ['room/@/post', 'room/@/keep', 'report/@/start', 'report/@/approve', 'report/@/say'];
  const call = fc.tuple(fc.constantFrom(...methods), id).map(([path, id]) => path.replace('@', () => id));
  const anyPath = fc.array(anySegment, { maxLength: 4 }).map((parts) => parts.join('/'));
  const topics = fc.array(mostly(topic, anyText));
  const request = fc.oneof(
    fc.tuple(fc.constant('POST'), mostly(call, anyPath), bodyOf(json)),
    fc.tuple(
      fc.constant('POST'),
      fc.constant('watch'),
      bodyOf(fc.record({ topics, streamMs: mostly<unknown>(fc.nat(), json) })),
    ),
    fc.tuple(
      mostly(fc.constant('GET'), fc.constantFrom('PUT', 'TRACE', 'HEAD', 'OPTIONS', 'POST')),
      topic,
      bodyOf(json),
    ),
  );
  const names = ['Idempotency-Key', 'Prefer', 'Cookie', 'Set-Cookie', 'Origin', 'Content-Encoding', 'User'];
  const value = fc.oneof(
    fc.stringMatching(/^[\t -~\x80-\xff]{0,300}$/),
    fc.constantFrom('k', '"', '""', 'wait=0', 'wait=-1'),
  );
  const headers = fc.array(fc.tuple(fc.constantFrom(...names), value), { maxLength: 3 });

  const [statuses, bytesBefore] = [new Set<number>(), heapBytes()];
  const property = fc.asyncProperty(request, headers, async ([method, path, body], headers) => {
    const head = [headOf(`${method} /api/${path}`, body.length), ...headers.map((one) => one.join(': '))];
    const status = await statusOf(open(url, head.join('\r\n'), body));
    statuses.add(status);
    expect([String(status), errors]).toEqual([expect.stringMatching(/^[24]/), []]);
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    expect(heapUsed + arrayBuffers - bytesBefore).toBeLessThan(200e6);
  });
  await fc.assert(property, { numRuns: 1_000 });
  expect([...statuses]).toEqual(expect.arrayContaining([200, 400, 403, 404, 405, 409, 413]));
  expect(heapBytes() - bytesBefore).toBeLessThan(20e6);
});
