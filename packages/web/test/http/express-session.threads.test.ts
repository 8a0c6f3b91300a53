// @module-tag slow
/** Streams and waits behind express-session, while other requests change or end their session. */
import { once } from 'node:events';
import { promisify } from 'node:util';
import session from 'express-session';
import { afterAll, describe, expect, test, vi } from 'vitest';
import { callerOf, eventsOf, exposeApp, listen, soon, startApp } from './app.ts';

const app = await startApp();
afterAll(() => app.cluster.stop());

interface Stored {
  user?: string;
  theme?: string;
  seen?: number;
}

/** Ada is logged in, and each of her requests writes to her session. */
async function logIn({ hasTouch }: { hasTouch: boolean }) {
  const store = new session.MemoryStore();
  if (!hasTouch) Object.assign(store, { touch: undefined });
  const cookie = { maxAge: 3_600_000 };
  const sessions = session({
    secret: 's',
    resave: true,
    saveUninitialized: false,
    rolling: true,
    cookie,
    store,
  });
  const identify = vi.fn((_: Request, { session }: { session: Stored }) => {
    session.seen = (session.seen ?? 0) + 1;
    return session.user ? { id: session.user } : undefined;
  });
  const { api } = exposeApp(app, { identify });
  const served: Promise<unknown>[] = [];
  let id = '';
  const url = await listen((incoming, outgoing) =>
    Reflect.apply(sessions, undefined, [
      incoming,
      outgoing,
      () => {
        if (incoming.url !== '/api/login')
          return served.push(api.listener(incoming, outgoing), once(outgoing, 'close'));
        id = Object(incoming).sessionID;
        Object(incoming).session.user = 'ada';
        return outgoing.end();
      },
    ]),
  );
  const login = await fetch(`${url}/login`);
  await login.text();
  const headers = { cookie: String(login.headers.get('set-cookie')).split(';')[0] ?? '' };
  const { send, post } = callerOf(fetch, url);
  const read = promisify(store.get.bind(store, id));

  /** @returns a function that ends the stream, and waits until the server has done so too */
  async function watch(): Promise<() => Promise<unknown>> {
    const stream = eventsOf(await send('watch', { body: '{"topics":["room/a"]}', headers }));
    expect(await stream.next()).toMatchObject({ event: 'view' });
    return () => Promise.all([stream.close(), ...served]);
  }

  return { store, id, identify, headers, send, post, read, watch };
}

describe.each([{ hasTouch: true }, { hasTouch: false }])(
  'with a store that has touch: $hasTouch',
  (options) => {
    test('the end of a stream does not undo a logout', async () => {
      const { store, id, read, watch } = await logIn(options);
      const end = await watch();
      store.destroy(id);
      await end();
      expect(await read()).toBeUndefined();
    });

    test('the end of a stream prolongs the session, and keeps what others have saved', async () => {
      const { store, id, read, watch } = await logIn(options);
      const end = await watch();
      const stored = Object(await read());
      const expires = new Date(Date.now() + 60_000);
      store.set(id, { ...stored, theme: 'dark', cookie: { ...stored.cookie, expires } });
      await end();
      const { theme, cookie } = Object(await read());
      expect(theme).toBe('dark');
      expect(Date.parse(cookie.expires) - Date.now()).toBeGreaterThan(3_000_000);
    });

    test('the end of a wait brings back neither the session nor its cookie', async () => {
      const { store, id, identify, headers, send, read } = await logIn(options);
      const run = app.reports.at(id);
      await run.start({ owner: 'ada', cents: 1 });
      const waiting = send(`report/${id}`, { headers: { ...headers, prefer: 'wait=30' } });
      await expect.poll(() => identify.mock.calls.length, soon).toBe(1);
      store.destroy(id);
      await run.cancel();
      const response = await waiting;
      await response.text();
      expect([response.status, response.headers.get('set-cookie'), await read()]).toEqual([
        200,
        null,
        undefined,
      ]);
    });

    test('a call saves what identify has written', async () => {
      const { headers, post, read } = await logIn(options);
      await post('room/b/keep', 1, headers);
      expect(await read()).toMatchObject({ seen: 1 });
    });
  },
);

test('a logout between the last read of the session and the end of a stream holds', async () => {
  const { store, id, read, watch } = await logIn({ hasTouch: true });
  const end = await watch();
  const get = store.get.bind(store);
  vi.spyOn(store, 'get').mockImplementationOnce((_, done) => {
    get(id, done);
    store.destroy(id);
  });
  await end();
  expect(await read()).toBeUndefined();
});

test.each([true, false])(
  'a stream saves a new session if saveUninitialized is %s',
  async (saveUninitialized) => {
    const store = new session.MemoryStore();
    const sessions = session({ secret: 's', resave: false, saveUninitialized, store });
    const identify = (_: Request, { sessionID }: { sessionID: string }) => ({ id: sessionID });
    const { api } = exposeApp(app, { identify });
    const url = await listen((incoming, outgoing) =>
      Reflect.apply(sessions, undefined, [incoming, outgoing, () => api.listener(incoming, outgoing)]),
    );
    const { send } = callerOf(fetch, url);
    const watch = (cookie: string) => send('watch', { body: '{"topics":["room/a"]}', headers: { cookie } });
    const first = await watch('');
    const second = await watch(String(first.headers.get('set-cookie')).split(';')[0] ?? '');
    const marks = new Set([first, second].map(({ headers }) => headers.get('quorate-caller')));
    expect([marks.size, await promisify(store.length.bind(store))()]).toEqual(
      saveUninitialized ? [1, 1] : [2, 0],
    );
    await Promise.all([first.body?.cancel(), second.body?.cancel()]);
  },
);
