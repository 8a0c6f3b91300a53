import { setImmediate as nextTurn } from 'node:timers/promises';
import { environmentOf } from '@quorate/cluster/groups/environment';
import { systemClock } from '@quorate/core';
import { expect, test } from 'vitest';
import type { Assignment } from '../../src/format/job-messages.ts';
import { EventLoopRunner } from '../../src/jobs/event-loop/event-loop-runner.ts';
import { HeldTasks } from '../../src/jobs/held-tasks.ts';
import type { TaskHost } from '../../src/jobs/node-files.ts';
import { defineTask } from '../../src/jobs/task.ts';

/** A job of a queue with a limit is taken for an idle thread. If it had to wait, it would start outside its rate. */
test('a thread is not idle while a series has tasks that may move to it', async () => {
  let nowMs = 0;
  const clock = { ...systemClock, nowMs: () => nowMs };
  const endings: (() => void)[] = [];
  const task = defineTask(
    (input): unknown => input === 'long' && new Promise<void>((resolve) => endings.push(resolve)),
  );
  const runner = new EventLoopRunner({ clock } as TaskHost, () => task);
  const environment = environmentOf({ stopped: new AbortController().signal });
  const tasks = new HeldTasks(
    { clock, environment },
    runner,
    () => 2,
    () => undefined,
  );
  let lastJob = 0;
  const add = async (inputs: readonly string[]): Promise<void> => {
    tasks.add(inputs.map((input): Assignment => [++lastJob, 0, 1, 'module', input, 0]));
    await nextTurn();
  };
  await add(Array.from({ length: 40 }, () => 'short'));

  // The long tasks form a series in one thread, and the other thread is free after its short task.
  await add(['long', 'short', 'long']);
  expect(endings).toHaveLength(1);
  expect(tasks.idle).toBe(0);

  nowMs += 100;
  tasks.review();
  await nextTurn();
  expect(endings).toHaveLength(2);

  for (const end of endings) end();
  await nextTurn();
  expect(tasks.idle).toBe(2);
});
