// @module-tag slow
/** The adapters under the real Keyv, express-session and `@fastify/session`. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import fastifyCookie from '@fastify/cookie';
import fastifySession from '@fastify/session';
import { Cluster } from '@quorate/cluster';
import { Kv } from '@quorate/services';
import { KeyvStore } from '@quorate/services/keyv';
import { expressSessionStore, fastifySessionStore, type SessionStore } from '@quorate/services/session';
import type { Request, Response } from 'express';
import session from 'express-session';
import Fastify from 'fastify';
import Keyv from 'keyv';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';

declare module 'express-session' {
  interface SessionData {
    visits: number;
  }
}

declare module 'fastify' {
  interface Session {
    visits?: number;
  }
}

const cluster = await Cluster.start({ nodes: 1, storage: 'memory' });
const kv = await Kv.open(cluster, { timeoutMs: 30_000 });
afterAll(() => cluster.stop());

const secret = 'a secret of more than thirty-two characters';
const hourMs = 3_600_000;

/** The lifetimes of the keys under `prefix` in whole hours, which no delay of a test changes. */
async function hoursLeft(prefix: string): Promise<(number | undefined)[]> {
  const hours = [];
  for await (const { expiresAtMs } of kv.list(prefix))
    hours.push(expiresAtMs && Math.round((expiresAtMs - Date.now()) / hourMs));
  return hours;
}

test('the cluster expires the entries of Keyv, and `clear` leaves other keys alone', async () => {
  const cache = new Keyv({ store: new KeyvStore(kv) });
  await cache.set('greeting', 'hello', 3_600_000);

  await cache.set('later', 1, 2 * hourMs + 0.5);
  await cache.set('never', 1, 1e15);
  await kv.put('keyv/keyv-other:key', 1);
  expect(await hoursLeft('keyv/keyv:')).toEqual(expect.arrayContaining([1, 2, undefined]));
  await cache.clear();
  expect([await kv.count('keyv/keyv:'), await kv.count('keyv/keyv-other:')]).toEqual([0, 1]);
});

test('a store that two namespaces share serves both, and refuses to clear or iterate', async () => {
  const store = new KeyvStore(kv, { prefix: 'shared/' });
  const users = new Keyv({ store, namespace: 'users' });
  const carts = new Keyv({ store, namespace: 'carts' });
  await Promise.all([users.set('1', 'ann'), carts.set('1', 'milk')]);
  const errors: unknown[] = [];
  users.on('error', (error: unknown) => errors.push(error));
  await users.clear();
  expect(errors).toMatchObject([{ message: expect.stringContaining('a KeyvStore of its own') }]);
  await expect(users.iterator?.(undefined).next()).rejects.toThrow('a KeyvStore of its own');
  expect([await users.get('1'), await carts.get('1')]).toEqual(['ann', 'milk']);
});

test('adapters that get a function follow it to the Kv that has replaced a stopped one', async () => {
  let current = await Kv.open(cluster);
  const openKv = async () => current;
  const cache = new Keyv({ store: new KeyvStore(openKv) });
  const sessions = fastifySessionStore(openKv, { prefix: 'reloaded/' });
  await cache.set('reloaded', 1);
  await promisify(sessions.set)('ann', {});
  await current.close();
  current = await Kv.open(cluster);
  expect([await cache.get('reloaded'), await promisify(sessions.get)('ann')]).toEqual([1, {}]);
  await cache.delete('reloaded');
});

/** Returns a function that requests a path with the cookie that the server has set last. */
function browserOf(origin: string): (path: string) => Promise<string> {
  let cookie = '';
  return async (path) => {
    const response = await fetch(origin + path, { headers: { cookie } });
    cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
    return response.text();
  };
}

