// @module-tag slow
/** What a preload of the app changes in the thread of a node. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const pathOf = (name: string): string => fileURLToPath(new URL(`./threads/${name}`, import.meta.url));

test.each([
  ['end a standalone node', 'error-reporter.cjs', 'standalone', 'ERR_STOPPED'],
  ['end it despite a capture callback', 'error-capturer.cjs', 'standalone', 'ERR_STOPPED'],
  ['reach the reporter in the node of a cluster', 'error-reporter.cjs', 'cluster', 'survived'],
])('with a preloaded error reporter, stray errors %s', async (_, preload, kind, outcome) => {
  const flags = ['--require', pathOf(preload), pathOf('stray-errors.mjs'), kind];
  const { stdout } = await promisify(execFile)(process.execPath, flags);
  expect(stdout).toBe(`${outcome}\n${outcome}\n`);
});
