/** Browsers' pages on real sockets. Each has a caller of its own, follows the lobby, a run and a list, and posts a line. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from '@quorate/web/browser';
import { expose, withArgs } from '@quorate/web/http';
import { z } from 'zod';
import { ticketsOf } from './lists.mjs';

/** @returns a function that opens a page, and closes it once it has seen its own line */
export async function servePages(actors, trips, { timeoutMs }) {
  const api = expose(
    { actors, workflows: { trips } },
    {
      path: '/api',
      identify: ({ headers }) => ({ id: headers.get('visitor') }),
      actors: {
        rooms: {
          allow: () => true,
          methods: { post: z.string() },
          read: { lines: { reverse: true, limit: 5 } },
          view: ({ state, collections }) => ({ last: state.last, lines: collections.lines.entries }),
        },
      },
      queries: {
        list: {
          of: 'tickets',
          allow: () => true,
          query: withArgs(z.object({ round: z.int() }), ({ round }) => ['byRound', { prefix: [round] }]),
          view: (page) => page.actors.map(({ id }) => id),
        },
      },
      workflows: { trips: { allow: () => true, view: ({ status }) => status } },
    },
  );
  const server = createServer(api.listener).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  // One of the faults takes all descriptors away.
  server.on('error', ({ code }) => assert.equal(code, 'EMFILE'));

  return async (visitor, round) => {
    const client = connect(`http://127.0.0.1:${server.address().port}/api`, { headers: () => ({ visitor }) });
    const [lobby, trip] = [client.rooms.watch('lobby'), client.trips.watch(`${round}`)];
    const list = client.list.watch({ round: round - 1 });
    const seen = [];
    // A signal of `AbortSignal.timeout` would stay in the heap until its time has passed.
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error('the page has not seen its line')), timeoutMs);
    const close = lobby.subscribe(({ view }) => view && seen.push(view.last));
    try {
      const [line, listed] = await Promise.all([
        client.rooms.at('lobby', { timeoutMs }).post(`hello from ${visitor}`),
        list.until(() => true, late.signal),
        trip.until(() => true, late.signal),
      ]);
      // The round closes them in their order, and the closed ones sort first.
      assert.deepEqual(listed, ticketsOf(round - 1));
      await lobby.until((view) => view?.last >= line, late.signal);
    } finally {
      clearTimeout(timer);
      close();
    }
    assert.ok(
      seen.every((last, at) => at === 0 || last >= seen[at - 1]),
      `a view went back: ${seen}`,
    );
  };
}
