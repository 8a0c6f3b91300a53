/** Each user can create, close and list their own tickets. */
import { expose, withArgs } from 'quorate/http';
import { z } from 'zod';
import { userOf } from '../http/users.ts';
import { Refused } from './actors/ticket.ts';
import { quorate } from './quorate.ts';

export const api = expose(quorate, {
  path: '/api',
  identify: userOf,
  actors: {
    ticket: {
      allow: () => true,
      methods: {
        create: withArgs(z.string().min(1).max(200), (title, { caller }) => [caller.id, title]),
        close: withArgs(true, (_, { caller }) => [caller.id]),
      },
      rejections: [Refused],
    },
  },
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
