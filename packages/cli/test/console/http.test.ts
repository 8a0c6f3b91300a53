/** Which requests the console's server answers. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import type { Action } from '../../src/console/page/messages.ts';
import { listen, type Site } from '../../src/console/server/http.ts';

async function serve({ canWrite }: { readonly canWrite: boolean }) {
  const performed: Action[] = [];
  const site: Site = {
    subscribe: () => () => undefined,
    listers: new Map([['keys', async () => ({ tables: [], next: 'k' })]]),
    perform: canWrite ? async (action) => `done ${performed.push(action)}` : undefined,
  };
  const server = await listen(site, 0);
  onTestFinished(() => server[Symbol.dispose]());
  const { hostname, port, pathname: base, origin } = new URL(server.url);
  // Unlike `fetch`, this sends any path and any Host as they are.
  async function send(path: string, headers: Record<string, string> = {}, body?: string) {
    const sent = request({ hostname, port, path, headers, method: body === undefined ? 'GET' : 'POST' }).end(
      body,
    );
    const response: IncomingMessage = (await once(sent, 'response'))[0];
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  }
  return { url: server.url, port, base, origin, performed, send };
}

const denied = (what: string) => ({ status: 403, body: expect.stringContaining(what) });
const kill = JSON.stringify({ name: 'kill', target: 'a' });

test('every path needs the token, which differs for each start', async () => {
  const { url, base, origin, performed, send } = await serve({ canWrite: true });
  expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[\w-]{32}\/$/);
  const other = await serve({ canWrite: true });
  for (const wrong of ['/', '//', other.base, `${base.slice(0, -2)}/`, `${base.slice(0, -1)}x/`]) {
    for (const path of ['', 'style.css', 'updates', 'list/keys'])
      expect(await send(wrong + path)).toMatchObject(denied('token'));
    expect(await send(`${wrong}action`, { origin }, kill)).toMatchObject(denied('token'));
  }
  expect(performed).toEqual([]);
  expect(await send(`${base}list/keys`)).toMatchObject({ status: 200, body: '{"tables":[],"next":"k"}' });
  expect(await send(base.slice(0, -1))).toMatchObject({ status: 302, headers: { location: base } });
});

test('it rejects another Host or Origin, even with the token', async () => {
  const { port, base, origin, performed, send } = await serve({ canWrite: true });
  for (const host of [`rebound.example:${port}`, `127.0.0.1.example:${port}`, '127.0.0.1:1', 'localhost'])
    expect(await send(base, { host })).toMatchObject(denied('Host'));
  expect(await send(base, { host: `localhost:${port}` })).toMatchObject({ status: 200 });
  for (const other of ['http://other.example', 'http://127.0.0.1:1', 'null']) {
    expect(await send(`${base}list/keys`, { origin: other })).toMatchObject(denied('Origin'));
    expect(await send(`${base}action`, { origin: other }, kill)).toMatchObject(denied('Origin'));
  }
  expect(await send(`${base}action`, {}, kill)).toMatchObject(denied('Origin'));
  expect(performed).toEqual([]);
  expect(await send(`${base}action`, { origin }, kill)).toMatchObject({ status: 200, body: 'done 1' });
});

test('an action needs --write, POST, and a small body of the right form', async () => {
  const readOnly = await serve({ canWrite: false });
  const attempt = await readOnly.send(`${readOnly.base}action`, { origin: readOnly.origin }, kill);
  expect(attempt).toMatchObject(denied('--write'));

  const { base, origin, performed, send } = await serve({ canWrite: true });
  expect(await send(`${base}action?name=kill&target=a`)).toMatchObject({ status: 405 });
  for (const body of ['', 'null', '{', '{"name":1}', '{"name":"kill","target":["a"]}'])
    expect(await send(`${base}action`, { origin }, body)).toMatchObject({ status: 400 });
  const large = JSON.stringify({ name: 'put', value: 'x'.repeat(70_000) });
  expect(await send(`${base}action`, { origin }, large)).toMatchObject({ status: 413 });
  expect(performed).toEqual([]);
});

test('it serves only the files of the page, and forbids other hosts and the Referer', async () => {
  const { base, send } = await serve({ canWrite: false });
  for (const path of ['../server/http.ts', '..%2f..%2fcli.ts', 'main.ts', 'list/constructor'])
    expect(await send(base + path)).toMatchObject({ status: 404 });
  const { status, headers } = await send(base);
  expect(status).toBe(200);
  expect(headers['referrer-policy']).toBe('no-referrer');
  expect(headers['content-security-policy']).toMatch(/^default-src 'none';/);
  expect(headers['content-security-policy']).not.toMatch(/unsafe|\*|:/);
});
