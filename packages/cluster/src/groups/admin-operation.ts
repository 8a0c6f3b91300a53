/**
 * Admin operations: changes of the members or the algorithm that the app asks for, and how one of them ends.
 *
 * They run one after the other, so each first waits for its turn. An operation is abandoned at its deadline, when it
 * has stalled, when its signal is aborted, or when the cluster stops. The error then tells the caller whether the change can still take
 * effect, which depends on how far the operation got. After it was abandoned, it only undoes what it had prepared.
 */
import { setMaxListeners } from 'node:events';
import { type CallOptions, callTimeoutMsMax, timeoutMsOf } from '@quorate/consensus/client/waiting-call';
import { type Clock, CodedError, type ErrorCode, messageOf, type Timer } from '@quorate/core';
import { abortReasonOf, atDeadline, onAbort, Semaphore, throwWithCaller } from '@quorate/core/internal';
import {
  type ChangeOptions,
  type ChangeProgress,
  type ChangeTerms,
  checkChangeOptions,
} from './change-options.ts';

/** Why an admin operation ended early. */
export type GivenUpBy = 'deadline' | 'signal' | 'stop';

/**
 * How far an operation got before it asked a leader for anything. `waiting`: for its turn. `preparing`: everything done
 * so far can be undone. `wiped`: a member was restarted on a blank disk.
 */
type ProgressBefore = 'waiting' | 'preparing' | 'wiped';

/** `asked`: a leader may carry out the change. `decided`: it is committed, and the cluster has yet to follow. */
export type Progress = ProgressBefore | 'asked' | 'decided';

const whyGivenUp = {
  deadline: 'the deadline has passed',
  signal: 'aborted',
  stop: 'the cluster has stopped',
} as const satisfies Record<GivenUpBy, string>;

/** The codes where no leader was asked, so the change has no effect. */
const codesBefore = {
  deadline: { waiting: 'ERR_OVERLOADED', preparing: 'ERR_NO_QUORUM', wiped: 'ERR_NO_QUORUM' },
  signal: { waiting: 'ERR_ABORTED', preparing: 'ERR_ABORTED', wiped: 'ERR_ABORTED' },
  stop: { waiting: 'ERR_STOPPED', preparing: 'ERR_STOPPED', wiped: 'ERR_STOPPED' },
} as const satisfies Record<GivenUpBy, Record<ProgressBefore, ErrorCode>>;

/** Holds for a member whose old data was moved away, until an epoch gives its new disk a vote. */
export const blankMember = 'the member has a blank disk, and no vote until it is replaced again';

const whatIsTrue = {
  waiting: 'the change was not started',
  preparing: 'the change was not sent to the leader, and the epoch is unchanged',
  wiped: `the change was not sent to the leader, but ${blankMember}`,
  asked: 'the leader was asked, and the change may still take effect',
  decided: 'the change is committed and takes effect, but the nodes have not confirmed it yet',
} as const satisfies Record<Progress, string>;

/** What the caller is told when its operation was abandoned. */
export function givenUpError(by: GivenUpBy, progress: Progress, cause?: unknown): CodedError {
  const code = isBefore(progress) ? codesBefore[by][progress] : 'ERR_OUTCOME_UNKNOWN';
  const said = by === 'stop' && cause !== undefined ? messageOf(cause) : whyGivenUp[by];
  const why = code === 'ERR_OVERLOADED' ? `${said} while another change was in progress` : said;
  return new CodedError(code, `${why}: ${whatIsTrue[progress]}`, {}, { cause });
}

function isBefore(progress: Progress): progress is ProgressBefore {
  return progress !== 'asked' && progress !== 'decided';
}

export class AdminOperation {
  readonly clock: Clock;
  /** Called when the operation has made progress. */
  onAdvance: () => void = () => undefined;
  /** Lets groups be moved and created for the rest of this operation's turn. Later changes of the cluster still wait. */
  openTurn: () => void = () => undefined;
  #limitMs: number;
  readonly #terms: ChangeTerms | undefined;
  #advancedAtMs: number;
  readonly #signal: AbortSignal | undefined;
  readonly #givenUp: Promise<never>;
  readonly #ending = new AbortController();
  #reject: (error: unknown) => void = () => undefined;
  #tell: (error: unknown) => void = () => undefined;
  #progress: Progress = 'waiting';
  /** Why the operation was abandoned. */
  #error: CodedError | undefined;
  /** Why the operation failed, while its preparations are being undone. */
  #failure: { readonly reason: unknown } | undefined;
  /** The steps in progress. `late` makes the error for a deadline that passes during the step. */
  readonly #steps = new Set<{ readonly late: (() => CodedError) | undefined }>();
  #stopWatching: () => void = () => undefined;

