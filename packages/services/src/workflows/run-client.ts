/** The caller's side of one workflow, and the owner of its worker. `Workflows` documents these calls. */
import type { ActorSource, CallOptions } from '@quorate/consensus';
import { cleanupLimitsOf, environmentOf, timeoutMsOf } from '@quorate/consensus/internal';
import { CodedError } from '@quorate/core';
import { DurableActors } from '../actors/durable-actors.ts';
import { Call } from '../client/call.ts';
import { callOptionsOf, ServiceGroup, servicesGroupName } from '../client/service-group.ts';
import { checkFlag, checkName, invalid } from '../format/limits.ts';
import { workflowQueueOf, workflowTask } from '../format/queue-messages.ts';
import { workerDrains } from '../jobs/draining.ts';
import { drainMsOf, Jobs, queueClientOf } from '../jobs/jobs.ts';
import { defineTask } from '../jobs/task.ts';
import { activeTrace } from '../tracing.ts';
import runActor, { type Verdict } from './actor.ts';
import type { WorkflowEvent, WorkflowInfo, WorkflowRun, WorkflowsOptions } from './run-api.ts';
import {
  type End,
  errorOf,
  fromPayload,
  printOf,
  type RunState,
  type TurnInput,
  toPayload,
  troublesId,
} from './run-format.ts';
import { eventOf, readInfo } from './run-info.ts';
import type { RunActors } from './run-reader.ts';
import { RunWorker } from './run-worker.ts';
import { codeOf, labelBytesMax } from './workflow-code.ts';

interface Misfit {
  id: string;
  problem: string;
}

const defaultDrainMs = 10_000;
/** `check` replays so many runs at the same time, so that their reads share round trips. */
const reviewsAtOnce = 64;

export class RunClient {
  readonly #name: string;
  readonly #runs: RunActors;
  readonly #worker: RunWorker;
  readonly #jobs: Jobs | undefined;
  /** In a simulation it comes from the seed. */
  readonly #nonce: string;
  #starts = 0;

  static async open(
    cluster: ActorSource,
    name: string,
    definition: unknown,
    { work = true, concurrency = 100, ttlMs, ...limits }: WorkflowsOptions,
  ): Promise<RunClient> {
    const code = codeOf(name, definition);
    checkFlag('work', work);
    const { warn, nonce, moduleOf } = environmentOf(cluster);
    const module = moduleOf?.(name);
    if (module?.startsWith('file:') && !module.endsWith('/workflows/actor.js'))
      throw invalid('name', name, 'a key of stateMachines whose module is workflowActorUrl');
    await untilMembersHaveWorkflows(cluster, limits);
    const workerOn = (runs: RunActors) => new RunWorker(name, code, runs, cluster.clock, warn);
    // Opening the actors first leaves no worker behind if their module is missing.
    const plain = await DurableActors.open(cluster, name, runActor, limits);
    if (!work) return new RunClient(name, plain, workerOn(plain), undefined, nonce());
    await plain.close();

    let provide: (worker: Promise<RunWorker>) => void = () => undefined;
    const opened = new Promise<RunWorker>((resolve) => {
      provide = resolve;
    });
    const task = defineTask(async (input: TurnInput, { signal }) => (await opened).run(input, signal));
    const queue = workflowQueueOf(name);
    const settings = { work: [queue], threads: false, concurrency, modules: { [workflowTask]: task } };
    const jobs = await Jobs.open(cluster, { ...limits, ...settings, ...(ttlMs !== undefined && { ttlMs }) });
    provide(
      queueClientOf(jobs)
        .reserve(queue, limits)
        .then(() => DurableActors.open(cluster, name, runActor, { ...limits, jobs }))
        .then(workerOn),
    );
    const worker = await opened.catch(async (error: unknown) => {
      await jobs.close().catch(() => undefined);
      throw error;
    });
    return new RunClient(name, worker.runs, worker, jobs, nonce());
  }

  private constructor(
    name: string,
    runs: RunActors,
    worker: RunWorker,
    jobs: Jobs | undefined,
    nonce: string,
  ) {
    this.#name = name;
    this.#runs = runs;
    this.#worker = worker;
    this.#jobs = jobs;
    this.#nonce = nonce;
  }

