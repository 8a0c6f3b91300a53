/** The jobs that `run` has created with an id, as the calls of queues see them. */
import { defaultQueue, type JobState, type JobView } from '../../format/queue-messages.ts';
import type { Job } from '../job.ts';
import { backOffMs, resultKeptMs } from '../job-table.ts';
import type { CheckedOrder } from './queued-job.ts';

export function viewOfRunJob(id: string, job: Job): JobView {
  const task = job.tasks.get(0);
  const isRunning = task !== undefined && task.worker !== 0;
  const state: JobState = isRunning ? 'running' : 'waiting';
  let view: JobView = {
    id,
    queue: defaultQueue,
    module: job.terms.module,
    state,
    attempts:
      task === undefined ? (job.record?.attempts ?? 1) : task.failures + task.losses + Number(isRunning),
    progress: [],
    result: null,
    failure: null,
    enqueuedAtMs: job.record?.openedAtMs ?? 0,
    finishedAtMs: task === undefined ? (job.record?.finishedAtMs ?? 0) : null,
  };
  const losses = (task ?? job.record)?.losses ?? 0;
  if (losses > 0) view = { ...view, losses };
  for (const event of job.events.values()) {
    if (event[2] === 'progress') view = { ...view, progress: [event[3]] };
    else if (event[2] === 'result') view = { ...view, state: 'completed', result: event[3] };
    else if (event.length === 5)
      view = { ...view, state: 'failed', failure: [event[2], event[3]], attempts: event[4] };
  }
  return view;
}

/** The same job for the queue table. Undefined if it has failed under the first version, which did not keep its input. */
export function orderOfRunJob(id: string, job: Job): CheckedOrder | undefined {
  const { input, attemptTimeoutMs = 0 } = job;
  if (input === undefined) return undefined;
  const { module, retries, hash } = job.terms;
  const terms = [
    defaultQueue,
    module,
    0,
    retries,
    backOffMs.first,
    backOffMs.max,
    attemptTimeoutMs,
    resultKeptMs,
  ] as const;
  return [id, hash, input, 0, 0, terms, job.trace];
}
