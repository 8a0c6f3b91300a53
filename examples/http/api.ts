/** Who may call what, and what each caller sees. */
import { expose, withArgs } from 'quorate/http';
import { z } from 'zod';
import { Banned } from './actors/room.ts';
import { quorate } from './quorate.ts';
import { userOf } from './users.ts';

export const api = expose(quorate, {
  path: '/api',
  identify: userOf,
  actors: {
    room: {
      allow: ({ caller, id, method }) => caller.isModerator || (id === 'lobby' && method !== 'ban'),
      methods: {
        post: withArgs(z.string().min(1).max(1_000), (text, { caller }) => [caller.id, text]),
        ban: z.string().max(60),
      },
      rejections: [Banned],
      read: { lines: { reverse: true, limit: 50 } },
      view: ({ state, collections }, caller) =>
        state.banned.includes(caller.id) ? null : collections.lines.entries,
    },
  },
});
