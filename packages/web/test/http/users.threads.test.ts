// @module-tag slow
/** What belongs to one user stays with that user, and the client is told the truth about each call. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { type ConnectOptions, connect } from '@quorate/web/browser';
import { type Access, expose, withArgs } from '@quorate/web/http';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { type Api, base, callerOf, exposeApp, type Fetch, listen, soon, startApp } from './app.ts';
import { Banned } from './room.mjs';

const app = await startApp();
afterAll(() => app.cluster.stop());
const { rooms } = app;
const { api, get } = exposeApp(app);
const linesOf = async (id: string) => (await get(`room/${id}`, { user: 'boss' }))[1];
const clientOf = (fetch: Fetch, options: ConnectOptions = {}) =>
  connect<Api>(base, { headers: () => ({ user: 'ada' }), fetch, ...options });
const lose = (answer: Promise<Response>) => answer.then(() => Promise.reject(new TypeError('reset')));

function inPage(hidden = false) {
  const document = Object.assign(new EventTarget(), { hidden });
  vi.stubGlobal('document', document);
  onTestFinished(() => void vi.unstubAllGlobals());
  return document;
}

function inWorker() {
  vi.stubGlobal('importScripts', () => {});
  onTestFinished(() => void vi.unstubAllGlobals());
}

/** An `allow` whose first answer waits for `release`. */
function slowAtFirst(later = true) {
  const gate = { release: undefined as (() => void) | undefined };
  const allow = () =>
    gate.release
      ? later
      : new Promise<boolean>((resolve) => Object.assign(gate, { release: () => resolve(true) }));
  return {
    gate,
    asked: () => expect.poll(() => gate.release, soon).toBeDefined(),
    ...exposeApp(app, { allow }),
  };
}

describe('a call belongs to its author', () => {
  test.each([
    ['page', inPage],
    ['worker', inWorker],
  ])(
    'after a change of the user, no repeated or queued call of a %s counts for the new one',
    async (id, enter) => {
      enter();
      let user = 'ada';
      const network: Fetch = (request) => {
        if (request.method === 'GET' || user !== 'ada') return api.fetch(request);
        user = 'alan';
        return lose(api.fetch(request));
      };
      const client = clientOf(network, { headers: () => ({ user }) });
      await client.room.get(id);
      const outcomes = ['a', 'b'].map((text) =>
        client.room
          .at(id)
          .post(text)
          .catch((error) => error),
      );
      expect(await Promise.all(outcomes)).toMatchObject([
        { status: 412, mayHaveTakenEffect: true },
        { status: 412, mayHaveTakenEffect: false },
      ]);
      await client.room.at(id).post('c');
      expect(await linesOf(id)).toEqual(['ada: a', 'alan: c']);
    },
  );

  test('a visitor who has signed up in another tab can make several calls at once', async () => {
    inPage();
    let user = 'visitor';
    const room = clientOf(api.fetch, { headers: () => ({ user }) }).room.at('signup');
    await room.post('a');
    user = 'ada';
    expect(await Promise.all([room.post('b'), room.post('c')])).toEqual([2, 3]);
  });

  test('behind a gateway that hides the mark, calls are repeated without one', async () => {
    inPage();
    const urls: string[] = [];
    const gateway: Fetch = async (request) => {
      const response = await api.fetch(request);
      response.headers.delete('quorate-caller');
      return urls.push(request.url) === 2 ? new Response('', { status: 502 }) : response;
    };
    const room = clientOf(gateway).room.at('gateway');
    expect(await Promise.all([room.post('a'), room.post('b')])).toEqual([1, 2]);
    expect(urls).toEqual(Array(3).fill(`${base}/room/gateway/post`));
  });
});

