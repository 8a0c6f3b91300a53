/**
 * A life is one incarnation of an actor: it lasts from a call of the factory to the next failure or the end. The behavior,
 * timers, stash and work in progress belong to a life and end with it.
 */
import type { CodedError } from '../errors/coded-error.ts';
import type { LifeResources, QueuedMessage } from './actor-context.ts';
import type { ActorDefinition, Behavior } from './behavior.ts';
import type { Cleanup } from './cleanup.ts';
import { WorkInProgress } from './work-in-progress.ts';

type AnyBehavior = Behavior<unknown, unknown>;

export class Life {
  readonly resources: LifeResources;
  readonly inProgress = new WorkInProgress();
  /** The timers of a sequential actor that have fired and wait for their turn. */
  readonly dueTimers: (() => unknown)[] = [];
  /** Ends the streams that this life is reading. */
  readonly leavers = new Set<() => void>();
  /** The reason of its signals, once it has ended. */
  abortReason: CodedError | undefined;
  behavior: AnyBehavior | undefined;
  /** Set while the factory runs. If the life ends meanwhile, this resolves with the behavior that it returns. */
  #making: Promise<AnyBehavior | undefined> | undefined;
  #hasEnded = false;

  constructor(resources: LifeResources) {
    this.resources = resources;
  }

  /** Calls the factory. `made` is not called if the life has ended by then, but `failed` is. */
  begin(
    definition: ActorDefinition,
    made: (behavior: AnyBehavior) => void,
    failed: (error: unknown) => void,
  ): void {
    // The life can end before even a plain factory returns, because a child may escalate.
    let hand: (behavior?: AnyBehavior) => void;
    this.#making = new Promise((resolve) => {
      hand = resolve;
    });
    const run = (behavior: AnyBehavior): void => {
      this.#making = undefined;
      if (this.#hasEnded) hand(behavior);
      else made(behavior);
    };
    const fail = (error: unknown): void => {
      this.#making = undefined;
      hand();
      failed(error);
    };
    try {
      const result = definition.factory(this.resources.context);
      if (isThenable(result)) result.then(run, fail);
      else run(result);
    } catch (error) {
      fail(error);
    }
  }

  /** Gives up the work in progress, and cancels timers and watches. Returns the messages that have no answer. */
  end(): { readonly interrupted: QueuedMessage[]; readonly stashed: QueuedMessage[] } {
    const { resources } = this;
    this.#hasEnded = true;
    this.dueTimers.length = 0;
    const interrupted = this.inProgress.takeAll().flatMap(({ letter }) => letter ?? []);
    if (resources.current !== undefined) interrupted.push(resources.current);
    resources.current = undefined;
    resources.release();
    for (const leave of this.leavers) leave();
    return { interrupted, stashed: resources.stashed.splice(0) };
  }

  /** Leaves the `stopped` handler to `cleanup`, which waits at most `withinMs` for a factory that is still running. */
  leaveTo(cleanup: Cleanup, withinMs: number): void {
    if (this.#making === undefined) cleanup.add(this.behavior);
    else cleanup.addWhenMade(this.#making, withinMs);
    // A handler that never settles keeps its life reachable.
    this.behavior = undefined;
  }
}

export function isThenable<T>(value: T | PromiseLike<T>): value is PromiseLike<T> & Promise<T> {
  return typeof value === 'object' && value !== null && typeof (value as PromiseLike<T>).then === 'function';
}
