/**
 * The state machine that an app supplies: what is replicated.
 *
 * Every replica feeds the same commands in the same order to its own instance, so `apply` must be a
 * function of the command, the context and the state alone: no clock, no randomness, no I/O. What it
 * needs of time and chance, the context gives, the same on every replica.
 */
import { CodedError, invariant, optionInvalid, type Random, seededRandom } from '@quorate/core';

/** What `wake` may know and do. The object is reused: read it during the call only. */
export interface WakeContext {
  /**
   * Whole milliseconds for deadlines of leases; no date. It never goes back, never runs ahead of the leaders' monotonic
   * clocks, and stands still while there is no leader. It may also stand still while `wakeAtMs` names no time, and
   * always does for a machine without `wake`.
   */
  readonly leaseTimeMs: number;
  /** Has the queries asked again that wait for this topic: see {@link NotYet}. */
  notify(topic: string): void;
}

/** What `apply` may know besides the command. The object is reused: read it during the call only. */
export interface ApplyContext {
  /** Commands applied so far, this one included; grows by one with each, over restarts and epochs too. */
  readonly position: number;
  /** Milliseconds since 1970 as stamped by the leader that proposed the command; never goes back. */
  readonly timeMs: number;
  /** A float in [0, 1), drawn from a stream that `position` seeds: equal on every replica. */
  random(): number;
}

/** All that a replica gives to `apply`. A test of a machine that needs no more may give it an {@link ApplyContext}. */
export interface CommandContext extends ApplyContext, WakeContext {}

/** What a query waits for: one topic, or every topic that begins with a prefix. */
export type Topic = string | { readonly prefix: string };

/** A mark and not the class, of which a bundle may hold a second copy. */
const notYetMark: unique symbol = Symbol.for('quorate.not-yet');

/**
 * What `query` returns while it has no answer. A caller that said `{ wait: true }` goes on waiting, and the query is asked
 * again after `apply` or `wake` has notified one of the topics.
 */
export class NotYet {
  readonly [notYetMark] = true;
  readonly topics: readonly Topic[];

  /** @throws CodedError `ERR_OPTION_INVALID` */
  constructor(topic: Topic, ...further: readonly Topic[]) {
    this.topics = [topic, ...further];
    for (const one of this.topics) {
      if (typeof one !== 'string' && typeof one?.prefix !== 'string')
        throw optionInvalid('topic', one, 'a string, or { prefix } with a string');
    }
  }
}

export function isNotYet(answer: unknown): answer is NotYet {
  return typeof answer === 'object' && answer !== null && notYetMark in answer;
}

/**
 * A snapshot too large for one value: bytes in order, the state as of the call. `snapshot` may be a generator, or give one.
 * Commands wait until all parts are drawn, for a hundred election timeouts at most (30 s by default): what takes longer,
 * and is overtaken by a command, is not saved. For a `SnapshotMap` no command waits.
 */
export type SnapshotBytes = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/**
 * The instance inside one replica. Commands, results, queries and answers are MessagePack values: null,
 * booleans, numbers, strings, `Uint8Array`s, arrays and plain objects. `undefined` arrives as `null`.
 */
