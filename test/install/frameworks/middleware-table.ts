/**
 * A rate limit, CORS and sessions for each framework, as the guide's table names them, with the routes `/login` and
 * `/logout`. They are off unless `PAGES_ORIGIN` is set, so that the other tests can share the build.
 */
import { expect } from 'vitest';
import type { Framework } from './table.ts';

/** How many requests a server answers before it refuses all others. */
export const requestsMax = 20;

interface Middleware {
  readonly packages: Readonly<Record<string, string>>;
  /** Their code can use `origin`, `secret` and `limit`. */
  readonly files: Readonly<Record<string, string>>;
  /** A block of the guide, the text in it that marks the place for middleware, and the code that goes there. */
  readonly mount?: readonly [block: string, mark: string, code: string];
  /** The expression by which `identify` gets the name of the user from `context`. */
  readonly user: string;
}

const here = '// Add your rate limit, CORS and sessions here.';
const added = (module: string) => `await (await import('${module}')).addTo(app);`;
const corsHeaders = `{
  'access-control-allow-origin': origin,
  'access-control-allow-credentials': 'true',
  'access-control-allow-headers': 'content-type, idempotency-key',
}`;

/** It has the defaults of express-session, which save a session at the end of every response. */
const onExpress = (addCors: string) => `
  import rateLimit from 'express-rate-limit';
  import session from 'express-session';
  export async function addTo(app) {
    if (!origin) return;
    ${addCors}
    app.use(rateLimit({ limit, windowMs: 3_600_000 }));
    app.use(session({ secret, resave: true, saveUninitialized: true }));
    app.use('/login', (request, response) => {
      request.session.user = 'ada';
      response.end();
    });
    app.use('/logout', (request, response) => request.session.destroy(() => response.end()));
  }`;
const ofExpress = { 'express-rate-limit': '8', 'express-session': '1' };

const middleware: Readonly<Record<string, Middleware>> = {
  'Next.js': {
    packages: { 'iron-session': '9' },
    files: {
      'proxy.ts': `
        import { NextResponse } from 'next/server';
        let count = 0;
        export function proxy({ method }) {
          if (!origin) return undefined;
          const headers = ${corsHeaders};
          if (method === 'OPTIONS') return new Response(null, { status: 204, headers });
          return ++count > limit ? new Response(null, { status: 429, headers }) : NextResponse.next({ headers });
        }
        export const config = { matcher: [{ source: '/api/:path*', has: [{ type: 'header', key: 'origin' }] }] };`,
      'lib/session.ts': `
        import { getIronSession } from 'iron-session';
        import { cookies } from 'next/headers';
        export const sessionOf = async (): Promise<any> =>
          getIronSession(await cookies(), { cookieName: 'session', password: secret });`,
      'app/login/route.ts': `
        import { sessionOf } from '@/lib/session';
        export async function POST() {
          await Object.assign(await sessionOf(), { user: 'ada' }).save();
          return new Response();
        }`,
      'app/logout/route.ts': `
        import { sessionOf } from '@/lib/session';
        export async function POST() {
          await (await sessionOf()).destroy();
          return new Response();
        }`,
    },
    user: "(await (await import('./session')).sessionOf()).user",
  },
  Nuxt: {
    packages: {},
    files: {
      'server/middleware/guard.ts': `
        let count = 0;
        export default defineEventHandler(async (event) => {
          if (!origin || handleCors(event, { origin: [origin], credentials: true, methods: ['GET', 'POST'] })) return;
          if (++count > limit) return sendNoContent(event, 429);
          if (!['/login', '/logout'].includes(event.path)) return;
          const session = await useSession(event, { password: secret });
          await (event.path === '/login' ? session.update({ user: 'ada' }) : session.clear());
          return 'done';
        });`,
    },
    user: '(await useSession(context.event, { password: process.env.SESSION_SECRET })).data.user',
  },
  SvelteKit: {
    packages: {},
    files: {
      'src/guard.ts': `
        const users = new Map();
        let count = 0;
        export async function handle({ event, resolve }) {
          if (!origin) return resolve(event);
          const { request, url, cookies, locals } = event;
          const headers = ${corsHeaders};
          if (request.method === 'OPTIONS') return new Response(null, { status: 204, headers });
          if (++count > limit) return new Response(null, { status: 429, headers });
          if (url.pathname === '/login') {
            const id = crypto.randomUUID();
            users.set(id, 'ada');
            return new Response(null, { headers: { 'set-cookie': cookies.serialize('session', id, { path: '/' }) } });
          }
          if (url.pathname === '/logout') return Response.json(users.delete(cookies.get('session')));
          locals.user = users.get(cookies.get('session'));
          const response = await resolve(event);
          for (const [name, value] of Object.entries(headers)) response.headers.set(name, value);
          return response;
        }`,
    },
    mount: ['src/hooks.server.ts', '// src/hooks.server.ts', "export { handle } from './guard';"],
    user: 'context.user',
  },
  NestJS: {
    packages: ofExpress,
    files: { 'src/guard.ts': onExpress('app.enableCors({ origin, credentials: true });') },
    mount: ['src/main.ts', here, added('./guard.js')],
    user: 'context.session.user',
  },
  Fastify: {
    packages: {
      '@fastify/cookie': '11',
      '@fastify/cors': '11',
      '@fastify/rate-limit': '11',
      '@fastify/session': '11',
    },
    files: {
      'guard.ts': `
        import cookie from '@fastify/cookie';
        import cors from '@fastify/cors';
        import rateLimit from '@fastify/rate-limit';
        import session from '@fastify/session';
        export async function addTo(app) {
          if (!origin) return;
          await app.register(cors, { origin, credentials: true });
          await app.register(rateLimit, { max: limit, timeWindow: 3_600_000 });
          await app.register(cookie);
          await app.register(session, { secret, cookie: { secure: 'auto' } });
          app.post('/login', async ({ session }) => (session.user = 'ada'));
          app.post('/logout', (request) => request.session.destroy().then(() => 'done'));
        }`,
    },
    mount: ['server.ts', '// Register your plugins and hooks here.', added('./guard')],
    user: 'context.session.user',
  },
  Express: {
    packages: { ...ofExpress, cors: '2' },
    files: {
      'guard.ts': onExpress("app.use((await import('cors')).default({ origin, credentials: true }));"),
    },
    mount: ['express.ts', here, added('./guard')],
    user: 'context.session.user',
  },
  'Other frameworks': {
    packages: { 'hono-rate-limiter': '0.5', 'hono-sessions': '0.8' },
    files: {
      'guard.ts': `
        import { cors } from 'hono/cors';
        import { rateLimiter } from 'hono-rate-limiter';
        import { CookieStore, sessionMiddleware } from 'hono-sessions';
        export async function addTo(app) {
          if (!origin) return;
          app.use(cors({ origin, credentials: true }));
          app.use(rateLimiter({ limit, windowMs: 3_600_000, keyGenerator: () => 'all' }));
          app.use(sessionMiddleware({ store: new CookieStore(), encryptionKey: secret }));
          app.post('/login', (context) => (context.get('session').set('user', 'ada'), context.text('done')));
          app.post('/logout', (context) => (context.get('session').deleteSession(), context.text('done')));
        }`,
    },
    mount: ['hono.ts', here, added('./guard')],
    user: "context.get('session').get('user')",
  },
};

export const middlewareOf = ({ name }: Framework): Middleware =>
  middleware[name] ?? expect.fail(`${name} has no middleware.`);
