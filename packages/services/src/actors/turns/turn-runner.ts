/** Decides which handler of an actor runs when: its due timers always run before its next call or message. */
import { messageOf } from '@quorate/core';
import { checkName } from '../../format/limits.ts';
import { fromStored, toStored } from '../../format/value.ts';
import type { WallTime } from '../../state/wall-time.ts';
import { type Actor, noTimers, type PendingTimer } from '../actor.ts';
import { type Handler, type HandlerKind, type Handlers, lookUp } from '../handlers.ts';
import {
  AwaitedUpgrade,
  type CallCommand,
  runAgain,
  Suspension,
  timeNotAgreed,
  timersBehind,
} from '../message.ts';
import type { PackedState } from '../packed-state.ts';
import { overLimit } from '../turn-size.ts';
import { setsRows } from '../writes.ts';
import { HandlerRun, type Outcome } from './handler-run.ts';

// With a `version`, these numbers decide the state after each entry, so they never change.
const retryAfterMs = 60_000;
/** A timer that keeps setting itself to a time that has passed is interrupted after this many runs. */
const runsInARowMax = 1_000;
/** It continues in the next entry if it will catch up within this many runs. Otherwise it fails, to unblock its actor. */
const runsBehindMax = 1_000_000;

/** Where turns take effect: in the replicated state if the definition has a `version`, and otherwise in copies. */
export interface TurnHost {
  readonly wall: WallTime;
  /** Whether a majority of the clocks agreed on the time of the current entry. */
  readonly isTimeAgreed: boolean;
  /** Whether every replica can decode a state that holds a dictionary. */
  readonly keepsDictionaries: boolean;
  /** See `nonceKey`. A host that runs on every replica has none. */
  readonly nonce?: string;
  /** Whether the receiver of a message is known to be a workflow. A host that runs on every replica sends none. */
  isWorkflow?(name: string): boolean;
  actorAt(id: string): Actor | undefined;
  /** Calls `turn.run`. */
  invoke(
    turn: HandlerRun,
    handler: Handler,
    args: readonly unknown[],
    kind: HandlerKind,
    name: string,
  ): Outcome;
  /** @throws CodedError ERR_OVERLOADED if too many jobs or messages would wait */
  requireRoomFor?(outcome: Outcome): void;
  /** Makes all of a turn take effect, or throws. With `runAgain`, it is left to a later entry. */
  commit(id: string, outcome: Outcome): void;
  /** Whether a timer that has failed waits for the time of its retry, instead of running before each call. */
  isResting?(id: string, name: string): boolean;
  timerFailed(id: string, name: string, rescheduled: Actor, failure: Error): void;
}

export class TurnRunner {
  readonly #handlers: Handlers;
  readonly #newActor: Actor;
  readonly #host: TurnHost;

  constructor(handlers: Handlers, initialState: PackedState, host: TurnHost) {
    this.#handlers = handlers;
    this.#newActor = { state: initialState, timers: noTimers };
    this.#host = host;
  }

