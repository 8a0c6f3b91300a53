/**
 * The workflow's function with its `flow`, from the start through the undos to the end. It does no I/O, and knows no
 * history: it only has wishes, which an `Execution` answers.
 */
import { checkName as checkGroupName } from '@quorate/core';
import { isProbed } from '../actors/handlers.ts';
import { checkName, invalid } from '../format/limits.ts';
import type { Flow } from './definition.ts';
import {
  type Address,
  type End,
  errorOf,
  type Failure,
  failureOf,
  fromPayload,
  type Outcome,
  type Payload,
  printOf,
  type Request,
  type RunState,
  sleepAfter,
  toPayload,
} from './run-format.ts';
import type { StepAttempt, Wish, Wishes } from './wishes.ts';
import { labelBytesMax, type Step, type WorkflowCode } from './workflow-code.ts';

export interface ProgramHost {
  readonly id: string;
  readonly run: Pick<RunState, 'runId' | 'version' | 'isForced'>;
  readonly nowMs: number;
  readonly wishes: Wishes;
  add(wish: Wish): void;
  /** Called whenever the code uses its flow. */
  noteUse(what: string): void;
}

type StepCall = Omit<StepAttempt, 'kind' | 'attempt' | 'isUndoing' | 'isAnnounced'>;
type Ending = End & { readonly result?: Payload };

const sleepMsMax = 2 ** 48;
const rereadsMax = 1_000;
export const undoErrorsMax = 50;
const cancelled: End = {
  status: 'cancelled',
  error: { message: 'the run was cancelled', code: 'ERR_ABORTED' },
};
const never = (): Promise<never> => new Promise(() => undefined);

/** These come from a mistake in the code, which a deploy can fix. The error of a step or a call is never one of them. */
export function isBug(thrown: unknown): thrown is Error {
  if (thrown instanceof AggregateError) return thrown.errors.some(isBug);
  return thrown instanceof TypeError || thrown instanceof ReferenceError || thrown instanceof SyntaxError;
}

export function describeBug(bug: Error): string {
  if (bug instanceof AggregateError) return describeBug(bug.errors.find(isBug) as Error);
  const { name, message, stack = '' } = bug;
  const place = /^\s+(at .*)$/m.exec(stack)?.[1];
  return `${name}: ${message}${place === undefined ? '' : ` (${place})`}`;
}

