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

export interface PendingOperation {
  /** The `Scope` that has asked. */
  readonly scope: { readonly phase: Phase; readonly operations: Set<PendingOperation> };
  readonly key: string;
  readonly print: string;
  readonly work: StepAttempt | Request;
  /** Whether the actor has the request, or the beginning of the step. */
  isAsked: boolean;
  /** Set for the sleep before a retry. */
  readonly isPause?: boolean;
  onAsked?(): void;
  /** It gets no outcome if the operation is dropped. */
  resolve(outcome: Outcome | undefined): void;
}

/** What the code gets for an operation that is dropped. */
export const never = (): Promise<never> => new Promise(() => undefined);

interface Lane {
  readonly admitted: Set<PendingOperation>;
  readonly queued: Set<PendingOperation>;
}

export class PendingOperations {
  /** Their keys. The actor may not know that they were dropped, and then still records their ends. */
  readonly droppedSleeps = new Set<string>();
  /** The dropped sleeps whose alarms may still be set. */
  readonly staleSleeps = new Set<string>();
  readonly #open = new Map<string, PendingOperation>();
  readonly #steps: Lane = { admitted: new Set(), queued: new Set() };
  /** They have a lane of their own, so that a timeout does not wait behind a thousand steps. */
  readonly #requests: Lane = { admitted: new Set(), queued: new Set() };
  /** Those that no worker has been given yet. */
  readonly #fresh = new Set<PendingOperation>();

  get size(): number {
    return this.#open.size;
  }

  get hasFresh(): boolean {
    return this.#fresh.size > 0;
  }

  get fresh(): ReadonlySet<PendingOperation> {
    return this.#fresh;
  }

  [Symbol.iterator](): Iterator<PendingOperation> {
    return this.#open.values();
  }

  get(key: string): PendingOperation | undefined {
    return this.#open.get(key);
  }

  add(operation: PendingOperation): void {
    this.#open.set(operation.key, operation);
    operation.scope.operations.add(operation);
    if (operation.isAsked) return;
    this.#laneOf(operation).queued.add(operation);
    this.#admit(this.#laneOf(operation));
  }

  /** The caller has to carry them out. */
  takeFresh(isWanted: (operation: PendingOperation) => boolean = () => true): PendingOperation[] {
    const fresh = [...this.#fresh].filter(isWanted);
    for (const operation of fresh) this.#fresh.delete(operation);
    return fresh;
  }

  noteAsked(operation: PendingOperation): void {
    operation.isAsked = true;
    if (operation.work.kind !== 'step') this.#leaveLane(operation);
    else if (this.#steps.admitted.has(operation)) this.#fresh.add(operation);
    operation.onAsked?.();
  }

  settle(operation: PendingOperation, outcome: Outcome | undefined): void {
    this.#open.delete(operation.key);
    operation.scope.operations.delete(operation);
    this.#leaveLane(operation);
    operation.resolve(outcome);
  }

  /** Drops the sleeps among these operations, and all that no worker can have begun. @param isQuiet if none has begun any */
  halt(operations: readonly PendingOperation[], isQuiet: boolean): void {
    const dropped = operations.filter((operation) => {
      const { admitted, queued } = this.#laneOf(operation);
      // They all leave the queue first, so that none is admitted in the place of another.
      return (
        queued.delete(operation) || operation.work.kind === 'sleep' || (isQuiet && admitted.has(operation))
      );
    });
    for (const operation of dropped) {
      if (operation.work.kind === 'sleep') this.dropSleep(operation.key);
      this.settle(operation, undefined);
    }
  }

  dropSleep(key: string): void {
    this.droppedSleeps.add(key);
    this.staleSleeps.add(key);
  }

  #laneOf({ work }: PendingOperation): Lane {
    return work.kind === 'step' ? this.#steps : this.#requests;
  }

  #leaveLane(operation: PendingOperation): void {
    const lane = this.#laneOf(operation);
    // Only the history of a forced run can answer an operation that is still queued.
    lane.queued.delete(operation);
    lane.admitted.delete(operation);
    this.#fresh.delete(operation);
    this.#admit(lane);
  }

  #admit({ admitted, queued }: Lane): void {
    for (const operation of queued) {
      if (admitted.size >= inFlightMax) return;
      queued.delete(operation);
      admitted.add(operation);
      this.#fresh.add(operation);
    }
  }
}
