// @module-tag slow
/** The other tests of these commands run only at night. */
import { expect, test } from 'vitest';
import { startBench, temporaryDirectory } from './start-bench.ts';

test.each([
  ['actors --rounds 1 --duration 10ms', 'pool-empty'],
  ['limit --clients 1 --duration 500ms', 'decoded'],
  ['sql --part compare --compared 2 --duration 1s --calls 500', 'SQL/SortedMap'],
  ['study --paper quorums --quick --out FOLDER', 'quorum'],
])('%s prints its table', { timeout: 300_000 }, async (line, printed) => {
  const { exit, stdout } = await startBench(line.replace('FOLDER', temporaryDirectory()), {}, []).ended;
  expect(exit).toMatchObject({ status: 0, left: [] });
  expect(stdout).toContain(printed);
});
