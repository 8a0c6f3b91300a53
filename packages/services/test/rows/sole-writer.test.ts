import type { RowHost } from '@quorate/cluster/store/format/actor-rows';
import { expect, test } from 'vitest';
import type { Guess } from '../../src/actors/rows/last-written.ts';
import { SoleWriter } from '../../src/actors/rows/sole-writer.ts';

const guessOf = (bytes: number) => ({ actor: { state: 'x'.repeat(bytes), timers: [] } }) as unknown as Guess;

function newWriter() {
  const world = { nowMs: 0, otherCommits: {} };
  const host = { clock: { nowMs: () => world.nowMs }, rows: world, outage: () => undefined };
  return { world, writer: new SoleWriter(host as unknown as RowHost) };
}

test('a commit of another instance ends the guesses for 10 s, and its retirement does not', () => {
  const { world, writer } = newWriter();
  const guesses = writer.newGuesses();
  const assumedAt = (nowMs: number, otherCommits: object) => {
    Object.assign(world, { nowMs, otherCommits });
    return writer.assume();
  };
  expect(assumedAt(0, {})).toEqual({});
  guesses.keep('ada', guessOf(1));
  expect(assumedAt(1, { other: 1 })).toBeUndefined();
  expect(assumedAt(5_000, { other: 2 })).toBeUndefined();
  expect(assumedAt(14_999, { other: 2 })).toBeUndefined();
  expect(assumedAt(15_000, { other: 2 })).toEqual({ other: 2 });
  expect(assumedAt(15_001, {})).toEqual({});
  expect(guesses.take('ada')).toBeUndefined();
});

test('all definitions together keep their latest 8 MiB, and no large actor', () => {
  const { writer } = newWriter();
  const guess = guessOf(60_000);
  const kinds = Array.from({ length: 300 }, () => writer.newGuesses());
  for (const one of kinds) one.keep('ada', guess);
  const kept = kinds.map((one) => one.take('ada') !== undefined);
  expect(kept.length - kept.indexOf(true)).toBeLessThan((8 * 2 ** 20) / 60_000);
  expect(kept.slice(-100)).not.toContain(false);
  kinds[0]?.keep('large', guessOf(70_000));
  expect(kinds[0]?.take('large')).toBeUndefined();
});