  /** @throws CodedError ERR_OPTION_INVALID for a wrong `timeoutMs` */
  constructor(options: CallOptions, clock: Clock, terms?: ChangeTerms) {
    const timeoutMs = timeoutMsOf(options);
    this.clock = clock;
    this.#terms = terms;
    this.#signal = options.signal;
    // The calls to many groups listen at the same time.
    setMaxListeners(0, this.#ending.signal);
    this.#advancedAtMs = clock.nowMs();
    this.#limitMs = this.#advancedAtMs + timeoutMs;
    this.#givenUp = new Promise((_, reject) => {
      this.#reject = reject;
    });
    // Avoids an unhandled rejection when no step is waiting.
    this.#givenUp.catch(() => undefined);
    let timer: Timer;
    const watchDeadline = (delayMs: number): void => {
      const { deadlineMs } = this;
      timer = atDeadline(clock, delayMs, () => {
        if (this.deadlineMs > deadlineMs) watchDeadline(this.deadlineMs - clock.nowMs());
        else this.giveUp('deadline');
      });
    };
    watchDeadline(Math.min(timeoutMs, terms?.stallTimeoutMs ?? timeoutMs));
    const { signal } = options;
    const unwatch = signal === undefined ? undefined : onAbort(signal, () => this.giveUp('signal'));
    this.#stopWatching = () => {
      timer.cancel();
      unwatch?.();
    };
    if (signal?.aborted === true) this.giveUp('signal');
  }

  /** Settles as `done` does, but rejects as soon as the operation is abandoned before a leader was asked. */
  outcome<T>(done: Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      this.#tell = reject;
      if (this.#error !== undefined) reject(this.#error);
      done.then(resolve, reject).finally(() => this.#stopWatching());
    }).catch(throwWithCaller);
  }

  /** When the operation is abandoned, unless it makes progress before. */
  get deadlineMs(): number {
    return Math.min(
      this.#limitMs,
      this.#advancedAtMs + (this.#terms?.stallTimeoutMs ?? Number.POSITIVE_INFINITY),
    );
  }

  /** @internal Postpones the deadline, unless it is later already. */
  extendTo(limitMs: number): void {
    this.#limitMs = Math.max(this.#limitMs, limitMs);
  }

  /** Whether the caller accepts that data is lost. */
  get isForced(): boolean {
    return this.#terms?.force === true;
  }

  /** The operation has made progress, so it has not stalled. */
  advanced(progress?: ChangeProgress): void {
    if (this.#error !== undefined) return;
    this.#advancedAtMs = this.clock.nowMs();
    this.onAdvance();
    if (progress !== undefined) this.#terms?.onProgress(progress);
  }

  /** An operation that waits for its turn has not stalled while an earlier one makes progress. */
  otherAdvanced(): void {
    if (this.#progress === 'waiting') this.#advancedAtMs = this.clock.nowMs();
  }

  /** Aborted when the operation is abandoned. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /**
   * Marks the start of the work, also after a preliminary change was made: no leader was asked for the rest yet.
   * @throws CodedError when the operation was abandoned
   */
  begin(): void {
    this.check();
    this.#progress = 'preparing';
    this.advanced();
  }

  /** From here on the member has lost its data. */
  wiped(): void {
    this.#progress = 'wiped';
  }

  /** From here on a leader may carry out the change. @throws CodedError when the operation was abandoned */
  asking(): void {
    this.check();
    if (isBefore(this.#progress)) this.#progress = 'asked';
  }

  /** All changes that were asked for are committed. */
  decided(): void {
    this.#progress = 'decided';
  }

  /** Has to be called before each step. @throws CodedError when the operation was abandoned */
  check(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  /**
   * Runs a step and waits until it ends or the operation is abandoned.
   * @param late makes the error for a deadline that passes during this step, before a leader was asked
   */
  async wait<T>(step: () => Promise<T>, late?: () => CodedError): Promise<T> {
    this.check();
    const underWay = { late };
    this.#steps.add(underWay);
    try {
      return await Promise.race([step(), this.#givenUp]);
    } finally {
      this.#steps.delete(underWay);
    }
  }

  /** A step that only lets time pass. */
  async pause(durationMs: number): Promise<void> {
    let timer: Timer | undefined;
    await this.wait(
      () =>
        new Promise<void>((resolve) => {
          timer = this.clock.after(durationMs, resolve);
        }),
    ).finally(() => timer?.cancel());
  }

  /** Waits for work that continues in the background. Does not fail when the operation is abandoned first. */
  async waitIfTime(goingOn: Promise<void>): Promise<void> {
    await Promise.race([goingOn, this.#givenUp.catch(() => undefined)]);
  }

  /**
   * Undoes the preparations of an operation that failed for `reason` and changed nothing. The caller hears of the
   * failure when that is done, or when the operation is abandoned. @throws `reason`
   */
  async undo(
    reason: unknown,
    undoPreparations: () => Promise<void>,
    warn: (message: string) => void,
  ): Promise<never> {
    this.#failure = { reason };
    if (this.#error !== undefined) this.#tell(reason);
    await undoPreparations().catch((error) =>
      warn(`the preparations could not be undone: ${messageOf(error)}`),
    );
    throw reason;
  }

  /** Options for a call inside {@link wait}: it may take until the operation is abandoned. */
  untilGivenUp(): CallOptions {
    return { timeoutMs: callTimeoutMsMax, signal: this.signal };
  }

  /** Options for a call that is part of the operation: the remaining time, and the caller's signal. */
  callOptions(): CallOptions {
    const timeoutMs = Math.max(1, this.deadlineMs - this.clock.nowMs());
    return { timeoutMs, ...(this.#signal === undefined ? {} : { signal: this.#signal }) };
  }

  giveUp(by: GivenUpBy, stopError?: CodedError): void {
    if (this.#failure !== undefined) return this.#tell(this.#failure.reason);
    if (this.#error !== undefined) return;
    const isUnasked = isBefore(this.#progress);
    const late = by === 'deadline' && isUnasked ? this.#lateness() : undefined;
    const cause = by === 'signal' ? abortReasonOf(this.#signal) : stopError;
    const error = late ?? givenUpError(by, this.#progress, cause);
    this.#error = by === 'deadline' && this.deadlineMs < this.#limitMs ? this.#stalled(error) : error;
    this.#reject(this.#error);
    this.#ending.abort();
    // Once a leader was asked, the step that waits for its answer knows the outcome better.
    if (isUnasked) this.#tell(this.#error);
  }

  #stalled({ code, message, details }: CodedError): CodedError {
    const line = `no progress for ${this.#terms?.stallTimeoutMs} ms (stallTimeoutMs): ${message}`;
    return new CodedError(code, line, details);
  }

  /** The error that the first step with a `late` gives for the deadline. */
  #lateness(): CodedError | undefined {
    for (const { late } of this.#steps) if (late !== undefined) return late();
    return undefined;
  }
}

/** How many steps of each kind may share a turn. Moves may take long, and must not hold up changes of the catalog. */
const sharingMax = { catalog: 64, move: 16 };

/** Runs the admin operations of a cluster one after the other. */
export class AdminOperations {
  /** Adds to the error of an operation what else is known about its cause. */
  readonly explain: (error: unknown) => unknown;
  readonly #clock: Clock;
  readonly #open = new Set<AdminOperation>();
  readonly #inTurn = new Set<AdminOperation>();
  /** The end of the latest step that runs alone. */
  #lastAlone: Promise<unknown> = Promise.resolve();
  /** The end of its turn, which includes the steps that it has admitted with `openTurn`. */
  #last: Promise<unknown> = Promise.resolve();
  /** The ends of the steps that share a turn. */
  readonly #sharing = new Set<Promise<unknown>>();
  /** Each function starts a step that is waiting to share a turn. */
  readonly #waiting = new Set<() => void>();
  #isTurnOpen = false;
  readonly #limits = { catalog: new Semaphore(sharingMax.catalog), move: new Semaphore(sharingMax.move) };
  #isStopped = false;
  #stopError: CodedError | undefined;

  constructor(clock: Clock, explain = (error: unknown): unknown => error) {
    this.explain = explain;
    this.#clock = clock;
  }

  /** Whether an operation of {@link inTurn} runs or waits. */
  get isChanging(): boolean {
    return this.#inTurn.size > 0;
  }

  /**
   * Runs `task` when all earlier operations have ended. @throws CodedError see {@link givenUpError}; what `task` throws
   */
  inTurn<T>(options: ChangeOptions, task: (operation: AdminOperation) => Promise<T>): Promise<T> {
    return this.change(options, (operation) => {
      const done = runAfter(this.#allEnded(), operation, () => task(operation));
      operation.openTurn = () => {
        this.#isTurnOpen = true;
        for (const start of this.#waiting) start();
      };
      const ended = (): Promise<unknown> | undefined => {
        this.#inTurn.delete(operation);
        if (!this.#isTurnOpen) return undefined;
        this.#isTurnOpen = false;
        // These steps may have overtaken the next operation, which has to run alone.
        return Promise.all(this.#sharing);
      };
      this.#inTurn.add(operation);
      this.#lastAlone = Promise.allSettled([done]);
      this.#last = done.then(ended, ended);
      return done;
    });
  }

  /** As {@link inTurn}, without waiting: `task` has to {@link shareTurn} for a step that changes the cluster. */
  async atOnce<T>(options: CallOptions, task: (operation: AdminOperation) => Promise<T>): Promise<T> {
    return this.#run(new AdminOperation(options, this.#clock), task);
  }

  /** As {@link atOnce}, for a change of epoch: by default it has no deadline, and fails when it stalls. */
  async change<T>(options: ChangeOptions, task: (operation: AdminOperation) => Promise<T>): Promise<T> {
    const { limits, terms } = checkChangeOptions(options);
    const operation = new AdminOperation(limits, this.#clock, terms);
    operation.onAdvance = () => {
      for (const other of this.#open) other.otherAdvanced();
    };
    return this.#run(operation, task);
  }

  #run<T>(operation: AdminOperation, task: (operation: AdminOperation) => Promise<T>): Promise<T> {
    if (this.#isStopped) operation.giveUp('stop', this.#stopError);
    this.#open.add(operation);
    return operation
      .outcome(task(operation).finally(() => this.#open.delete(operation)))
      .catch((error: unknown) => {
        throw this.explain(error);
      });
  }

  /** Runs `step` between the operations of {@link inTurn}, at the same time as other such steps. */
  shareTurn<T>(
    operation: AdminOperation,
    step: () => Promise<T>,
    kind: keyof typeof sharingMax = 'catalog',
  ): Promise<T> {
    const done = this.#sharedTurn().then(() =>
      this.#limits[kind].run(() => {
        operation.begin();
        return step();
      }),
    );
    const ended: Promise<unknown> = Promise.allSettled([done]).then(() => this.#sharing.delete(ended));
    this.#sharing.add(ended);
    return done;
  }

  /** Abandons all operations, also later ones. Resolves when none is running any more. */
  async stop(error?: CodedError): Promise<void> {
    this.#isStopped = true;
    this.#stopError = error;
    for (const operation of this.#open) operation.giveUp('stop', error);
    await this.#allEnded();
  }

  /** Cancels the current operations of {@link inTurn}, and resolves when they have ended. */
  async cancelTurns(error?: CodedError): Promise<void> {
    for (const operation of this.#inTurn) operation.giveUp('stop', error);
    await this.#lastAlone;
  }

  #sharedTurn(): Promise<void> {
    return new Promise((resolve) => {
      const start = (): void => {
        this.#waiting.delete(start);
        resolve();
      };
      if (this.#isTurnOpen) return start();
      this.#waiting.add(start);
      void this.#last.then(start);
    });
  }

  #allEnded(): Promise<unknown> {
    return Promise.all([this.#last, ...this.#sharing]);
  }
}

async function runAfter<T>(
  earlier: Promise<unknown>,
  operation: AdminOperation,
  step: () => Promise<T>,
): Promise<T> {
  await earlier;
  operation.begin();
  return step();
}
