/** The routes of the auction house. It has no accounts, so anyone can bid under any name. */
import { setMaxListeners } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { hasCode } from 'quorate/core';
import { BidRejected } from './auction.ts';
import type { House } from './house.ts';

const page = new URL('./page.html', import.meta.url);

class BadRequest extends Error {}

export function auctionServer(house: House): Server {
  return createServer((request, response) => {
    route(house, request, response).catch((error) => {
      // The browser reconnects when its event stream ends, and gets the current states again.
      if (response.headersSent) return response.end();
      const [status, text] = answerTo(error);
      if (status >= 500) console.error(error);
      return response.writeHead(status, { 'content-type': 'text/plain' }).end(text);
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
  // Without the second header, nginx would hold the events back.
  response.writeHead(200, { 'content-type': 'text/event-stream', 'x-accel-buffering': 'no' });
  response.write('retry: 500\n\n');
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

/** Only texts that were written for visitors get out. Other errors can name nodes, addresses and paths. */
function answerTo(error: unknown): [status: number, text: string] {
  const rejection = BidRejected.from(error);
  if (rejection !== undefined) return [409, rejection.message];
  if (error instanceof BadRequest) return [400, error.message];
  if (hasCode(error, 'ERR_OPTION_INVALID')) return [400, 'This is not the id of an auction.'];
  return [503, 'The server could not confirm your request.'];
}
