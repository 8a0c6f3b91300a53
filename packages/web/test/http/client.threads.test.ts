// @module-tag slow
/** The client against the real handler, with a network between them that the tests control. */
import { type ConnectOptions, connect, RequestError, type Snapshot, type Store } from '@quorate/web/browser';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type Api, base, exposeApp, type Fetch, soon, startApp } from './app.ts';
import { Banned } from './room.mjs';

const app = await startApp();
afterAll(() => app.cluster.stop());
const { rooms } = app;
const { api, post } = exposeApp(app);

function clientOf(fetch: Fetch = api.fetch, options: ConnectOptions = {}) {
  const requests: Request[] = [];
  const noting: Fetch = (request) => fetch(requests[requests.push(request) - 1] ?? request);
  const client = connect<Api>(`${base}/`, { headers: () => ({ user: 'ada' }), fetch: noting, ...options });
  return { client, requests, openStreams: () => requests.filter(({ signal }) => !signal.aborted).length };
}

/** Each of the first requests gets the next of these networks, and the later ones arrive. */
const atFirst =
  (...networks: Fetch[]): Fetch =>
  (request) =>
    (networks.shift() ?? api.fetch)(request);
const loseAnswer: Fetch = (request) => api.fetch(request).then(() => Promise.reject(new TypeError('reset')));
const silence: Fetch = () => new Promise(() => {});
const proxy = (status: number) => async () => new Response('<html>', { status });

function follow<View>(store: Store<View>) {
  const seen: Snapshot<View>[] = [];
  const leave = store.subscribe((snapshot) => seen.push(snapshot));
  onTestFinished(leave);
  return {
    seen,
    leave,
    until: (wanted: object) => expect.poll(store.getSnapshot, soon).toMatchObject(wanted),
  };
}

describe('calls', () => {
  test.each([
    ['a lost answer', loseAnswer],
    ['silence', silence],
    ['the 500 of a proxy', proxy(500)],
    ['its 502', proxy(502)],
    ['a login page', proxy(200)],
  ])('after %s, a call counts once and is not overtaken', async (id, network) => {
    const { client } = clientOf(atFirst(network), { silenceMs: network === silence ? 300 : undefined });
    expect(await Promise.all(['a', 'b'].map((text) => client.room.at(id).post(text)))).toEqual([1, 2]);
    expect(await client.room.get(id)).toEqual(['ada: a', 'ada: b']);
  });

  test('a rejection and a 500 are not repeated', async () => {
    await rooms.at('banned').ban(['ada']);
    const { client, requests } = clientOf();
    const room = client.room.at('banned');
    const [banned, failed] = await Promise.all(
      [room.post('a'), room.fail('a')].map((one) => one.catch((e) => e)),
    );
    expect(banned).toBeInstanceOf(RequestError);
    expect(banned).toMatchObject({ status: 422, mayHaveTakenEffect: false });
    expect(Banned.from(banned)).toEqual({
      code: 'BANNED',
      message: 'You are banned.',
      details: { author: 'ada' },
    });
    expect(failed).toMatchObject({ status: 500, code: 'ERR_COMMAND_FAILED', mayHaveTakenEffect: true });
    expect(requests).toHaveLength(2);
  });

  const problem = (status: number, code: string) => async () =>
    Response.json({ status, code }, { status, headers: { 'content-type': 'application/problem+json' } });

  test.each([
    ['a lost answer', true, loseAnswer],
    ["the handler's 504", true, problem(504, 'ERR_OUTCOME_UNKNOWN')],
    ["a gateway's 503", true, problem(503, 'upstream')],
    ["the handler's 503", false, problem(503, 'ERR_UPGRADE_PENDING')],
  ])('after %s, mayHaveTakenEffect of a later refusal is %s', async (_, mayHaveTakenEffect, network) => {
    const { client } = clientOf(atFirst(network));
    await expect(client.room.at('staff').post('a')).rejects.toMatchObject({
      status: 403,
      mayHaveTakenEffect,
    });
  });

  test('a deadline or a signal ends a call, and one that waited for its turn was not sent', async () => {
    const { client, requests } = clientOf(silence);
    const ending = new AbortController();
    const first = client.room.at('a', { signal: ending.signal }).post('a');
    const second = client.room.at('a', { timeoutMs: 20 }).post('b');
    await expect(second).rejects.toMatchObject({ status: 0, mayHaveTakenEffect: false });
    ending.abort('left');
    await expect(first).rejects.toMatchObject({ status: 0, mayHaveTakenEffect: true, cause: 'left' });
    expect(requests.map(({ signal }) => signal.aborted)).toEqual([true]);
  });

  test('a key of printable ASCII is sent unchanged, and any other still works', async () => {
    const { client } = clientOf();
    await post('room/key/post', 'a', { 'idempotency-key': 'order:17 %/' });
    const results = ['order:17 %/', 'clé\n', 'clé\n', 'order:17 %/ '].map((idempotencyKey) =>
      client.room.at('key', { idempotencyKey }).post('a'),
    );
    expect(await Promise.all(results)).toEqual([1, 2, 2, 3]);
  });

  test('different keys stay different in the header', async () => {
    const { client } = clientOf();
    const results = ['é', '%C3%A9', '%25C3%25A9', 'k', '"k"', '%22k"'].map((idempotencyKey) =>
      client.room.at('escapes', { idempotencyKey }).post('a'),
    );
    expect(await Promise.all(results)).toEqual([1, 2, 3, 4, 5, 6]);
  });

  test('what cannot work fails at once, and probes are no requests', async () => {
    const { client, requests } = clientOf();
    for (const id of ['', '.', '..']) {
      await expect(client.room.at(id).post('a')).rejects.toThrow(TypeError);
      expect(() => client.room.watch(id)).toThrow(TypeError);
    }
    await expect(client.room.at('a', { timeoutMs: 1 / 0 }).post('a')).rejects.toThrow(RangeError);
    await expect(connect<Api>('/api').room.get('a')).rejects.toThrow(TypeError);
    expect(() => connect('/api', Object({ headers: { user: 'ada' } }))).toThrow('headers must be a function');
    expect(JSON.stringify([await client, await client.room.at('a')])).toBe('[{},{}]');
    expect(requests).toEqual([]);
  });
});

