/** A library with timers, a task, a transaction, a workflow and a live list. */
import { embed } from 'quorate/embed';
import { expose, withArgs } from 'quorate/http';
import account from './actors/account.mjs';
import book from './actors/book.mjs';
import purchase from './actors/purchase.mjs';
import remind from './actors/remind.mjs';

export const options = {
  actors: { account, book },
  tasks: { remind },
  workflows: { purchase },
  jobs: { threads: false },
  nodes: 1,
  storage: { directory: './data' },
};
export const quorate = embed(options);

const allow = () => true;
const anything = { '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) } };
export const api = expose(quorate, {
  path: '/api',
  identify: () => ({ id: 'ada' }),
  callerQueriesMax: 1,
  actors: {
    account: { allow, view: ({ state }) => state },
    book: {
      allow,
      methods: { lend: withArgs(anything, (forMs, { caller }) => [caller.id, Date.now() + forMs]) },
    },
  },
  workflows: {
    purchase: {
      allow,
      start: anything,
      notices: { shipped: anything },
      view: ({ status, result }) => ({ status, result }),
    },
  },
  queries: {
    books: {
      of: 'book',
      allow,
      query: withArgs(anything, (reader) => ['byReader', { prefix: [reader] }]),
      view: ({ actors }) => actors.map(({ id, state }) => `${id} ${state.reminders}`),
    },
  },
});
