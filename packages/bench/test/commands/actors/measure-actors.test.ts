/** What `actors` counts and what it refuses to count, with libraries whose speed and faults are known. */

import { pause } from '@quorate/core/internal';
import { expect, test } from 'vitest';
import { type Numbered, newCounter } from '../../../src/commands/actors/counter.ts';
import type { Library } from '../../../src/commands/actors/library.ts';
import { measureActors } from '../../../src/commands/actors/measure-actors.ts';
import { poolOperation } from '../../../src/commands/actors/measure-pools.ts';
import { actorTables, rowsOfOperation } from '../../../src/commands/actors/result.ts';
import { sizeStep } from '../../../src/commands/actors/sizes.ts';
import { ManualClock } from '../../manual-clock.ts';
import { rowsOf, wideLines } from '../../terminal-text.ts';

type Fault = 'loses a tell' | 'doubles a tell' | 'never answers' | 'spawns nothing new';

/** Each ask takes one millisecond of the clock. */
function measureWith(fault?: Fault) {
  const clock = new ManualClock();
  let running = 0;
  const asking = (count: (message: Numbered) => number) => async (message: Numbered) => {
    await pause(clock, fault === 'never answers' ? Number.POSITIVE_INFINITY : 1);
    return count(message);
  };
  const library: Library = {
    name: 'mine',
    async start() {
      running += 1;
      const count = newCounter();
      return {
        ask: asking(count),
        tell(message) {
          if (message.sequence !== 2 || fault !== 'loses a tell') count(message);
          if (message.sequence === 2 && fault === 'doubles a tell') count(message);
        },
        spawn: async () => ({
          ask: asking(fault === 'spawns nothing new' ? count : newCounter()),
          stop() {},
        }),
        stop: async () => void running--,
      };
    },
  };
  const rows = measureActors([library], { clients: 4, rounds: 2, durationMs: 10 }, clock, () => {});
  void clock.advanceTo(60_000);
  return { rows, running: () => running };
}

test('a rate counts the operations of its rounds, without the warm-up and the ask after a burst', async () => {
  const { rows, running } = measureWith();
  const round = { operations: 40, perSecond: 4_000 };
  const others = [1_000, 4_000, 1_000, 1_000].map((throughputPerSecond) => ({ throughputPerSecond }));
  expect(await rows).toMatchObject([{ operation: 'tell', rounds: [round, round] }, ...others]);
  expect(running()).toBe(0);
});

test.each([
  ['loses a tell', 'mine, tell: at least one of 5 messages was lost, duplicated or out of order'],
  ['doubles a tell', 'mine, tell: at least one of 5 messages'],
  ['never answers', 'mine, tell: no answer within 30000 ms'],
  ['spawns nothing new', 'mine, spawn: '],
] as const)('a library that %s gets no figures, and is stopped', async (fault, message) => {
  const { rows, running } = measureWith(fault);
  await expect(rows).rejects.toThrow(message);
  expect(running()).toBe(0);
});

test('a pool that returns the reply of another task gets no figures', async () => {
  const step = poolOperation('pool-empty', 'empty tasks', 0, 1).stepOf({ name: 'mine', run: async () => 1 });
  if (typeof step === 'string') throw new Error(step);
  expect(await step()).toBe(1);
  await expect(step()).rejects.toThrow('task 2 got the reply of task 1');
});

test("a pool that returns another task's bytes is noticed", async () => {
  const step = sizeStep(
    { name: 'copy', length: 2, isMoved: false },
    { name: 'mine', run: async () => Uint8Array.of(0, 1) },
  );
  expect(await step()).toBe(1);
  await expect(step()).rejects.toThrow('task 2 did not get its bytes back');
});

test('the table has medians and their ratio, within 80 columns', () => {
  const roundsOf = (...rates: number[]) => rates.map((perSecond) => ({ operations: 1, perSecond }));
  const text = actorTables(
    rowsOfOperation({ name: 'tell', meaning: 'one way' }, [
      { system: 'Quorate', rounds: roundsOf(90_000_000, 9_000_000, 10_000_000) },
      { system: 'MessagePort', rounds: roundsOf(9_000_000, 3_000_000, 1, 5_000_000) },
    ]),
  );
  expect(wideLines(text)).toEqual([]);
  expect(rowsOf(text)).toMatchObject([
    { 'median ok/s': '10,000,000', 'lowest ok/s': '9,000,000', 'highest ok/s': '90,000,000' },
    { 'median ok/s': '4,000,000', 'µs each': '0.250', 'Quorate ÷ this': '2.50' },
  ]);
});
