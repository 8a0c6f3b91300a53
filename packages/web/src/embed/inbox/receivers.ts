/** Makes the call of one entry. Claims only save work: it is the idempotency key that makes an entry count once. */
import { callTimeoutMsDefault, checkOptionNames } from '@quorate/consensus/client/waiting-call';
import { type CodedError, hasCode, invariant, messageOf, optionInvalid } from '@quorate/core';
import {
  type DurableActors,
  handlersOfOpened,
  internalsOfOpened,
} from '@quorate/services/actors/durable-actors';
import { type Handlers, lookUp } from '@quorate/services/actors/handlers';
import { expiringKeyMsMin } from '@quorate/services/actors/message';
import { checkName, invalid } from '@quorate/services/format/limits';
import { fromStored, toStored } from '@quorate/services/format/value';
import type { Jobs } from '@quorate/services/jobs/jobs';
import { jobOptionNames, startOf, termsOf } from '@quorate/services/jobs/queue/queue-options';
import { runsOfOpened } from '@quorate/services/workflows/workflows';
import type { OpenedServices } from '../embed-options.ts';
import { argsBytesMax, entryFormat } from './inbox-schema.ts';

/** As `claim` returns it. */
export interface Entry {
  readonly key: string;
  readonly format: number;
  readonly id: string;
  /** Null for a job. */
  readonly method: string | null;
  readonly args: unknown[] | null;
  /** The arguments from `afterCommit`, as base64 of MessagePack. */
  readonly packed: string | null;
  readonly claims: number;
  readonly failures: number;
  /** How often an operator has sent it again after a refusal, which its former key keeps. */
  readonly round: number;
  /** For how long an earlier attempt may have had an effect. */
  readonly doubtMs: number | null;
}

export interface Outcome {
  readonly verdict: 'done' | 'refused' | 'doubtful' | 'failed' | 'untried';
  readonly error?: string;
  readonly code?: string | undefined;
  /** Those of a rejection, packed like the arguments. */
  readonly details?: string;
  /** Whether this attempt is known to have had no effect. */
  readonly isCertain?: boolean;
  /** Set for a refusal that no key keeps. After a crash, its call could succeed behind those that followed it. */
  readonly isUnkept?: boolean;
}

type Runs = NonNullable<ReturnType<typeof runsOfOpened.get>>;

interface Receiver {
  readonly actors: DurableActors;
  readonly handlers: Handlers;
  /** Set for a workflow. */
  readonly runs?: Runs;
}

export const noTransactions =
  'the inbox cannot call a transaction of actors, because it keeps an order only for each single actor. Enqueue a job ' +
  'that calls transact with an idempotency key';

const done: Outcome = { verdict: 'done' };
const methodsOfRuns = new Map(['start', 'notify', 'append', 'cancel'].map((name) => [name, true]));
const finalCodes = ['ERR_OPTION_INVALID', 'ERR_CONFLICT', 'ERR_NOT_FOUND'];
const codesWithoutEffect = [
  'ERR_COMMAND_FAILED',
  'ERR_OPTION_INVALID',
  'ERR_UPGRADE_PENDING',
  'ERR_OVERLOADED',
  'ERR_DISK_FULL',
  'ERR_NO_QUORUM',
];

export class Receivers {
  readonly actorNames: readonly string[];
  readonly workflowNames: readonly string[];
  readonly #receivers = new Map<string, Receiver>();
  readonly #tasks: ReadonlyMap<string, URL>;
  readonly #app: OpenedServices;

  constructor(app: OpenedServices) {
    this.#app = app;
    this.#tasks = new Map(Object.entries<URL>(app.tasks));
    this.actorNames = Object.keys(app.actors);
    this.workflowNames = Object.keys(app.workflows);
    const receiverOf = (actors: DurableActors) => ({
      actors,
      handlers: handlersOfOpened.get(actors) as Handlers,
    });
    for (const [name, actors] of Object.entries<DurableActors>(app.actors))
      this.#receivers.set(name, receiverOf(actors));
    for (const [name, workflows] of Object.entries<object>(app.workflows)) {
      const runs = runsOfOpened.get(workflows) as Runs;
      this.#receivers.set(name, { ...receiverOf(runs.actors as DurableActors), runs });
    }
  }

