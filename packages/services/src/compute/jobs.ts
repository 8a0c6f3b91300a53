/** Jobs as the app uses them. */
import { createHash } from 'node:crypto';
import type { ActorSource, CallOptions, ServiceActors } from '@quorate/consensus';
import { timeoutMsOf } from '@quorate/consensus/internal';
import { CodedError, encodeValue } from '@quorate/core';
import type { Call } from '../client/call.ts';
import { Lifetime, openingCall, optionNames } from '../client/lifetime.ts';
import type { ServiceGroup } from '../client/service-group.ts';
import type { JobTerms } from '../job-messages.ts';
import { LeaseKeeper } from '../lease/lease-keeper.ts';
import { checkFlag, checkFunction, checkName, checkWhole, invalid } from '../limits.ts';
import { commandKind } from '../message.ts';
import { openRoot } from '../shard/layout.ts';
import { fromStored, toStored } from '../value.ts';
import { type Finished, JobClient } from './job-client.ts';
import { Mapping } from './mapping.ts';
import { modulePathOf } from './module-path.ts';
import { type WorkerMessage, workersName } from './worker-actor.ts';
import { settingsOf, type WorkerOptions } from './worker-settings.ts';

/** How the workers are set up. */
export interface JobsOptions extends WorkerOptions, CallOptions {}

/** What `run` and `map` share. They have no deadline unless one is given. */
export interface TaskOptions extends CallOptions {
  /** How often a task that throws is tried again: 0 to 100. Default 3. The loss of its node does not count. */
  readonly retries?: number;
  /** Gets what a task gives to `progress`, and the place of its input. */
  onProgress?(value: unknown, index: number): void;
}

/** The options of `Jobs.run`. */
export interface RunOptions extends TaskOptions {
  /** Calls with the same id share one job, which outlives its callers; its result or failure is kept for an hour. */
  readonly id?: string;
}

/** The options of `Jobs.map`. */
export interface MapOptions extends TaskOptions {
  /** Default true. False: each result comes as soon as it is there. */
  readonly ordered?: boolean;
}

const allowed = {
  open: optionNames('concurrency', 'ttlMs', 'heapMiB'),
  run: optionNames('retries', 'onProgress', 'id'),
  map: optionNames('retries', 'onProgress', 'ordered'),
};

/** Long, since it only clears up after a dead caller. The holder need not give up first: the cluster says when it has ended. */
const callerLease = { ttlMs: 60_000, graceMs: Number.POSITIVE_INFINITY };

/**
 * Runs tasks in threads beside the nodes. Inputs and results are MessagePack values of at most 1 MiB. The code of a task may
 * run more than once; its result and its puts count once.
 */
export class Jobs implements AsyncDisposable {
  readonly #lifetime: Lifetime;
  readonly #workers: ServiceActors<WorkerMessage>;
  readonly #concurrency: number;
  #lease: LeaseKeeper | undefined;
  #granting: Promise<LeaseKeeper> | undefined;
  #lastJob = 0;

  /** Starts the workers of all nodes, which then serve until the cluster stops. */
  static async open(cluster: ActorSource, options: JobsOptions = {}): Promise<Jobs> {
    using call = openingCall(cluster, options, allowed.open);
    if (typeof cluster.spawn !== 'function')
      throw invalid('cluster', cluster, 'what `await Cluster.start()` gives');
    const argument = await settingsOf(cluster, options, call);
    const root = await openRoot(cluster, call);
    await suspendEarlierJobs(root, call);
    const module = new URL('./threaded-worker.js', import.meta.url);
    const workers = await cluster.spawn<WorkerMessage>(workersName, module, {
      ...call.remaining(),
      argument,
    });
    return new Jobs(new Lifetime(root, 'Jobs'), workers, argument.concurrency);
  }

  private constructor(lifetime: Lifetime, workers: ServiceActors<WorkerMessage>, concurrency: number) {
    this.#lifetime = lifetime;
    this.#workers = workers;
    this.#concurrency = concurrency;
  }

