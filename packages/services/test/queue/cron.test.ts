/** Cron schedules on the two days on which clocks change. */
import { expect, test } from 'vitest';
import { ambiguityOf, nextTickOf } from '../../src/jobs/queue/cron.ts';

function ticksOf(cron: string, from: string, count: number): string[] {
  const ticks: string[] = [];
  for (let afterMs = Date.parse(from); ticks.length < count; ) {
    // A tick is applied a little after its time.
    afterMs = (nextTickOf(cron, 'Europe/Berlin', afterMs) ?? 0) + 7;
    ticks.push(new Date(afterMs).toISOString().slice(5, 16));
  }
  return ticks;
}

test('a time that is skipped in spring has its tick when the clocks change', () => {
  expect(ticksOf('30 2 * * *', '2027-03-27T00:00Z', 3)).toEqual([
    '03-27T01:30',
    '03-28T01:00',
    '03-29T00:30',
  ]);
  expect(ticksOf('0 * * * *', '2027-03-27T23:30Z', 3)).toEqual(['03-28T00:00', '03-28T01:00', '03-28T02:00']);
});

test.each([
  ['0 2,14 * * *', ['03-28T01:00', '03-28T12:00']],
  ['30 2,14 * * *', ['03-28T01:00', '03-28T12:30']],
  ['0,30 2,3 * * *', ['03-28T01:00', '03-28T01:30']],
  ['0 2-22/4 * * *', ['03-28T01:00', '03-28T04:00']],
  ['30 1,3 * * *', ['03-28T00:30', '03-28T01:30']],
  ['0 2,14 29 * *', ['03-29T00:00', '03-29T12:00']],
])('%s has one tick for the times that spring skips, and no other', (cron, ticks) => {
  expect(ticksOf(cron, '2027-03-27T23:00Z', 2)).toEqual(ticks);
});

test.each([
  ['America/New_York', '30 2,14 14 3 *', '2027-03-14T07:00Z'],
  ['America/Santiago', '0 0,12 5 9 *', '2027-09-05T04:00Z'],
  ['Australia/Lord_Howe', '15 2,14 3 10 *', '2027-10-02T15:30Z'],
])('in %s, %s ticks at the change, also if that is months ahead', (zone, cron, change) => {
  expect(nextTickOf(cron, zone, Date.parse('2027-01-01T00:00Z'))).toBe(Date.parse(change));
});

test('a time that occurs twice in autumn has one tick, and an hourly schedule has one every hour', () => {
  expect(ticksOf('30 2 * * *', '2027-10-30T00:00Z', 3)).toEqual([
    '10-30T00:30',
    '10-31T00:30',
    '11-01T01:30',
  ]);
  expect(ticksOf('0 * * * *', '2027-10-30T23:30Z', 3)).toEqual(['10-31T00:00', '10-31T01:00', '10-31T02:00']);
});

test('several times in the repeated hour have one tick each, unless a wildcard gives them', () => {
  const from = '2027-10-30T23:45Z';
  expect(ticksOf('0,30 2 * * *', from, 3)).toEqual(['10-31T00:00', '10-31T00:30', '11-01T01:00']);
  expect(ticksOf('0 30 1-3 * * *', from, 2)).toEqual(['10-31T00:30', '10-31T02:30']);
  expect(ticksOf('*/30 2 * * *', from, 3)).toEqual(['10-31T00:00', '10-31T00:30', '10-31T01:00']);
});

test.each([
  ['0 0 1-7 * */7', 'UTC', true],
  ['0 12 * * ? *', 'UTC', true],
  ['0 0 12 ? * 2', 'UTC', true],
  ['0 9 * * *', 'BST', true],
  ['0 0 12 ? * MON', 'CET', false],
  ['0 0 */2 * *', 'Europe/London', false],
  ['0 0 1 * MON', 'UTC', false],
  ['@daily', 'UTC', false],
])('%s in %s is ambiguous: %s', (cron, timezone, isAmbiguous) => {
  expect(ambiguityOf(cron, timezone) !== undefined).toBe(isAmbiguous);
});