describe('a client that the requests of a server share', () => {
  const current = new AsyncLocalStorage<string>();
  const client = clientOf(api.fetch, { headers: () => ({ user: String(current.getStore()) }) });

  test('serves each call and each until as its own user', async () => {
    const users = ['boss', 'ada', 'boss'];
    await Promise.all(users.map((user) => current.run(user, () => client.room.at('shared').post('a'))));
    expect(await linesOf('shared')).toEqual(['boss: a', 'ada: a', 'boss: a']);
    await rooms.at('staff-shared').post('eve', 'a');
    const wait = () =>
      client.room
        .watch('staff-shared')
        .until(Boolean)
        .catch(({ status }) => status);
    expect(await Promise.all(users.map((user) => current.run(user, wait)))).toEqual([
      ['eve: a'],
      403,
      ['eve: a'],
    ]);
  });

  test('$reset ends each until, and its stream', async () => {
    const requests: Request[] = [];
    const own = clientOf((request) => api.fetch(requests[requests.push(request) - 1] ?? request));
    const waiting = own.room.watch('never').until(Boolean);
    await expect.poll(() => requests.length, soon).toBe(1);
    own.$reset();
    await expect(waiting).rejects.toMatchObject({ status: 0 });
    await expect.poll(() => requests.map(({ signal }) => signal.aborted), soon).toEqual([true]);
  });
});

test.each(['visible', 'hidden'])('$reset in one tab drops the views of a %s one', async (state) => {
  const document = inPage();
  let user = 'boss';
  const tab = () => clientOf(api.fetch, { headers: () => ({ user }) });
  await rooms.at('staff-tabs').post('eve', 'a');
  const store = tab().room.watch('staff-tabs');
  onTestFinished(store.subscribe(() => {}));
  await store.until(Boolean);
  if (state === 'hidden')
    Object.assign(document, { hidden: true }).dispatchEvent(new Event('visibilitychange'));
  user = 'ada';
  tab().$reset();
  await expect.poll(() => store.getSnapshot().view, soon).toBeUndefined();
});

describe('"not sent" is true', () => {
  /** As Chromium does when a reused connection breaks, it sends each request again without telling the page. */
  const twice =
    (fetch: Fetch): Fetch =>
    async (request) => {
      await fetch(request.clone());
      return fetch(request);
    };
  const isNew = async ({ id }: Access) => (await rooms.get(id)) === undefined;

  test('if the first attempt has caused the refusal of allow', async () => {
    const client = clientOf(twice(exposeApp(app, { allow: isNew }).api.fetch));
    const post = () => client.room.at('left').post('a');
    await expect(post()).rejects.toMatchObject({ status: 403, mayHaveTakenEffect: true });
    await expect(post()).rejects.toMatchObject({ status: 403, mayHaveTakenEffect: false });
  });

  test('if withArgs rejects the repetition, or gives it other arguments', async () => {
    let count = 0;
    const keep = withArgs(z.boolean(), async (rejects, access) => {
      if (rejects && !(await isNew(access))) throw new Banned('It is taken.', { author: 'ada' });
      return [++count];
    });
    const own = expose(app, {
      path: '/api',
      identify: () => ({ id: 'ada' }),
      actors: { room: { allow: () => true, methods: { keep }, rejections: [Banned] } },
      workflows: {
        report: { allow: () => true, start: withArgs(true, () => [{ owner: 'ada', cents: ++count }]) },
      },
    });
    const client = connect<typeof own>(base, { fetch: twice(own.fetch) });
    const room = client.room.at('args');
    await expect(room.keep(true)).rejects.toMatchObject({ code: 'BANNED', mayHaveTakenEffect: true });
    await expect(room.keep(true)).rejects.toMatchObject({ code: 'BANNED', mayHaveTakenEffect: false });
    await expect(room.keep(false)).rejects.toMatchObject({ code: 'ERR_CONFLICT', mayHaveTakenEffect: true });
    await expect(client.report.at('args').start()).rejects.toMatchObject({
      status: 409,
      mayHaveTakenEffect: true,
    });
  });

  test('for the start of a run', async () => {
    const client = clientOf(twice(exposeApp(app, { allow: (access) => !Object(access).run }).api.fetch));
    const start = () => client.report.at('twice').start(5);
    await expect(start()).rejects.toMatchObject({ status: 403, mayHaveTakenEffect: true });
    await expect(start()).rejects.toMatchObject({ status: 403, mayHaveTakenEffect: false });
  });

  test('while the first attempt still waits for allow', async () => {
    const { gate, asked, post } = slowAtFirst(false);
    const attempt = () => post('room/twin/post', 'a', { 'idempotency-key': 'k' });
    const first = attempt();
    await asked();
    expect(await attempt()).toMatchObject([403, { mayHaveTakenEffect: true }]);
    gate.release?.();
    expect(await first).toEqual([200, 1]);
  });

  test('if a form is submitted again with its key, until that has a result', async () => {
    let network: Fetch = (request) => lose(api.fetch(request));
    const submit = (id: string) =>
      client.room
        .at(id, { idempotencyKey: 'form', timeoutMs: 100 })
        .post('a')
        .catch((error) => error);
    const client = clientOf((request) => network(request));
    const unknownCaller: Fetch = async () => new Response('', { status: 401 });
    await submit('form');
    network = unknownCaller;
    expect([await submit('form'), await submit('other')]).toMatchObject([
      { status: 401, mayHaveTakenEffect: true },
      { status: 401, mayHaveTakenEffect: false },
    ]);
    network = api.fetch;
    expect(await client.room.at('form', { idempotencyKey: 'form' }).post('a')).toBe(1);
    network = unknownCaller;
    expect(await submit('form')).toMatchObject({ mayHaveTakenEffect: false });
  });

  test('the look-up creates no actor, takes no key and warns of nothing', async () => {
    const warned = vi.fn();
    app.cluster.on('warning', warned);
    const attempt = (allow: boolean) =>
      exposeApp(app, { allow: () => allow }).post('room/probed/post', 'a', { 'idempotency-key': 'k' });
    const [status, problem] = await attempt(false);
    expect([status, Object(problem).mayHaveTakenEffect, await rooms.get('probed')]).toEqual([
      403,
      undefined,
      undefined,
    ]);
    expect(await attempt(true)).toEqual([200, 1]);
    expect(warned).not.toHaveBeenCalled();
  });
});

