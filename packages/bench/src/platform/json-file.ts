/** Reads a JSON file that a command has written, and checks its shape. */
import { CodedError } from '@quorate/core';
import { isRecord } from '@quorate/core/internal';
import { readTextFile } from './text-file.ts';

/** A longer text cannot be one string. */
const fileBytesMax = 500 * 2 ** 20;

/** @throws CodedError `ERR_OPTION_INVALID`, in one line that names the file */
export function readJsonFile(file: string, kind: string, check: Check): unknown {
  const text = readTextFile(file, fileBytesMax, (why) => refusal(file, why));
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw refusal(file, text.trim() === '' ? 'is empty' : 'is not valid JSON, or is truncated');
  }
  const wrong = check(value);
  if (wrong !== undefined) {
    const what = wrong === '' ? 'it is not an object' : `${wrong.slice(1)} is missing or invalid`;
    throw refusal(file, `is not ${kind}: ${what}`);
  }
  return value;
}

export function refusal(file: string, why: string): CodedError {
  return new CodedError('ERR_OPTION_INVALID', `${JSON.stringify(file)} ${why}`, { file });
}

/** Returns the path to what is wrong within a value, such as `.runs[0].clients`; undefined if nothing is. */
type Check = (value: unknown) => string | undefined;

export const holds =
  (isRight: (value: unknown) => boolean): Check =>
  (value) =>
    isRight(value) ? undefined : '';
export const text = holds((value) => typeof value === 'string');
export const flag = holds((value) => typeof value === 'boolean');
export const amount = holds(
  (value) => typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER,
);
export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || value === null ? undefined : check(value);

export function object(shape: Readonly<Record<string, Check>>): Check {
  return (value) => {
    if (!isRecord(value)) return '';
    for (const [name, check] of Object.entries(shape)) {
      const wrong = check(value[name]);
      if (wrong !== undefined) return `.${name}${wrong}`;
    }
    return undefined;
  };
}

export function list(check: Check): Check {
  return (value) => {
    if (!Array.isArray(value)) return '';
    const at = value.findIndex((item) => check(item) !== undefined);
    return at === -1 ? undefined : `[${at}]${check(value[at])}`;
  };
}