test('express-session keeps, renews, regenerates and destroys a session', async () => {
  const sessions = session({
    secret,
    resave: false,
    saveUninitialized: false,
    store: expressSessionStore(session, kv),
  });

  const server = createServer((incoming, response) => {
    const request = incoming as Request;
    const respond = (error?: unknown): void => void response.end(String(error ?? request.session?.visits));
    sessions(request, response as Response, (error) => {
      if (request.url === '/login') return void request.session.regenerate(respond);
      if (request.url === '/logout') return void request.session.destroy(respond);
      if (request.url === '/remember') request.session.cookie.maxAge = 48 * hourMs;
      if (request.url === '/visit') request.session.visits = (request.session.visits ?? 0) + 1;
      respond(error);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());
  const get = browserOf(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);

  expect([await get('/visit'), await get('/visit'), await hoursLeft('sessions/')]).toEqual(['1', '2', [24]]);
  expect([await get('/remember'), await hoursLeft('sessions/')]).toEqual(['2', [48]]);
  await get('/login');
  expect([await get('/visit'), await kv.count('sessions/')]).toEqual(['1', 1]);
  expect([await get('/logout'), await kv.count('sessions/')]).toEqual(['undefined', 0]);
});

test('@fastify/session keeps and destroys a session', async () => {
  const app = Fastify();
  await app.register(fastifyCookie);
  await app.register(fastifySession, {
    secret,
    cookie: { secure: 'auto', maxAge: 3_600_000 },
    store: fastifySessionStore(kv),
  });

  app.get('/visit', async (request) => {
    request.session.visits = (request.session.visits ?? 0) + 1;
    return request.session.visits;
  });
  app.get('/logout', async (request) => request.session.destroy().then(() => 'done'));
  onTestFinished(() => app.close());
  const get = browserOf(await app.listen({ host: '127.0.0.1', port: 0 }));

  expect([await get('/visit'), await get('/visit'), await hoursLeft('sessions/')]).toEqual(['1', '2', [1]]);
  expect([await get('/logout'), await kv.count('sessions/')]).toEqual(['done', 0]);
});

describe('a session store', () => {
  const store = fastifySessionStore(kv, { prefix: 'own/' });
  const errorOf = (method: 'set' | 'touch', id: string, saved: object): Promise<unknown> =>
    new Promise((resolve) => store[method](id, saved, resolve));

  test.each([
    ['a logout', () => kv.delete('own/id'), undefined],
    ['a newer session', () => kv.put('own/id', '{"visits":2}'), '{"visits":2}'],
  ])('does not undo %s that comes during a touch', async (_, overtake, left) => {
    await errorOf('set', 'id', { visits: 1 });
    const entry = await kv.get('own/id');
    await overtake();
    using _stale = vi.spyOn(kv, 'get').mockResolvedValueOnce(entry);
    expect(await errorOf('touch', 'id', { visits: 1, cookie: {} })).toBeNull();
    expect((await kv.get('own/id'))?.value).toBe(left);
  });

  test('passes a failure to the callback', async () => {
    const error = await errorOf('set', 'large', { text: 'x'.repeat(2 ** 20) });
    expect(error).toMatchObject({ code: 'ERR_OPTION_INVALID' });
  });

  test('rejects an empty prefix, a lifetime of 0 and a missing library', () => {
    expect(() => new KeyvStore(kv, { prefix: '' })).toThrow('prefix');
    expect(() => fastifySessionStore(kv, { ttlMs: 0 })).toThrow('ttlMs');
    expect(() => expressSessionStore(kv as never, kv)).toThrow('the default export of express-session');
  });
});

test('a stored session keeps its expiry, and sessions are listed, counted and cleared', async () => {
  const store = fastifySessionStore(kv, { prefix: 'logins/' }) as Required<SessionStore>;
  const stored = { cookie: { expires: new Date(Date.now() + 720 * hourMs).toISOString() } };
  await promisify(store.set)('ann', stored);
  expect(await hoursLeft('logins/')).toEqual([720]);
  expect(await promisify(store.all)()).toEqual([{ ...stored, id: 'ann' }]);
  expect(await promisify(store.length)()).toBe(1);
  await promisify(store.clear)();
  expect(await kv.count('logins/')).toBe(0);
});

test('compareAndSet retries a conflict, and brings back no session that has ended or was regenerated', async () => {
  const store = fastifySessionStore(kv, { prefix: 'compared/' });
  const replace = (generation: string, fields: object = {}) =>
    promisify(store.compareAndSet)('id', generation, fields);
  await expect(replace('id')).rejects.toMatchObject({ code: 'ENOENT' });
  await promisify(store.set)('id', {});
  await Promise.all([replace('id'), replace('id'), replace('id')]);
  await replace('id', { __fastifySessionMetadata: { generation: 'next' } });
  await expect(replace('id')).rejects.toMatchObject({ code: 'ENOENT' });
  await replace('next', { visits: 1 });
  expect(await promisify(store.get)('id')).toEqual({ visits: 1 });
});
