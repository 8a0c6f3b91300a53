/** What the tables of the listings have in common. */
import { optionInvalid } from '@quorate/core';

/** The rows of one table. */
export const limit = 50;

export const code = (name: string) => ({ name, kind: 'code' }) as const;
export const number = (name: string) => ({ name, kind: 'number' }) as const;

export function offsetOf(parameters: URLSearchParams): number {
  const after = parameters.get('after') ?? '0';
  if (/^\d{1,16}$/.test(after) && Number.isSafeInteger(Number(after))) return Number(after);
  throw optionInvalid('after', after, 'the field next of the previous page');
}
