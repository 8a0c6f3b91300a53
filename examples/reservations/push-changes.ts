/** A route that sends every change of the seat map to a browser, as server-sent events. */
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Group } from 'quorate';
import type seatMap from './seat-map.ts';

export function changesRoute(group: Group<typeof seatMap>) {
  return async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const closed = new AbortController();
    const { signal } = closed;
    response.on('close', () => closed.abort());
    response.writeHead(200, {
      'content-type': 'text/event-stream',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
    });
    response.flushHeaders();

    const lastEventId = String(request.headers['last-event-id']);
    let after = /^\d{1,15}$/.test(lastEventId) ? Number(lastEventId) : -1;
    try {
      for (;;) {
        for (const { id, event, data } of await group.query({ after }, { wait: true, signal })) {
          response.write(`id: ${id}\nevent: ${event}\ndata: ${JSON.stringify(data)}\n\n`);
          after = id;
        }
        if (response.writableNeedDrain) await once(response, 'drain', { signal });
      }
    } catch (error) {
      if (!signal.aborted) console.warn('The browser has to connect again:', error);
      response.end();
    }
  };
}
