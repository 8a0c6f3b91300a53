/** A task that returns with a read in flight fails if some of its puts could be lost, and only then. */
import { expect, test } from 'vitest';
import { type AttemptHost, runAttempt } from '../../src/jobs/attempt.ts';
import { defineTask, type TaskContext } from '../../src/jobs/task.ts';

const unanswering: AttemptHost = {
  signal: new AbortController().signal,
  progress: () => undefined,
  async *read() {
    yield await new Promise<never>(() => undefined);
  },
};

test.each<[string, string, (context: TaskContext) => unknown]>([
  [
    'forgets to await a read',
    'fail',
    ({ put, readFile }) => {
      put('early', 1);
      void (async () => put('late', await readFile('/file')))();
    },
  ],
  [
    'starts a read that it does not need',
    'complete',
    ({ put, readFile }) => {
      readFile('/file').catch(() => undefined);
      put('key', 1);
    },
  ],
  ['races a read and puts nothing', 'complete', ({ readFile }) => Promise.race([readFile('/file'), 1])],
])('a task that %s: %s', async (_, expected, run) => {
  const task = defineTask((_input, context) => run(context));
  expect((await runAttempt(task, null, unanswering))[0]).toBe(expected);
});
