/** Results, views and problems as JSON. */
import { Problem } from './problems.ts';

/** Plain JSON would turn a `Map` or a `Set` into `{}`, and throw for a `bigint`. */
export function toJson(value: unknown): string {
  return JSON.stringify(value ?? null, function (this: Record<string, unknown>, name, field: unknown) {
    if (typeof field !== 'object') return typeof field === 'bigint' ? String(field) : field;
    // `field` is what `toJSON` has made of a `Buffer`.
    const given = this[name];
    if (given instanceof Uint8Array) return Buffer.from(given).toString('base64');
    return given instanceof Map || given instanceof Set ? [...given] : field;
  });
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
