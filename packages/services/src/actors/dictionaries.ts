/** Dictionaries, which are objects without a prototype, in the state of an actor whose format may lack them. */
import { kindOf } from '@quorate/core/internal';

/** The field names that lead from a state to one of its dictionaries. */
export type DictionaryPath = readonly string[];

/** @param state can be encoded, and so has no cycle */
export function holdsDictionary(state: unknown): boolean {
  if (typeof state !== 'object' || state === null || ArrayBuffer.isView(state)) return false;
  if (Object.getPrototypeOf(state) === null) return true;
  const items = Symbol.iterator in state ? Array.from(state as Iterable<unknown>) : Object.values(state);
  return items.some(holdsDictionary);
}

export function describeLostDictionary(id: string): string {
  return (
    `the state of the actor ${JSON.stringify(id)} has an object without a prototype, which can come back as a plain ` +
    'object until its group has been upgraded to the current format. Until then, keep keys that users choose in a Map'
  );
}

export function dictionaryPathsOf(state: unknown): DictionaryPath[] {
  if (!hasFields(state)) return [];
  const inner = Object.entries(state).flatMap(([field, value]) =>
    dictionaryPathsOf(value).map((path) => [field, ...path]),
  );
  return Object.getPrototypeOf(state) === null ? [[], ...inner] : inner;
}

/** Repairs a state that an earlier release has stored: it gets a dictionary wherever a new actor has one. */
export function restoreDictionaries(state: unknown, paths: readonly DictionaryPath[]): void {
  for (const path of paths) {
    let found = state;
    for (const field of path)
      found = hasFields(found) && Object.hasOwn(found, field) ? found[field] : undefined;
    if (hasFields(found)) Reflect.setPrototypeOf(found, null);
  }
}

function hasFields(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && kindOf(value) === 'object';
}
