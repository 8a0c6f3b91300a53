/**
 * The state machine that an app supplies for replication.
 *
 * Every replica applies the same commands in the same order to its own instance, so `apply` must depend only on the
 * command, the context and the state: no clock, no randomness, no I/O. The context provides a time and random numbers
 * that are the same on every replica.
 */
import { CodedError, invariant, optionInvalid, type Random, seededRandom } from '@quorate/core';
import { checkWhole, replayableError, withOrigin } from '@quorate/core/internal';

/** The context passed to `wake`. The object is reused, so read it only during the call. */
export interface WakeContext {
  /**
   * The clock for lease deadlines, in whole milliseconds. It is not a date. It never goes backwards, never runs ahead
   * of the leaders' monotonic clocks, and pauses while there is no leader. It may also pause while `wakeAtMs` returns
   * no time, and never advances for a machine without `wake`.
   */
  readonly leaseTimeMs: number;
  /** Re-evaluates the queries that are waiting for this topic. See {@link NotYet}. */
  notify(topic: string): void;
}

/** The context passed to `apply`. The object is reused, so read it only during the call. */
export interface ApplyContext {
  /** The number of commands applied so far, including this one. It continues across restarts and epochs. */
  readonly position: number;
  /** Milliseconds since 1970, by a majority of the clocks, when the command was proposed. It never goes backwards. */
  readonly timeMs: number;
  /** Returns a number in [0, 1) from a generator seeded with `position`, so it is the same on every replica. */
  random(): number;
}

/**
 * The full context that a replica passes to `apply`. A unit test may pass just an {@link ApplyContext} if the machine
 * needs no more.
 */
export interface CommandContext extends ApplyContext, WakeContext {}

/** What a query waits for: one topic, or every topic that begins with a prefix. */
export type Topic = string | { readonly prefix: string };

/** A symbol is tested instead of the class, because a bundle may contain a second copy of the class. */
const notYetMark: unique symbol = Symbol.for('quorate.not-yet');

/**
 * Returned by `query` when it has no answer yet. A caller that passed `{ wait: true }` keeps waiting, and the query is
 * evaluated again after `apply` or `wake` has notified one of the topics.
 *
 * @example
 * ```ts
 * const results = new Map<string, number>();
 * return {
 *   apply({ job, result }, context) {
 *     results.set(job, result);
 *     context.notify(job);
 *   },
 *   query: (job) => results.get(job) ?? new NotYet(job),
 *   // snapshot and restore as usual
 * };
 * ```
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
 * A snapshot that is too large for one value: a sequence of byte chunks that holds the state as of the call. `snapshot`
 * may be a generator or return one. Commands wait until all chunks have been read, for at most 100 election timeouts
 * (30 s by default). A snapshot that takes longer is discarded if a command is applied before it ends. With a
 * `SnapshotMap`, commands do not wait.
 */
export type SnapshotBytes = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/**
 * The instance of a state machine inside one replica. Commands, results, queries and answers are MessagePack values:
 * null, booleans, numbers, strings, `bigint`s, `Date`s, `Buffer`s, `Uint8Array`s, arrays, plain objects, `Map`s and `Set`s.
 * `undefined` arrives as `null`, unless it is nested.
 */
export interface StateMachine<Command, Query, Result, Answer, Context = ApplyContext> {
  /**
   * Applies one command and returns its result. It must be synchronous; an async function is rejected. If it throws,
   * the caller gets `ERR_COMMAND_FAILED` and every replica continues. The `details` of that error contain the `code` of
   * the thrown error, and up to 16 KiB of its `details`, as far as MessagePack can encode them.
   */
  apply(command: Command, context: Context): Result;
  /**
   * Answers a query without changing the state, or returns a {@link NotYet}. If it throws, the caller gets
   * `ERR_COMMAND_FAILED`, as with `apply`.
   */
  query(query: Query): Answer;
  /**
   * Returns the lease time at which `wake` should be called, or undefined for never. It must depend only on the state
   * and must not change it. It is called for every log entry, so keep it cheap.
   */
  wakeAtMs?(): number | undefined;
  /**
   * Handles the deadlines that are due. It must be deterministic, like `apply`. Every replica calls it at the same
   * position in the log: before the commands of the first entry whose lease time has reached `wakeAtMs`. If no command
   * arrives, the leader appends such an entry.
   */
  wake?(context: WakeContext): void;
  /**
   * Returns the current state, either as a MessagePack value, which is encoded before the next command is applied, or
   * as {@link SnapshotBytes}.
   *
   * A value that could not be restored unchanged is not saved: `undefined` as the whole snapshot, a sparse array, a
   * getter, a class instance or an object without a prototype. In that case the log is kept, and a `warning` event
   * names the path of the value. The log is also kept if the snapshot is `null`, or does not reproduce the state on a
   * second instance.
   *
   * -0 is restored as 0, and an object that is referenced twice as two objects.
   */
  snapshot(): unknown | SnapshotBytes;
  /** Gives a new instance the state that `snapshot` returned: the value, or the bytes as an async iterable. */
  restore(saved: unknown): void | Promise<void>;
  /**
   * Returns a short checksum of the state: equal for equal states, and very likely different otherwise. Replicas
   * compare it, so a replica whose state has diverged stops with `ERR_STATE_DIVERGED` even if its results agree.
   * Without it, they compare only results.
   *
   * It is called before the first command, and between commands with each sync of the log, so update it incrementally
   * in `apply` instead of traversing the state here. If it throws, the error message is used as the digest.
   */
  digest?(): Digest;
  /**
   * Implement this if the machine issues its own numbers, such as ids or fencing tokens. In a cluster that was restored
   * from a backup, it is called before any command: on a new state, on the state of the backup, and after each
   * `migrate`. All numbers issued afterwards must be above `floor`. A counter that is already higher must keep its
   * value. `context.position` is always above `floor`.
   */
  countFrom?(floor: number): void;
  /**
   * Returns whether a command makes the state grow. While a node's memory is almost full, such commands are rejected
   * with `ERR_OVERLOADED`, and the others, such as deletions, continue. Without this method no command is rejected. It
   * is called before the command enters the log, and must not change the state. If it throws, that counts as `true`.
   */
  addsData?(command: Command): boolean;
}

