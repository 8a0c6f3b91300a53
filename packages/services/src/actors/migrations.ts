/** Converts the stored state of an actor without `version` to the form that the running code expects. */
import { messageOf } from '@quorate/core';
import { type DictionaryPath, dictionaryPathsOf, restoreDictionaries } from './dictionaries.ts';
import { type PackedState, unpackState } from './replicated/packed-state.ts';

export type Migration = (state: unknown, id: string) => unknown;

export class Migrations {
  readonly #steps: readonly Migration[];
  readonly #initialState: PackedState;
  readonly #fields: readonly string[];
  readonly #dictionaries: readonly DictionaryPath[];

  constructor(steps: readonly Migration[], initialState: PackedState, fields: readonly string[]) {
    this.#steps = steps;
    this.#initialState = initialState;
    this.#fields = fields;
    this.#dictionaries = dictionaryPathsOf(unpackState(initialState));
  }

  get count(): number {
    return this.#steps.length;
  }

  /** After a rollback, old code must not change a state that it does not understand. */
  forHandler(stored: unknown, id: string, applied: number): unknown {
    if (applied <= this.count) return this.forReader(stored, id, applied);
    throw new Error(
      `the actor ${JSON.stringify(id)} has had migration ${applied}, but this code has only ${this.count}. ` +
        'Deploy code with all migrations: the list may only grow',
    );
  }

  /** @param stored may be changed in place @param applied how many migrations it has had */
  forReader(stored: unknown, id: string, applied: number): unknown {
    let state = stored;
    for (let at = applied; at < this.count; at++) {
      try {
        const converted = this.#steps[at]?.(state, id);
        if (converted === undefined || converted === state) continue;
        this.#requireWholeState(converted, state);
        state = converted;
      } catch (cause) {
        throw new Error(`migrations[${at}] failed for the actor ${JSON.stringify(id)}: ${messageOf(cause)}`, {
          cause,
        });
      }
    }
    if (!isObject(state)) return state;
    restoreDictionaries(state, this.#dictionaries);
    let defaults: object | undefined;
    for (const field of this.#fields) {
      if (Object.hasOwn(state, field)) continue;
      defaults ??= unpackState(this.#initialState) as object;
      Reflect.set(state, field, Reflect.get(defaults, field));
    }
    return state;
  }

  /** `(state) => (state.tags = [])` returns the field, and storing that would erase the actor. */
  #requireWholeState(converted: unknown, former: unknown): void {
    if (converted instanceof Promise) throw new Error('it returned a promise, but has to be synchronous');
    if (!isObject(former)) return;
    const kind = kindOf(unpackState(this.#initialState));
    if (kindOf(former) !== kind) return;
    const advice = 'Return the whole state, or change it in place and return nothing';
    if (!isObject(converted) || kindOf(converted) !== kind)
      throw new Error(`its result has the type ${kindOf(converted)}, but the state has ${kind}. ${advice}`);
    const hasAllFields = this.#fields.length > 0 && this.#fields.every((field) => field in converted);
    if (!hasAllFields && contains(former, converted))
      throw new Error(
        `it returned a part of the state. ${advice}. To keep only that part, return a copy of it`,
      );
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

function contains(whole: object, part: object): boolean {
  const parts = new Set([whole]);
  for (const one of parts)
    for (const value of Object.values(one))
      if (isObject(value) && !ArrayBuffer.isView(value)) parts.add(value);
  return parts.has(part);
}
