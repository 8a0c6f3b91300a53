/** When the findings of the looks at the rows reach the health. */
import { expect, test } from 'vitest';
import { RowHealth } from '../../src/store/rows/row-health.ts';

test('work is a problem at the third look that finds it, unless it moves', () => {
  const health = new RowHealth();
  const problems = [1, 2, 3].map((look) => {
    const kinds = [
      { name: 'stalled', isOpened: true, job: 1, timerMs: 1_000 },
      { name: 'moving', isOpened: true, job: look },
    ];
    health.note(kinds, undefined, 31_000);
    return health.problems;
  });
  const lines = ['timers of the actors "stalled" that are 30 s late', 'a job of the actors "stalled"'];
  expect(problems).toEqual([[], [], lines.map((line) => expect.stringContaining(line))]);
  health.note([], undefined, 36_000);
  expect(health.problems).toEqual([]);
});

test.each([
  [5, 13],
  [10_000, 3],
])('a transaction of the age %i is a warning at look %i', (age, looks) => {
  const health = new RowHealth();
  for (let look = 0; look < looks; look++) {
    expect(health.warnings).toEqual([]);
    health.note([], { holder: 'process 7', xid: '9', age }, 0);
  }
  expect(health.warnings).toEqual([expect.stringContaining('(process 7,')]);
});
