/** What the commands and queries of jobs carry. These are stored formats, as those of `message.ts` are. */
import type { StoredValue } from './value.ts';

/** What a job is opened with. */
export interface JobTerms {
  /** Chosen by the caller, so that an opening which is repeated finds its job. */
  readonly key: string;
  /** Relative to the root of the app. */
  readonly module: string;
  readonly retries: number;
  /** The job ends with this lease of its caller. 0 for a job with an id, which outlives its callers. */
  readonly lease: number;
  /** Of the module and the input of a job with an id; otherwise empty. */
  readonly hash: string;
}

/** `ttlMs` is never sent in a report: the worker writes such a put in a transaction. */
export type Put = readonly [key: string, value: StoredValue, ttlMs?: number];

/** What a task threw, or why it ended without that. */
export interface Failure {
  readonly name: string;
  readonly message: string;
  readonly code: string | null;
  readonly stack: string | null;
  /** JSON with the scalar properties, causes and inner errors. The state machine passes it on without reading it. */
  readonly details?: string;
  /** Set with the outcome `invalid` if the module is valid, and the task itself has ruled out a retry. */
  readonly isOfTask?: true;
  /** The worker could not load the module. From version 4 on, an enqueued job then waits again, whatever the outcome. */
  readonly isOfWorker?: true;
}

/** How an attempt ended. After `invalid` no further attempt is made: the module is no task, or see `isOfTask`. */
export type Outcome =
  | readonly ['complete', result: StoredValue, puts: readonly Put[]]
  | readonly ['fail' | 'invalid', failure: Failure];

/** `release` gives back a task that was not begun. */
export type News = Outcome | readonly ['progress', value: StoredValue] | readonly ['release'];

/** From a worker, about one attempt. */
export type Report = readonly [job: number, index: number, attempt: number, news: News];

export type Assignment = readonly [
  job: number,
  index: number,
  attempt: number,
  module: string,
  input: StoredValue,
  /** How long the worker waits before it reports a failure, which delays the retry. */
  backOffMs: number,
  /** Absent or 0 if the attempt may take any time. */
  attemptTimeoutMs?: number,
  /** From version 4 on, if the job has an id. */
  jobId?: string | null,
  /** How often the lease of its worker has expired. Commands from version 7 on add these two, unless both are empty. */
  losses?: number,
  trace?: string | null,
];

export const assignmentAt = {
  job: 0,
  index: 1,
  attempt: 2,
  module: 3,
  input: 4,
  backOffMs: 5,
  attemptTimeoutMs: 6,
  jobId: 7,
  losses: 8,
  trace: 9,
} as const;

export function withHistory(plain: Assignment, losses: number, trace: string | undefined): Assignment {
  if (losses === 0 && trace === undefined) return plain;
  const [job, index, attempt, module, input, backOffMs, timeoutMs = 0, jobId = null] = plain;
  return [job, index, attempt, module, input, backOffMs, timeoutMs, jobId, losses, trace ?? null];
}

/** The task that has the next turn, if it has lost several workers. `state/lost-workers.ts` has the terms. */
export type Suspect = readonly [losses: number, hasPrimeSuspect: boolean];

/** How a prime suspect runs: no other one starts during its `watch`, and in a `trial` it is also alone on its worker. */
export type Watch = 'watch' | 'trial';

export interface Taken {
  readonly assignments: readonly Assignment[];
  readonly hasMore: boolean;
  /** There are enqueued jobs, which only `workOn` takes. */
  readonly hasJobs?: true;
  /** For a worker that names its queues: the one that had the last turn. */
  readonly lastQueue?: string;
  /** Only from `workApart`. */
  readonly suspect?: Suspect;
  /** Only from `workBeside`: a prime suspect, in addition to the `assignments`. The name is part of the format. */
  readonly rival?: readonly [assignment: Assignment, watch: Watch];
  /** Only from `workBeside`: a suspect that still waits, or else a prime suspect. */
  readonly waiting?: readonly [module: string, jobId: string | null, losses: number];
}

/** For the caller. The positions of a job grow, with gaps where progress was replaced. */
export type JobEvent =
  | readonly [position: number, index: number, type: 'result' | 'progress', value: StoredValue]
  | readonly [position: number, index: number, type: 'fail' | 'invalid', failure: Failure, attempts: number];

/** What a caller reads. `suspended` asks it to resume the job. */
export type JobNews = readonly JobEvent[] | 'suspended';

/** A failure that no code has thrown. */
export function failureOf(message: string): Failure {
  return { name: 'Error', message, code: null, stack: null };
}

/** Undefined unless `key` is that of a job with an id. */
export function idOfKey(key: string): string | undefined {
  try {
    const id: unknown = key.startsWith('id ') ? JSON.parse(key.slice('id '.length)) : undefined;
    return typeof id === 'string' ? id : undefined;
  } catch {
    return undefined;
  }
}