test.each([
  ['is dropped if a later one of its caller has overtaken it', 'ada', ['ada: later']],
  ['counts if only another caller has overtaken it', 'bob', ['bob: later', 'ada: first']],
])('a call whose client has left %s', async (_, user, lines) => {
  const { gate, asked, send, post } = slowAtFirst();
  const leaving = new AbortController();
  const first = send(`room/late-${user}/post`, { body: '"first"', signal: leaving.signal });
  await asked();
  leaving.abort();
  await post(`room/late-${user}/post`, 'later', { user });
  gate.release?.();
  await first;
  expect(await linesOf(`late-${user}`)).toEqual(lines);
});

test('a redirect to a login is no answer, and one to a moved API is, also without a mark', async () => {
  const url = await listen((incoming, outgoing) => {
    const [, first, ...rest] = String(incoming.url).split('/');
    if (first === 'login' || first === 'new')
      return void outgoing.setHeader('content-type', 'application/json').end('7');
    const location = first === 'moved' ? `/new/${rest.join('/')}` : '/login';
    outgoing.writeHead(first === 'moved' ? 308 : 302, { location }).end();
  });
  const at = (path: string) => connect<Api>(new URL(path, url).href).room;
  const briefly = { timeoutMs: 1_000 };
  const outcomes = await Promise.allSettled([
    at('/api').at('a', briefly).post('a'),
    at('/api').get('a', briefly),
  ]);
  expect(outcomes).toMatchObject(Array(2).fill({ reason: { status: 0 } }));
  expect(await at('/moved').at('a').post('a')).toBe(7);
});