  /** Commits the due timers of the actor, and then runs a handler. The caller commits its outcome. */
  run(
    id: string,
    kind: 'method' | 'reply handler',
    name: string,
    args: readonly unknown[],
    builtIn?: Handler,
  ): Outcome {
    checkName('id', id);
    const handler =
      builtIn ?? lookUp(kind, name, kind === 'method' ? this.#handlers.methods : this.#handlers.replies);
    let actor = this.#actorAt(id);
    if ((actor.timers[0]?.[1] ?? Number.POSITIVE_INFINITY) <= this.#host.wall.startMs) {
      this.#requireAgreedTime();
      if (this.runDueTimers(id, 'call').isBehind)
        throw { code: timersBehind, message: 'a timer of the actor is still catching up' };
      actor = this.#actorAt(id);
    }
    const turn = this.#turnOf(id, actor);
    try {
      return this.#host.invoke(turn, handler, args, kind, name);
    } finally {
      // Neither a result nor an error may rest on an outdated time.
      if (turn.hasReadTime) this.#requireAgreedTime();
    }
  }

  /** Only the method knows whether a call adds data, so this runs it and discards the outcome. */
  addsData([, id, name, args]: CallCommand): boolean {
    const before = this.#actorAt(id);
    try {
      // Bytes among the arguments are views of the entry that is about to be proposed.
      const copies = fromStored<unknown[]>(toStored(args, Number.POSITIVE_INFINITY));
      const method = lookUp('method', name, this.#handlers.methods);
      const outcome = this.#host.invoke(this.#turnOf(id, before), method, copies, 'method', name);
      return addsData(this.#host.actorAt(id), outcome);
    } catch {
      // The call is going to fail, and its own error tells the caller more.
      return false;
    }
  }

  /**
   * Runs the due timers of one actor, earliest first, including those that failed before and those that they set.
   * @returns how many it has tried, and whether it has left some to the next entry
   */
  runDueTimers(id: string, cause: 'call' | 'clock'): { runs: number; isBehind: boolean } {
    const host = this.#host;
    const { wall } = host;
    const failed = new Set<PendingTimer>();
    const streaks = new Map<string, { count: number; latestMs: number }>();
    const rests = (one: PendingTimer) => one[2] > wall.nowMs && host.isResting?.(id, one[0]);
    for (let runs = 0; ; runs++) {
      const { state, timers } = this.#actorAt(id);
      const timer = timers.find((one) => one[1] <= wall.nowMs && !failed.has(one) && !rests(one));
      if (timer === undefined) return { runs, isBehind: false };
      const [name, atMs] = timer;
      const { count, latestMs } = streaks.get(name) ?? { count: 0, latestMs: 0 };
      const willCatchUp = (atMs - latestMs) * runsBehindMax > wall.nowMs - atMs;
      if (count >= runsInARowMax && willCatchUp) return { runs, isBehind: true };
      streaks.set(name, { count: count + 1, latestMs: Math.max(latestMs, atMs) });
      try {
        if (count >= runsInARowMax)
          throw overLimit(
            new Error(`it is still due after ${runsInARowMax} runs: set it to a time after nowMs`),
          );
        const turn = this.#turnOf(id, { state, timers: timers.filter((other) => other !== timer) });
        const outcome = host.invoke(turn, lookUp('timer', name, this.#handlers.timers), [], 'timer', name);
        // A full outbox must not let a call overtake the timer.
        if (cause === 'clock') host.requireRoomFor?.(outcome);
        host.commit(id, outcome);
      } catch (error) {
        // A call may overtake a timer that has failed, but not one that was never tried.
        if (error === runAgain || (cause === 'call' && error instanceof Suspension)) throw error;
        // A timer that waits for the upgrade has not failed, so the later ones wait with it.
        const waits = (one: PendingTimer): boolean =>
          one === timer || (error instanceof AwaitedUpgrade && one[1] <= wall.nowMs);
        const retried = timers.map((one) => (waits(one) ? retryOf(one, wall.nowMs) : one));
        for (const one of retried) if (!timers.includes(one)) failed.add(one);
        const rescheduled = { state, timers: retried };
        host.timerFailed(id, name, rescheduled, timerFailure(id, name, error));
      }
    }
  }

  /** By a single clock a timer could run early, and by the last agreed time a late call could overtake it. */
  #requireAgreedTime(): void {
    if (this.#host.isTimeAgreed) return;
    // Without a stack it is not logged as an error of the app.
    throw { code: timeNotAgreed, message: 'no majority of the clocks agrees on the time' };
  }

  #actorAt(id: string): Actor {
    return this.#host.actorAt(id) ?? this.#newActor;
  }

  #turnOf(id: string, actor: Actor): HandlerRun {
    return new HandlerRun(this.#handlers, id, actor, this.#host.wall.nowMs, this.#host);
  }
}

export function addsData(before: Actor | undefined, { actor, jobs, messages, writes }: Outcome): boolean {
  const hasOutput = jobs.length + messages.length > 0 || (writes !== undefined && setsRows(writes));
  if (before === undefined) return actor !== undefined || hasOutput;
  if (actor === undefined) return false;
  return hasOutput || actor.state.length > before.state.length || actor.timers.length > before.timers.length;
}

/** For an outcome that adds no data. */
export function removesData(before: Actor | undefined, { actor, writes }: Outcome): boolean {
  if (before === undefined || actor === undefined || writes !== undefined) return true;
  return actor.state.length < before.state.length || actor.timers.length < before.timers.length;
}

export function retryOf([name, atMs]: PendingTimer, nowMs: number): PendingTimer {
  return [name, atMs, nowMs + retryAfterMs];
}

/** Throwing is how a method rejects a call, so only these errors deserve a warning. */
export function isBug(error: unknown): error is Error {
  return [TypeError, ReferenceError, RangeError, SyntaxError].some((kind) => error instanceof kind);
}

/** It keeps the stack of the handler, because a replica reports each place in the code once. */
export function timerFailure(id: string, timer: string, cause: unknown): Error {
  const line = `the timer "${timer}" of the actor ${JSON.stringify(id)} failed, and is retried in a minute`;
  const failure = new Error(`${line}: ${messageOf(cause)}`, { cause });
  if (cause instanceof Error) failure.stack = `${line}: ${cause.stack}`;
  return failure;
}
