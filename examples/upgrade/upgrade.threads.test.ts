// @module-tag slow
// @module-tag nightly
/** The example does what it tells. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { runExample, temporaryDirectory } from '../run-example.ts';

test('the accounts outlast two upgrades and three crashes, and the old release is told what is possible', async () => {
  expect(await runExample('upgrade', temporaryDirectory())).toEqual([
    'version 1: ada had 0, and has 0.30000000000000004',
    'version 1: ended by SIGKILL',
    'version 2: ended by SIGKILL',
    'version 2: ada had 30, and has 130',
    'version 2: ended by SIGKILL',
    'version 3: ada had 130, and has 229',
    expect.stringMatching(/^version 2: the data was written by version 3 .* cannot be rolled back/),
  ]);
});

test('it also runs as TypeScript, which is all that the installed package has', async () => {
  const words = ['--import', 'tsx', join(import.meta.dirname, 'main.ts'), temporaryDirectory()];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  expect(stdout).toContain('version 3: ada had 130, and has 229');
});
