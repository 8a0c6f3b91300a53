/** Runs the calls, timers and messages of one entry on its draft. */
import { carriedBy, shortMessageOf } from '@quorate/consensus/internal';
import { CodedError, encodableText, hasCode, messageOf } from '@quorate/core';
import type { WallTime } from '../../state/wall-time.ts';
import { bytesOf, fromStored, ownCopyOf } from '../../value.ts';
import { describeLostDictionary } from '../dictionaries.ts';
import { describeHandler, type Handler, type HandlerKind, type Handlers, type Reply } from '../handlers.ts';
import {
  actorCommandKind,
  type CallCommand,
  codeTooOld,
  decoded,
  errorLengthMax,
  type Message,
  messageKind,
  overloaded,
  runAgain,
  timeNotAgreed,
  timersBehind,
} from '../message.ts';
import type { Migrations } from '../migrations.ts';
import type { Actor } from '../replicated/actor-table.ts';
import type { Failure, LoggedCall } from '../replicated/effects.ts';
import { laneOf } from '../replicated/inbox.ts';
import { errorBody, repliesTo } from '../replicated/message-queue.ts';
import { type PackedState, unpackState } from '../replicated/packed-state.ts';
import type { Outcome, Turn } from '../replicated/turn.ts';
import { isBug, type TurnHost, TurnRunner } from '../replicated/turn-runner.ts';
import type { Draft } from './draft.ts';
import { interruptionOf, type Watchdog } from './watchdog.ts';

export interface EntryParts {
  readonly handlers: Handlers;
  readonly migrations: Migrations;
  readonly initialState: PackedState;
  readonly keepsDictionaries: boolean;
  readonly wall: WallTime;
  readonly watchdog: Watchdog;
  /** Warnings with the same topic are reported only now and then. */
  readonly warn: (topic: string, line: string, cause?: unknown) => void;
}

export const notRun: LoggedCall = [actorCommandKind.call];

export class EntryTurns implements TurnHost {
  readonly draft: Draft;
  readonly wall: WallTime;
  readonly isTimeAgreed: boolean;
  readonly keepsDictionaries: boolean;
  /** The work that this code is too old for. Nothing is stored about it, so newer code can do it at once. */
  left: (readonly [id: string, message?: number])[] | undefined;
  readonly #parts: EntryParts;
  readonly #runner: TurnRunner;
  readonly #failedLanes = new Set<string>();
  /** The number of the message that is being delivered. */
  #message: number | undefined;
  /** What the last handler has thrown, as opposed to a reason why it could not run. */
  #thrown: unknown;

  constructor(parts: EntryParts, draft: Draft, isTimeAgreed: boolean) {
    this.draft = draft;
    this.wall = parts.wall;
    this.isTimeAgreed = isTimeAgreed;
    this.keepsDictionaries = parts.keepsDictionaries;
    this.#parts = parts;
    this.#runner = new TurnRunner(parts.handlers, parts.initialState, this);
  }

  call({ 1: id, 2: name, 3: args }: CallCommand): LoggedCall {
    // An invalid id fails below, but its error needs a change to refer to.
    const { index, mustWait, obstacle } = this.draft.at(
      typeof id === 'string' && id.length <= 1_024 ? id : '',
    );
    if (mustWait) return notRun;
    try {
      if (obstacle !== undefined) {
        this.#leave(obstacle, id);
        throw { code: codeTooOld, message: obstacle };
      }
      const outcome = this.#runner.run(id, 'method', name, args);
      this.requireRoomFor(outcome);
      this.commit(id, outcome);
      return [actorCommandKind.call, index, ownCopyOf(outcome.result)];
    } catch (error) {
      if (error === runAgain) return notRun;
      this.#warnOfBug(id, name, error);
      const [message, code, details] = failureOf(error);
      const isOverloaded = error !== this.#thrown && error instanceof CodedError && 'to' in error.details;
      this.draft.bytes += bytesOf(message) + bytesOf(code) + bytesOf(details);
      return [actorCommandKind.call, index, [message, isOverloaded ? overloaded : code, details]];
    }
  }

  addsData(call: CallCommand): boolean {
    return this.#runner.addsData(call);
  }

  runDueTimers(id: string): void {
    const { mustWait, obstacle } = this.draft.at(id);
    if (obstacle !== undefined) return this.#leave(obstacle, id);
    try {
      if (!mustWait) this.#runner.runDueTimers(id, 'clock');
    } catch (error) {
      if (error !== runAgain) throw error;
    }
  }

  /** The messages of a lane have to be passed in order, from its first, and only while the draft is not full. */
  deliver(number: number, message: Message): void {
    const { toId, handler } = message;
    const { mustWait, obstacle } = this.draft.at(toId);
    if (obstacle !== undefined) return this.#leave(obstacle, toId, number);
    if (mustWait) return;
    if (this.#failedLanes.size > 0 && this.#failedLanes.has(laneOf(message))) return;
    this.#message = number;
    try {
      this.#handle(message);
      this.draft.markHandled(toId, number);
    } catch (error) {
      if (error === runAgain) return;
      const [text, code] = failureOf(error);
      this.#failedLanes.add(laneOf(message));
      this.draft.markFailed(toId, number, encodableText(text, errorLengthMax));
      if (code !== timeNotAgreed && code !== timersBehind)
        this.#parts.warn(
          `message ${handler}`,
          `${describeMessage(number, message)} failed, and is retried until it succeeds or is dropped with \`quorate actors\`: ${text}`,
          error,
        );
    }
  }

