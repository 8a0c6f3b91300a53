/** Finds out whether a migration or a handler has computed a value from a field that the state does not have. */

export interface Artifacts {
  /** NaN and invalid dates. */
  numbers: number;
  /** Strings that spell out undefined or NaN. */
  texts: number;
  /** Values below the top level that are undefined. */
  nested: number;
}

/** Counts what computing with `undefined` leaves behind. */
export function countArtifacts(state: unknown): Artifacts {
  const count = { numbers: 0, texts: 0, nested: 0 };
  const seen = new Set<object>();
  const pending = [state];
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value === 'string') count.texts += Number(/undefined|NaN/.test(value));
    else if (value instanceof Date) count.numbers += Number(Number.isNaN(value.getTime()));
    else if (typeof value !== 'object' || value === null) count.numbers += Number(Number.isNaN(value));
    else if (!ArrayBuffer.isView(value) && !seen.has(value)) {
      seen.add(value);
      const items = Symbol.iterator in value ? (value as Iterable<unknown>) : Object.values(value);
      for (const item of items)
        if (item !== undefined) pending.push(item);
        else if (value !== state) count.nested++;
    }
  }
  return count;
}

/** The paths of the fields of an initial state that have a value, at any depth. */
export function pathsOfDefaults(state: unknown, above: readonly string[] = []): string[][] {
  if (typeof state !== 'object' || state === null || Symbol.iterator in state) return [];
  return Object.entries(state).flatMap(([field, value]) =>
    value === undefined ? [] : [[...above, field], ...pathsOfDefaults(value, [...above, field])],
  );
}

export function valueAt(state: unknown, path: readonly string[]): unknown {
  return path.reduce((value, field) => Reflect.get(Object(value), field), state);
}

/** Whether the field exists, and holds `undefined`. */
export function isUndefinedAt(state: unknown, path: readonly string[]): boolean {
  let value = state;
  for (const field of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, field)) return false;
    value = Reflect.get(value, field);
  }
  return value === undefined;
}

/** @param state a copy, which is of no use afterwards @returns the top-level fields that `run` reads in vain */
export function absentFieldsReadBy(run: (state: unknown) => unknown, state: unknown): string[] {
  if (typeof state !== 'object' || state === null || Symbol.iterator in state) return [];
  const absent = new Set<string>();
  // Only the read of an absent field reaches the prototype. A proxy of the state itself could not be cloned.
  const spy = new Proxy(Object.create(Object.getPrototypeOf(state)), {
    get(inherited, field, receiver) {
      if (typeof field === 'string' && field !== 'toJSON' && !(field in inherited)) absent.add(field);
      return Reflect.get(inherited, field, receiver);
    },
  });
  Reflect.setPrototypeOf(state, spy);
  try {
    run(state);
  } catch {
    // The caller has the error of the real run.
  }
  return [...absent];
}