test('$reset ends the calls and drops the views of the former user', async () => {
  let user = 'boss';
  let isDown = false;
  const network: Fetch = (request) => (isDown ? silence : api.fetch)(request);
  const { client } = clientOf(network, { headers: async () => ({ user }) });
  await client.room.at('staff-room').post('a');
  const store = client.room.watch('staff-room');
  const { until } = follow(store);
  await until({ view: ['boss: a'] });

  isDown = true;
  const calls = ['a', 'b'].map((text) => client.room.at('reset').post(text));
  [user, isDown] = ['ada', false];
  client.$reset();
  expect(store.getSnapshot()).toEqual({ view: undefined, status: 'connecting' });
  for (const call of calls) await expect(call).rejects.toBeInstanceOf(RequestError);
  await until({ view: undefined, status: 'failed', error: { status: 403 } });
  expect(await rooms.get('reset')).toBeUndefined();
  await expect(store.until(() => true)).rejects.toMatchObject({ status: 403 });

  user = 'boss';
  client.$reconnect();
  await until({ view: ['boss: a'], status: 'live' });
});

describe('stores', () => {
  test('all share one stream, only those beyond 200 fail, and the last to leave ends it', async () => {
    const { client, requests, openStreams } = clientOf();
    const stores = Array.from({ length: 201 }, (_, at) => follow(client.room.watch(`many-${at}`)));
    await stores[199]?.until({ view: null, status: 'live' });
    await stores[200]?.until({ status: 'failed' });
    expect(requests).toHaveLength(1);
    stores[0]?.leave();
    await stores[200]?.until({ status: 'live' });
    expect([requests.length, openStreams(), stores[1]?.seen.length]).toEqual([2, 1, 2]);
    for (const { leave } of stores) leave();
    await expect.poll(openStreams, soon).toBe(0);
  });

  test('a renewal renders nothing, a 500 keeps the view, and a revoked right takes it', async () => {
    let identify = (): { id: string } | undefined => ({ id: 'ada' });
    const { client, requests } = clientOf(
      exposeApp(app, { streamMs: 1_000, identify: () => identify() }).api.fetch,
    );
    const { seen, until } = follow(client.room.watch('renewed'));
    await expect.poll(() => requests.length, soon).toBe(2);
    await client.room.at('renewed').post('a');
    await until({ view: ['ada: a'] });
    expect(seen.map(({ view }) => view)).toEqual([undefined, null, ['ada: a']]);
    identify = () => JSON.parse('');
    await until({ view: ['ada: a'], status: 'connecting' });
    identify = () => undefined;
    await until({ view: undefined, status: 'failed', error: { status: 401 } });
  });

  test('a view never goes back when the client changes between instances', async () => {
    const instances = [api, exposeApp(app).api];
    const { client, requests } = clientOf((request) =>
      (instances[requests.length % 2] ?? api).fetch(request),
    );
    const { seen, until } = follow(client.room.watch('moving'));
    for (let count = 1; count <= 15; count++) {
      await Promise.all([
        rooms.at('moving').post('eve', 'a'),
        client.room.watch('moving').until((lines) => lines?.length === count),
      ]);
      client.$reconnect();
    }
    await until({ view: { length: 15 } });
    const lengths = seen.map(({ view }) => view?.length ?? 0);
    expect(lengths).toEqual(lengths.toSorted((one, other) => one - other));
  });

  test('a hidden tab has no stream, unless it asks for one', async () => {
    const document = Object.assign(new EventTarget(), { hidden: false });
    vi.stubGlobal('document', document);
    onTestFinished(() => void vi.unstubAllGlobals());
    const setHidden = (hidden: boolean) =>
      Object.assign(document, { hidden }).dispatchEvent(new Event('visibilitychange'));
    const [usual, keeping] = [clientOf(), clientOf(api.fetch, { whileHidden: true })];
    const [store, kept] = [usual, keeping].map(({ client }) => follow(client.room.watch('tab')));
    await store?.until({ status: 'live' });
    setHidden(true);
    await rooms.at('tab').post('eve', 'a');
    await kept?.until({ view: ['eve: a'] });
    await store?.until({ view: null, status: 'connecting' });
    expect(usual.openStreams()).toBe(0);
    setHidden(false);
    await store?.until({ view: ['eve: a'], status: 'live' });
  });

  test('behind a proxy that buffers, a client that has heard nothing gets views from short streams', async () => {
    const buffering: Fetch = async (request) => {
      const response = await api.fetch(request);
      return new Response(await response.text(), response);
    };
    const { client } = clientOf(
      atFirst(() => Promise.reject(new TypeError('timeout')), buffering, buffering),
    );
    await follow(client.room.watch('buffered')).until({ view: null, status: 'live' });
  });

  test('unknown events and fields are ignored, wherever the bytes are split', async () => {
    const events = [
      'event: later\ndata: {"topic":"room/a","view":"\u2028event: view\u2028"}',
      'event: view\ndata: {"topic":"room/other","view":[]}',
      'id: 1\nevent: view\ndata: {"topic":"room/a","view":["é\u2028"],"later":1}',
    ];
    const start = (body: ReadableStreamDefaultController<Uint8Array>) => {
      for (const byte of Buffer.from(`${events.join('\n\n')}\n\n`)) body.enqueue(Uint8Array.of(byte));
    };
    const headers = { 'content-type': 'text/event-stream' };
    const { client } = clientOf(async () => new Response(new ReadableStream({ start }), { headers }));
    expect(await client.room.watch('a').until(() => true)).toEqual(['é\u2028']);
  });

  test('until ends with its signal or the error of its test, and leaves no stream', async () => {
    const { client, openStreams } = clientOf();
    const store = client.room.watch('until');
    await expect(store.until(() => JSON.parse(''))).rejects.toThrow(SyntaxError);
    await expect(store.until(() => false, AbortSignal.abort('left'))).rejects.toBe('left');
    await expect.poll(openStreams, soon).toBe(0);
  });
});
