/** What the tables of the listings have in common. */
import { optionInvalid } from '@quorate/core';
import type { Listing } from '../page/messages.ts';
import { errorLine } from './http.ts';

/** The rows of one table. */
export const limit = 50;

export const code = (name: string) => ({ name, kind: 'code' }) as const;
export const number = (name: string) => ({ name, kind: 'number' }) as const;

/** Turns an error into a listing that still has the choices, with which the user can correct the filter. */
export function failedListing(definitions: NonNullable<Listing['definitions']>): (error: unknown) => Listing {
  return (error) => ({ tables: [], next: undefined, problem: `Failed: ${errorLine(error)}`, definitions });
}

export function offsetOf(parameters: URLSearchParams): number {
  const after = parameters.get('after') ?? '0';
  if (/^\d{1,16}$/.test(after) && Number.isSafeInteger(Number(after))) return Number(after);
  throw optionInvalid('after', after, 'the field next of the previous page');
}
