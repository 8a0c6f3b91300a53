/**
 * The schedules of a workflow are schedules of jobs, each of which starts a run. They have a queue of their own, whose
 * name is stored with them.
 */
import type { CallOptions } from '@quorate/consensus';
import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { callOptionsOf } from '../client/service-group.ts';
import { checkName, invalid } from '../format/limits.ts';
import { workflowTask } from '../format/queue-messages.ts';
import { type Jobs, queueClientOf } from '../jobs/jobs.ts';
import type { WorkflowScheduleOptions } from './run-api.ts';
import { labelBytesMax, type Payload, toPayload } from './run-format.ts';

/** The input of a schedule's jobs. A stored format. */
export interface Tick {
  readonly input?: Payload;
  /** That of the code which gave the input, or 0. */
  readonly version: number;
}

/** A tick outlasts an outage of more than an hour, and meanwhile holds up the later ones. */
const tickOptions = { retries: 100, backoff: { delayMs: 100, delayMsMax: 60_000 } };
const optionNames = ['cron', 'timezone', 'everyMs', 'timeoutMs', 'signal'];

/** The names of the workflow's schedules begin with it too. A stored format. */
export const scheduleQueueOf = (workflow: string): string => `quorate-schedule/${workflow}`;

/** @returns the name of the schedule and the time of the tick, such as `nightly@1798761600000` */
export const runIdOfTick = (workflow: string, jobId: string): string =>
  jobId.slice(scheduleQueueOf(workflow).length + 1);

export async function schedule(
  jobs: Jobs,
  workflow: string,
  name: string,
  { input, version }: { readonly input: unknown; readonly version: number },
  options: WorkflowScheduleOptions,
): Promise<void> {
  checkOptionNames(options, optionNames);
  const fullName = scheduleNameOf(workflow, name);
  const tick: Tick = { input: toPayload(input), version };
  const queue = scheduleQueueOf(workflow);
  await queueClientOf(jobs).reserve(queue, callOptionsOf(options));
  await jobs.schedule(fullName, new URL(workflowTask), tick, { ...options, ...tickOptions, queue });
}

export function unschedule(
  jobs: Jobs,
  workflow: string,
  name: string,
  options: CallOptions,
): Promise<boolean> {
  return jobs.unschedule(scheduleNameOf(workflow, name), options);
}

function scheduleNameOf(workflow: string, name: string): string {
  checkName('name', name, 1, labelBytesMax);
  if (name.startsWith('\0')) throw invalid('name', name, 'a text that does not begin with a null character');
  return `${scheduleQueueOf(workflow)}/${name}`;
}