describe('a refused topic', () => {
  function watching(allow: (access: Access) => boolean | Promise<boolean>) {
    inPage();
    const own = exposeApp(app, { allow }).api;
    const count = { streams: 0 };
    const client = clientOf((request) => {
      if (request.url.endsWith('/watch')) count.streams++;
      return own.fetch(request);
    });
    onTestFinished(client.room.watch('lobby').subscribe(() => {}));
    return { client, count };
  }

  test('is asked for again after a call, which may have earned the right', async () => {
    const { client } = watching(
      (access) => access.kind === 'room' || access.method === 'start' || !!Object(access).run,
    );
    const store = client.report.watch('earned');
    onTestFinished(store.subscribe(() => {}));
    await expect(store.until(Boolean)).rejects.toMatchObject({ status: 403 });
    await client.report.at('earned').start(5);
    expect(await store.until(Boolean)).toMatchObject({ cents: 5 });
  });

  test.each([
    [true, 'live'],
    [false, 'failed'],
  ])(
    'is asked for once more if a call has overtaken the refusal, and allow then says %s',
    async (isEarned, status) => {
      let asked = 0;
      const { client, count } = watching(async ({ id, method }) => {
        if (id === 'lobby' || method !== 'view') return true;
        const isMember = isEarned && asked > 0;
        asked++;
        await client.room.at('club').post('a');
        return isMember;
      });
      const statuses: string[] = [];
      onTestFinished(client.room.watch('club').subscribe((snapshot) => statuses.push(snapshot.status)));
      await expect.poll(() => statuses, soon).toEqual(['connecting', status]);
      expect(count.streams).toBe(2);
    },
  );

  test('is asked for again after a call of the next user, whatever the former one has tried', async () => {
    let isMember = false;
    const { client } = watching(({ id, method }) => id === 'lobby' || method !== 'view' || isMember);
    const store = client.room.watch('next');
    onTestFinished(store.subscribe(() => {}));
    const refusal = () => expect(store.until(Boolean)).rejects.toMatchObject({ status: 403 });
    await refusal();
    await client.room.at('next').post('a');
    await refusal();
    client.$reset();
    await refusal();
    isMember = true;
    await client.room.at('next').post('b');
    expect(await store.until(Boolean)).toHaveLength(2);
  });

  test('is asked for only once if the calls earn nothing', async () => {
    const { client, count } = watching(({ id, method }) => id === 'lobby' || method !== 'view');
    const store = client.room.watch('box');
    onTestFinished(store.subscribe(() => {}));
    for (let calls = 0; calls < 4; calls++) {
      await expect(store.until(Boolean)).rejects.toMatchObject({ status: 403 });
      await client.room.at('box').post('a');
    }
    expect(count.streams).toBe(2);
  });
});

test('an id may have slashes, also behind a proxy that decodes and normalizes the path', async () => {
  const proxy: Fetch = (request) => {
    const path = decodeURIComponent(new URL(request.url).pathname).replace(/\/+/g, '/');
    return api.fetch(new Request(new URL(path.split('/').map(encodeURIComponent).join('/'), base), request));
  };
  const client = clientOf(proxy);
  for (const id of ['team/../eve', 'a//b', 'a/b', 'a%2Fb', '/']) {
    expect(await client.room.at(id).post(id)).toBe(1);
    expect(await rooms.get(id)).toMatchObject({ last: 1 });
    expect([await client.room.get(id), await client.room.watch(id).until(Boolean)]).toEqual(
      Array(2).fill([`ada: ${id}`]),
    );
  }
  expect(await get('room/a%2Fb')).toEqual([200, ['ada: a/b']]);
  await expect(client.room.get('\uFEFFa%2Fb')).rejects.toMatchObject({ status: 400 });
});

test('a view gets the id, and a watch without an id requests nothing', async () => {
  const actors = { room: { allow: () => true, view: ({ id }: { id: string }) => id } };
  const own = expose(app, { path: '/api', identify: () => ({ id: 'ada' }), actors });
  await rooms.at('named').keep(1);
  expect(await callerOf(own.fetch).get('room/named')).toEqual([200, 'named']);

  const fetch = vi.fn(api.fetch);
  const client = clientOf(fetch);
  const [store, listener] = [client.room.watch(undefined), vi.fn()];
  onTestFinished(store.subscribe(listener));
  await client.room.watch('named').until(Boolean);
  expect(listener.mock.calls).toEqual([[{ view: undefined, status: 'connecting' }]]);
  expect([client.room.watch(null).getSnapshot() === store.getSnapshot(), fetch.mock.calls.length]).toEqual([
    true,
    1,
  ]);
  await expect(store.until(Boolean)).rejects.toThrow(TypeError);
});
