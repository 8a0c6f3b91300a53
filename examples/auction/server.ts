/** The routes of the auction house. It has no accounts, so anyone can bid under any name. */
import { setMaxListeners } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { hasCode, messageOf } from 'quorate/core';
import type { House } from './house.ts';

const page = new URL('./page.html', import.meta.url);

class BadRequest extends Error {}

export function auctionServer(house: House): Server {
  return createServer((request, response) => {
    route(house, request, response).catch((error) => {
      // The browser reconnects when its event stream ends, and gets the current states again.
      if (response.headersSent) response.end();
      else response.writeHead(statusOf(error), { 'content-type': 'text/plain' }).end(messageOf(error));
    });
  });
}

/** Changes are PUT requests, which a browser does not send for the page of another site. */
async function route(house: House, request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const { pathname, searchParams: query } = new URL(request.url ?? '/', 'http://localhost');
  const [, kind, id = ''] = pathname.split('/');
  switch (`${request.method} /${kind}`) {
    case 'GET /':
      return response.setHeader('content-type', 'text/html; charset=utf-8').end(await readFile(page));
    case 'GET /events':
      return streamEvents(house, response);
    case 'PUT /auctions':
      await house.open(id, text(query, 'title'), 1_000 * integer(query, 'seconds'));
      return response.writeHead(204).end();
    case 'PUT /bids':
      await house.bid(id, text(query, 'bidder'), integer(query, 'amount'));
      return response.writeHead(204).end();
    default:
      return response.writeHead(404).end('Not found.');
  }
}

function streamEvents(house: House, response: ServerResponse): Promise<void> {
  const closed = new AbortController();
  setMaxListeners(0, closed.signal);
  response.once('close', () => closed.abort());
  response.writeHead(200, { 'content-type': 'text/event-stream' }).write('retry: 500\n\n');
  return house.follow((event, data) => {
    if (!response.writableEnded) response.write(`event: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
  }, closed.signal);
}

function text(query: URLSearchParams, name: string): string {
  const value = query.get(name)?.trim() ?? '';
  if (value === '' || value.length > 60) throw new BadRequest(`The ${name} must have 1 to 60 characters.`);
  return value;
}

function integer(query: URLSearchParams, name: string): number {
  const value = Number(query.get(name));
  if (Number.isInteger(value) && value >= 1 && value <= 1_000_000) return value;
  throw new BadRequest(`The ${name} must be a whole number from 1 to 1,000,000.`);
}

function statusOf(error: unknown): number {
  if (error instanceof BadRequest || hasCode(error, 'ERR_OPTION_INVALID')) return 400;
  return hasCode(error, 'ERR_COMMAND_FAILED') ? 409 : 503;
}
