// @module-tag slow
// @module-tag rotating
/** `quorate-bench keys` on real threads. */
import { expect, test } from 'vitest';
import { cleanExit, startBench } from '../start-bench.ts';

test('it measures writes, pages and an expiry, and leaves nothing behind', async () => {
  const line = 'keys --algorithm raft --clients 8 --duration 100ms --keys 1000';
  const { exit, stdout, result } = await startBench(line, {}, []).ended;
  expect(exit).toEqual(cleanExit);
  const positive = expect.toSatisfy((value: number) => value > 0);
  expect(result).toMatchObject({
    rows: [{ ttlRatio: positive, incrementRatio: positive, largePageMs: positive, longestWaitMs: positive }],
  });
  expect(stdout).toContain('large/small');
});
