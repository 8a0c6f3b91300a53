// @module-tag slow
// @module-tag rotating
/** `quorate-bench link` on real processes. Only lower bounds are checked, because they hold on a busy machine too. */
import { expect, test } from 'vitest';
import type { LinkResult } from '../../src/commands/link/measure-link.ts';
import { cleanExit, startBench } from '../start-bench.ts';

test('writes and the catch-up cross the slow links, and nothing is left behind', async () => {
  const line = 'link --algorithm raft --delay 10ms --bandwidth 512KiB --size 1MiB';
  const { exit, stdout, result } = await startBench<{ rows: LinkResult[] }>(line, {}, []).ended;
  expect(exit).toEqual(cleanExit);
  const atLeast = (min: number) => expect.toSatisfy((value: number) => value >= min);
  expect(result).toMatchObject({
    rows: [{ roundTripMs: atLeast(20), writeMs: atLeast(20), catchUpMs: atLeast(1_800) }],
  });
  expect(stdout).toContain('elections');
});
