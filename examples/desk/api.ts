/** Each user can list their own open tickets. */
import { expose, withArgs } from 'quorate/http';
import { z } from 'zod';
import { userOf } from '../http/users.ts';
import { quorate } from './quorate.ts';

export const api = expose(quorate, {
  path: '/api',
  identify: userOf,
  queries: {
    mine: {
      of: 'ticket',
      allow: () => true,
      query: withArgs(z.object({ limit: z.int().min(1).max(500) }), ({ limit }, { caller }) => [
        'byOwner',
        { prefix: [caller.id, true], limit },
      ]),
      view: ({ actors, next }) => ({
        tickets: actors.map(({ id, state }) => ({ id, title: state.title })),
        hasMore: next !== undefined,
      }),
    },
  },
});