/** A short checksum of a state, as returned by `digest`. */
export type Digest = number | string | Uint8Array;

/** The options of {@link defineStateMachine}. */
export interface StateMachineOptions {
  /** Increase it when `apply` or the snapshot format changes. Data of an earlier version requires `previous`. */
  readonly version: number;
  /** The definition of the previous version, as it was released. It applies the entries written under that version. */
  readonly previous?: StateMachineDefinition | undefined;
  /**
   * Converts a snapshot of `previous` into one that `restore` of this version accepts. It receives a copy of the value,
   * or the bytes as an async iterable. It may be async, and may return anything that `snapshot` may. Every replica runs
   * it, so it must be deterministic, like `apply`. By default the snapshot is passed on unchanged.
   */
  migrate?(saved: unknown): unknown;
  /**
   * Whether callers of `previous` are still served after the upgrade. Default: `false`. Their commands and queries reach
   * `apply` and `query` of this version unchanged, so these must accept them and respond as those callers expect. With
   * `true` that covers only `previous` itself, and with `'all'` also the versions before it.
   */
  readonly servesPrevious?: boolean | 'all' | undefined;
}

const definitionMark = 'quorate.state-machine';

/** The default export of a state machine module. Create it with {@link defineStateMachine}. */
export interface StateMachineDefinition<
  Command = unknown,
  Query = unknown,
  Result = unknown,
  Answer = Result,
> {
  readonly kind: typeof definitionMark;
  readonly version: number;
  /** See {@link StateMachineOptions} for `previous`, `migrate` and `servesPrevious`. */
  readonly previous?: StateMachineDefinition;
  readonly migrate?: (saved: unknown) => unknown;
  readonly servesPrevious?: true | 'all';
  create(): StateMachine<Command, Query, Result, Answer>;
}

/**
 * Defines a state machine. Use the result as the default export of a module.
 *
 * @param options `version` is an integer >= 1; `previous` and `migrate` handle the data of an earlier version
 * @param create called in the worker thread of each replica: at startup, and again for each migration and each snapshot that is restored or tested
 * @throws CodedError `ERR_OPTION_INVALID`
 *
 * @example
 * ```ts
 * export default defineStateMachine<number, null, number>({ version: 1 }, () => {
 *   let total = 0;
 *   return {
 *     apply: (amount) => (total += amount),
 *     query: () => total,
 *     snapshot: () => total,
 *     restore(saved) {
 *       total = saved as number;
 *     },
 *   };
 * });
 * ```
 */
export function defineStateMachine<Command, Query = never, Result = void, Answer = Result>(
  options: StateMachineOptions,
  create: () => StateMachine<Command, Query, Result, Answer | NotYet, CommandContext>,
): StateMachineDefinition<Command, Query, Result, Answer> {
  checkWhole('version', options.version, 1);
  // No caller ever gets a `NotYet`, so it is no part of the definition's type.
  return withOrigin(defineStateMachine, {
    kind: definitionMark,
    version: options.version,
    ...upgradeOf(options),
    create: create as () => StateMachine<Command, Query, Result, Answer>,
  });
}

/** @throws CodedError ERR_OPTION_INVALID */
function upgradeOf(
  options: StateMachineOptions,
): Pick<StateMachineDefinition, 'previous' | 'migrate' | 'servesPrevious'> {
  const { version, previous, migrate, servesPrevious = false } = options;
  if (typeof servesPrevious !== 'boolean' && servesPrevious !== 'all')
    throw optionInvalid('servesPrevious', servesPrevious, "true, false, 'all'");
  if (migrate !== undefined && typeof migrate !== 'function')
    throw optionInvalid('migrate', migrate, 'a function');
  if (previous === undefined && migrate === undefined && !servesPrevious) return {};
  if (!isDefinition(previous))
    throw optionInvalid('previous', previous, 'what defineStateMachine returned for the version before');
  if (previous.version >= version)
    throw optionInvalid('previous', `version ${previous.version}`, `a version below ${version}`);
  return { previous, ...(migrate && { migrate }), ...(servesPrevious && { servesPrevious }) };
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

/** The command type of a definition. */
export type CommandOf<D> =
  D extends StateMachineDefinition<infer C, infer _Q, infer _R, infer _A> ? C : never;
/** The query type of a definition. */
export type QueryOf<D> = D extends StateMachineDefinition<infer _C, infer Q, infer _R, infer _A> ? Q : never;
/** What `apply` returns. */
export type ResultOf<D> = D extends StateMachineDefinition<infer _C, infer _Q, infer R, infer _A> ? R : never;
/** What `query` returns. */
export type AnswerOf<D> = D extends StateMachineDefinition<infer _C, infer _Q, infer _R, infer A> ? A : never;

/** Is notified when the answers to waiting queries may have changed. */
export interface TopicListener {
  notify(topic: string): void;
  notifyAll(): void;
}

/** The single context object of a replica, which is advanced for each command. */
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
    if (typeof topic !== 'string') throw replayableError(optionInvalid('topic', topic, 'a string'));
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
