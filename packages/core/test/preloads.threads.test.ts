// @module-tag slow
/** What a preload of the app changes in the thread of a node. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const pathOf = (name: string): string => fileURLToPath(new URL(`./threads/${name}`, import.meta.url));

test.each([
  ['end a standalone node', 'standalone', 'ERR_STOPPED'],
  ['reach the reporter in the node of a cluster', 'cluster', 'survived'],
])('with a preloaded error reporter, stray errors %s', async (_, kind, outcome) => {
  const flags = ['--require', pathOf('error-reporter.cjs'), pathOf('stray-errors.mjs'), kind];
  const { stdout } = await promisify(execFile)(process.execPath, flags);
  expect(stdout).toBe(`${outcome}\n${outcome}\n`);
});