  /** Entries with other names wait for an instance whose code has them. */
  get names(): string[] {
    return [...this.#receivers.keys(), ...this.#tasks.keys()];
  }

  hasMethod(name: string, method: string): boolean {
    return this.#receivers.get(name)?.handlers.methods.has(method) === true;
  }

  /**
   * @returns the arguments, for a `start` with the version of this code unless they name one
   * @throws CodedError ERR_OPTION_INVALID
   */
  argumentsFor(name: string, method: string, args: unknown[]): unknown[] {
    const { handlers, runs } = this.#receiverOf(name, method);
    lookUp<unknown>('method', method, runs ? methodsOfRuns : handlers.methods);
    return runs?.checked(method, args) ?? args;
  }

  /** @returns the name of the task @throws CodedError ERR_OPTION_INVALID */
  checkJob(task: URL, options: Parameters<Jobs['enqueue']>[2] & object): string {
    const name = [...this.#tasks].find(([, url]) => url.href === task?.href)?.[0];
    if (name === undefined) throw optionInvalid('task', task, 'one of the tasks that open returns');
    checkOptionNames(options, [...jobOptionNames, 'id']);
    termsOf(name, options);
    startOf(options, this.#app.cluster.clock.wallMs());
    if (options.id !== undefined) checkName('id', options.id);
    return name;
  }

  /** Whether these entries of one receiver can each follow the one before. One in doubt may not run at all. */
  takesTogether(name: string, entries: readonly Entry[]): boolean {
    const isRun = this.#receivers.get(name)?.runs !== undefined;
    return !isRun && entries.every(({ method, doubtMs }) => method !== null && doubtMs === null);
  }

  /**
   * Never rejects.
   * @param askedAtMs a wall time before the entry was claimed
   * @param former an entry in flight. Unless that counts or is refused, this one fails without effect
   */
  async deliver(name: string, entry: Entry, askedAtMs: number, former?: Entry): Promise<Outcome> {
    if (entry.format > entryFormat)
      return { verdict: 'failed', error: 'it needs a later release of Quorate', isCertain: true };
    const { method, packed } = entry;
    // Newer code may have the method of an actor, or a handler that does not throw.
    let mayHeal = false;
    try {
      const args = packed === null ? (entry.args as unknown[]) : unpacked<unknown[]>(packed);
      if (method === null) return await this.#enqueue(name, entry, args);
      const receiver = this.#receiverOf(name, method);
      // No code can take what is not a value, such as JSON with a field __proto__. A call has a list around its arguments.
      if (receiver.runs === undefined) toStored([args], argsBytesMax + 1);
      mayHeal = receiver.runs === undefined;
      return await call(receiver, entry, method, this.argumentsFor(name, method, args), askedAtMs, former);
    } catch (error) {
      const { code, details } = Object(error) as Partial<CodedError>;
      const cause = code === 'ERR_COMMAND_FAILED' ? details?.['code'] : code;
      const text = textOf(error);
      if (mayHeal || !finalCodes.includes(cause as string))
        return { verdict: 'failed', error: text, isCertain: codesWithoutEffect.includes(code as string) };
      if (entry.doubtMs === null || cause === 'ERR_OPTION_INVALID')
        return { verdict: 'refused', error: text, code: cause as string, isCertain: true, isUnkept: true };
      // No key keeps this refusal, so it says nothing about an earlier attempt, which may have counted or may yet arrive.
      // The call of a run is repeated, because only a leader of 0.9.0 keeps no verdict.
      return {
        verdict: method === null ? 'doubtful' : 'failed',
        error: `an interrupted attempt may count, but this one was refused: ${text}`,
      };
    }
  }

  /** @throws CodedError ERR_OPTION_INVALID */
  #receiverOf(name: string, method: string): Receiver {
    const receiver = this.#receivers.get(name);
    if (receiver === undefined) throw invalid('name', name, 'actors or a workflow', `${name} is a task`);
    if (receiver.handlers.migrations === undefined)
      throw invalid('name', name, 'a definition without version', `the inbox cannot call ${name}`);
    if (receiver.handlers.transactions.has(method) && !receiver.handlers.methods.has(method))
      throw invalid('method', method, 'a method', noTransactions);
    return receiver;
  }

  /** A job in doubt is enqueued again, because tasks run at least once anyway. */
  async #enqueue(name: string, { key, id, doubtMs }: Entry, [input, given]: unknown[]): Promise<Outcome> {
    const task = this.#tasks.get(name);
    if (task === undefined) throw invalid('task', name, 'a task', `${name} is no task`);
    const options = { ...(given as object), id } as { id: string; runAt?: Date };
    // JSON has no dates.
    if (typeof options.runAt === 'string') options.runAt = new Date(options.runAt);
    this.checkJob(task, options);
    await this.#app.jobs.enqueue(task, input, options).catch((error: unknown) => {
      // An earlier attempt has stored this very job, which was then cancelled.
      if (!(hasCode(error, 'ERR_CONFLICT') && id === key && doubtMs !== null)) throw error;
    });
    return done;
  }
}