export interface StateMachine<Command, Query, Result, Answer, Context = ApplyContext> {
  /**
   * Applies one command, and returns its result: one that is async is refused. A throw is a result: the proposer gets
   * `ERR_COMMAND_FAILED`, every replica goes on. The `code` of what was thrown, and its `details` up to 16 KiB as far as
   * MessagePack can carry them, stand in the `details` of that error.
   */
  apply(command: Command, context: Context): Result;
  /**
   * Answers without changing anything, or returns a {@link NotYet}. A throw gives the asker `ERR_COMMAND_FAILED`, as with
   * `apply`.
   */
  query(query: Query): Answer;
  /**
   * The lease time at which `wake` is to be called; undefined for never. It depends on the state alone and changes nothing.
   * Called for every log entry, so it has to be cheap.
   */
  wakeAtMs?(): number | undefined;
  /**
   * Does what is due, as deterministically as `apply`. Called on every replica at the same place of the log, before the
   * commands of the first entry whose lease time has reached `wakeAtMs`. If no command comes, the leader makes such an entry.
   */
  wake?(context: WakeContext): void;
  /**
   * The state as of now: a MessagePack value, encoded before the next command is applied, or bytes. What would not come
   * back as it was is not saved: `undefined` for the whole, an array with holes, a getter, an object of a class or without
   * a prototype. Then the log is kept, and a `warning` names the place. A `Buffer` comes back as a `Uint8Array`, -0 as 0,
   * and an object that stands in two places as two. The log is also kept if the snapshot is `null`, or does not bring
   * the state back on a second instance.
   */
  snapshot(): unknown | SnapshotBytes;
  /** Replaces the state by what `snapshot` gave: the value, or the bytes as an async iterable. */
  restore(saved: unknown): void | Promise<void>;
  /**
   * What this state comes down to, in a few bytes: equal for equal states, and most likely different for
   * different ones. Replicas compare it, so that one whose state differs is stopped with
   * `ERR_STATE_DIVERGED` though its results agree; without it they compare results alone. Called between
   * two commands, with each sync of the log, and before the first command: keep it up to date in `apply` rather
   * than walk the state here. A throw counts as a value, by its text.
   */
  digest?(): Digest;
  /**
   * For a machine that gives out numbers of its own, such as ids or fencing tokens. In a cluster that was restored from a
   * backup it is called on a new state, on the state of the backup and after each `migrate`, before any command: all
   * later numbers have to be above `floor`. A counter that is higher already has to stay. `context.position` is above
   * `floor` in any case.
   */
  countFrom?(floor: number): void;
}

/** A state in a few bytes: what `digest` may give. */
export type Digest = number | string | Uint8Array;

/** What a state machine says of itself. */
export interface StateMachineOptions {
  /** Grows when `apply` or the snapshot's form changes. Data of an earlier version needs `previous`. */
  readonly version: number;
  /** The definition of the version before, as it was released. It applies the entries that were written under it. */
  readonly previous?: StateMachineDefinition | undefined;
  /**
   * Turns what `snapshot` of `previous` gave into what `restore` of this version takes: a copy of the value, or the bytes
   * as an async iterable. It may be async, and may return whatever `snapshot` may. Every replica runs it, so it has to be
   * as deterministic as `apply`. Without it the state is taken over as it is.
   */
  migrate?(saved: unknown): unknown;
}

const definitionMark = 'quorate.state-machine';

/** A state machine as a module exports it. Made by {@link defineStateMachine} only. */
export interface StateMachineDefinition<
  Command = unknown,
  Query = unknown,
  Result = unknown,
  Answer = Result,
> {
  readonly kind: typeof definitionMark;
  readonly version: number;
  /** These two as in {@link StateMachineOptions}. */
  readonly previous?: StateMachineDefinition;
  readonly migrate?: (saved: unknown) => unknown;
  create(): StateMachine<Command, Query, Result, Answer>;
}

/**
 * Makes the default export of a state machine's module.
 *
 * @param options `version`: a whole number >= 1; `previous` and `migrate` for data of an earlier one
 * @param create called inside the worker of each replica: at its start, and again to try a migration or a snapshot
 * @throws CodedError `ERR_OPTION_INVALID`
 */
export function defineStateMachine<Command, Query = never, Result = void, Answer = Result>(
  options: StateMachineOptions,
  create: () => StateMachine<Command, Query, Result, Answer | NotYet, CommandContext>,
): StateMachineDefinition<Command, Query, Result, Answer> {
  if (!Number.isSafeInteger(options.version) || options.version < 1) {
    throw new CodedError(
      'ERR_OPTION_INVALID',
      `option version: ${options.version} is not allowed; allowed: a whole number >= 1`,
      { option: 'version', value: String(options.version), allowed: 'a whole number >= 1' },
    );
  }
  // No caller ever gets a `NotYet`, so it is no part of the definition's type.
  return {
    kind: definitionMark,
    version: options.version,
    ...upgradeOf(options),
    create: create as () => StateMachine<Command, Query, Result, Answer>,
  };
}