  /** @throws why the message has to stay in the inbox */
  #handle(message: Message): void {
    const { toId, handler } = message;
    let outcome: Outcome | undefined;
    try {
      outcome =
        message.kind === messageKind.call
          ? this.#runner.run(toId, 'method', handler, fromStored(message.body))
          : this.#runner.run(toId, 'reply handler', handler, [replyOf(message)]);
      const { actor, jobs, messages, result } = outcome;
      // A message that causes at most one other always passes, or two full groups would wait for each other.
      this.draft.requireRoomFor(outcome, messages.length > 1 ? 2 : Number.POSITIVE_INFINITY);
      const replies = repliesTo(message, [messageKind.value, ownCopyOf(result)]);
      this.commit(toId, { actor, jobs, messages: messages.concat(replies), result: null });
    } catch (error) {
      const isFinal = outcome === undefined ? error === this.#thrown : hasCode(error, 'ERR_OPTION_INVALID');
      if (message.reply === null || !isFinal) throw error;
      this.#warnOfBug(toId, handler, error);
      const [text, code, details] = failureOf(error);
      this.draft.reply(toId, repliesTo(message, errorBody(text, code, fromStored(details))));
    }
  }

  #leave(obstacle: string, ...work: [id: string, message?: number]): void {
    this.left ??= [];
    this.left.push(work);
    this.#parts.warn('too old', `calls fail, and timers and messages wait for newer code: ${obstacle}`);
  }

  #warnOfBug(id: string, name: string, error: unknown): void {
    if (!isBug(error)) return;
    const line = `${describeHandler({ kind: 'method', name, id })} threw, and its caller received the error`;
    this.#parts.warn(`method ${name}`, `${line}: ${error.name}: ${messageOf(error)}`, error);
  }

  // The rest is the `TurnHost`.

  actorAt(id: string): Actor | undefined {
    return this.draft.at(id).actor;
  }

  invoke(turn: Turn, handler: Handler, args: readonly unknown[], kind: HandlerKind, name: string): Outcome {
    const { watchdog, migrations } = this.#parts;
    const { id } = turn;
    const run = { kind, name, id, message: this.#message };
    const interrupted = watchdog.banOf(run);
    if (interrupted !== undefined) {
      const error = { message: interruptionOf(run), code: 'ERR_COMMAND_FAILED' };
      // Other messages for this handler are not to blame, so they wait instead of failing.
      if (interrupted.message === run.message) this.#thrown = error;
      throw error;
    }
    watchdog.begin(run);
    try {
      if (!migrations.accepts(turn.state, this.draft.at(id).migrations)) turn.state = this.#converted(id);
      const outcome = this.#runHandler(turn, handler, args);
      if (outcome.losesDictionary) this.#parts.warn('dictionary', describeLostDictionary(id));
      return outcome;
    } finally {
      turn.end();
      watchdog.end(run);
    }
  }

  #converted(id: string): unknown {
    const { migrations, initialState, warn } = this.#parts;
    const { actor, migrations: applied } = this.draft.at(id);
    const load = (): unknown => unpackState(actor?.state ?? initialState);
    return migrations.convert({ id, applied, load, defaults: this.draft.defaults }, (line) =>
      warn(line, line),
    );
  }

  #runHandler(turn: Turn, handler: Handler, args: readonly unknown[]): Outcome {
    try {
      return turn.run(handler, args);
    } catch (error) {
      this.#thrown = error;
      throw error;
    }
  }

  requireRoomFor(outcome: Outcome): void {
    this.draft.requireRoomFor(outcome, 1);
  }

  commit(id: string, outcome: Outcome): void {
    this.draft.commit(id, outcome);
  }

  timerFailed(id: string, name: string, rescheduled: Actor, failure: Error): void {
    this.draft.reschedule(id, rescheduled);
    this.#parts.warn(`timer ${name}`, failure.message, failure.cause);
  }
}

function replyOf({ kind, body, context }: Message): Reply {
  return kind === messageKind.value
    ? { ok: true, value: decoded(body), context: decoded(context) }
    : { ok: false, error: fromStored(body), context: decoded(context) };
}

function failureOf(error: unknown): Failure {
  const [code = null, details = null, typedDetails] = carriedBy(error, Number.POSITIVE_INFINITY) ?? [];
  // Every release that applies effects decodes these bytes with their types.
  return [shortMessageOf(error), code, typedDetails ?? details];
}

function describeMessage(number: number, { from, fromId, toId: id, kind, handler: name }: Message): string {
  const sender = from === '' ? `job ${fromId}` : `${from} ${JSON.stringify(fromId)}`;
  const receiver = describeHandler({
    kind: kind === messageKind.call ? 'method' : 'reply handler',
    name,
    id,
  });
  return `message ${number} from ${sender} to ${receiver}`;
}
