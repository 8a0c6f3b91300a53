/** The console's HTTP server: the page, its stream of updates, the listings and the actions. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { CodedError, messageOf } from '@quorate/core';
import type { Action, Listing, Update } from '../page/messages.ts';
import { type Asset, readAssets } from './assets.ts';
import { admit, HttpError, securityHeaders } from './guard.ts';

export type Lister = (parameters: URLSearchParams) => Promise<Listing>;

/** What the server offers. */
export interface Site {
  /** Calls the listener with the history and then with each update, until the returned function is called. */
  subscribe(listener: (update: Update) => void): () => void;
  readonly listers: ReadonlyMap<string, Lister>;
  /** Resolves with a sentence on the outcome. Undefined in a read-only console. */
  readonly perform: ((action: Action) => Promise<string>) | undefined;
}

const connectionsMax = 128;
const idleMs = 60_000;
const bodyBytesMax = 64 * 1_024;
/** A reader that is this far behind is disconnected. Its browser connects again. */
const backlogBytesMax = 2 ** 20;

/** @throws CodedError ERR_LISTEN_FAILED */
export async function listen(site: Site, port: number): Promise<{ readonly url: string } & Disposable> {
  const token = randomBytes(24).toString('base64url');
  const assets = readAssets();

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, path = '', query] = /^([^?]*)(.*)$/.exec(admit(request, token)) ?? [];
    const allowed = path === '/action' ? 'POST' : 'GET';
    if (request.method !== allowed) {
      response.setHeader('allow', allowed);
      throw new HttpError(405, `method not allowed; allowed: ${allowed}`);
    }
    // The page's relative URLs need the slash behind the token.
    if (path === '') return void response.writeHead(302, { location: `/${token}/` }).end();
    if (path === '/updates') return stream(site, response);
    if (path === '/action') {
      if (site.perform === undefined)
        throw new HttpError(403, 'the console is read-only; start it with --write');
      return send(response, 200, text(await site.perform(await actionOf(request))));
    }
    const lister = path.startsWith('/list/') ? site.listers.get(path.slice('/list/'.length)) : undefined;
    const found = lister === undefined ? assets.get(path) : json(await lister(new URLSearchParams(query)));
    if (found === undefined) throw new HttpError(404, 'not found');
    send(response, 200, found);
  }

  const server = createServer((request, response) => {
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value);
    answer(request, response).catch((error: unknown) =>
      send(response, statusOf(error), text(errorLine(error))),
    );
  });
  server.maxConnections = connectionsMax;
  server.timeout = idleMs;
  server.keepAliveTimeout = idleMs;
  try {
    await once(server.listen({ host: '127.0.0.1', port }), 'listening');
  } catch (cause) {
    throw new CodedError(
      'ERR_LISTEN_FAILED',
      `cannot listen on --port: ${messageOf(cause)}`,
      { port },
      { cause },
    );
  }
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${token}/`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

export function errorLine(error: unknown): string {
  return error instanceof CodedError ? `${error.code}: ${error.message}` : messageOf(error);
}

function stream(site: Site, response: ServerResponse): void {
  response.writeHead(200, { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' });
  response.write('retry: 1000\n\n');
  const unsubscribe = site.subscribe((update) => {
    if (response.writableLength > backlogBytesMax) response.destroy();
    else response.write(`data: ${JSON.stringify(update)}\n\n`);
  });
  response.once('close', unsubscribe);
}

async function actionOf(request: IncomingMessage): Promise<Action> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  // The rest of a body that is too large is discarded, because the sender would otherwise not see the answer.
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= bodyBytesMax) chunks.push(chunk);
  }
  if (bytes > bodyBytesMax)
    throw new HttpError(413, `the request is too large; allowed: ${bodyBytesMax} bytes`);
  try {
    const { name, target = '', value = '' } = JSON.parse(Buffer.concat(chunks).toString());
    if ([name, target, value].every((field) => typeof field === 'string')) return { name, target, value };
  } catch {
    // The error below covers this case too.
  }
  throw new HttpError(400, 'invalid action; allowed: a JSON object with the strings name, target and value');
}

function statusOf(error: unknown): number {
  if (error instanceof HttpError) return error.status;
  return error instanceof CodedError && error.code === 'ERR_OPTION_INVALID' ? 400 : 503;
}

function text(body: string): Asset {
  return { type: 'text/plain; charset=utf-8', body };
}

function json(value: unknown): Asset {
  return { type: 'application/json', body: JSON.stringify(value) };
}

function send(response: ServerResponse, status: number, { type, body }: Asset): void {
  response.writeHead(status, { 'content-type': type }).end(body);
}
