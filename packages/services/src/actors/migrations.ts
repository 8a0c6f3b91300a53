/** Converts the stored state of an actor without `version` to the form that the running code expects. */
import { isDeepStrictEqual } from 'node:util';
import { CodedError, messageOf } from '@quorate/core';
import { absentFieldsReadBy, countArtifacts } from './absent-fields.ts';
import { type DictionaryPath, dictionaryPathsOf, restoreDictionaries } from './dictionaries.ts';
import type { DefaultRow, Defaults } from './replicated/defaults.ts';
import { type PackedState, packState, stateToBytes, unpackState } from './replicated/packed-state.ts';

export type Migration = (state: unknown, id: string) => unknown;

/** An actor as its group has stored it. */
export interface Unconverted {
  readonly id: string;
  /** How many migrations it has had. */
  readonly applied: number;
  /** Returns a new copy of its state. */
  readonly load: () => unknown;
  readonly defaults: Defaults;
}

/** Two runs in the same millisecond would not show that a migration reads the clock. */
const readsClock = /\bDate\.now\(|\bnew Date\(\)/;

export class Migrations {
  readonly count: number;
  readonly #steps: readonly Migration[];
  readonly #initialState: PackedState;
  readonly #fields: readonly string[];
  readonly #dictionaries: readonly DictionaryPath[];

  constructor(steps: readonly Migration[], initialState: PackedState, fields: readonly string[]) {
    this.count = steps.length;
    this.#steps = steps;
    this.#initialState = initialState;
    this.#fields = fields;
    this.#dictionaries = dictionaryPathsOf(unpackState(initialState));
  }

  /** The defaults of this code that the group has yet to record. */
  unrecordedIn(defaults: Defaults): DefaultRow[] {
    const initial = unpackState(this.#initialState) as Record<string, unknown>;
    return this.#fields
      .filter((field) => !defaults.at(this.count)?.has(field))
      .map((field) => [this.count, field, stateToBytes(packState(initial[field]))]);
  }

  /** Why this code must neither read nor change an actor, as after a rollback. Undefined if it may. */
  describeLack(id: string, applied: number): string | undefined {
    if (applied <= this.count) return undefined;
    return (
      `the actor ${JSON.stringify(id)} has had migration ${applied}, but this code has only ${this.count}. ` +
      'Deploy code with all migrations: the list may only grow'
    );
  }

  /** Whether a state can be used without `convert`. If so, its dictionaries are restored in place. */
  accepts(state: unknown, applied: number): boolean {
    if (applied !== this.count) return false;
    if (typeof state !== 'object' || state === null) return true;
    for (const field of this.#fields) if (!Object.hasOwn(state, field)) return false;
    if (this.#dictionaries.length > 0) restoreDictionaries(state, this.#dictionaries);
    return true;
  }

  /** @throws CodedError ERR_UPGRADE_PENDING if this code is too old; Error if a migration fails */
  convert(actor: Unconverted, warn: (line: string) => void): unknown {
    const lack = this.describeLack(actor.id, actor.applied);
    if (lack !== undefined) throw new CodedError('ERR_UPGRADE_PENDING', lack, {});
    let [state, twin] = [actor.load(), actor.applied < this.count ? actor.load() : undefined];
    let isRepeatable = true;
    for (let at = actor.applied; at < this.count; at++) {
      state = this.#checkedStep(at, state, actor);
      if (!isRepeatable) continue;
      twin = this.#checkedStep(at, twin, actor);
      isRepeatable = isDeepStrictEqual(state, twin) && !readsClock.test(String(this.#steps[at]));
      if (!isRepeatable)
        warn(
          `migrations[${at}] is not deterministic, so reads of an actor can differ until its next call stores one ` +
            'result. Compute it from the state and the id alone, and set random values and times in a method',
        );
    }
    if (!isObject(state)) return state;
    restoreDictionaries(state, this.#dictionaries);
    const recorded = actor.defaults.at(this.count);
    let initial: Record<string, unknown> | undefined;
    for (const field of this.#fields) {
      if (Object.hasOwn(state, field)) continue;
      initial ??= unpackState(this.#initialState) as Record<string, unknown>;
      const value = recorded?.get(field);
      Reflect.set(state, field, value === undefined ? initial[field] : unpackState(value));
    }
    return state;
  }

  /** @param state may be changed in place */
  #checkedStep(at: number, state: unknown, actor: Unconverted): unknown {
    const recorded = actor.defaults.at(at);
    addDefaults(state, recorded);
    const failure = `migrations[${at}] failed for the actor ${JSON.stringify(actor.id)}`;
    const before = countArtifacts([state, actor.id]);
    const undefinedBefore = this.#countUndefined(state);
    let converted: unknown;
    try {
      converted = this.#step(at, state, actor.id);
    } catch (cause) {
      const absent = cause instanceof TypeError ? this.#describeAbsent(at, actor) : undefined;
      throw new Error(`${failure}: ${messageOf(cause)}${absent ? `; ${absent}` : ''}`, { cause });
    }
    const after = countArtifacts(converted);
    // A user's own text may contain these words, and a migration may copy it.
    const hasUndefined =
      (before.texts === 0 && after.texts > 0) || this.#countUndefined(converted) > undefinedBefore;
    // With a record, an absent field is known to have had no default, so `undefined` is its true value.
    const isFlawed = after.numbers > before.numbers || (recorded === undefined && hasUndefined);
    const absent = isFlawed ? this.#describeAbsent(at, actor) : undefined;
    if (absent !== undefined) throw new Error(`${failure}: its result has NaN or undefined; ${absent}`);
    return converted;
  }

  #step(at: number, state: unknown, id: string): unknown {
    const converted = this.#steps[at]?.(state, id);
    if (converted === undefined || converted === state) return state;
    this.#requireWholeState(converted, state);
    return converted;
  }

  /** Only a field with a default counts, because any other may be optional. */
  #countUndefined(state: unknown): number {
    if (!isObject(state)) return 0;
    return this.#fields.filter((field) => field in state && Reflect.get(state, field) === undefined).length;
  }

  /** Repeats the migrations up to the one that has failed, to see which absent fields that one reads. */
  #describeAbsent(failed: number, { id, applied, load, defaults }: Unconverted): string | undefined {
    let state = load();
    for (let at = applied; at <= failed; at++) {
      addDefaults(state, defaults.at(at));
      if (at < failed) state = this.#step(at, state, id);
    }
    const fields = absentFieldsReadBy((input) => this.#steps[failed]?.(input, id), state);
    if (fields.length === 0) return undefined;
    return (
      `it reads ${fields.map((field) => JSON.stringify(field)).join(' and ')}, which the actor lacks, and for which ` +
      'no default is recorded. Supply the former default in the migration, for example with ??'
    );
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

function addDefaults(state: unknown, defaults: ReadonlyMap<string, PackedState> | undefined): void {
  if (!isObject(state) || Symbol.iterator in state) return;
  for (const [field, value] of defaults ?? [])
    if (!Object.hasOwn(state, field)) Reflect.set(state, field, unpackState(value));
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
