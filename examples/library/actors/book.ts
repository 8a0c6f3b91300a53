/** One copy of a book. While it is overdue, its reader gets a mail and a fee every day. */
import { defineRejection } from 'quorate';
import { collection, defineDurableActor, type Reply, taskUrl } from 'quorate/services';
import type account from './account.ts';
import type remind from './remind.ts';

export const AlreadyLent = defineRejection('ALREADY_LENT');
export const remindUrl = taskUrl<typeof remind>('./remind.ts', import.meta.url);
const mail = { attemptTimeoutMs: 60_000 };

export default defineDurableActor({
  state: { reader: '', loan: 0, token: '', notice: '' },
  collections: { loans: collection<number, { reader: string; atMs: number }>() },
  tasks: { remind: remindUrl },
  methods: {
    lend({ state, collections, nowMs, setTimer }, reader: string, forMs: number) {
      if (state.reader !== '') throw new AlreadyLent('This book is out.', {});
      state.reader = reader;
      state.token = crypto.randomUUID();
      state.notice = '';
      setTimer('overdue', nowMs + forMs);
      collections.loans.set(++state.loan, { reader, atMs: nowMs });
      collections.loans.prune({ keep: 100 });
    },
    giveBack({ state, setTimer }) {
      state.reader = '';
      setTimer('overdue', null);
    },
    readersSince({ collections }, loan: number) {
      return Array.from(collections.loans.range(loan), ([, { reader }]) => reader);
    },
  },
  timers: {
    overdue({ id, state, nowMs, setTimer, enqueue, send }) {
      enqueue('remind', { to: state.reader, book: id }, { ...mail, reply: 'mailed', context: state.token });
      send<typeof account>('account', state.reader).charge(50);
      setTimer('overdue', nowMs + 86_400_000);
    },
  },
  replies: {
    mailed({ state }, reply: Reply<string, string>) {
      if (reply.context !== state.token) return;
      state.notice = reply.ok ? reply.value : `failed: ${reply.error.message}`;
    },
  },
});
