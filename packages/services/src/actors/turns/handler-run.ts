/**
 * A turn is one run of a handler. It works on a copy of the actor and only returns what should change, so a
 * handler that throws leaves nothing to undo.
 */

import { checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { checkName as checkKey, isWhole, replayableError } from '@quorate/core/internal';
import { checkName, invalid, looksLikeDelay } from '../../format/limits.ts';
import { ownCopyOf, type StoredValue, toStored } from '../../format/value.ts';
import { frozenDefaults, jobOptionNames, startOf, termsOf } from '../../jobs/queue/queue-options.ts';
import type { Actor } from '../actor.ts';
import { collectionsByName } from '../collection.ts';
import { holdsDictionary } from '../dictionaries.ts';
import {
  type DurableActor,
  type Handler,
  type Handlers,
  isProbed,
  lookUp,
  type ReplyOptions,
  type Sender,
  synchronousOnly,
} from '../handlers.ts';
import { encoded, type Message, messageKind, type OutboxJob, type ReplyTo } from '../message.ts';
import { notStorable, packState, unpackState, withoutDictionaries } from '../packed-state.ts';
import { isWorkflow, nonceKey } from '../workflow-marks.ts';
import { lacksVersion, startNamesNoVersion } from '../workflow-starts.ts';
import type { Written } from '../writes.ts';

const replyOptionNames = ['reply', 'context'];
const awaitedJobOptionNames = [...jobOptionNames, ...replyOptionNames];
const noMessages: readonly Message[] = [];
const noCollections = collectionsByName(new Map(), () => undefined);

type EnqueuedJob = readonly [job: OutboxJob, replyTo: ReplyTo | null];

/** Everything in it is checked and encoded. */
export interface Outcome {
  /** Undefined if the actor has removed itself. */
  readonly actor: Actor | undefined;
  readonly jobs: readonly EnqueuedJob[];
  readonly messages: readonly Message[];
  readonly result: StoredValue;
  /** Undefined unless the handler has changed a collection, and the actor remains. */
  readonly writes?: Written | undefined;
  /** See `recordsOfTurn`. Undefined unless the definition has indexes, and the actor remains. */
  readonly indexed?: readonly string[] | undefined;
  /** Whether the state had a dictionary, which was stored as a plain object. */
  readonly losesDictionary?: boolean;
  /** Only with a `version`. Set if the handler seems to have given `setTimer` a delay instead of a time. */
  readonly timerWarning?: string | undefined;
}

/** The collections of an actor during one turn. */
export interface TurnCollections {
  /** What the handler gets as `collections`. */
  readonly byName: object;
  written(): Written | undefined;
}

interface HandlerRunTerms {
  readonly keepsDictionaries: boolean;
  readonly nonce?: string;
  isWorkflow?(name: string): boolean;
}

export class HandlerRun implements DurableActor {
  readonly id: string;
  state: unknown;
  readonly #handlers: Handlers;
  readonly #nowMs: number;
  readonly #keepsDictionaries: boolean;
  readonly #terms: HandlerRunTerms;
  readonly #jobs: EnqueuedJob[] = [];
  #messages: Message[] | undefined;
  #collections: TurnCollections | undefined;
  #timers: Actor['timers'];
  #timerWarning: string | undefined;
  #isRemoved = false;
  #onRemoval: (() => void) | undefined;
  #hasReadTime = false;
  #hasEnded = false;

  constructor(handlers: Handlers, id: string, actor: Actor, nowMs: number, terms: HandlerRunTerms) {
    const { keepsDictionaries } = terms;
    this.id = id;
    this.state = unpackState(keepsDictionaries ? actor.state : withoutDictionaries(actor.state));
    this.#handlers = handlers;
    this.#timers = actor.timers;
    this.#nowMs = nowMs;
    this.#keepsDictionaries = keepsDictionaries;
    this.#terms = terms;
  }

  get [nonceKey](): string | undefined {
    return this.#terms.nonce;
  }

  get nowMs(): number {
    this.#hasReadTime = true;
    return this.#nowMs;
  }

  get hasReadTime(): boolean {
    return this.#hasReadTime;
  }

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  get collections(): object {
    return this.#collections?.byName ?? noCollections;
  }

  // These three are fields, so that a handler can destructure them.

  readonly setTimer: DurableActor['setTimer'] = (name, atMs) => {
    this.#requireRunning('setTimer');
    lookUp('timer', name, this.#handlers.timers);
    if (atMs !== null && !isWhole(atMs, 0))
      throw this.#refusal(
        invalid('atMs', atMs, 'whole milliseconds since 1970, or null to cancel the timer'),
      );
    if (atMs !== null && looksLikeDelay(atMs, this.#nowMs)) this.#objectToDelay(name, atMs);
    const timers = this.#timers.filter(([other]) => other !== name);
    if (atMs !== null) timers.push([name, atMs, atMs]);
    this.#timers = timers.toSorted((one, other) => one[1] - other[1]);
  };

  readonly enqueue: Sender['enqueue'] = (task, input, options = {}) => {
    this.#requireRunning('enqueue');
    lookUp('task', task, this.#handlers.tasks);
    // An actor with a version runs its handlers again to replay its log, so its jobs keep their defaults and checks.
    const isReplayed = this.#handlers.migrations === undefined;
    checkOptionNames(options as object, isReplayed ? jobOptionNames : awaitedJobOptionNames);
    try {
      const [delayMs, runAtMs] = startOf(options, isReplayed ? 0 : this.#nowMs);
      const job: OutboxJob = [
        toStored(input, undefined, false),
        delayMs > 0 ? this.nowMs + delayMs : runAtMs,
        termsOf(task, options, isReplayed ? frozenDefaults : undefined),
      ];
      this.#jobs.push([job, this.#replyTo(options)]);
    } catch (error) {
      throw this.#refusal(error);
    }
  };

  readonly remove = (): void => {
    this.#requireRunning('remove');
    this.#isRemoved = true;
    this.#onRemoval?.();
  };

  /** It is a getter, so that a turn which sends nothing allocates nothing. */
  get send(): (to: string, toId: string, options?: ReplyOptions) => object {
    return (to, toId, options = {}) => {
      if (this.#handlers.migrations === undefined)
        throw invalid(
          'send',
          to,
          'a definition without version',
          'an actor with a version cannot send messages',
        );
      checkKey('name', to);
      checkName('id', toId);
      checkOptionNames(options as object, replyOptionNames);
      const [reply, context] = this.#replyTo(options) ?? [null, null];
      const post = (handler: string, ...args: unknown[]): void => {
        this.#requireRunning('send');
        checkName('method', handler);
        if (handler === 'start' && lacksVersion(args)) this.#objectToStart(to);
        const body = ownCopyOf(toStored(args));
        this.#messages ??= [];
        this.#messages.push({
          from: '',
          fromId: this.id,
          to,
          toId,
          kind: messageKind.call,
          handler,
          body,
          reply,
          context,
          request: 0,
        });
      };
      return new Proxy(
        {},
        {
          get: (plain, name) =>
            typeof name === 'string' && !isProbed(name)
              ? post.bind(undefined, name)
              : Reflect.get(plain, name),
        },
      );
    };
  }

  watchRemoval(listener: () => void): void {
    this.#onRemoval = listener;
  }

  /** A copy of all that a removal discards, to be compared with a later one. */
  contents(): unknown {
    const others = [this.#timers, this.#collections?.written()];
    try {
      return [packState(this.state), others];
    } catch {
      // The state of a removed actor need not be storable.
      return others;
    }
  }

  /** From now on, a callback that the handler has left behind gets an error instead of having no effect. */
  end(): void {
    this.#hasEnded = true;
  }

  /** An actor with a version may have stored the message. */
  #refusal(error: unknown): unknown {
    return this.#handlers.migrations === undefined ? replayableError(error) : error;
  }

  #objectToDelay(name: string, atMs: number): void {
    // A run's sleeps are judged when its code first asks for them, and those that are stored have to end.
    if (isWorkflow(this.#handlers.tasks.values())) return;
    const line =
      `the actor ${JSON.stringify(this.id)} set the timer "${name}" to ${atMs} ms after 1970, which is due at once. ` +
      `setTimer takes a time: for a delay, pass nowMs + ${atMs}, and for a time that may have passed, Math.max(nowMs, atMs)`;
    if (this.#handlers.migrations) throw invalid('atMs', atMs, 'a time in milliseconds since 1970', line);
    // With a `version`, an error would change what an old log replays to.
    this.#timerWarning = line;
  }

  #objectToStart(to: string): void {
    // A run's calls are judged when its code first asks for them, and `force` passes that rule.
    if (isWorkflow(this.#handlers.tasks.values()) || !this.#terms.isWorkflow?.(to)) return;
    const line = `the message start to the workflow "${to}" ${startNamesNoVersion}`;
    throw invalid('version', undefined, 'the version of the workflow', line);
  }

  #requireRunning(action: string): void {
    if (!this.#hasEnded) return;
    const line = `the actor ${JSON.stringify(this.id)} called ${action}() after its handler had returned, which has no effect`;
    throw invalid('handler', action, synchronousOnly, line);
  }

  #replyTo({ reply, context }: ReplyOptions): ReplyTo | null {
    if (reply === undefined) return null;
    lookUp('reply handler', reply, this.#handlers.replies);
    return [reply, ownCopyOf(encoded(context))];
  }

  /** @throws what the handler throws; CodedError ERR_OPTION_INVALID if its state or result cannot be stored */
  run(handler: Handler, args: readonly unknown[] = [], collections?: TurnCollections): Outcome {
    this.#collections = collections;
    const result = storedResult(handler(this, ...args));
    const actor = this.#isRemoved
      ? undefined
      : { state: packState(this.state, this.#keepsDictionaries), timers: this.#timers };
    const losesDictionary = !this.#keepsDictionaries && actor !== undefined && holdsDictionary(this.state);
    const writes = actor && collections?.written();
    return {
      actor,
      jobs: this.#jobs,
      messages: this.#messages ?? noMessages,
      result,
      writes,
      losesDictionary,
      timerWarning: this.#timerWarning,
    };
  }
}

function storedResult(result: unknown): StoredValue {
  if (result instanceof Promise) {
    // An unhandled rejection would end the thread of the node.
    result.catch(() => undefined);
    throw invalid('handler', result, synchronousOnly, 'the handler returned a promise');
  }
  try {
    return result === null ? encoded(null) : toStored(result, undefined, false);
  } catch (error) {
    throw notStorable('result', error);
  }
}
