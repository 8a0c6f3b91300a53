/** The server of the README's board. The README has the commands that build and run it. */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { embed } from 'quorate/embed';
import { expose, withArgs } from 'quorate/http';
import { z } from 'zod';
import note from './actors/note.ts';

const quorate = embed({ actors: { note }, storage: { directory: './board-data' } });
export const api = expose(quorate, {
  path: '/api',
  identify: () => ({ id: 'guest' }), // a real app reads its session here
  actors: { note: { allow: () => true, methods: { post: z.string().max(200) } } },
  queries: {
    latest: {
      of: 'note',
      allow: () => true,
      query: withArgs(true, () => ['byTime', { reverse: true, limit: 20 }]),
      view: ({ actors }) => actors.map(({ state }) => state.text),
    },
  },
});

await quorate.open();
const page = `<!doctype html><script type="module">${readFileSync('page.js')}</script>`;
const server = createServer((req, res) => (req.url === '/' ? res.end(page) : api.listener(req, res)));
server.listen(8080, '127.0.0.1', () => console.log('http://127.0.0.1:8080'));