export function unpacked<Value>(packed: string): Value {
  return fromStored(new Uint8Array(Buffer.from(packed, 'base64')));
}

function idempotencyKeyOf({ key, round }: Entry): string {
  return `inbox:${key}:${round}`;
}

async function call(
  { actors, handlers, runs }: Receiver,
  entry: Entry,
  method: string,
  checked: unknown[],
  askedAtMs: number,
  former: Entry | undefined,
): Promise<Outcome> {
  const { id, doubtMs } = entry;
  const idempotencyKey = idempotencyKeyOf(entry);
  const args = runs?.forActor(method, checked, idempotencyKey) ?? checked;
  const internals = internalsOfOpened.get(actors);
  invariant(internals !== undefined, 'the actors of an app are open');
  const { hasKey, replay, until } = internals;
  const outcomeOf = (result: unknown): Outcome => {
    const refusal = runs?.refusalOf(id, method, args, result);
    return refusal
      ? { verdict: 'refused', error: textOf(refusal), code: refusal.code, isCertain: true }
      : done;
  };
  const isFormerStart = (error: unknown) =>
    runs !== undefined && method === 'start' && hasCode(error, 'ERR_CONFLICT');
  const formerOutcome = async () => outcomeOf(await runs?.verdictOfFormerStart(id, args));
  const keptOutcome = async (): Promise<Outcome | undefined> => {
    if (!(await hasKey(id, idempotencyKey))) return undefined;
    return replay(id, idempotencyKey, method, args).then(outcomeOf, (error: CodedError) => {
      if (isFormerStart(error)) return formerOutcome();
      if (!mayBeRejection(error)) throw error;
      const { code, details } = error.details;
      const packed = Buffer.from(toStored([details]) as Uint8Array).toString('base64');
      return {
        verdict: 'refused',
        error: textOf(error),
        code: code as string,
        details: packed,
        isCertain: true,
      };
    });
  };
  const keptMs = handlers.idempotencyTtlMs;
  // The key may expire before a repetition arrives, and then nothing would stop that.
  if (doubtMs !== null && doubtMs > keptMs / 2) {
    const error = 'an interrupted attempt may have counted so long ago that its idempotency key has expired';
    return (await keptOutcome()) ?? { verdict: 'doubtful', error };
  }
  const timeoutMs = doubtMs === null ? callTimeoutMsDefault : Math.min(callTimeoutMsDefault, keptMs / 4);
  // No key of this entry has used more than half of its life. The last quarter allows for clocks that differ.
  const expiresAtMs = Math.floor(askedAtMs + Math.max(keptMs, expiringKeyMsMin) / 4);
  const methods = until(expiresAtMs, id, { idempotencyKey, timeoutMs }, former && idempotencyKeyOf(former));
  try {
    return outcomeOf(await Reflect.get(methods, method)(...args));
  } catch (error) {
    if (isFormerStart(error)) return formerOutcome();
    // Any error can have a code, but a key keeps only a rejection.
    const kept = mayBeRejection(error) ? await keptOutcome() : undefined;
    if (kept === undefined) throw error;
    return kept;
  }
}

function mayBeRejection(error: unknown): boolean {
  const code = hasCode(error, 'ERR_COMMAND_FAILED') && (error as CodedError).details['code'];
  return typeof code === 'string' && !code.startsWith('ERR_');
}

/** PostgreSQL stores neither U+0000 nor a lone surrogate. */
function textOf(error: unknown): string {
  return Buffer.from(messageOf(error).slice(0, 1_000).replaceAll('\0', '\ufffd')).toString();
}
