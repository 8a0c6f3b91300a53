/** A room that keeps its latest lines. After ten quiet seconds, a job sums up the conversation. */
import { defineDurableActor, taskUrl } from 'quorate/services';
import type { Line } from '@/lib/lines';
import type summarize from './summarize';

export default defineDurableActor({
  state: { lines: [] as Line[], count: 0, summary: '' },
  tasks: { summarize: taskUrl<typeof summarize>('./summarize.ts', import.meta.url) },
  methods: {
    say({ state, nowMs, setTimer }, author: string, text: string) {
      state.lines = [...state.lines, { number: ++state.count, author, text }].slice(-50);
      state.summary = '';
      setTimer('quiet', nowMs + 10_000); // replaces the former timer, and survives a restart
    },
  },
  timers: {
    quiet: ({ state, enqueue }) => enqueue('summarize', state.lines, { reply: 'summarized' }),
  },
  replies: {
    summarized({ state }, reply) {
      state.summary = reply.ok ? String(reply.value) : 'The summary has failed.';
    },
  },
});
