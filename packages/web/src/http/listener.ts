/** Serves a Fetch handler in `node:http` and the frameworks on it, whose own adapters may miss a closed or slow page. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { systemClock } from '@quorate/core';
import { whenAborted } from '@quorate/core/internal';
import { reloadSession, renewSession, saveNewSession, type WithSession } from './express-session.ts';
import { waitMsOf } from './input.ts';

/** A client that takes nothing for so long loses its connection. */
const stallMsMax = 60_000;

/** It resolves when the response has ended, and never rejects. */
export async function listen(
  fetch: (request: Request, context: unknown) => Promise<Response>,
  incoming: IncomingMessage & WithSession,
  outgoing: ServerResponse,
): Promise<void> {
  const left = new AbortController();
  if (outgoing.destroyed) left.abort();
  outgoing.once('close', () => outgoing.writableEnded || left.abort());
  try {
    const chunks = incoming.iterator({ destroyOnReturn: false });
    const request = requestOf(incoming, chunks, left.signal);
    // The handler then reports that a parser came before it.
    if (incoming.readableDidRead) await request.body?.cancel();
    const response = await fetch(request, incoming);
    // The rest of a refused body is discarded. Closing instead would reset a client before it has read the answer.
    void chunks.return?.().then(() => incoming.resume());
    const isWait = request.method === 'GET' && waitMsOf(request) > 0;
    // The head of a wait comes late, and must not replace the cookie of a later login with that of an ended session.
    if (isWait) await reloadSession(incoming);
    outgoing.writeHead(response.status, headersOf(response, outgoing));
    const isStream = response.headers.get('content-type') === 'text/event-stream';
    if (isStream) await saveNewSession(incoming, incoming.headers.cookie, outgoing.getHeader('set-cookie'));
    if (response.body !== null) await send(response.body.getReader(), outgoing, left.signal);
    if (isWait || isStream) await renewSession(incoming);
    outgoing.end();
  } catch {
    // Only the connection can have failed, because the handler never rejects.
    outgoing.destroy();
  }
}

function requestOf(
  incoming: IncomingMessage & { readonly originalUrl?: string },
  chunks: AsyncIterator<Uint8Array>,
  signal: AbortSignal,
): Request {
  // Express removes the path of the mount from `url`, and a proxy may send a whole URL.
  const path = (incoming.originalUrl ?? incoming.url ?? '').replace(/^(\w+:\/\/[^/]*)?\/?/, '');
  // `Request` throws for some methods, such as TRACE. All but these two get the same answer.
  const method = incoming.method === 'GET' || incoming.method === 'POST' ? incoming.method : 'OPTIONS';
  const headers = Object.entries(incoming.headers).flatMap(([name, value]) =>
    name.startsWith(':') || value === undefined ? [] : [[name, String(value)]],
  );
  // `Readable.toWeb` would read ahead while `identify` runs.
  const pull = async (body: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const { done, value } = await chunks.next();
    if (done) body.close();
    else body.enqueue(value);
  };
  const body = method === 'POST' ? new ReadableStream({ pull }, { highWaterMark: 0 }) : null;
  return new Request(`http://localhost/${path}`, { method, headers, body, signal, duplex: 'half' });
}

/** The handler's headers replace those that middleware has set, except for the list of what a page may read. */
function headersOf({ headers }: Response, outgoing: ServerResponse): Record<string, string> {
  const name = 'access-control-expose-headers';
  const exposed = [outgoing.getHeader(name), headers.get(name)].filter(Boolean).join(', ');
  return { ...Object.fromEntries(headers), ...(exposed && { [name]: exposed }) };
}

async function send(
  reader: ReadableStreamDefaultReader<Uint8Array>,
  outgoing: ServerResponse,
  signal: AbortSignal,
): Promise<void> {
  whenAborted(signal, () => void reader.cancel());
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    if (outgoing.write(next.value)) continue;
    const stall = systemClock.after(stallMsMax, () => outgoing.destroy());
    await once(outgoing, 'drain', { signal }).finally(() => stall.cancel());
  }
}
