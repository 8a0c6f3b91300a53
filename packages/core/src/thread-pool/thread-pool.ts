/** What an app sees of a pool that owns its threads. */
import type { ActorRef } from '../actor/actor-ref.ts';
import type { ActorDefinition } from '../actor/behavior.ts';
import type { PoolOptions } from '../actor/pool.ts';
import type { ActorSystemOptions } from '../system/system-options.ts';

/** The options of {@link startPool}. `mailbox` bounds the queue, and `argument` goes to the module's actor. */
export interface ThreadPoolOptions
  extends Pick<PoolOptions, 'argument' | 'mailbox' | 'concurrency' | 'interruptAfterMs'>,
    Pick<ActorSystemOptions, 'heapMiB' | 'log' | 'stopTimeoutMs'> {
  /** How many threads the pool keeps while it is idle; at least 0. Default: 1. */
  readonly threadsMin?: number;
  /** It also counts threads that start or end; at most 1,024. Default: `availableParallelism()`, and at least `threadsMin`. */
  readonly threadsMax?: number;
  /** Threads that the load has not needed for so many milliseconds end, at the latest after twice that. Default: 30,000. */
  readonly idleMs?: number;
  /**
   * How many milliseconds a thread may have one call, or a stream until its first item. The call then fails with
   * `ERR_ASK_TIMEOUT`, and its thread is terminated. Inside a native addon, this can abort the process. Default: no limit.
   */
  readonly runMsMax?: number;
  /** A thread is replaced when it has been given so many calls. With 1, each call gets a fresh thread. Default: never. */
  readonly recycleAfterCalls?: number;
  /** Whether the module's actor keeps its state when a call throws. Otherwise its factory runs again. Default: true. */
  readonly resume?: boolean;
  /** Called in the app's thread for each call that a thread has had, when that has ended. */
  readonly onCall?: (call: PoolCall) => void;
}

/** What one call has cost. */
export interface PoolCall {
  /** The name of its thread, such as `thread1`. The thread that replaces another may get its name. */
  readonly node: string;
  /** Its time in the queue, in milliseconds. Undefined for a tell. */
  readonly waitMs: number | undefined;
  /** The time from its hand-over to the thread until the pool learned the outcome, in milliseconds. */
  readonly runMs: number;
  /** The code of its error, if it has failed in the thread. */
  readonly code: string | undefined;
}

/** The threads of a pool, including those that start or end, the calls that they have, and the calls in its queue. */
export interface PoolStats {
  readonly threads: number;
  readonly running: number;
  readonly waiting: number;
}

/** The exports of a module that are functions. */
type FunctionsOf<Module> = {
  [Name in keyof Module as Module[Name] extends (...given: never[]) => unknown ? Name : never]: Module[Name];
};

/** A reference to a pool that runs `Module`. Pass it to `calls` or `streams`. */
export type ThreadPool<Module> = (Module extends { default: ActorDefinition<infer M, infer R> }
  ? ActorRef<M, R>
  : ActorRef<readonly unknown[] & { readonly '~methods'?: FunctionsOf<Module> }>) & {
  /** Answers at once, without asking any thread. */
  stats(): PoolStats;
  /**
   * Replaces all threads, which reloads the module. Calls in progress finish in the old threads, and all others run in new
   * ones. Resolves when a new thread serves and the old ones have ended.
   * @throws CodedError like {@link startPool}, and the former `argument` then applies again; `ERR_STOPPED`
   */
  renew(options?: { readonly argument?: unknown }): Promise<void>;
  /** Finishes the calls that were made, within `stopTimeoutMs`, and ends the threads. Later calls fail with `ERR_STOPPED`. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
};