export class Program {
  end: Ending | undefined;
  /** A mistake in the code. Only a cancellation gets the run beyond it. */
  bug: string | undefined;
  /** After `running` come `draining` if the function has returned, and `halting` and `undoing` after a failure or a cancellation. */
  phase: 'running' | 'draining' | 'halting' | 'undoing' = 'running';
  readonly #code: WorkflowCode;
  readonly #host: ProgramHost;
  readonly #counts = new Map<string, number>();
  readonly #notices = new Map<string, Payload>();
  readonly #waiters = new Map<string, ((notice: Payload) => void)[]>();
  /** How often in a row the code has got each notice, since it last had to wait. */
  readonly #rereads = new Map<string, number>();
  readonly #undos: (() => unknown)[] = [];
  /** The steps, calls and children that have not ended. */
  #busy = 0;
  #onIdle: (() => void) | undefined;
  /** Gives up the undo in progress. */
  #skipUndo: (() => void) | undefined;
  #isQuiet = false;
  #onCancel = (): void => {
    this.end = cancelled;
  };

  constructor(code: WorkflowCode, host: ProgramHost) {
    this.#code = code;
    this.#host = host;
  }

  get awaitedNotices(): Iterable<string> {
    return this.#waiters.keys();
  }

  /** Whether the code waits for something that no entry can give it. */
  get isLost(): boolean {
    return this.end === undefined && this.#host.wishes.size === 0 && this.#waiters.size === 0;
  }

  start(input: Payload): void {
    void this.#live(input);
  }

  cancel(isQuiet: boolean): void {
    this.#isQuiet = isQuiet;
    this.#onCancel();
  }

  notify(name: string, notice: Payload): void {
    this.#notices.set(name, notice);
    for (const resolve of this.#waiters.get(name) ?? []) resolve(notice);
    this.#waiters.delete(name);
  }

  /** For when the code has run as far as it can. If it waits only for the end of its work, this function continues it. */
  takeContinuation(): (() => void) | undefined {
    this.#rereads.clear();
    const onIdle = this.#busy === 0 ? this.#onIdle : undefined;
    if (onIdle !== undefined) this.#onIdle = undefined;
    return (
      onIdle ??
      (this.#host.run.isForced && this.isLost && this.bug === undefined ? this.#skipUndo : undefined)
    );
  }

  async #live(input: Payload): Promise<void> {
    let end = await new Promise<Ending>((resolve) => {
      this.#onCancel = () => resolve(cancelled);
      void this.#runBody(input).then(resolve);
    });
    if (end.status === 'completed') {
      await this.#completeUnlessCancelled(end);
      end = cancelled;
    }
    this.#waiters.clear();
    this.#host.wishes.halt(this.#isQuiet);
    this.#enter('halting');
    await this.#idle();
    const undoErrors = await this.#undoAll();
    this.end = undoErrors.length === 0 ? end : { ...end, undoErrors };
  }

  /** Resolves only at a cancellation. The actor accepts one until it has stored the end, so that can follow `end`. */
  async #completeUnlessCancelled(end: Ending): Promise<void> {
    this.#enter('draining');
    this.#onIdle = () => {
      this.end = end;
    };
    await new Promise<void>((resolve) => {
      this.#onCancel = resolve;
    });
    this.end = undefined;
  }

  #enter(phase: 'draining' | 'halting'): void {
    this.bug = undefined;
    this.phase = phase;
    for (const wish of [...this.#host.wishes]) if (wish.isAsked) wish.onAsked?.();
  }

  async #runBody(input: Payload): Promise<Ending> {
    let result: unknown;
    try {
      result = await this.#code.run(this.#flow(), fromPayload(input));
    } catch (thrown) {
      this.#host.noteUse('a throw');
      if (!isBug(thrown)) return { status: 'failed', error: failureOf(thrown) };
      return this.phase === 'running' ? this.#stopAt(describeBug(thrown)) : never();
    }
    if (this.phase !== 'running') return never();
    return this.#checked('the result', () =>
      Promise.resolve({ status: 'completed', result: toPayload(result) }),
    );
  }

  async #undoAll(): Promise<Failure[]> {
    this.phase = 'undoing';
    const errors: Failure[] = [];
    for (let action = this.#undos.pop(); action !== undefined; action = this.#undos.pop()) {
      try {
        await this.#skippable(action);
      } catch (thrown) {
        if (isBug(thrown)) await this.#stopAt(describeBug(thrown));
        const { details: _, ...error } = failureOf(thrown);
        if (errors.length < undoErrorsMax) errors.push(error);
      }
      // What an undo has begun without awaiting it must not overtake the next one.
      if (this.#busy > 0) await this.#idle();
    }
    return errors;
  }

  #skippable(action: () => unknown): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#skipUndo = () => reject(new Error('an undo that could not continue was skipped by force'));
      Promise.resolve(action()).then(resolve, reject);
    }).finally(() => {
      this.#skipUndo = undefined;
    });
  }

  #idle(): Promise<void> {
    return new Promise((resolve) => {
      this.#onIdle = resolve;
    });
  }

  #stopAt(bug: string): Promise<never> {
    // A halted function goes no further anyway, and its mistake must not hold up the undos.
    if (this.phase !== 'halting') this.bug ??= bug;
    return never();
  }

  /** An invalid argument throws nothing into the code, which could catch it and undo the run. */
  #checked<Value>(what: string, use: () => Promise<Value>): Promise<Value> {
    this.#host.noteUse(what);
    if (this.phase === 'halting' || this.phase === 'draining') return never();
    try {
      return use();
    } catch (error) {
      return this.#stopAt(`${what} is invalid: ${failureOf(error).message}`);
    }
  }

  #flow(): Flow {
    const host = this.#host;
    const steps = Array.from(this.#code.steps, ([name, step]) => [
      name,
      (...args: unknown[]) => this.#checked(`a call of the step ${name}`, () => this.#step(name, step, args)),
    ]);
    return {
      id: host.id,
      version: host.run.version,
      get nowMs() {
        return host.nowMs;
      },
      steps: Object.fromEntries(steps),
      sleep: (ms) => this.#checked('a sleep', () => this.#sleep(ms)),
      waitFor: (name) => this.#checked('a waitFor', () => this.#waitFor(name)) as Promise<never>,
      call: (name, id) => this.#actor([name, id]) as never,
      child: (name, input) => this.#checked('a child', () => this.#child(name, input)) as Promise<never>,
      undo: (action) => {
        host.noteUse('an undo');
        if (typeof action === 'function') this.#undos.push(action);
        else void this.#stopAt('an undo is invalid: it needs a function, such as () => steps.refund(id)');
      },
    };
  }

  #step(name: string, step: Step, given: readonly unknown[]): Promise<unknown> {
    const args = given.map(toPayload);
    const label = `step ${name}`;
    const key = this.#keyOf(label);
    const call = { step, run: step.run, label, args, idempotencyKey: printOf([this.#host.run.runId, key]) };
    const { undo } = step;
    if (undo === undefined || this.phase === 'undoing') return this.#tracked(this.#attempts(key, call));
    // Nobody gets the result of an undo, so one that cannot be stored must not fail it.
    const run: Step['run'] = async (...own) => void (await undo(...own));
    const undoCall = { ...call, run, label: `undo of ${label}` };
    let hasBegun = false;
    this.#undos.push(() => hasBegun && this.#tracked(this.#attempts(`undo of ${key}`, undoCall)));
    return this.#tracked(
      this.#attempts(key, call, () => {
        hasBegun = true;
      }),
    );
  }

  /** @param onBegun for a step with an undo. It is called when an attempt may have begun */
  async #attempts(first: string, call: StepCall, onBegun?: () => void): Promise<Outcome | undefined> {
    const print = printOf(call.args.map(fromPayload));
    const isUndoing = this.phase === 'undoing';
    for (let attempt = 1; ; attempt++) {
      const key = attempt === 1 ? first : `${first}, attempt ${attempt}`;
      const isAnnounced = attempt === 1 && onBegun !== undefined;
      const work = { ...call, kind: 'step', attempt, isUndoing, isAnnounced } as const;
      const outcome = await this.#wish({ key, print, work, ...(onBegun && { onAsked: onBegun }) });
      // The code that has run the step may not have had the undo yet.
      if (outcome !== undefined) onBegun?.();
      if (outcome === undefined || outcome.ok || outcome.retryMs === undefined) return outcome;
      if (this.phase === 'halting') return undefined;
      // The actor has begun this pause when it recorded the failure.
      const pause = { key: sleepAfter(key), print: '', isAsked: true };
      const woken = await this.#wish({ ...pause, work: { kind: 'sleep', ms: outcome.retryMs } });
      if (woken === undefined || (this.phase as string) === 'halting') return undefined;
    }
  }

  #sleep(ms: number): Promise<void> {
    if (typeof ms !== 'number' || !(ms < sleepMsMax)) throw invalid('ms', ms, 'a number below 2^48');
    const work = { kind: 'sleep', ms: Math.max(0, Math.ceil(ms)) } as const;
    return this.#wish({ key: this.#keyOf('sleep'), print: '', work }).then(unwrap) as Promise<void>;
  }

  #waitFor(name: string): Promise<unknown> {
    checkName('name', name, 1, labelBytesMax);
    // Such a loop would block the event loop of every worker forever. Branches that ask side by side count once.
    const rereads = (this.#rereads.get(name) ?? 0) + 1;
    if (rereads > rereadsMax)
      throw new Error(
        `a loop keeps getting the notice ${JSON.stringify(name)}, which is set once and never consumed. Give each round a name of its own`,
      );
    return new Promise<Payload>((resolve) => {
      if (this.#notices.has(name)) return resolve(this.#notices.get(name));
      const waiters = this.#waiters.get(name) ?? [];
      waiters.push(resolve);
      this.#waiters.set(name, waiters);
    }).then((notice) => {
      this.#rereads.set(name, rereads);
      return fromPayload(notice);
    });
  }

  #actor(to: Address): object {
    const call = (method: string, ...args: unknown[]): Promise<unknown> =>
      this.#checked('a call', () => {
        checkGroupName('name', to[0]);
        checkName('id', to[1]);
        checkName('method', method, 1, labelBytesMax);
        return this.#tracked(this.#call(this.#keyOf(`call ${to[0]}.${method}`), to, method, args));
      });
    return new Proxy(
      {},
      {
        get: (plain, name) =>
          typeof name === 'string' && !isProbed(name) ? call.bind(undefined, name) : Reflect.get(plain, name),
      },
    );
  }

  #call(key: string, to: Address, method: string, given: readonly unknown[]): Promise<Outcome | undefined> {
    const args = toPayload(given) ?? null;
    const work: Request = { kind: 'call', to, method, args };
    return this.#wish({ key, print: printOf([to, fromPayload(args)]), work });
  }

  #child(name: string, given: unknown): Promise<unknown> {
    checkGroupName('name', name);
    const input = toPayload(given);
    const key = this.#keyOf(`child ${name}`);
    const to = [name, printOf([this.#host.run.runId, key])] as const;
    let cancelKey = `cancel of ${key}`;
    // The cancellation has to follow the start, so it waits until the actor has that. A halt may drop an earlier one.
    const onAsked = (): void => {
      if (this.phase !== 'draining' && this.phase !== 'halting') return;
      void this.#tracked(this.#call(cancelKey, to, 'cancel', []));
      cancelKey += ', again';
    };
    const work = { kind: 'child', to, input } as const;
    return this.#tracked(this.#wish({ key, print: printOf(fromPayload(input)), work, onAsked }));
  }

  #keyOf(label: string): string {
    const count = (this.#counts.get(label) ?? 0) + 1;
    this.#counts.set(label, count);
    return `${label} #${count}`;
  }

  #wish(wish: Omit<Wish, 'resolve' | 'isAsked'> & { isAsked?: boolean }): Promise<Outcome | undefined> {
    return new Promise((resolve) => this.#host.add({ isAsked: false, ...wish, resolve }));
  }

  /** The run does not end before this work has. */
  async #tracked(work: Promise<Outcome | undefined>): Promise<unknown> {
    this.#busy++;
    const outcome = await work;
    this.#busy--;
    return unwrap(outcome);
  }
}

function unwrap(outcome: Outcome | undefined): unknown {
  if (outcome === undefined) return never();
  if (outcome.ok) return fromPayload(outcome.value);
  throw errorOf(outcome.error);
}
