// @module-tag slow
// @module-tag nightly
/** The programs of the guide to durable actors. */
import { expect, test } from 'vitest';
import { commentedOutput, runExample } from '../run-example.ts';

test.each(['library/fees', 'library/main'])('%s prints what its comments say', async (program) => {
  expect(await runExample(program)).toEqual(commentedOutput(program));
});
