// @module-tag slow
/**
 * Every public call fixes its arguments, rejects unknown options, starts its cleanup, has a true outcome, and shows its
 * caller when it fails.
 */
import { expect, test } from 'vitest';
import { table } from './table.ts';
import { problemsOf } from './trials.ts';

test.for(table)('the calls of %s keep the rules', async ([, rows, setting]) => {
  expect(await problemsOf(Object.entries(rows), setting)).toEqual([]);
});
