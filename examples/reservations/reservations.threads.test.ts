// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { expect, test } from 'vitest';
import { commentedOutput, runExample, temporaryDirectory } from '../run-example.ts';
import sales from './sales.ts';
import seats from './seats.ts';

test('a seat is taken, and comes free without a command', async () => {
  expect(await runExample('reservations')).toEqual([
    "ERR_COMMAND_FAILED { code: 'TAKEN', details: { seat: '12A' } }",
    'free: true',
  ]);
});

test.each(['sell', 'embedded'])('%s prints what its comments say', async (name) => {
  const program = `reservations/${name}`;
  expect(await runExample(program, temporaryDirectory())).toEqual(commentedOutput(program));
});

test('a snapshot of the sales restores the buyers and the digest', async () => {
  const [original, copy] = [sales.create(), sales.create()];
  original.apply(
    { type: 'sell', seats: ['1A', '1A', '1B'], buyer: 'ada' },
    { position: 1, timeMs: 0, random: () => 0 },
  );
  expect(copy.digest?.()).not.toBe(original.digest?.());
  await copy.restore(original.snapshot());
  expect([copy.query({ type: 'buyer', seat: '1A' }), copy.digest?.()]).toEqual(['ada', original.digest?.()]);
});

test('a released seat has no deadline, and a restore keeps the others in order', async () => {
  const [original, copy] = [seats.create(), seats.create()];
  const context = { position: 1, timeMs: 0, random: () => 0, leaseTimeMs: 0, notify() {} };
  for (const [seat, forMs] of Object.entries({ a: 1_000, b: 5, c: 200, d: 30 }))
    original.apply({ type: 'hold', seat, forMs }, context);
  expect(original.apply({ type: 'release', seat: 'b' }, context)).toBe(true);
  await copy.restore(original.snapshot());
  expect([original.wakeAtMs?.(), copy.wakeAtMs?.()]).toEqual([30, 30]);
  const freed: string[] = [];
  copy.wake?.({ leaseTimeMs: 200, notify: (seat) => freed.push(seat) });
  expect([freed, copy.wakeAtMs?.()]).toEqual([['d', 'c'], 1_000]);
});
