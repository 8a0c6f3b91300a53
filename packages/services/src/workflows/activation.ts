/** One turn of a run: it catches up with the history, and carries out operations until the run can only wait. */
import { type Clock, CodedError } from '@quorate/core';
import { type RareWarnings, whenAborted } from '@quorate/core/internal';
import { failureText } from '../jobs/failure.ts';
import { Wakeup } from '../jobs/wakeup.ts';
import type { Execution } from './execution.ts';
import type { PendingOperation, StepAttempt } from './pending-operations.ts';
import type { Entry, Event, Lease, Outcome, RunState, Taken } from './run-format.ts';
import { patient, type RunActors, replay } from './run-reader.ts';
import type { Appended } from './run-state.ts';
import { type Attempted, attemptStep, lostAttempt, staysStuck } from './step-attempt.ts';

/** A quick turn does without a watch. */
const watchAfterMs = 200;
/** No step begins on an older confirmation of the epoch, because the worker may have been frozen and replaced since. */
const confirmedForMs = 250;

export interface ActivationParts {
  readonly runs: RunActors;
  readonly clock: Clock;
  readonly warnings: RareWarnings;
  /** In a simulation, it makes a step fail the test if the step waits for something real. */
  readonly watched?: (id: string, work: StepAttempt) => StepAttempt;
  /** While this holds, no further operation is begun. */
  isClosing(): boolean;
}

export interface Begun extends Taken {
  /** When the worker asked to begin. */
  readonly askedAtMs: number;
}

export class Activation {
  /** Set if a step has failed, and the run may not continue without it. */
  stuck: { readonly problem: string; readonly stuckUndo?: string } | undefined;
  readonly lease: Lease;
  readonly #parts: ActivationParts;
  readonly #execution: Execution;
  readonly #isResumed: boolean;
  readonly #state: Pick<RunState, 'status' | 'deadly' | 'skippedUndo'>;
  /** The interruptible steps in flight. */
  readonly #interruptions = new Map<PendingOperation, AbortController>();
  /** It aborts when the turn ends, with the reason if that is early. */
  readonly #ended = new AbortController();
  readonly #wakeup = new Wakeup();
  /** The entries that need no read, by their positions. */
  readonly #known: Map<number, Entry>;
  #length: number;
  /** The turn had the run at some moment after this one. */
  #confirmedAtMs: number;
  #inFlight = 0;
  #hasRecordedStep = false;
  #hasBegunAny = false;

  constructor(parts: ActivationParts, execution: Execution, begun: Begun) {
    const { askedAtMs, state, isResumed, entries } = begun;
    this.lease = [state.runId, state.epoch];
    this.#parts = parts;
    this.#execution = execution;
    this.#isResumed = isResumed;
    this.#state = state;
    execution.replaysUntil = state.taken ?? 0;
    this.#known = new Map(entries);
    this.#length = state.length;
    this.#confirmedAtMs = askedAtMs;
    // Such a message was stored or forced, or its sender did not know that the receiver is a workflow.
    if (begun.isVersionAssumed)
      parts.warnings.warn(
        'version',
        `the run ${JSON.stringify(execution.id)} was started without a version, so its input is read as that of version ${state.version}. Name the version, as in start(input, { version: ${state.version} })`,
      );
  }

