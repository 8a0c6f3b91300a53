/** One run of a transaction's body, and the rules for what it does with its actors. */
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@quorate/core';
import { invalid } from '../../format/limits.ts';
import { type Handler, type Handlers, lookUp, type Transaction } from '../handlers.ts';
import type { HandlerRun } from '../turns/handler-run.ts';

export class TransactionRun {
  /** In the order of the ids. Each is added when its turn begins. */
  readonly turns: HandlerRun[] = [];
  /** What has made the body fail, as opposed to a reason why it could not run. */
  thrown: unknown;
  readonly #name: string;
  readonly #body: Transaction;
  readonly #methods: Handlers['methods'];
  /** The actors that a method has received. */
  readonly #called = new Set<unknown>();
  /** What each removed actor held when the body last had the chance to see that it is removed. */
  #removed: Map<HandlerRun, unknown> | undefined;
  /** The body cannot catch this error. */
  #mistake: Error | undefined;
  #methodFailure: { readonly method: string; readonly error: unknown } | undefined;
  #isInMethod = false;

  /** @throws CodedError ERR_OPTION_INVALID if the definition has no such transaction */
  constructor({ transactions, methods }: Handlers, name: string) {
    this.#name = name;
    this.#body = lookUp('transaction', name, transactions);
    this.#methods = methods;
  }

  /** A method creates an absent actor even if it changes nothing, as it does in a call. */
  hasCalled(at: number): boolean {
    return this.#called.has(this.turns[at]);
  }

  /** @throws what the body throws; CodedError ERR_OPTION_INVALID if it has broken a rule */
  run(args: readonly unknown[]): unknown {
    const { turns } = this;
    const noteRemovals = (): void => void (this.#isInMethod || this.#noteRemovals());
    for (const turn of turns) turn.watchRemoval(noteRemovals);
    try {
      const methods = new Proxy({}, { get: (_, name) => this.#methodFor(name as string) });
      const result = this.#body.call(methods, [...turns], ...args);
      this.#requireKeptRules();
      return result;
    } catch (error) {
      this.thrown = this.#mistake ?? error;
      throw this.thrown;
    } finally {
      // The outcome of every actor may rest on the time that one of them has shown.
      if (turns.some((turn) => turn.hasReadTime)) for (const turn of turns) void turn.nowMs;
    }
  }

  #methodFor(name: string): ((...args: Parameters<Handler>) => unknown) | undefined {
    const method = this.#methods.get(name);
    return method && ((...args) => this.#call(name, method, args));
  }

  #call(name: string, method: Handler, args: Parameters<Handler>): unknown {
    for (const arg of args) {
      if (this.#removed?.has(arg as HandlerRun)) throw this.#lostChange(arg as HandlerRun, name);
      this.#called.add(arg);
    }
    const wasInMethod = this.#isInMethod;
    this.#isInMethod = true;
    try {
      return method(...args);
    } catch (error) {
      this.#methodFailure ??= { method: name, error };
      throw error;
    } finally {
      this.#isInMethod = wasInMethod;
      // A method may go on changing the actor that it has removed, as it may in a call.
      if (!wasInMethod) this.#noteRemovals();
    }
  }

  #noteRemovals(): void {
    for (const turn of this.turns) {
      if (!turn.isRemoved || this.#removed?.has(turn)) continue;
      this.#removed = (this.#removed ?? new Map()).set(turn, turn.contents());
    }
  }

  #requireKeptRules(): void {
    if (this.#mistake !== undefined) throw this.#mistake;
    if (this.#methodFailure !== undefined) {
      // The method may have left half a change behind.
      const { method, error } = this.#methodFailure;
      const line = `the transaction "${this.#name}" returned after its method "${method}" had thrown, and had no effect. Check before you call the method, or let the transaction throw too. The error was: ${messageOf(error)}`;
      throw invalid('handler', this.#name, 'one that throws if one of its methods does', line);
    }
    for (const [turn, contents] of this.#removed ?? [])
      if (!isDeepStrictEqual(turn.contents(), contents)) throw this.#lostChange(turn);
  }

  /** A call after a removal would start a new actor. Here its change would vanish with the old one. */
  #lostChange({ id }: HandlerRun, method?: string): Error {
    const action = method === undefined ? 'changed' : `called the method "${method}" with`;
    const line = `the transaction "${this.#name}" ${action} the actor ${JSON.stringify(id)} after its remove(), and had no effect`;
    this.#mistake ??= invalid('handler', this.#name, 'one that removes an actor as its last use of it', line);
    return this.#mistake;
  }
}
