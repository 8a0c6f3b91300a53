/** Values as JSON that keeps their types. A value that JSON lacks is an object with one field, such as `{"$date":"…"}`. */
import { CodedError, messageOf, printable } from '@quorate/core';
import { isRecord } from '@quorate/core/internal';

const base64 = /^(?:[A-Za-z\d+/]*={0,2})$/;
const isoDate =
  /^((?:\d{4}|[+-]\d{6})-\d\d-\d\d)(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:?\d\d))?$/i;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\d.e+-]*)/gi;

/** Each returns undefined for an invalid content. */
const readers: Readonly<Record<string, (content: unknown) => unknown>> = {
  $date: dateOf,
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

/** @throws SyntaxError for invalid JSON, and RangeError for a number that would change or a tag with an invalid content */
export function parseTypedJson(text: string): unknown {
  const parsed: unknown = JSON.parse(text);
  for (const [, number] of text.matchAll(stringOrNumber)) if (number !== undefined) checkNumber(number);
  return fromTagged(parsed);
}

/** @param advice says how to store a string instead. @throws CodedError ERR_OPTION_INVALID */
export function parseValue(text: string, advice: string): unknown {
  try {
    return parseTypedJson(text);
  } catch (error) {
    const why = messageOf(error);
    const line = error instanceof SyntaxError ? `the value is not valid JSON (${why})${advice}` : why;
    throw new CodedError('ERR_OPTION_INVALID', line);
  }
}

/** A large number passes if it is printed with the same digits, so that every export can be imported. */
function checkNumber(text: string): void {
  const value = Number(text);
  const whole = /^(-?\d{16,})(\.0+)?$/.exec(text)?.[1];
  const isOutOfRange = !Number.isFinite(value) || (value === 0 && /^[^e]*[1-9]/i.test(text));
  if (!isOutOfRange && (whole === undefined ? keepsDigits(text, value) : whole === String(value))) return;
  const shown = text.length > 40 ? `${text.slice(0, 40)}...` : text;
  throw new RangeError(
    `the number ${shown} would become ${value}: write it as a string, or a whole number as {"$bigint":"DIGITS"}`,
  );
}

/** For a number with a fraction or an exponent. Only the fraction of a small one may be rounded. */
function keepsDigits(text: string, value: number): boolean {
  if (Math.abs(value) <= Number.MAX_SAFE_INTEGER) return true;
  const digitsOf = (number: string): string => /[1-9](\d*[1-9])?/.exec(number.replace('.', ''))?.[0] ?? '';
  const digits = digitsOf(text);
  return [String(value), value.toPrecision(Math.min(digits.length, 100))].map(digitsOf).includes(digits);
}

/** `Date.parse` alone guesses the order of day and month, assumes the local zone, and reads 30 February as 2 March. */
function dateOf(text: unknown): Date {
  const [whole = '', day = ''] = (typeof text === 'string' && isoDate.exec(text)) || [];
  const date = new Date(whole);
  if (!Number.isNaN(date.getTime()) && new Date(day).toJSON()?.startsWith(day)) return date;
  throw new RangeError(
    'the content of $date is invalid; allowed: an existing ISO date such as 2030-01-31, with a zone if it has a time, such as 2030-01-31T12:00:00Z',
  );
}

function fromTagged(parsed: unknown): unknown {
  if (Array.isArray(parsed)) return parsed.map(fromTagged);
  if (!isRecord(parsed)) return parsed;
  const tag = tagOf(parsed);
  if (tag === undefined) return mapFields(parsed, fromTagged);
  if (tag === '$undefined' && parsed[tag] === true) return undefined;
  const value = readers[tag]?.(parsed[tag]);
  if (value === undefined) throw new RangeError(`the content of ${tag} is invalid`);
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
