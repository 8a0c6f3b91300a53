/**
 * Schemas that check a value in place, for commands that go into a log as they are. Other releases may add fields, so an
 * unknown one is accepted if it is a scalar.
 */

import { isRecord } from '../checks.ts';
import { type Schema, schemaViolation } from './schema.ts';

/** It throws ERR_FRAME_INVALID, and its result has no meaning. */
export type Shape = Schema<unknown>;

/** Anything but an array or an object. */
export const scalar: Shape = (value, path) => {
  if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array))
    throw schemaViolation(path, 'null, a boolean, a number, a string or bytes', value);
};

export function oneOf(...allowed: readonly unknown[]): Shape {
  return (value, path) => {
    if (!allowed.includes(value)) throw schemaViolation(path, `one of ${allowed.join(', ')}`, value);
  };
}

/** An array of any length. */
export function each(item: Shape): Shape {
  return row([], item);
}

/** An array that begins with these fields. One that is missing is checked as undefined. */
export function row(fields: readonly Shape[], rest = scalar): Shape {
  return (value, path) => {
    if (!Array.isArray(value)) throw schemaViolation(path, 'an array', value);
    for (let at = 0; at < value.length || at < fields.length; at++)
      checkField(fields[at] ?? rest, value[at], path, at);
  };
}

/** A plain object with these fields. One that is missing is checked as undefined. */
export function record(fields: Readonly<Record<string, Shape>>): Shape {
  const names = Object.keys(fields);
  return (value, path) => {
    if (!isRecord(value)) throw schemaViolation(path, 'an object', value);
    const given = value as Readonly<Record<string, unknown>>;
    for (const name of names) checkField(fields[name] as Shape, given[name], path, name);
    for (const name in given) if (!Object.hasOwn(fields, name)) scalar(given[name], path);
  };
}

/** The path is put together only after a failure, because that costs more than the check. */
function checkField(shape: Shape, value: unknown, path: string, at: number | string): void {
  try {
    shape(value, path);
  } catch {
    shape(value, typeof at === 'number' ? `${path}[${at}]` : `${path}.${at}`);
  }
}