/** @throws CodedError ERR_OPTION_INVALID */
function upgradeOf(options: StateMachineOptions): Pick<StateMachineDefinition, 'previous' | 'migrate'> {
  const { version, previous, migrate } = options;
  if (migrate !== undefined && typeof migrate !== 'function')
    throw optionInvalid('migrate', migrate, 'a function');
  if (previous === undefined && migrate === undefined) return {};
  if (!isDefinition(previous))
    throw optionInvalid('previous', previous, 'what defineStateMachine returned for the version before');
  if (previous.version >= version)
    throw optionInvalid('previous', `version ${previous.version}`, `a version below ${version}`);
  return migrate === undefined ? { previous } : { previous, migrate };
}

function isDefinition(value: unknown): value is StateMachineDefinition {
  const candidate = value as Partial<StateMachineDefinition> | null | undefined;
  return candidate?.kind === definitionMark && typeof candidate.create === 'function';
}

/** Checks what a module exported. @throws CodedError ERR_MODULE_INVALID */
export function asStateMachineDefinition(exported: unknown, source: string): StateMachineDefinition {
  if (isDefinition(exported)) return exported;
  throw new CodedError(
    'ERR_MODULE_INVALID',
    `${source}: the default export is not a state machine; make it with defineStateMachine`,
    { module: source },
  );
}

/** The types that a definition was made with. */
export type CommandOf<D> =
  D extends StateMachineDefinition<infer C, infer _Q, infer _R, infer _A> ? C : never;
/** The queries of a definition. */
export type QueryOf<D> = D extends StateMachineDefinition<infer _C, infer Q, infer _R, infer _A> ? Q : never;
/** What `apply` returns. */
export type ResultOf<D> = D extends StateMachineDefinition<infer _C, infer _Q, infer R, infer _A> ? R : never;
/** What `query` returns. */
export type AnswerOf<D> = D extends StateMachineDefinition<infer _C, infer _Q, infer _R, infer A> ? A : never;

/** Who is told that answers may have changed. */
export interface TopicListener {
  notify(topic: string): void;
  notifyAll(): void;
}

/** The one context object of a replica, moved on from command to command. */
export class ReplicaApplyContext implements CommandContext {
  position = 0;
  timeMs = 0;
  leaseTimeMs = 0;
  listener: TopicListener | undefined;
  #random: Random | undefined;
  #randomPosition = -1;

  /** A field, so that `apply(command, { notify })` works. */
  readonly notify = (topic: string): void => {
    // Checked here, so that a wrong topic fails alike on replicas where queries wait and where none do.
    if (typeof topic !== 'string') throw optionInvalid('topic', topic, 'a string');
    this.listener?.notify(topic);
  };

  /** Moves to the next command. @param stampMs the leader's stamp; a smaller one than before is raised */
  advance(stampMs: number): void {
    this.position += 1;
    if (stampMs > this.timeMs) this.timeMs = stampMs;
  }

  random(): number {
    if (this.#random === undefined || this.#randomPosition !== this.position) {
      this.#random = seededRandom(this.position);
      this.#randomPosition = this.position;
    }
    return this.#random.next();
  }

  restore(saved: { readonly position: number; readonly timeMs: number }): void {
    invariant(saved.position >= 0, 'a position counts commands');
    this.position = saved.position;
    this.timeMs = saved.timeMs;
  }
}

/** A definition of any types, for use as a constraint. */
// biome-ignore lint/suspicious/noExplicitAny: only `any` matches every definition
export type AnyDefinition = StateMachineDefinition<any, any, any, any>;
