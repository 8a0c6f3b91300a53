/** With the guide's mount, a framework's rate limit, CORS and sessions have to apply to the API. */
import { expect, test } from 'vitest';
import type { App } from '../app.ts';
import { blockOf, writeShared } from './guide.ts';
import { middlewareOf, requestsMax } from './middleware-table.ts';
import type { Server } from './server.ts';
import type { Framework } from './table.ts';

const origin = 'http://pages.test';
const settings = `// @ts-nocheck
  const { PAGES_ORIGIN: origin, SESSION_SECRET: secret } = process.env;
  const limit = ${requestsMax};`;

function replaceIn(code: string, before: string, after: string): string {
  expect(code).toContain(before);
  return code.replace(before, () => after);
}

export function writeMiddleware(app: App, framework: Framework): void {
  const { files, mount, user } = middlewareOf(framework);
  for (const [name, code] of Object.entries(files)) app.write(name, settings + code);
  if (mount) app.write(mount[0], replaceIn(blockOf(mount[0]), mount[1], mount[2]));
  writeShared(app, framework, 'lib/api.ts', (code) =>
    replaceIn(
      replaceIn(code, 'identify({ headers }: Request)', 'async identify({ headers }: Request, context: any)'),
      "const id = headers.get('x-visitor')",
      `const id: string | null = process.env.PAGES_ORIGIN ? ${user} : headers.get('x-visitor')`,
    ),
  );
}

/** Sends requests as a page of another origin does, and keeps the cookies of the answers. */
function pageOf({ url }: Server) {
  const cookies = new Map<string, string>();
  async function send(method: string, path: string, body?: unknown, more = {}): Promise<Response> {
    const cookie = [...cookies.values()].join('; ');
    const headers = { origin, cookie, 'content-type': 'application/json', ...more };
    const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) ?? null });
    for (const line of response.headers.getSetCookie())
      cookies.set(line.split('=')[0] ?? '', line.split(';')[0] ?? '');
    if (path.startsWith('/api/')) {
      const granted = ['origin', 'credentials'].map((name) =>
        response.headers.get(`access-control-allow-${name}`),
      );
      expect(granted, `CORS in the ${response.status} of ${method} ${path}`).toEqual([origin, 'true']);
    }
    return response;
  }
  async function post(path: string, body: unknown = {}): Promise<{ status: number; text: string }> {
    const response = await send('POST', path, body);
    return { status: response.status, text: await response.text() };
  }
  return { send, post, say: () => post('/api/room/lobby/say', 'hello') };
}

export function testMiddleware(serve: (environment: NodeJS.ProcessEnv) => Promise<Server>): void {
  test('its rate limit, CORS and sessions apply to the API', async () => {
    const server = await serve({ PAGES_ORIGIN: origin, SESSION_SECRET: 's'.repeat(32) });
    const { send, post, say } = pageOf(server);

    const preflight = await send('OPTIONS', '/api/room/lobby/say', undefined, {
      'access-control-request-method': 'POST',
      'access-control-request-headers': 'content-type,idempotency-key',
    });
    expect(preflight.status).toBe(204);
    expect(preflight.headers.get('access-control-allow-headers')).toContain('idempotency-key');

    expect(await say()).toMatchObject({ status: 401 });
    expect(await post('/login')).toMatchObject({ status: 200 });
    expect(await say()).toEqual({ status: 200, text: '1' });

    // The stream ends after the logout, and must not bring the session back.
    const stream = await send('POST', '/api/watch', { topics: ['room/lobby'], streamMs: 3_000 });
    expect(await post('/logout')).toMatchObject({ status: 200 });
    expect(await stream.text()).toContain('"view":{"count":1,"last":"hello"}');
    expect(await say()).toMatchObject({ status: 401 });

    expect(await post('/login')).toMatchObject({ status: 200 });
    const statuses = [];
    for (let count = 0; count < requestsMax; count++) statuses.push((await say()).status);
    expect(statuses.join(' ')).toMatch(/^(200 )+(429 ?)+$/);
  });
}
