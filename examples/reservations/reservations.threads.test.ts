// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { commentedOutput, runExample, temporaryDirectory } from '../run-example.ts';
import sales from './sales.ts';

test('a seat is taken, and comes free without a command', async () => {
  expect(await runExample('reservations')).toEqual([
    "ERR_COMMAND_FAILED { code: 'TAKEN', details: { seat: '12A' } }",
    'free: true',
  ]);
});

test('the sale prints what its comments say', async () => {
  const program = 'reservations/sell';
  expect(await runExample(program, temporaryDirectory())).toEqual(commentedOutput(program));
});

test('a snapshot of the sales restores the buyers and the digest', async () => {
  const [original, copy] = [sales.create(), sales.create()];
  original.apply({ seats: ['1A', '1A', '1B'], buyer: 'ada' }, { position: 1, timeMs: 0, random: () => 0 });
  expect(copy.digest?.()).not.toBe(original.digest?.());
  await copy.restore(original.snapshot());
  expect([copy.query({ buyerOf: '1A' }), copy.digest?.()]).toEqual(['ada', original.digest?.()]);
});