  /**
   * Resolves when nothing is in flight, and nothing more may begin.
   * @returns `fenced` if the run has been removed, or another worker has taken it over
   */
  async work(signal: AbortSignal): Promise<'idle' | 'fenced'> {
    const execution = this.#execution;
    const watching = this.#parts.clock.after(watchAfterMs, () => void this.#watch().catch(this.#fail));
    const stopFollowing = whenAborted(signal, () => this.#fail(signal.reason));
    try {
      for (let ageMsMax = confirmedForMs; ; ) {
        while (execution.seen < this.#length && execution.mismatch === undefined) await this.#takeNext();
        this.#ended.signal.throwIfAborted();
        if (execution.operations.hasFresh && this.#parts.clock.nowMs() - this.#confirmedAtMs > ageMsMax) {
          await this.#confirm();
          // On a slow link every confirmation is old when it arrives.
          ageMsMax *= 2;
          continue;
        }
        ageMsMax = confirmedForMs;
        if (this.#mayBegin)
          for (const operation of execution.operations.takeFresh(this.#admits)) this.#begin(operation);
        if (this.#inFlight === 0) return 'idle';
        for (const [{ scope }, interruption] of this.#interruptions)
          if (scope.phase === 'halting') interruption.abort(stepIsUnwanted);
        await this.#wakeup.changed();
      }
    } catch (error) {
      if (error === turnIsOver || this.#ended.signal.reason === turnIsOver) return 'fenced';
      throw error;
    } finally {
      watching.cancel();
      stopFollowing();
      this.#ended.abort(turnIsOver);
    }
  }

  get #mayBegin(): boolean {
    const { problem, end } = this.#execution;
    // A job keeps its losses, and one with many is held back. The next job of the run begins without any.
    const yields = this.#isResumed && this.#hasRecordedStep && this.#inFlight === 0;
    // After a poisoned job, a turn only gives up the steps that were in flight.
    const isDone = this.#state.deadly !== undefined && this.#hasBegunAny;
    return !this.#parts.isClosing() && !yields && !isDone && (this.stuck ?? problem ?? end) === undefined;
  }

  /**
   * While a run is stuck at a step that kills its workers, its other branches wait. Their new steps were never in flight, so
   * they must not be given up, and any entry of theirs would let that step run again.
   */
  readonly #admits = ({ scope, work, isAsked }: PendingOperation): boolean => {
    if (this.#state.deadly === undefined || this.#state.status !== 'stuck') return true;
    if (work.kind !== 'step' || (work.isAnnounced && !isAsked)) return false;
    return scope.phase === 'halting' || staysStuck(work);
  };

  async #confirm(): Promise<void> {
    const askedAtMs = this.#parts.clock.nowMs();
    this.#note(await this.#parts.runs.get(this.#execution.id, { ...patient, signal: this.#ended.signal }));
    this.#confirmedAtMs = askedAtMs;
  }

  #note(state: RunState | undefined): void {
    const [runId, epoch] = this.lease;
    if (state?.runId !== runId || state.epoch > epoch) throw turnIsOver;
    this.#length = Math.max(this.#length, state.length);
  }

  #takeNext(): Promise<void> {
    const execution = this.#execution;
    const entry = this.#known.get(execution.seen);
    if (entry !== undefined) {
      this.#known.delete(execution.seen);
      return execution.take(entry);
    }
    const read = replay(this.#parts.runs, execution, this.#length, this.#ended.signal);
    return read.then(() => {
      for (const position of this.#known.keys()) if (position < execution.seen) this.#known.delete(position);
    });
  }

  #begin(operation: PendingOperation): void {
    this.#inFlight++;
    this.#hasBegunAny = true;
    const { key, print, work } = operation;
    const request = work.kind === 'step' ? null : work;
    const done =
      work.kind === 'step' && (operation.isAsked || !work.isAnnounced)
        ? this.#runStep(operation, work)
        : this.#store({ kind: 'asked', key, print }, this.#run().ask(this.lease, key, print, request));
    done.then(() => {
      this.#inFlight--;
      this.#wakeup.wake();
    }, this.#fail);
  }

  async #runStep(operation: PendingOperation, work: StepAttempt): Promise<void> {
    const { key, print, scope } = operation;
    const { clock } = this.#parts;
    const beganAtMs = clock.nowMs();
    const attempted =
      this.#state.deadly === undefined ? await this.#attempt(operation, work) : lostAttempt(key, work);
    const tookMs = Math.round(clock.nowMs() - beganAtMs);
    this.#ended.signal.throwIfAborted();
    if ('problem' in attempted && scope.phase !== 'halting' && key !== this.#state.skippedUndo) {
      const { problem } = attempted;
      this.stuck = work.isUndoing
        ? { problem: `${problem}. A retry with force skips this undo`, stuckUndo: key }
        : { problem };
      return;
    }
    const outcome = attempted.ok ? attempted : await this.#reportedFailure(key, work, attempted);
    const event = { kind: 'settled', key, print, tookMs, ...outcome } as const;
    await this.#store(event, this.#run().record(this.lease, event));
    this.#hasRecordedStep = true;
  }

  async #attempt(operation: PendingOperation, given: StepAttempt): Promise<Attempted> {
    const { clock, watched } = this.#parts;
    const work = watched?.(this.#execution.id, given) ?? given;
    if (!work.step.interruptible) return await attemptStep(operation.key, work, clock, [this.#ended.signal]);
    const interruption = new AbortController();
    if (operation.scope.phase === 'halting') interruption.abort(stepIsUnwanted);
    this.#interruptions.set(operation, interruption);
    const attempted = await attemptStep(operation.key, work, clock, [
      this.#ended.signal,
      interruption.signal,
    ]);
    this.#interruptions.delete(operation);
    return attempted;
  }

  /** Warns of a failed attempt, and returns what the history keeps of it. Only a final failure keeps its stack. */
  async #reportedFailure(
    key: string,
    { label }: StepAttempt,
    { error, retryMs, isInDoubt }: Extract<Outcome, { ok: false }>,
  ): Promise<Outcome> {
    const { message, thrown } = error;
    const verdict = retryMs === undefined ? 'has failed' : 'has thrown, and is retried';
    const text = failureText({ name: 'Error', message, code: null, stack: null, ...thrown });
    if (message !== stepIsUnwanted.message)
      this.#parts.warnings.warn(
        label,
        `${key} of the run ${JSON.stringify(this.#execution.id)} ${verdict}: ${text}`,
      );
    if (retryMs === undefined) return { ok: false, error, ...(isInDoubt && { isInDoubt }) };
    const { stack: _, ...withoutStack } = thrown ?? { name: 'Error' };
    return { ok: false, error: { ...error, thrown: withoutStack }, retryMs };
  }

  #run(): ReturnType<RunActors['at']> {
    return this.#parts.runs.at(this.#execution.id, patient);
  }

  async #store(event: Event, appending: Promise<Appended>): Promise<void> {
    const askedAtMs = this.#parts.clock.nowMs();
    const appended = await appending;
    if (appended === null) throw turnIsOver;
    this.#confirmedAtMs = askedAtMs;
    const [position, atMs, dueAtMs] = appended;
    if (position >= this.#execution.seen)
      this.#known.set(position, { ...event, atMs, ...(dueAtMs !== undefined && { dueAtMs }) });
    this.#length = Math.max(this.#length, position + 1);
  }

  /** While a step takes long, a sleep, a notice or a reply can let other code continue. */
  async #watch(): Promise<void> {
    for await (const state of this.#parts.runs.watch(this.#execution.id, { signal: this.#ended.signal })) {
      this.#note(state);
      this.#wakeup.wake();
    }
  }

  readonly #fail = (error: unknown): void => {
    this.#ended.abort(error);
    this.#wakeup.wake();
  };
}

const stepIsUnwanted = new CodedError('ERR_ABORTED', 'the scope or the run of the step has stopped', {});
/** One error serves all turns, because creating it would cost each of them a stack. */
const turnIsOver = new CodedError('ERR_ABORTED', 'the worker no longer has the run', {});
