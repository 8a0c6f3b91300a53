/** The way out: what a view gets, and results, views and problems as JSON. */
import { Problem } from './problems.ts';

/** Plain JSON would turn a `Map` or a `Set` into `{}`, and throw for a `bigint`. */
export function toJson(value: unknown): string {
  let hasPromise = false;
  const json = JSON.stringify(value ?? null, function (this: Record<string, unknown>, name, field: unknown) {
    if (typeof field !== 'object') return typeof field === 'bigint' ? String(field) : field;
    // `field` is what `toJSON` has made of a `Buffer`.
    const given = this[name];
    if (given instanceof Uint8Array) return Buffer.from(given).toString('base64');
    if (typeof Object(given).then !== 'function')
      return given instanceof Map || given instanceof Set ? [...given] : field;
    // An unhandled rejection would end the process.
    Promise.resolve(given).catch(() => undefined);
    hasPromise = true;
    return null;
  });
  if (hasPromise)
    throw new TypeError('a view has returned a promise, or one inside its value, but has to be synchronous');
  return json;
}

export function answer(value: unknown, more: Record<string, string> = {}): Response {
  const status = value instanceof Problem ? value.status : 200;
  const headers = {
    'content-type': status === 200 ? 'application/json' : 'application/problem+json',
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
    ...((status === 429 || status === 503) && { 'retry-after': '1' }),
    ...more,
  };
  return new Response(toJson(value), { status, headers });
}

function refuseChange(): never {
  throw new TypeError('a view must not change its argument');
}

/** All watchers of an actor share what was read, so a view that sorts it in place has to fail. */
export function freeze<Value>(value: Value): Value {
  if (Object.isFrozen(value) || ArrayBuffer.isView(value)) return value;
  const isCollection = value instanceof Map || value instanceof Set;
  for (const field of isCollection ? value : Object.values(Object(value))) freeze(field);
  for (const name of isCollection ? ['set', 'add', 'delete', 'clear'] : [])
    Object.defineProperty(value, name, { value: refuseChange });
  return Object.freeze(value);
}
