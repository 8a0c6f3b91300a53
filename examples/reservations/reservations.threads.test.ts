// @module-tag slow
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { runExample } from '../run-example.ts';

test('a seat is taken, and comes free without a command', async () => {
  expect(await runExample('reservations')).toEqual([
    "ERR_COMMAND_FAILED { code: 'TAKEN', details: { seat: '12A' } }",
    'free: true',
  ]);
});
