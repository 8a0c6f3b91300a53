/** An agent asks a model again and again, until the model says that it is done. Each request is a job. */
import { collection, defineDurableActor, type HandlerContext, type Reply, taskUrl } from 'quorate/services';
import type { thinking } from './think.ts';

export const thinkUrl = taskUrl<ReturnType<typeof thinking>>('./think.js', import.meta.url);

const state = { isBusy: false, messages: [] as string[], step: 0, jobId: '', attempt: 0, last: 0 };
const collections = { output: collection<number, { text: string; isLast: boolean }>() };
const tasks = { think: thinkUrl };
type Agent = HandlerContext<{ state: typeof state; collections: typeof collections; tasks: typeof tasks }>;

function write({ state, collections }: Agent, text: string, isLast = false): void {
  collections.output.set(++state.last, { text, isLast });
  if (isLast) Object.assign(state, { isBusy: false, attempt: 0, step: state.step + 1 });
}

function think({ id, state, enqueue }: Agent, message: string): void {
  state.messages.push(message);
  const step = ++state.step;
  const patient = { retries: 8, backoff: { delayMs: 1_000, delayMsMax: 60_000 }, attemptTimeoutMs: 120_000 };
  enqueue('think', { id, step, messages: state.messages }, { ...patient, reply: 'thought', context: step });
}

export default defineDurableActor({
  state,
  collections,
  tasks,
  methods: {
    /** Returns the key at which the answer begins in `output`. */
    ask(agent, question: string) {
      if (agent.state.isBusy) throw new Error('The agent is still working on another question.');
      Object.assign(agent.state, { isBusy: true, messages: [] });
      think(agent, question);
      return agent.state.last + 1;
    },
    /** A task can run twice, so each attempt gets a number, and only the latest one may write. */
    begin(agent, step: number, jobId: string) {
      if (step !== agent.state.step) return undefined;
      write(agent, `\n${agent.state.messages.length}. `);
      return Object.assign(agent.state, { jobId, attempt: agent.state.last }).attempt;
    },
    say(agent, attempt: number, text: string) {
      if (attempt === agent.state.attempt) write(agent, text);
    },
    /** Returns the job whose request the caller should abort. */
    cancel(agent) {
      if (agent.state.isBusy) write(agent, '\nCancelled.\n', true);
      return agent.state.jobId;
    },
  },
  replies: {
    thought(agent, reply: Reply<string, number>) {
      if (reply.context !== agent.state.step) return;
      if (!reply.ok) write(agent, `\nFailed: ${reply.error.message}\n`, true);
      else if (reply.value.endsWith('Done.')) write(agent, '\n', true);
      else think(agent, reply.value);
    },
  },
});