  at(id: string, given: CallOptions): WorkflowRun {
    const options = { ...given };
    const run = () => this.#runs.at(checkId(id), options);
    const expectOk = (verdict: Verdict, conflict = ''): void => {
      if (verdict === 'absent') throw this.#notFound(id);
      if (verdict === 'conflict')
        throw new CodedError('ERR_CONFLICT', `${this.#describe(id)} ${conflict}`, { id });
    };
    return {
      start: async (input) => {
        const payload = toPayload(input);
        const runId = printOf([this.#nonce, ++this.#starts]);
        const verdict = await run().start(runId, printOf(fromPayload(payload)), payload, activeTrace() ?? '');
        expectOk(verdict, 'has been started with another input');
      },
      notify: async (name, value) => {
        checkName('name', name, 1, labelBytesMax);
        const payload = toPayload(value);
        const verdict = await run().notify(name, printOf(fromPayload(payload)), payload);
        expectOk(verdict, `has ended, or has another value for the notice ${JSON.stringify(name)}`);
      },
      cancel: async () => expectOk(await run().cancel()),
      retry: async (how = {}) => {
        timeoutMsOf(how as object, ['force']);
        const { force = false } = how;
        checkFlag('force', force);
        expectOk(await run().retry(force));
      },
      remove: async () => void (await run().remove()),
      result: () => this.#result(id, options),
    };
  }

  async get(id: string, options: CallOptions): Promise<WorkflowInfo | undefined> {
    const state = await this.#runs.get(checkId(id), options);
    return state && readInfo(this.#runs, id, state, options);
  }

  async *list(prefix: string, options: CallOptions): AsyncGenerator<WorkflowInfo> {
    for await (const { id, state } of this.#runs.list(prefix, options)) {
      const info = id === troublesId ? undefined : await readInfo(this.#runs, id, state, options);
      if (info !== undefined) yield info;
    }
  }

  async *history(id: string, options: CallOptions): AsyncGenerator<WorkflowEvent> {
    for await (const [, entry] of this.#runs.entries(checkId(id), 'history', options)) yield eventOf(entry);
  }

  async *check(prefix: string, options: CallOptions): AsyncGenerator<Misfit> {
    const unfinished = new Map<string, RunState>();
    for await (const { id, state } of this.#runs.list(prefix, options)) {
      if (id !== troublesId && state.end === null) unfinished.set(id, state);
      if (unfinished.size < reviewsAtOnce) continue;
      yield* this.#misfitsAmong(unfinished, options);
      unfinished.clear();
    }
    yield* this.#misfitsAmong(unfinished, options);
  }

  async drain(drainMs: number): Promise<void> {
    this.#worker.close();
    if (this.#jobs !== undefined) await workerDrains.get(this.#jobs)?.(drainMs);
  }

  async close(options: CallOptions & { readonly drainMs?: number }): Promise<void> {
    // An invalid time must not leave a worker that takes jobs and cannot run them.
    const drainMs = drainMsOf(options) ?? defaultDrainMs;
    this.#worker.close();
    try {
      if (this.#jobs === undefined) cleanupLimitsOf(options, ['drainMs', 'timeoutMs', 'signal']);
      else await this.#jobs.close({ ...options, drainMs });
    } finally {
      await this.#runs.close();
    }
  }

  async *#misfitsAmong(runs: ReadonlyMap<string, RunState>, options: CallOptions): AsyncGenerator<Misfit> {
    const reviews = Array.from(runs, async ([id, state]) => {
      const problem = await this.#worker.review(id, state, options.signal);
      // The history of a run that has been removed meanwhile fits no code.
      if (problem === undefined || (await this.#runs.get(id, options))?.runId !== state.runId) return [];
      return [{ id, problem }];
    });
    // No review may be left running if one fails, or the caller leaves its loop.
    await Promise.allSettled(reviews);
    for (const review of reviews) yield* await review;
  }

  async #result(id: string, options: CallOptions): Promise<unknown> {
    const states = this.#runs.watch(checkId(id), options);
    using call = new Call(this.#worker.clock, options);
    let runId: string | undefined;
    for await (const state of states) {
      runId ??= state?.runId;
      if (state === undefined || state.runId !== runId) throw this.#notFound(id);
      if (state.end !== null) {
        this.#requireCompleted(id, state.end);
        const info = await readInfo(this.#runs, id, state, callOptionsOf(options));
        if (info === undefined) throw this.#notFound(id);
        return info.result;
      }
      // Waiting for a turn in this process saves a read for each step. If the call is aborted, the watch says why.
      const turn = this.#worker.turnOf(id);
      const finished = turn && (await call.unlessAborted(() => turn).catch(() => undefined));
      if (finished?.runId !== state.runId) continue;
      this.#requireCompleted(id, finished);
      return fromPayload(finished.result);
    }
    throw new CodedError('ERR_STOPPED', `the workflow "${this.#name}" has been closed`, {});
  }

  #requireCompleted(id: string, { status, error }: End): void {
    if (status === 'cancelled')
      throw new CodedError('ERR_ABORTED', `${this.#describe(id)} was cancelled`, { id });
    if (error === undefined) return;
    const line = `${this.#describe(id)} has failed: ${error.message}`;
    throw new CodedError('ERR_TASK_FAILED', line, { id }, { cause: errorOf(error) });
  }

  #describe(id: string): string {
    return `the run ${JSON.stringify(id)} of the workflow "${this.#name}"`;
  }

  #notFound(id: string): CodedError {
    return new CodedError('ERR_NOT_FOUND', `${this.#describe(id)} does not exist, or is no longer kept`, {
      id,
    });
  }
}

/**
 * A member of 0.6.0 lacks the actor, so a group that was created beside two of them would have no quorum.
 * @throws CodedError ERR_UPGRADE_PENDING
 */
async function untilMembersHaveWorkflows(cluster: ActorSource, limits: CallOptions): Promise<void> {
  // A client with restricted rights need not have any to the services.
  if (environmentOf(cluster).restriction?.().aborted === true) return;
  const root = await ServiceGroup.open(cluster, servicesGroupName, limits);
  // Any query of version 8 waits until that is in force.
  await root.query(['unmarkedJobs', workflowTask, []], limits);
}

function checkId(id: string): string {
  checkName('id', id);
  if (id.startsWith('\0')) throw invalid('id', id, 'a text that does not begin with a null character');
  return id;
}
