/** The calls and wakes of one definition that wait for a round. The two kinds take turns. */
import type { HandlerThreads, MailCursor, RowHost } from '@quorate/consensus/internal';
import { messageOf } from '@quorate/core';
import { type AnyCall, actorCommandKind, turnMs } from '../message.ts';
import { keyedOutcomeOf, outcomeOf } from '../replicated/call-outcomes.ts';
import type { Backlogs } from './backlogs.ts';
import type { Loader, Need } from './loader.ts';
import { MailCursors } from './mail-cursors.ts';
import { firstOf, Request } from './request.ts';
import type { RoundResult, RoundRunner } from './round.ts';
import { Steps } from './steps.ts';
import { dueTimeOf, type View } from './view.ts';
import type { WakeQueue } from './wake-queue.ts';

export interface RoundQueueParts {
  readonly host: RowHost;
  readonly threads: HandlerThreads;
  readonly loader: Loader;
  readonly backlogs: Backlogs;
  readonly runner: RoundRunner;
  readonly wakes: WakeQueue;
  /** Called with the view of each round, after its commit. */
  readonly onRound: (view: View) => void;
  readonly pollSoon: () => void;
  /** Reports a failure that no caller receives. */
  readonly onFailure: (line: string) => void;
}

interface WaitingCall extends Need {
  readonly call: AnyCall;
  readonly bytes: number;
  readonly request: Request<() => unknown>;
}

/** Rounds shrink while they are slow or fail, so that a commit stays well within the patience of its connection. */
const round = { sizeMin: 16, sizeMax: 1_024, slowMs: 1_000, argumentBytesMax: 4 * 2 ** 20 };
/** The pause grows while all work waits for other instances, or for slow timers. */
const [pauseMsMin, pauseMsMax] = [2, 20];
const turnMsMax = 8 * turnMs;

export class RoundQueue {
  readonly #parts: RoundQueueParts;
  readonly #steps: Steps;
  readonly #calls = new Set<WaitingCall>();
  readonly #wakes: WakeQueue;
  readonly #cursors: MailCursors;
  #size = round.sizeMax;
  #pauseMs = 0;
  /** An instance with a slow link gets longer turns. */
  #turnMs = turnMs;

  constructor(parts: RoundQueueParts) {
    this.#parts = parts;
    this.#wakes = parts.wakes;
    this.#cursors = new MailCursors(parts.host.clock);
    this.#steps = new Steps(parts.host.clock, () => this.#step());
  }

