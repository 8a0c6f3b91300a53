// @module-tag slow
// @module-tag nightly
/** Both parts of `quorate-bench sql`, at sizes that are too small for the figures to mean anything. */
import { expect, test } from 'vitest';
import { cleanExit, startBench } from '../start-bench.ts';

test('every figure is measured, no write is lost, and nothing is left behind', {
  timeout: 400_000,
}, async () => {
  const line = 'sql --compared 2 --duration 1s --calls 500 --megabytes 20 --catch-up 20';
  const { exit, stdout, result } = await startBench(line, {}, []).ended;
  expect(exit).toEqual(cleanExit);
  const positive = expect.toSatisfy((value: number) => value > 0);
  const state = { longestWriteMs: positive, writeCpuUs: positive, readCpuUs: positive };
  expect(result).toMatchObject({
    comparison: { baseline: state, sortedMap: state, sql: state },
    size: { peakBytes: positive, largeStartMs: positive, catchUpWrites: positive, lostWrites: 0 },
  });
  expect(stdout).toContain('SQL/SortedMap');
});
