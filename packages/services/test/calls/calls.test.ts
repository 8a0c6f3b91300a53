// @module-tag slow
/** Every public call fixes its arguments, reports what it ignores, starts its cleanup, and has a true outcome. */
import { expect, test } from 'vitest';
import { table } from './table.ts';
import { problemsOf } from './trials.ts';

test.for(table)('the calls of %s keep the rules', async ([, rows, setting]) => {
  expect(await problemsOf(Object.entries(rows), setting)).toEqual([]);
});