  /** To be awaited before any other use. A release that only reads has shown its defaults too. */
  async recordDefaults(): Promise<void> {
    while (this.#parts.runner.proposer.mayLackDefaults) await this.#runWakes([]);
  }

  /** See `RowKind.propose`. */
  call(call: AnyCall, bytes: number, deadlineMs: number): Promise<() => unknown> {
    const request = new Request<() => unknown>(this.#parts.host, deadlineMs, () =>
      this.#calls.delete(waiting),
    );
    const key = call[0] === actorCommandKind.keyedCall ? call[5] : undefined;
    const waiting: WaitingCall = { id: call[1], key, call, bytes, request };
    this.#calls.add(waiting);
    this.#steps.within(0);
    return request.promise;
  }

  /** Without ids, it only records the defaults that are missing. */
  wake(ids: readonly string[]): void {
    for (const id of ids) this.#wakes.add({ id, isWoken: true });
    this.#steps.within(0);
  }

  /** Messages wait for this actor. @param found where their lanes are, unless this instance has just committed them */
  deliver(id: string, found?: MailCursor): void {
    this.#wakes.add({ id, mail: this.#cursors.of(id, found) });
    this.#steps.within(0);
  }

  async #step(): Promise<void> {
    const { host, threads, runner, onFailure } = this.#parts;
    const beganAtMs = host.clock.nowMs();
    let [bytes, hasAdvanced, hasFailed] = [0, false, false];
    const calls = firstOf(this.#calls, this.#size, (call) => {
      bytes += call.bytes;
      return bytes >= round.argumentBytesMax;
    });
    try {
      if (calls.length > 0) hasAdvanced = await this.#runCalls(calls);
    } catch (error) {
      hasFailed = true;
      for (const { request } of calls) request.reject(error);
    }
    const { slowTurns } = runner.proposer;
    const wakes = this.#wakes.take(this.#size, {
      actors: slowTurns.actors,
      roomFor: (run) => slowTurns.roomFor(run, threads),
    });
    try {
      if (wakes.length > 0 || runner.proposer.mayLackDefaults)
        hasAdvanced = (await this.#runWakes(wakes)) || hasAdvanced;
    } catch (error) {
      hasFailed = true;
      // Their claims expire, and a later poll finds them again.
      onFailure(messageOf(error));
    }
    this.#wakes.endRound();
    if (wakes.length > 0 && (this.#wakes.hasShedMany || this.#wakes.hasRunDry)) this.#parts.pollSoon();
    const tookMs = host.clock.nowMs() - beganAtMs;
    this.#size = within(
      round.sizeMin,
      round.sizeMax,
      hasFailed || tookMs > round.slowMs ? this.#size / 2 : 2 * this.#size,
    );
    this.#turnMs = within(turnMs, turnMsMax, Math.ceil(Math.max(3 * tookMs, 0.9 * this.#turnMs)));
    // A postponed task needs up to two steps to come back, and would otherwise run again and again.
    slowTurns.graceMs = this.#turnMs - turnMs;
    this.#pauseMs = hasAdvanced ? 0 : within(pauseMsMin, pauseMsMax, this.#pauseMs + 1);
    if (this.#calls.size > 0 || !this.#wakes.isEmpty) this.#steps.within(this.#pauseMs);
  }

  /** @returns whether a call was answered, or can run in the next round */
  async #runCalls(taken: readonly WaitingCall[]): Promise<boolean> {
    const [view, covered] = await this.#load(taken);
    const running: WaitingCall[] = [];
    for (const one of covered) {
      if (view.loaded.get(one.id)?.turn === 'other') this.#awaitTurn(one);
      else if (!one.request.isSettled) running.push(one);
    }
    if (running.length === 0) return false;
    for (const loaded of view.loaded.values())
      if (loaded.turn === 'own' && this.#wakes.hasMail(loaded.id)) loaded.keepsTurn = true;
    for (const { request } of running) request.awaits = 'commit';
    const { logged, stored, lost } = await this.#run(
      view,
      running.map(({ call }) => call),
    );
    logged.forEach((call, at) => {
      const one = running[at] as WaitingCall;
      if (lost.has(one.id)) this.#awaitTurn(one);
      else if (call[1] === undefined && view.loaded.get(one.id)?.entries?.discarded)
        one.request.awaits = 'rows';
      else
        one.request.resolve(() =>
          call[0] === actorCommandKind.call
            ? outcomeOf(stored, call)
            : keyedOutcomeOf(stored, view.keys, call),
        );
    });
    return running.some(({ id }) => !lost.has(id));
  }

  /** It goes to the end of the queue, so that a contested actor holds up no other. */
  #awaitTurn(call: WaitingCall): void {
    call.request.awaits = 'turn';
    if (this.#calls.delete(call)) this.#calls.add(call);
  }

  /** @returns whether a wake is done, has changed its actor, or can run in the next round */
  async #runWakes(needs: readonly Need[]): Promise<boolean> {
    const [view, covered] = await this.#load(needs);
    for (const need of needs.slice(covered.length)) this.#wakes.add(need);
    for (const { id, mail } of view.ready) if (mail !== undefined) this.#cursors.noteLoaded(id, mail.found);
    const { stored, lost, withMail, reached, unreached } = await this.#run(view, []);
    this.#parts.loader.noteReached(view, reached);
    for (const [id, found] of withMail) this.#wakes.add({ id, mail: this.#cursors.of(id, found) });
    for (const need of covered) {
      const { turn, mail } = view.loaded.get(need.id) ?? {};
      if (turn === 'other' || lost.has(need.id))
        this.#wakes.add(mail === undefined ? need : { ...need, mail: this.#cursors.of(need.id, mail.found) });
    }
    for (const id of unreached) if (!view.threadless.has(id)) this.#wakes.noteUnreached(id);
    const { slowTurns } = this.#parts.runner.proposer;
    for (const run of view.threadless.values()) if (slowTurns.isSuspect(run)) this.#wakes.awaitThread(run);
    return (
      stored.includes(true) ||
      view.ready.some(({ id, entries }) => entries?.discarded || !this.#wakes.has(id))
    );
  }

  async #load<One extends Need>(needs: readonly One[]): Promise<[View, covered: One[]]> {
    const { backlogs, loader } = this.#parts;
    if (backlogs.isOutdated) await backlogs.count();
    return loader.read(needs, this.#turnMs);
  }

  async #run(view: View, calls: readonly AnyCall[]): Promise<RoundResult> {
    const result = await this.#parts.runner.run(view, calls, this.#turnMs);
    const { nowMs, isAgreed } = view.wall;
    for (const { id, actor } of view.ready)
      if (isAgreed && dueTimeOf(actor) <= nowMs && !view.left.has(id)) this.#wakes.add({ id, isWoken: true });
    this.#parts.onRound(view);
    return result;
  }
}

function within(min: number, max: number, value: number): number {
  return Math.min(max, Math.max(min, value));
}