  /**
   * Runs the task once with this input. The signal cancels the job; so do the deadline and `close`, unless it has an id.
   * @param task the module whose default export `defineTask` has made
   * @throws CodedError
   * - `ERR_TASK_FAILED`: every attempt failed; `cause` is what the last threw. `ERR_MODULE_INVALID`: it is no task.
   * - `ERR_CONFLICT`: the job with this id has another task or input.
   * - `ERR_ASK_TIMEOUT`, `ERR_NO_QUORUM`, `ERR_ABORTED`, `ERR_STOPPED`, `ERR_LEASE_EXPIRED`: the task may have had its effect.
   * - `ERR_OPTION_INVALID`, `ERR_OVERLOADED`.
   */
  async run<Out = unknown>(task: URL, input: unknown, options: RunOptions = {}): Promise<Out> {
    const { module, retries } = this.#admit(task, options, allowed.run);
    const { id, onProgress, signal } = options;
    if (id !== undefined) checkName('id', id);
    const stored = toStored(input);
    using call = this.#lifetime.call(options);
    const owner = id === undefined ? await this.#ownedByLease(call) : ownedById(id, [module, stored]);
    const job = new JobClient(this.#lifetime, { ...owner, module, retries }, [stored], call);
    let finished: Finished | undefined;
    try {
      while (finished === undefined) [finished] = await job.read(onProgress);
    } catch (error) {
      if (id === undefined || signal?.aborted === true) await job.cancel();
      throw error;
    }
    if (id === undefined) void job.end();
    const [, result] = finished;
    if (result instanceof CodedError) throw result;
    return fromStored(result);
  }

  /**
   * Runs the task with each input, and yields the results. It begins with the loop over it, and reads at most 2,048 inputs
   * ahead of that. Leaving the loop, or any error, cancels the rest.
   * @throws CodedError from the iterator as {@link run} does; `details.index` of `ERR_TASK_FAILED` is the place of the input
   */
  map<Out = unknown>(
    task: URL,
    inputs: Iterable<unknown> | AsyncIterable<unknown>,
    options: MapOptions = {},
  ): AsyncIterable<Out> {
    const work = this.#admit(task, options, allowed.map);
    const isObject = typeof inputs === 'object' && inputs !== null;
    if (!isObject || !(Symbol.iterator in inputs || Symbol.asyncIterator in inputs))
      throw invalid('inputs', inputs, 'an array, or another iterable or async iterable object');
    if (options.ordered !== undefined) checkFlag('ordered', options.ordered);
    return this.#map(work, inputs, options);
  }

  /** Cancels the jobs of this object that have no id. The threads of the nodes end as soon as they have no task. */
  async close(options: CallOptions = {}): Promise<void> {
    timeoutMsOf(options);
    this.#lifetime.close();
    if (this.#lifetime.group.stopped.aborted) return;
    // An ask, because a tell to a node that is down would be reported as a dead letter.
    for (const node of this.#workers.nodes)
      this.#workers
        .at(node)
        .ask('end-when-idle', { timeoutMs: 1_000 })
        .catch(() => undefined);
    await this.#lease?.revoke(options);
  }

  /** As {@link close}, but throws nothing: jobs that could not be cancelled end with their lease. */
  [Symbol.asyncDispose](): Promise<void> {
    this.#lifetime.dispose();
    return this.close().catch(() => undefined);
  }

  #admit(task: URL, options: TaskOptions, names: readonly string[]): Work {
    this.#lifetime.admit(options, names);
    const { retries = 3, onProgress } = options;
    checkWhole('retries', retries, 0, 100);
    if (onProgress !== undefined) checkFunction('onProgress', onProgress);
    return { module: modulePathOf(task), retries };
  }

  async *#map<Out>(
    work: Work,
    inputs: Iterable<unknown> | AsyncIterable<unknown>,
    options: MapOptions,
  ): AsyncGenerator<Out> {
    const { ordered = true, onProgress } = options;
    using call = this.#lifetime.call(options);
    const job = new JobClient(this.#lifetime, { ...(await this.#ownedByLease(call)), ...work }, [], call);
    const threads = this.#concurrency * this.#workers.nodes.length;
    const { clock } = this.#lifetime.group;
    yield* new Mapping({ job, call, clock, ordered, onProgress, threads }).over<Out>(inputs);
  }

  /** All jobs of this object without an id share one lease. After that was lost, the next takes a new one. */
  async #ownedByLease(call: Call): Promise<Owner> {
    let lease = this.#lease;
    if (lease === undefined || lease.ended.aborted)
      lease = await call.unlessAborted(() => {
        this.#granting ??= this.#grant().finally(() => {
          this.#granting = undefined;
        });
        return this.#granting;
      });
    return { key: `lease ${lease.id} ${++this.#lastJob}`, lease: lease.id, hash: '' };
  }

  async #grant(): Promise<LeaseKeeper> {
    using call = this.#lifetime.call({});
    this.#lease = await LeaseKeeper.grant(this.#lifetime.group, callerLease, call);
    if (this.#lifetime.isClosed) this.#lease.end(call.signal.reason);
    return this.#lease;
  }
}

/** The clients that have suspended the jobs which they found. */
const haveSuspended = new WeakSet<ServiceGroup>();

/**
 * Keeps the workers from starting tasks whose caller died with an earlier process. Its lease cannot do that: lease time
 * hardly passes if those tasks crash each new process immediately. A caller that is alive resumes its jobs.
 */
async function suspendEarlierJobs(root: ServiceGroup, call: Call): Promise<void> {
  if (haveSuspended.has(root)) return;
  await call.step((options) => root.proposeUntilKnown([commandKind.suspendJobs], options));
  haveSuspended.add(root);
}

type Work = Pick<JobTerms, 'module' | 'retries'>;
type Owner = Omit<JobTerms, keyof Work>;

function ownedById(id: string, work: unknown): Owner {
  const hash = createHash('sha256').update(encodeValue(work)).digest('base64');
  return { key: `id ${JSON.stringify(id)}`, lease: 0, hash };
}
