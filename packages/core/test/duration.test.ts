import { expect, test } from 'vitest';
import { millisecondsIn } from '../src/duration.ts';

test('a duration is a number with one unit', () => {
  const durations = ['0s', '0.5ms', '1.5s', '10m', '1h', '7d'];
  expect(durations.map(millisecondsIn)).toEqual([0, 0.5, 1_500, 600_000, 3_600_000, 604_800_000]);
  for (const text of ['', '10', 's', '-1s', '1 s', '1e3s', '1h30m', '1M'])
    expect(millisecondsIn(text)).toBeNaN();
});
