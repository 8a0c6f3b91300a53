// @module-tag slow
// @module-tag rotating
/** The other tests of these commands run only at night. `sql` and `actors` have no short run: see `cleanup.threads.test.ts`. */
import { expect, test } from 'vitest';
import { startBench, temporaryDirectory } from '../start-bench.ts';

test.each([
  ['limit --clients 1 --duration 500ms', 'decoded'],
  ['study --paper quorums --quick --out FOLDER', 'quorum'],
])('%s prints its table', { timeout: 300_000 }, async (line, printed) => {
  const { exit, stdout } = await startBench(line.replace('FOLDER', temporaryDirectory()), {}, []).ended;
  expect(exit).toMatchObject({ status: 0, left: [] });
  expect(stdout).toContain(printed);
});
