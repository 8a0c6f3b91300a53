/** How the command line and the console describe a job. */
import type { JobInfo } from '@quorate/services';
import { shortened } from '../short-text.ts';
import { typedJson } from './typed-json.ts';

export type Field = readonly [name: string, text: string];

/** The state of an awaited job that the queues do not have. */
export const notQueuedText =
  'not in a queue of this cluster: a process has to open the actors with the option jobs';

/** The error and its causes, outermost first. */
export function causesOf(error: unknown): { readonly code: unknown; readonly message: string }[] {
  if (!(error instanceof Error))
    return error === undefined ? [] : [{ code: undefined, message: typedJson(error) }];
  return [{ code: (error as { code?: unknown }).code, message: error.message }, ...causesOf(error.cause)];
}

/** For JSON. Fields without a value are left out. */
export function jobData(job: JobInfo): object {
  const [error, ...causes] = causesOf(job.error).map(({ code, message }) =>
    code === undefined ? { message } : { code, message },
  );
  const fields = Object.entries({ ...job, error: error && { ...error, causes } });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

export function jobFields(job: JobInfo): Field[] {
  const { state, input, progress } = job;
  const texts = {
    Job: job.id,
    Queue: job.queue,
    Task: job.module,
    Input: input === undefined ? undefined : shortened(typedJson(input)),
    State: state,
    Attempts: `${job.attempts}`,
    Losses: job.losses ? `${job.losses} (attempts whose worker was lost)` : undefined,
    Enqueued: dateText(job.enqueuedAtMs),
    Due: dateText(job.dueAtMs),
    Finished: dateText(job.finishedAtMs),
    Progress: progress === undefined || progress === null ? undefined : typedJson(progress),
    Result: state === 'completed' ? typedJson(job.result ?? null) : undefined,
  };
  return [
    ...Object.entries(texts).flatMap(([name, text]): Field[] => (text === undefined ? [] : [[name, text]])),
    ...causesOf(job.error).map(
      ({ code, message }, at): Field => [
        at === 0 ? 'Error' : 'Cause',
        code === undefined ? message : `${code}: ${message}`,
      ],
    ),
  ];
}

/** A job can be due after the last date that JavaScript has. */
function dateText(atMs: number | undefined): string | undefined {
  return atMs === undefined ? undefined : (new Date(atMs).toJSON() ?? `${atMs}`);
}
