/** What a page may call, and what it sees. */
import { expose, withArgs } from 'quorate/http';
import { z } from 'zod';
import { authorLengthMax, textLengthMax } from './lines';
import { quorate } from './quorate';

const Message = z.object({
  author: z.string().min(1).max(authorLengthMax),
  text: z.string().min(1).max(textLengthMax),
});

/** The entries of `waitingFor` are written for operators, so a page gets words of the app. */
function inWords(waitingFor: readonly string[]): string | null {
  if (waitingFor.includes('notice publish')) return 'your decision';
  if (waitingFor.some((name) => name.startsWith('sleep'))) return 'five seconds to pass';
  return waitingFor.length > 0 ? 'the room' : null;
}

export const api = expose(quorate, {
  path: '/api',
  // The lobby has no accounts. Each page makes up a random id, and anyone can write under any name.
  identify({ headers }: Request) {
    const id = headers.get('x-visitor');
    return id ? { id } : undefined;
  },
  actors: {
    room: {
      allow: ({ id }) => id === 'lobby',
      methods: { say: withArgs(Message, ({ author, text }) => [author, text]) },
      view: ({ state: { lines, summary } }) => ({ lines, summary }),
    },
  },
  workflows: {
    draft: {
      allow: ({ caller, method, run }) => (run ? run.input.owner === caller.id : method === 'start'),
      start: withArgs(Message, (message, { caller }) => [{ ...message, owner: caller.id }]),
      notices: { publish: z.boolean() },
      view: ({ input, status, waitingFor, result }) => ({
        text: input.text,
        status,
        waitsFor: inWords(waitingFor),
        result,
      }),
    },
  },
});
