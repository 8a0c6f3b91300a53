/** Values as JSON that keeps their types. A value that JSON lacks is an object with one field, such as `{"$date":"…"}`. */
import { printable } from '@quorate/core';

const base64 = /^(?:[A-Za-z\d+/]*={0,2})$/;

/** Each returns undefined for an invalid content. */
const readers: Readonly<Record<string, (content: unknown) => unknown>> = {
  $date: (text) => (typeof text === 'string' && !Number.isNaN(Date.parse(text)) ? new Date(text) : undefined),
  $bigint: (text) => (typeof text === 'string' && /^-?\d+$/.test(text) ? BigInt(text) : undefined),
  $number: (text) =>
    ['NaN', 'Infinity', '-Infinity', '-0'].includes(text as string) ? Number(text) : undefined,
  /** `fromTagged` handles the only valid content. */
  $undefined: () => undefined,
  $buffer: bufferOf,
  $bytes(text) {
    const buffer = bufferOf(text);
    return buffer && new Uint8Array(buffer);
  },
  $set: (items) => (Array.isArray(items) ? new Set(items.map(fromTagged)) : undefined),
  $map: (pairs) =>
    Array.isArray(pairs) && pairs.every((pair) => Array.isArray(pair) && pair.length === 2)
      ? new Map(fromTagged(pairs) as [unknown, unknown][])
      : undefined,
  /** For a plain object that would be taken for one of the above. */
  $object: (fields) => (isRecord(fields) ? mapFields(fields, fromTagged) : undefined),
};

/** One line, which cannot steer a terminal. */
export function typedJson(value: unknown): string {
  return printable(JSON.stringify(tagged(value)));
}

/** Like {@link typedJson}, for a record of the command's own, whose fields are left out if they are undefined. */
export function recordJson(record: object): string {
  return typedJson(Object.fromEntries(Object.entries(record).filter(([, field]) => field !== undefined)));
}

/** @param parsed what `JSON.parse` has returned. @throws SyntaxError for a tag with an invalid content */
export function fromTagged(parsed: unknown): unknown {
  if (Array.isArray(parsed)) return parsed.map(fromTagged);
  if (!isRecord(parsed)) return parsed;
  const tag = tagOf(parsed);
  if (tag === undefined) return mapFields(parsed, fromTagged);
  if (tag === '$undefined' && parsed[tag] === true) return undefined;
  const value = readers[tag]?.(parsed[tag]);
  if (value === undefined) throw new SyntaxError(`the content of ${tag} is invalid`);
  return value;
}

function tagged(value: unknown): unknown {
  if (value === undefined) return { $undefined: true };
  if (typeof value === 'bigint') return { $bigint: `${value}` };
  if (Object.is(value, -0)) return { $number: '-0' };
  if (typeof value === 'number') return Number.isFinite(value) ? value : { $number: `${value}` };
  if (Array.isArray(value)) return value.map(tagged);
  if (value instanceof Date) return { $date: value.toISOString() };
  if (value instanceof Set) return { $set: [...value].map(tagged) };
  if (value instanceof Map) return { $map: [...value].map(tagged) };
  if (value instanceof Uint8Array)
    return { [Buffer.isBuffer(value) ? '$buffer' : '$bytes']: Buffer.from(value).toString('base64') };
  if (!isRecord(value)) return value;
  const fields = mapFields(value, tagged);
  return tagOf(value) === undefined ? fields : { $object: fields };
}

function bufferOf(text: unknown): Buffer | undefined {
  return typeof text === 'string' && base64.test(text) ? Buffer.from(text, 'base64') : undefined;
}

function tagOf(fields: object): string | undefined {
  const [name, second] = Object.keys(fields);
  return name !== undefined && second === undefined && Object.hasOwn(readers, name) ? name : undefined;
}

function mapFields(fields: object, map: (value: unknown) => unknown): object {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, map(value)]));
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
