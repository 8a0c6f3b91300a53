/** What the code of a run has asked for and not got yet, and how much of that may be in flight. It depends only on the history. */

import { inFlightMax, type Outcome, type Payload, type Request } from './run-format.ts';
import type { Step } from './workflow-code.ts';

export interface StepAttempt {
  readonly kind: 'step';
  readonly step: Step;
  readonly run: Step['run'];
  /** For warnings and spans, such as `step charge`. */
  readonly label: string;
  readonly args: readonly Payload[];
  readonly attempt: number;
  readonly idempotencyKey: string;
  readonly isUndoing: boolean;
  /** Its beginning is recorded first, so that no later code can overlook that it has to be undone, or that an undo has begun. */
  readonly isAnnounced: boolean;
}

/**
 * After `running` comes `draining` if a scope's function has returned, and `halting` if it has been stopped. Only the
 * outermost scope goes on to `undoing`, in which whatever it calls is part of an undo.
 */
export type Phase = 'running' | 'draining' | 'halting' | 'undoing';

export interface Wish {
  /** The `Scope` that has asked. */
  readonly scope: { readonly phase: Phase; readonly wishes: Set<Wish> };
  readonly key: string;
  readonly print: string;
  readonly work: StepAttempt | Request;
  /** Whether the actor has the request, or the beginning of the step. */
  isAsked: boolean;
  /** Set for the sleep before a retry. */
  readonly isPause?: boolean;
  onAsked?(): void;
  /** It gets no outcome if the wish is dropped. */
  resolve(outcome: Outcome | undefined): void;
}

/** What the code gets for a wish that is dropped. */
export const never = (): Promise<never> => new Promise(() => undefined);

interface Lane {
  readonly admitted: Set<Wish>;
  readonly queued: Set<Wish>;
}

export class Wishes {
  /** Their keys. The actor may not know that they were dropped, and then still records their ends. */
  readonly droppedSleeps = new Set<string>();
  /** The dropped sleeps whose alarms may still be set. */
  readonly staleSleeps = new Set<string>();
  readonly #open = new Map<string, Wish>();
  readonly #steps: Lane = { admitted: new Set(), queued: new Set() };
  /** They have a lane of their own, so that a timeout does not wait behind a thousand steps. */
  readonly #requests: Lane = { admitted: new Set(), queued: new Set() };
  /** Those that no worker has been given yet. */
  readonly #fresh = new Set<Wish>();

  get size(): number {
    return this.#open.size;
  }

  get hasFresh(): boolean {
    return this.#fresh.size > 0;
  }

  [Symbol.iterator](): Iterator<Wish> {
    return this.#open.values();
  }

  get(key: string): Wish | undefined {
    return this.#open.get(key);
  }

  add(wish: Wish): void {
    this.#open.set(wish.key, wish);
    wish.scope.wishes.add(wish);
    if (wish.isAsked) return;
    this.#laneOf(wish).queued.add(wish);
    this.#admit(this.#laneOf(wish));
  }

  /** The caller has to carry them out. */
  takeFresh(isWanted: (wish: Wish) => boolean = () => true): Wish[] {
    const fresh = [...this.#fresh].filter(isWanted);
    for (const wish of fresh) this.#fresh.delete(wish);
    return fresh;
  }

  noteAsked(wish: Wish): void {
    wish.isAsked = true;
    if (wish.work.kind !== 'step') this.#leaveLane(wish);
    else if (this.#steps.admitted.has(wish)) this.#fresh.add(wish);
    wish.onAsked?.();
  }

  settle(wish: Wish, outcome: Outcome | undefined): void {
    this.#open.delete(wish.key);
    wish.scope.wishes.delete(wish);
    this.#leaveLane(wish);
    wish.resolve(outcome);
  }

  /** Drops the sleeps among these wishes, and all that no worker can have begun. @param isQuiet if none has begun any */
  halt(wishes: readonly Wish[], isQuiet: boolean): void {
    const dropped = wishes.filter((wish) => {
      const { admitted, queued } = this.#laneOf(wish);
      // They all leave the queue first, so that none is admitted in the place of another.
      return queued.delete(wish) || wish.work.kind === 'sleep' || (isQuiet && admitted.has(wish));
    });
    for (const wish of dropped) {
      if (wish.work.kind === 'sleep') this.dropSleep(wish.key);
      this.settle(wish, undefined);
    }
  }

  dropSleep(key: string): void {
    this.droppedSleeps.add(key);
    this.staleSleeps.add(key);
  }

  #laneOf({ work }: Wish): Lane {
    return work.kind === 'step' ? this.#steps : this.#requests;
  }

  #leaveLane(wish: Wish): void {
    const lane = this.#laneOf(wish);
    // Only the history of a forced run can answer a wish that is still queued.
    lane.queued.delete(wish);
    lane.admitted.delete(wish);
    this.#fresh.delete(wish);
    this.#admit(lane);
  }

  #admit({ admitted, queued }: Lane): void {
    for (const wish of queued) {
      if (admitted.size >= inFlightMax) return;
      queued.delete(wish);
      admitted.add(wish);
      this.#fresh.add(wish);
    }
  }
}
